/** A MeshStore under other libraries that take a store of express-session's kind. */
import { createServer, type Server } from "node:http";
import fastifyCookie from "@fastify/cookie";
import fastifySession from "@fastify/session";
import fastify from "fastify";
import Koa from "koa";
import koaSession from "koa-session";
import type { Mesh } from "session-mesh";
import { MeshStore } from "session-mesh/express-session";
import { expect, test, vi } from "vitest";
import {
  Browser,
  listen,
  opened,
  startNode,
  until,
  untilJoined,
  whenOver,
} from "../../../kit/index.js";

const SECRET = "a secret that has at least 32 characters";
const DAY_MS = 86_400_000;

/** Serves `/set/NAME`, which sets an attribute once `hold` resolves, `/get`, and `/out`. */
type Serve = (store: MeshStore, hold: () => Promise<void>) => Promise<Server>;

const serveFastify: Serve = async (store, hold) => {
  const app = fastify();
  await app.register(fastifyCookie);
  const options = { secret: SECRET, store, cookie: { secure: false } };
  await app.register(fastifySession, options);
  app.get<{ Params: { name: string } }>("/set/:name", async (request) => {
    const { name } = request.params;
    await hold();
    // Its type is that of session-mesh/fastify, which stands in the same program.
    (request.session as unknown as Map<string, number>).set(name, 1);
    return "set";
  });
  app.get("/get", (request) => JSON.parse(JSON.stringify(request.session)) as object);
  app.get("/out", async (request) => (await request.session.destroy(), "out"));
  await app.ready();
  whenOver(() => app.close());
  return app.server;
};

const serveKoa: Serve = async (store, hold) => {
  const app = new Koa();
  app.keys = [SECRET];
  app.use(koaSession({ store, maxAge: DAY_MS }, app as never) as never);
  app.use(async (ctx: Koa.Context & { session?: Record<string, unknown> | null }) => {
    const [, action, name = ""] = ctx.path.split("/");
    if (action === "set") {
      const { session } = ctx;
      await hold();
      if (session) session[name] = 1;
    } else if (action === "assign") {
      await hold();
      ctx.session = { [name]: 1 };
    } else if (action === "out") ctx.session = null;
    ctx.body = action === "length" ? ctx.session?.length : (ctx.session ?? {});
  });
  return createServer(app.callback());
};

async function start(serve: Serve) {
  const meshes: Mesh[] = [];
  const origins: string[] = [];
  const waiting: (() => void)[] = [];
  let isBlocked = false;
  const hold = (): Promise<void> =>
    isBlocked ? new Promise((go) => void waiting.push(go)) : Promise.resolve();
  for (let i = 0; i < 2; i += 1) {
    const mesh = await startNode({ seeds: meshes.map(({ address }) => address) });
    meshes.push(mesh);
    const server = await serve(new MeshStore(mesh), hold);
    origins.push(await listen(server));
  }
  await untilJoined(...meshes);
  /** Resolves when all requests have read their session, and returns what lets them write it. */
  const underWay = async (requests: () => Promise<unknown>[]): Promise<() => Promise<unknown>> => {
    isBlocked = true;
    const running = requests();
    await until("all requests have their session", () => waiting.length === running.length);
    isBlocked = false;
    return () => {
      for (const go of waiting.splice(0)) go();
      return Promise.all(running);
    };
  };
  return { origins, meshes, underWay, browser: new Browser() };
}

const LIBRARIES: [string, Serve][] = [
  ["@fastify/session", serveFastify],
  ["koa-session", serveKoa],
];

test.each(LIBRARIES)("%s: overlapping requests on two nodes keep all writes", async (_, serve) => {
  const { origins, underWay, browser } = await start(serve);
  await browser.get(`${origins[0]}/set/user`);
  const names = Array.from({ length: 20 }, (__, index) => `n${index}`);
  const finish = await underWay(() =>
    names.map((name, i) => browser.get(`${origins[i % 2]}/set/${name}`)),
  );
  await finish();
  const expected = Object.fromEntries(["user", ...names].map((name) => [name, 1]));
  for (const origin of origins) {
    expect(await browser.json(`${origin}/get`)).toMatchObject(expected);
  }
});

