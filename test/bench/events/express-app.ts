/** One server of `ExpressSite`: `express-app SETTINGS`. Both stores get the same routes. */
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { RedisStore } from "connect-redis-11";
import express, { type Request, type Router } from "express";
import session from "express-session";
import { createClient } from "redis-6";
import { createMesh, drainOnSignal, readiness } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { createLmdbStorage } from "session-mesh/lmdb";

export interface Settings {
  readonly webPort: number;
  readonly store:
    | { readonly redisPort: number }
    | { readonly port: number; readonly seeds: string[]; readonly dataDir: string };
}

const secret = "a secret of thirty-two characters or more";
/** The default of `drainOnSignal`. */
const READINESS_DELAY_MS = 7_000;

const dataOf = (req: Request) => req.session as { user?: string; cart?: string[]; total?: number };

function shop({ hasTotal = false, clearsCookie = false } = {}): Router {
  const routes = express.Router();
  routes.post("/login", (req, res, next) => {
    req.session.regenerate((error) => {
      if (error) return next(error);
      dataOf(req).user = req.body.user;
      res.send("in");
    });
  });
  routes.post("/logout", (req, res, next) => {
    if (clearsCookie) res.clearCookie("connect.sid");
    req.session.destroy((error) => (error ? next(error) : res.send("out")));
  });
  routes.post("/cart", async (req, res) => {
    const [data, { item, slowMs, afterMs }] = [dataOf(req), req.body];
    if (!data.user) return void res.sendStatus(401);
    if (slowMs) await sleep(Number(slowMs));
    (data.cart ??= []).push(item);
    if (hasTotal) data.total = data.cart.length;
    if (afterMs) await sleep(Number(afterMs));
    res.send("added");
  });
  routes.get("/peek", (req, res) => {
    const { user = null, cart = [], total } = dataOf(req);
    res.json({ user, cart, total });
  });
  return routes;
}

const { webPort, store } = JSON.parse(process.argv[2] ?? "") as Settings;
const app = express().set("env", "test");
const server = createServer({ keepAliveTimeout: 0 }, app);
process.on("disconnect", () => process.exit(1));

if ("redisPort" in store) {
  const client = createClient({ url: `redis://127.0.0.1:${store.redisPort}` });
  // Without a listener, a lost connection would end the process.
  await client.on("error", () => {}).connect();
  let isLeaving = false;
  process.on("SIGTERM", () => {
    isLeaving = true;
    setTimeout(() => process.exit(0), READINESS_DELAY_MS);
  });
  app.get("/readyz", async (_req, res) => {
    await client.ping();
    res.sendStatus(isLeaving ? 503 : 200);
  });
  const options = { secret, resave: false, saveUninitialized: false };
  app.use(session({ store: new RedisStore({ client }), ...options }));
} else {
  process.send?.("joining");
  const { port, seeds, dataDir } = store;
  const storage = createLmdbStorage({ dataDir });
  const mesh = await createMesh({ listen: { port }, seeds, secret, storage });
  app.get("/readyz", readiness(mesh));
  app.use(meshSession(mesh, { secret }));
  drainOnSignal(mesh, server);
}
app.use(express.urlencoded(), shop());
app.use("/with-total", shop({ hasTotal: true }));
app.use("/clear-cookie", shop({ clearsCookie: true }));
server.listen(webPort, "127.0.0.1", () => process.send?.("listening"));
