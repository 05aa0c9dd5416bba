/** The Express guide's first example, or the same pages with connect-redis: `page-app SETTINGS`. */
import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { RedisStore } from "connect-redis";
import { sign } from "cookie-signature";
import express, { type RequestHandler } from "express";
import session, { type SessionData } from "express-session";
import { createClient, createClientPool } from "redis";
import { createMesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { sampleSession } from "./workload.js";

export type Settings =
  | { readonly kind: "mesh"; readonly meshPort: number; readonly seeds: readonly string[] }
  | { readonly kind: "redis"; readonly redisPort: number; readonly waits: boolean };

/** `logIn` is answered with so many cookies. `reconnect` is answered once the store is reached. */
export type Order = { readonly logIn: number } | { readonly reconnect: number | "peer" };

interface Store {
  readonly middleware: RequestHandler;
  /** Creates a session, and returns its id. */
  create(): Promise<string>;
  reconnect(port: number): Promise<void>;
}

const SECRET = "a secret of thirty-two characters or more";
const COOKIE = "connect.sid";
const IDLE_SECONDS = 1_800;
const LOGINS_AT_ONCE = 200;

async function onMesh(meshPort: number, seeds: readonly string[]): Promise<Store> {
  // On a busy machine too, every write waits for its peer.
  const limits = { ackDeadlineMs: 10_000 };
  const mesh = await createMesh({
    listen: { port: meshPort },
    seeds,
    secret: SECRET,
    limits,
    log: () => {},
  });
  return {
    middleware: meshSession(mesh, { secret: SECRET, name: COOKIE }),
    create: async () => {
      const created = mesh.sessions.create();
      Object.assign(created.value, sampleSession());
      await created.commit();
      return created.id;
    },
    reconnect: async () => {
      while (mesh.records.isAlone || !mesh.records.isCaughtUp) await pause(50);
    },
  };
}

async function onRedis(port: number, waits: boolean): Promise<Store> {
  const connections = async (to: number) => {
    const url = `redis://127.0.0.1:${to}`;
    // WAIT blocks its connection, so writes have their own.
    const pool = createClientPool({ url }, { minimum: waits ? 10 : 1 });
    await pool.connect();
    return { client: await createClient({ url }).connect(), pool };
  };
  let { client, pool } = await connections(port);
  const store = new RedisStore({ client, ttl: IDLE_SECONDS });
  const write = store.set.bind(store);
  if (waits) {
    store.set = async (id, data, done) => {
      const [, replicas] = await pool.execute((own) =>
        Promise.all([own.setEx(`sess:${id}`, IDLE_SECONDS, JSON.stringify(data)), own.wait(1, 0)]),
      );
      done?.(replicas === 1 ? null : new Error("the replica did not confirm"));
    };
  }
  return {
    middleware: session({ store, secret: SECRET, resave: false, saveUninitialized: false }),
    create: async () => {
      const id = randomBytes(24).toString("base64url");
      const cookie = { originalMaxAge: null, expires: null, httpOnly: true, path: "/" };
      await write(id, { cookie, ...sampleSession() } as unknown as SessionData);
      return id;
    },
    reconnect: async (to) => {
      client.destroy();
      pool.destroy();
      ({ client, pool } = await connections(to));
      Object.assign(store, { client });
    },
  };
}

async function logIn(count: number): Promise<string[]> {
  const ids: string[] = [];
  while (ids.length < count) {
    const length = Math.min(LOGINS_AT_ONCE, count - ids.length);
    ids.push(...(await Promise.all(Array.from({ length }, store.create))));
  }
  return ids.map((id) => `${COOKIE}=${encodeURIComponent(`s:${sign(id, SECRET)}`)}`);
}

const settings = JSON.parse(process.argv[2] ?? "") as Settings;
const store = await (settings.kind === "mesh"
  ? onMesh(settings.meshPort, settings.seeds)
  : onRedis(settings.redisPort, settings.waits));

const app = express().use(store.middleware);
app.get("/:action", (req, res) => {
  const data = req.session as unknown as {
    views: number;
    user: { name: string };
    cart: { total: number };
  };
  if (req.params.action === "write") data.views += 1;
  res.send(`<p>${data.user.name} has a cart of ${data.cart.total}.</p>`);
});
const server = app.listen(0, "127.0.0.1", () => process.send?.(server.address()));
server.keepAliveTimeout = 0;
process.on("message", async (order: Order | string) => {
  if (typeof order === "string") return;
  const answer = "logIn" in order ? logIn(order.logIn) : store.reconnect(Number(order.reconnect));
  process.send?.((await answer) ?? "done");
});
process.on("disconnect", () => process.exit(0));
