/** A full node ends the empty sessions that nobody came back for, and no other (P14). */
import type { RequestListener } from "node:http";
import fastifyCookie from "@fastify/cookie";
import fastifySession from "@fastify/session";
import express from "express";
import fastify from "fastify";
import fastifySessionWithGenerations from "fastify-session-11-2";
import Koa from "koa";
import koaSession from "koa-session";
import type { Limits, Mesh } from "session-mesh";
import { MeshStore } from "session-mesh/express-session";
import { describe, expect, test } from "vitest";
import { closedLater, SECRET, startCluster } from "../../../kit/index.js";
import { INTEGRATIONS, type Options } from "../../../kit/nodes/express-session.js";
import type { Live } from "../../../kit/races.js";

const DAY_MS = 86_400_000;
const YEAR_MS = 365 * DAY_MS;

const PAGES: Record<string, (s: Live) => unknown> = {
  page: (s) => (s.flash ??= {}),
  saving: (s) => new Promise((done) => Object.assign(s, { flash: { info: [] } }).save(done)),
  zero: (s) => (s.count = 0),
};

describe.each(Object.entries(INTEGRATIONS))("%s", (_, integration) => {
  async function start(limits: Partial<Limits>, given: Options = {}, nodes = 1) {
    const cluster = await startCluster({ nodes, mesh: { limits, userAttribute: "user" } });
    const options = { cookie: { maxAge: YEAR_MS }, ...given };
    const appOn = (mesh: Mesh) =>
      express()
        .set("env", "test")
        .use(integration(mesh, options), async (req, res) => {
          await PAGES[req.path.slice(1)]?.(req.session);
          res.send(req.session.id);
        });
    const origins = await Promise.all(cluster.nodes.map((mesh) => cluster.serve(appOn(mesh))));
    /** A new visitor, a second after the last one. */
    const visitor = async (page = "page") => {
      await cluster.clock.advance(1_001);
      const browser = cluster.browser();
      const { status, text: id } = await browser.get(`${origins[0]}/${page}`);
      const isKept = async (node = 0) => (await browser.get(`${origins[node]}/`)).text === id;
      return { status, id, isKept };
    };
    return { cluster, clock: cluster.clock, visitor };
  }

  test.each([
    ["page", {}],
    ["saving", {}],
    ["page", { together: "all" }],
    ["page", { cookie: { maxAge: 90 * YEAR_MS } }],
  ] as const)(
    "ends the oldest unused session of /%s after a day, with %j",
    async (page, options) => {
      const { clock, visitor } = await start({ sessionsMax: 4 }, options);
      const [withData, returned] = [await visitor("zero"), await visitor(page)];
      await returned.isKept();
      const [older, newer] = [await visitor(page), await visitor(page)];
      await clock.advance(DAY_MS - 60_000);
      expect((await visitor()).status).toBe(503);
      await clock.advance(120_000);
      expect((await visitor("zero")).status).toBe(200);
      const kept = [withData, returned, older, newer].map((each) => each.isKept());
      expect(await Promise.all(kept)).toEqual([true, true, false, true]);
      expect((await visitor()).status).toBe(503);
    },
  );

  test("ends none on a node that has room", async () => {
    const { clock, visitor } = await start({ sessionsMax: 4 });
    const first = await visitor();
    await clock.advance(100 * DAY_MS);
    for (let count = 1; count < 4; count++) await visitor();
    expect(await first.isKept()).toBe(true);
  });

  test("makes room at sessionsBytesMax too", async () => {
    const { clock, visitor } = await start({ sessionsBytesMax: 10_000 });
    while ((await visitor()).status === 200);
    await clock.advance(2 * DAY_MS);
    for (let count = 0; count < 10; count++) expect((await visitor("zero")).status).toBe(200);
  });

  test("a session that is only read beyond a partition lives on, with its whole idle time", async () => {
    const { cluster, clock, visitor } = await start({ sessionsMax: 2 }, {}, 2);
    const first = await visitor();
    await visitor("zero");
    await cluster.settle();
    await clock.advance(2 * DAY_MS);
    await cluster.cut(cluster.nodes[1]!);
    expect(await first.isKept(1)).toBe(true);
    expect((await visitor("zero")).status).toBe(200);
    await cluster.heal();
    await clock.advance(300 * DAY_MS);
    expect([await first.isKept(0), await first.isKept(1)]).toEqual([true, true]);
  });
});

