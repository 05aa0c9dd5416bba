/** The benchmark's shop in Express: `site-app SETTINGS`. A session has 4 KB in six attributes. */
import { randomBytes, randomUUID } from "node:crypto";
import { GCProfiler, type GCProfilerResult } from "node:v8";
import { until } from "@session-mesh/rig";
import { RedisStore } from "connect-redis";
import express, { type RequestHandler } from "express";
import session from "express-session";
import { createClient } from "redis";
import { adminOf, expressOf, libraryOf } from "./builds.js";

export type Settings =
  | { readonly url: string }
  | {
      readonly checkout: string;
      readonly port: number;
      readonly adminPort: number;
      readonly seeds: string[];
    };

/** The minor collections since the last question. */
export interface Collections {
  readonly promotedBytes: number;
  readonly pausesMs: readonly number[];
}

const SECRET = "a secret of thirty-two characters or more";
const IDLE_MS = 1_800_000;
const CART_SIZE = 5;

async function middlewareOf(settings: Settings): Promise<RequestHandler> {
  if ("url" in settings) {
    const client = await createClient(settings).connect();
    const store = new RedisStore({ client, ttl: IDLE_MS / 1_000 });
    return session({ store, secret: SECRET, resave: false, saveUninitialized: false });
  }
  const { checkout, port, adminPort, seeds } = settings;
  const [{ createMesh }, { meshSession }] = [await libraryOf(checkout), await expressOf(checkout)];
  const listen = { host: "127.0.0.1", port };
  const mesh = await createMesh({ listen, seeds, secret: SECRET, idleMs: IDLE_MS, log: () => {} });
  await (await adminOf(checkout)).createAdmin(mesh).listen({ ...listen, port: adminPort });
  await until("the node is ready", () => mesh.readiness().ready);
  return meshSession(mesh, { secret: SECRET });
}

function itemOf(number: number) {
  const title = `Article ${number} of the shop, in a colour and a size`;
  return { number, title, price: 19.99 + number };
}

function newSession() {
  const name = randomUUID();
  const roles = ["user", "customer", "openid", "profile"];
  const token = (): string => randomBytes(1_100).toString("base64");
  return {
    user: { name, email: `${name}@example.com`, roles },
    csrf: randomUUID(),
    cart: Array.from({ length: CART_SIZE }, (_, number) => itemOf(number)),
    locale: "en-GB",
    preferences: Object.fromEntries(
      Array.from({ length: 8 }, (_, at) => [`preference${at}`, randomUUID()]),
    ),
    tokens: { id: token(), access: token() },
  };
}

/** Search results of about 90 bytes each. `kind` says how many differ from those of the last page. */
function resultsOf(kind: string, length: number, page: number): unknown[] {
  const isNew = (at: number): boolean => kind !== "equal" && (kind !== "one" || at === length >> 1);
  return Array.from({ length }, (_, at) => itemOf(isNew(at) ? page * length + at : at));
}

function collectionsIn({ statistics }: GCProfilerResult): Collections {
  const minor = statistics.filter(({ gcType }) => gcType === "Scavenge");
  const oldBytes = ({ heapSpaceStatistics }: (typeof minor)[number]["afterGC"]): number =>
    heapSpaceStatistics.find(({ spaceName }) => spaceName === "old_space")?.spaceUsedSize ?? 0;
  const moved = minor.map(({ beforeGC, afterGC }) => oldBytes(afterGC) - oldBytes(beforeGC));
  return {
    promotedBytes: moved.reduce((sum, bytes) => sum + Math.max(0, bytes), 0),
    pausesMs: minor.map(({ cost }) => cost / 1_000),
  };
}

const settings = JSON.parse(process.argv[2] ?? "") as Settings;
const atomic = "url" in settings ? undefined : (await libraryOf(settings.checkout)).atomic;
const app = express().use(await middlewareOf(settings));
app.get("/list/:kind/:length", ({ params: { kind, length }, session: data }, res) => {
  const search = data as unknown as { page?: number; results?: unknown };
  if (search.page !== undefined && (kind === "read" || kind === "count")) {
    if (kind === "count") search.page += 1;
    return void res.send(`<p>${search.page}</p>`);
  }
  search.page = (search.page ?? 0) + 1;
  const results = resultsOf(kind, Number(length), search.page);
  search.results = kind === "atomic" && atomic ? atomic(results) : results;
  res.send(`<p>${search.page}</p>`);
});
app.get("/:action", (req, res) => {
  if (req.params.action === "login") Object.assign(req.session, newSession());
  const { user, csrf, cart } = req.session as unknown as ReturnType<typeof newSession>;
  if (req.params.action === "write") cart.push(itemOf(cart.shift()!.number + CART_SIZE));
  res.send(`<p>${cart[0]!.number} ${user.name} ${csrf}</p>`);
});
const server = app.listen(0, "127.0.0.1", () => process.send?.(server.address()));
server.keepAliveTimeout = 0;

let profiler: GCProfiler | undefined;
process.on("message", () => {
  process.send?.(profiler ? collectionsIn(profiler.stop()) : { promotedBytes: 0, pausesMs: [] });
  (profiler = new GCProfiler()).start();
});
process.on("disconnect", () => process.exit(0));
