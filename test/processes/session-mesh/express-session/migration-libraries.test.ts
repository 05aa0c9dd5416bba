/** Moves apps of @fastify/session and koa-session, with their default settings, to the mesh and back. */
import { createServer, type Server } from "node:http";
import fastifyCookie from "@fastify/cookie";
import fastifySession from "@fastify/session";
import session from "express-session";
import fastify from "fastify";
import Koa from "koa";
import koaSession from "koa-session";
import type { Mesh } from "session-mesh";
import { MeshStore, type MigrationOptions } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { Browser, listen, startCluster, until } from "../../../kit/index.js";

const DAY_MS = 86_400_000;

type OldStore = MigrationOptions["store"];
type Step = "old" | "old decides" | "mesh decides" | "mesh";

/** Serves `/set/NAME`, `/names` and `/out`. */
type Serve = (store: OldStore) => Promise<Server>;

const serveFastify: Serve = async (store) => {
  const app = fastify();
  await app.register(fastifyCookie);
  const secret = "a secret that has at least 32 characters";
  await app.register(fastifySession, { secret, store: store as never, cookie: { secure: false } });
  app.get<{ Params: { name: string } }>("/set/:name", (request) => {
    (request.session as unknown as Map<string, number>).set(request.params.name, 1);
    return "set";
  });
  app.get("/names", ({ session: own }) => Object.keys(own).filter((name) => /^n\d/.test(name)));
  app.get("/out", async (request) => (await request.session.destroy(), "out"));
  await app.ready();
  return app.server;
};

const serveKoa: Serve = async (store) => {
  const app = new Koa({ keys: ["a key"] });
  app.use(koaSession({ store: store as never }, app));
  app.use((ctx) => {
    const [, action, name = ""] = ctx.path.split("/");
    if (action === "set") ctx.session[name] = 1;
    if (action === "out") ctx.session = null;
    ctx.body = Object.keys(ctx.session?.toJSON() ?? {});
  });
  return createServer(app.callback());
};

/** A store as koa-session's README describes one. */
function koaStore() {
  const held = new Map<string, { json: string; maxAge: unknown }>();
  return {
    held,
    get: async (key: string) => JSON.parse(held.get(key)?.json ?? "null") as unknown,
    set: async (key: string, data: object, maxAge: unknown, { changed }: { changed: boolean }) => {
      if (changed) held.set(key, { json: JSON.stringify(data), maxAge });
    },
    destroy: async (key: string) => void held.delete(key),
  };
}

function storeFor(step: Step, mesh: Mesh, store: OldStore): OldStore {
  if (step === "old") return store;
  if (step === "mesh") return new MeshStore(mesh);
  if (step === "old decides") return new MeshStore(mesh, { migration: { store, decides: "old" } });
  const adoptUntil = new Date(Date.now() + DAY_MS);
  return new MeshStore(mesh, { migration: { store, decides: "mesh", adoptUntil } });
}

test.each([
  ["@fastify/session", serveFastify, () => new session.MemoryStore()],
  ["koa-session", serveKoa, koaStore],
])("%s: the way in and out logs no user out and undoes no logout", async (_, serve, newStore) => {
  const { nodes } = await startCluster({ nodes: 2 });
  let old: OldStore = newStore();
  const start = async (step: Step, mesh: Mesh) => listen(await serve(storeFor(step, mesh, old)));
  const origins = await Promise.all(nodes.map((mesh) => start("old", mesh)));
  const [reader, writer] = [new Browser(), new Browser()];
  const written: string[] = [];
  const loggedOut: Browser[] = [];
  await reader.get(`${origins[0]}/set/n0`);
  const visit = async (origin: string, step: Step): Promise<void> => {
    written.push(`n${written.length}`);
    await writer.get(`${origin}/set/${written.at(-1)}`);
    const [leaver, thief] = [new Browser(), new Browser()];
    thief.keep((await leaver.get(`${origin}/set/n0`)).setCookies);
    await leaver.get(`${origins[0]}/out`);
    loggedOut.push(thief);
    for (const other of origins) {
      const namesOf = (browser: Browser) => browser.json<string[]>(`${other}/names`);
      expect(new Set(await namesOf(writer)), step).toEqual(new Set(written));
      expect(await namesOf(reader), step).toEqual(["n0"]);
      for (const stolen of loggedOut) expect(await namesOf(stolen), step).toEqual([]);
    }
  };
  const rollOut = async (...steps: Step[]): Promise<void> => {
    for (const step of steps) {
      for (const [index, mesh] of nodes.entries()) {
        origins[index] = await start(step, mesh);
        for (const origin of origins) await visit(origin, step);
      }
    }
  };
  await rollOut("old decides", "mesh decides", "mesh");
  old = newStore();
  await rollOut("mesh decides", "old decides", "old");
});

test("a session of Koa keeps its remaining time in both directions", async () => {
  const [mesh] = (await startCluster({ nodes: 1 })).nodes;
  const [first, second] = [koaStore(), koaStore()];
  const data = { n: 1, _expire: Date.now() + 3 * DAY_MS, _maxAge: 7 * DAY_MS };
  await first.set("id", data, 0, { changed: true });
  const readWith = (old: OldStore): Promise<unknown> => {
    const store = storeFor("mesh decides", mesh, old);
    return Reflect.apply(store.get, store, ["id", DAY_MS, { ctx: {} }]) as Promise<unknown>;
  };
  expect(await readWith(first)).toEqual(data);
  const opened = mesh.sessions.open("sess:id");
  expect(opened.status === "found" && opened.session.idleMs / DAY_MS).toBeCloseTo(3, 2);
  await new MeshStore(mesh).get("id");
  await readWith(second);
  const { maxAge } = await until("it is copied", () => second.held.get("id"));
  expect(Number(maxAge) / DAY_MS).toBeCloseTo(3, 2);
});

test("a script ends a session in a store of Koa", async () => {
  const [mesh] = (await startCluster({ nodes: 1 })).nodes;
  const store = koaStore();
  await store.set("id", { n: 1 }, DAY_MS, { changed: true });
  await new MeshStore(mesh, { migration: { store, decides: "old" } }).destroy("id");
  expect(store.held.size).toBe(0);
});