test("a lone node refuses nobody after a login that is larger than one batch of unused sessions", async () => {
  const limits = { sessionsBytesMax: 1_000_000 };
  const { nodes, clock } = await startCluster({ nodes: 1, mesh: { limits } });
  const { sessions } = nodes[0];
  const visit = (value: object): string => {
    const birth = { isNew: true, isFirstVisit: true, idleMs: YEAR_MS };
    const handle = sessions.createUnder(sessions.createId(), birth);
    Object.assign(handle.value, value);
    return handle.write({ acks: 0 }).status;
  };
  while (visit({ flash: {} }) === "committed");
  await clock.advance(2 * DAY_MS);
  const statuses = [{ token: "x".repeat(45_000) }, { user: "ada" }].map(visit);
  expect(statuses).toEqual(["committed", "committed"]);
});

/** Answers with a text that changes if the session is lost. `/login` stores a user, and `/renew` changes the id. */
type Serve = (store: MeshStore) => Promise<RequestListener>;

const fastifyWith =
  (plugin: unknown): Serve =>
  async (store) => {
    const app = closedLater(fastify());
    const options = { secret: SECRET.repeat(2), store, cookie: { secure: false, maxAge: YEAR_MS } };
    await app.register(fastifyCookie).register(plugin as typeof fastifySession, options);
    app.get("/*", async (request) => {
      if (request.url === "/login") (request.session as Live).user = "ada";
      if (request.url === "/renew") await request.session.regenerate();
      return (request.session as Live).sessionId as string;
    });
    await app.ready();
    return app.routing;
  };

const serveKoa: Serve = async (store) => {
  const app = Object.assign(new Koa(), { keys: [SECRET], silent: true });
  app.use(koaSession({ store, maxAge: YEAR_MS }, app as never) as never);
  app.use(async (ctx) => {
    const { session: live } = ctx as Live;
    live.flash ??= {};
    if (ctx.path === "/login") live.user = "ada";
    if (ctx.path === "/renew") await live.regenerate();
    ctx.body = live.isNew ? "new" : "kept";
  });
  return app.callback();
};

test.each([
  ["@fastify/session 11.1", fastifyWith(fastifySession)],
  ["@fastify/session 11.2", fastifyWith(fastifySessionWithGenerations)],
  ["koa-session", serveKoa],
])("a full node ends an unused session of %s, and no used one", async (name, serve) => {
  const cluster = await startCluster({ mesh: { limits: { sessionsMax: 4 } } });
  const origin = await cluster.serve(await serve(new MeshStore(cluster.nodes[0])));
  const visitor = async (...paths: string[]) => {
    const browser = cluster.browser();
    const answers = [];
    for (const path of paths) answers.push(await browser.get(origin + path));
    await cluster.clock.advance(1_001);
    const { status, text } = answers.at(-1)!;
    const kept = name === "koa-session" ? "kept" : text;
    return { status, isKept: async () => (await browser.get(origin)).text === kept };
  };
  const visitors = [await visitor("/", "/"), await visitor("/login")];
  // Version 11.1 saves a renewed session like a first one, so it gets a second request.
  visitors.push(await visitor("/", "/renew", ...(name.endsWith("11.1") ? ["/"] : [])));
  visitors.push(await visitor("/"));
  await cluster.clock.advance(2 * DAY_MS);
  expect((await visitor("/login")).status).toBe(200);
  const kept = await Promise.all(visitors.map((each) => each.isKept()));
  expect(kept).toEqual([true, true, true, false]);
});
