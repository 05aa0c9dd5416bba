/**
 * One app server: a mesh node and the shop in a process of its own.
 *
 *   node app-server.js --node app-1 --port 8081 --seed 127.0.0.1:7001 --seed 127.0.0.1:7002
 *
 * It ends on SIGTERM as a deploy would end it, and at once when the supervisor that started it is
 * gone.
 */
import { subscribe } from "node:diagnostics_channel";
import { createServer } from "node:http";
import type { Socket } from "node:net";
import { parseArgs } from "node:util";
import { listenFrom } from "@session-mesh/rig";
import { createMesh, drainOnSignal, type Mesh } from "session-mesh";
import { createAdmin } from "session-mesh/admin";
import type { FromApp } from "./ipc.js";
import { isSabotage, type Sabotage, applySabotage, sabotagedLimits } from "./sabotage.js";
import { createShop } from "./shop.js";

const STATUS_INTERVAL_MS = 250;
/** Longer than the balancer keeps an idle connection, or one would be closed under a request. */
const KEEP_ALIVE_MS = 65_000;

const { values } = parseArgs({
  options: {
    node: { type: "string", default: "app" },
    port: { type: "string", default: "8081" },
    advertise: { type: "string" },
    "admin-port": { type: "string", default: "9464" },
    "admin-origin": { type: "string", multiple: true, default: [] },
    reveal: { type: "boolean", default: false },
    seed: { type: "string", multiple: true, default: [] },
    sabotage: { type: "string" },
  },
});

process.on("disconnect", () => process.exit(1));
// The supervisor may have died while this process was loading its modules.
if (process.send && !process.connected) process.exit(1);
try {
  await start();
} catch (error) {
  emit({ type: "failed", problem: error instanceof Error ? error.message : String(error) });
  throw error;
}

async function start(): Promise<void> {
  let degraded = 0;
  const cookieSecret = process.env.COOKIE_SECRET ?? "only good enough for a demo";
  const sabotage = sabotageOf(values.sabotage);
  const meshServer = createServer((_req, res) => res.writeHead(404).end());
  const meshPort = await listenFrom(meshServer, 0);
  const adminServer = createServer((_req, res) => res.writeHead(503).end());
  const adminPort = await listenFrom(adminServer, Number(values["admin-port"]));
  const adminUrl = `http://127.0.0.1:${adminPort}`;
  tellDials();
  const mesh = await createMesh({
    // Another demo on this machine is another cluster.
    secret: cookieSecret,
    node: values.node,
    seeds: values.seed,
    userAttribute: "user",
    listen: { server: meshServer },
    adminUrl,
    ...(values.advertise !== undefined && { advertise: values.advertise }),
    limits: sabotagedLimits(sabotage),
    onEvent: (event) => {
      if (event.type === "acks-settled" && event.degraded) degraded += 1;
    },
  });
  const admin = createAdmin(mesh, {
    ...(process.env.ADMIN_TOKEN !== undefined && { token: process.env.ADMIN_TOKEN }),
    origins: values["admin-origin"],
    reveal: values.reveal,
  });
  adminServer.removeAllListeners("request").on("request", (...asked) => admin.handler(...asked));
  if (sabotage) applySabotage(mesh, sabotage);
  const shop = createShop(mesh, cookieSecret);
  const server = createServer(shop);
  server.keepAliveTimeout = KEEP_ALIVE_MS;
  const port = await listenFrom(server, Number(values.port));
  drainOnSignal(mesh, server);
  emit({ type: "listening", port, meshAddress: mesh.address, meshPort, adminUrl });
  setInterval(() => emit(statusOf(mesh, degraded)), STATUS_INTERVAL_MS).unref();
}

/**
 * Only the mesh opens connections here. The gates use the local port to identify the dialling node.
 */
function tellDials(): void {
  subscribe("net.client.socket", (message) => {
    const { socket } = message as { socket: Socket };
    socket.once("connect", () => emit({ type: "dialled", port: socket.localPort ?? 0 }));
  });
}

function sabotageOf(name: string | undefined): Sabotage | undefined {
  return name !== undefined && isSabotage(name) ? name : undefined;
}

function statusOf(mesh: Mesh, degraded: number): FromApp {
  const { members, sessions } = mesh.status();
  const linked = members.filter(({ isSelf, isLinked }) => isSelf || isLinked).length;
  const held = sessions.hot + sessions.cold;
  const { ready } = mesh.readiness();
  return { type: "status", members: linked, sessions: held, degraded, isReady: ready };
}

function emit(message: FromApp): void {
  if (process.connected) process.send?.(message);
}