test.each(LIBRARIES)("%s: a logout wins over a request under way", async (_, serve) => {
  const { origins, underWay, browser } = await start(serve);
  await browser.get(`${origins[0]}/set/user`);
  const cookie = [...browser.cookies].map((pair) => pair.join("=")).join("; ");
  const headers = { cookie };
  const finish = await underWay(() => [fetch(`${origins[1]}/set/late`, { headers })]);
  await browser.get(`${origins[0]}/out`);
  expect(await finish()).toMatchObject([{ status: 200 }]);
  const after = await (await fetch(`${origins[1]}/get`, { headers })).json();
  expect(after).not.toMatchObject({ user: 1 });
  expect(after).not.toMatchObject({ late: 1 });
});

test("koa-session: a session idles for the maxAge that the library gives", async () => {
  const { origins, meshes, browser } = await start(serveKoa);
  await browser.get(`${origins[0]}/set/user`);
  await browser.get(`${origins[0]}/set/more`);
  const sid = browser.cookies.get("koa.sess") ?? "";
  const opened = meshes[0]!.sessions.open(`sess:${sid}`);
  expect(opened.status === "found" && opened.session.idleMs).toBe(DAY_MS + 10_000);
});

/** A Fastify app whose one route answers with the session's id. */
async function fastifyWith(mesh: Mesh, cookie: { expires?: Date; maxAge?: number }) {
  const app = fastify();
  await app.register(fastifyCookie);
  const store = new MeshStore(mesh);
  await app.register(fastifySession, {
    secret: SECRET,
    store,
    cookie: { secure: false, ...cookie },
  });
  app.get("/", (request) => Reflect.get(request.session, "sessionId") as string);
  whenOver(() => app.close());
  const first = await app.inject("/");
  const headers = { cookie: String(first.headers["set-cookie"]) };
  return { id: first.body, visit: () => app.inject({ url: "/", headers }) };
}

test("@fastify/session: use does not extend a session with a fixed expiry date", async () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  whenOver(() => void vi.useRealTimers());
  const expires = new Date(Date.now() + 60_000);
  const { id, visit } = await fastifyWith(await startNode(), { expires });
  vi.setSystemTime(Date.now() + 40_000);
  const before = await visit();
  expect(before.body).toBe(id);
  expect(before.headers["set-cookie"]).toContain(expires.toUTCString());
  vi.setSystemTime(Date.now() + 40_000);
  expect((await visit()).body).not.toBe(id);
});

test("@fastify/session: a request that changes nothing writes nothing", async () => {
  const mesh = await startNode();
  const { id, visit } = await fastifyWith(mesh, { maxAge: DAY_MS });
  const { value } = opened(mesh, `sess:${id}`);
  await visit();
  expect(opened(mesh, `sess:${id}`).value).toEqual(value);
});

test("a session is not stored if its cookie expired at a time given as a number", async () => {
  const store = new MeshStore(await startNode());
  await store.set("old", { cookie: { expires: Date.now() - 1 } } as never);
  expect(await store.get("old")).toBeNull();
});

test("koa-session: a session that was read counts only the app's attributes", async () => {
  const { origins, browser } = await start(serveKoa);
  await browser.get(`${origins[0]}/set/user`);
  expect(await browser.json(`${origins[1]}/length`)).toBe(1);
});

test("koa-session: assigning a new object keeps the writes of an overlapping request", async () => {
  const { origins, underWay, browser } = await start(serveKoa);
  await browser.get(`${origins[0]}/set/old`);
  const finish = await underWay(() => [browser.get(`${origins[1]}/assign/fresh`)]);
  await browser.get(`${origins[0]}/set/other`);
  await finish();
  expect(await browser.json(`${origins[0]}/get`)).toEqual({ fresh: 1, other: 1 });
});
