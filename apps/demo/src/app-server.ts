/**
 * One app server: a mesh node and the shop in a process of its own.
 *
 * It ends on SIGTERM as a deploy would end it, and at once when the supervisor that started it is
 * gone.
 */
import { createServer } from "node:http";
import { listenFrom } from "@session-mesh/rig";
import { createMesh, drainOnSignal, type Mesh } from "session-mesh";
import { createAdmin } from "session-mesh/admin";
import type { AppSettings, Listening, Status } from "./ipc.js";
import { applySabotage, sabotagedLimits } from "./sabotage.js";
import { createShop } from "./shop.js";

const STATUS_INTERVAL_MS = 250;
/** Longer than the balancer keeps an idle connection, or one would be closed under a request. */
const KEEP_ALIVE_MS = 65_000;

const settings = JSON.parse(process.argv[2] ?? "") as AppSettings;

process.on("disconnect", () => process.exit(1));
// The supervisor may have died while this process was loading its modules.
if (process.send && !process.connected) process.exit(1);
await start();

async function start(): Promise<void> {
  let degraded = 0;
  const cookieSecret = process.env.COOKIE_SECRET ?? "only good enough for a demo";
  const { node, seeds, origins, sabotage } = settings;
  const adminServer = createServer((_req, res) => res.writeHead(503).end());
  const adminPort = await listenFrom(adminServer, settings.adminPort);
  const adminUrl = `http://127.0.0.1:${adminPort}`;
  emit("joining");
  const mesh = await createMesh({
    // Another demo on this machine is another cluster.
    secret: cookieSecret,
    node,
    seeds,
    userAttribute: "user",
    listen: { host: "127.0.0.1", port: settings.meshPort },
    adminUrl,
    limits: sabotagedLimits(sabotage),
    onEvent: (event) => {
      if (event.type === "acks-settled" && event.degraded) degraded += 1;
    },
  });
  const admin = createAdmin(mesh, {
    ...(process.env.ADMIN_TOKEN !== undefined && { token: process.env.ADMIN_TOKEN }),
    origins,
    reveal: settings.isRevealing,
  });
  adminServer.removeAllListeners("request").on("request", (...asked) => admin.handler(...asked));
  if (sabotage) applySabotage(mesh, sabotage);
  const shop = createShop(mesh, cookieSecret);
  const server = createServer(shop);
  server.keepAliveTimeout = KEEP_ALIVE_MS;
  const port = await listenFrom(server, settings.port);
  drainOnSignal(mesh, server);
  emit({ port, meshAddress: mesh.address, adminUrl });
  setInterval(() => emit(statusOf(mesh, degraded)), STATUS_INTERVAL_MS).unref();
}

function statusOf(mesh: Mesh, degraded: number): Status {
  const { members, sessions } = mesh.status();
  const linked = members.filter(({ isSelf, isLinked }) => isSelf || isLinked).length;
  const held = sessions.hot + sessions.cold;
  const { ready } = mesh.readiness();
  return { members: linked, sessions: held, degraded, isReady: ready };
}

function emit(message: "joining" | Listening | Status): void {
  if (process.connected) process.send?.(message);
}
