/**
 * Sessions that may live where nobody can be asked (P9): their users get ordinary ones, whichever of
 * the two middlewares an app has.
 */
import { setTimeout as sleep } from "node:timers/promises";
import express, { type Request, type Response } from "express";
import session from "express-session";
import type { Limits, Mesh } from "session-mesh";
import { meshSession, type MeshSessionOptions } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { describe, expect, test } from "vitest";
import { type AppNodes, QUICK, startAppNodes, untilDown, untilUp } from "../token/app-nodes.js";
import { type Answer, Browser, until } from "./cluster.js";

interface Shown extends Record<string, unknown> {
  files?: Record<string, number>;
  cookie: { maxAge?: number | null };
  regenerate(done: () => void): unknown;
  reload(done: (error?: unknown) => void): unknown;
  destroy(done: () => void): unknown;
}

const shownOf = (req: Request): Shown => (req as unknown as { session: Shown }).session;

type Handler = (req: Request, res: Response) => unknown;

const REMEMBER_MS = 20_000;

const routes: Readonly<Record<string, Handler>> = {
  "/read": (req, res) => res.json({ ...shownOf(req), cookie: undefined }),
  "/set/:key": async (req, res) => {
    const shown = shownOf(req);
    if (req.query["ms"] !== undefined) await sleep(Number(req.query["ms"]));
    shown.files = { ...shown.files, [String(req.params["key"])]: 1 };
    res.end();
  },
  "/login": (req, res) => {
    shownOf(req)["user"] = "ada";
    res.end();
  },
  "/remember": (req, res) => {
    shownOf(req)["user"] = "ada";
    shownOf(req).cookie.maxAge = REMEMBER_MS;
    res.end();
  },
  "/login-anew": (req, res) =>
    shownOf(req).regenerate(() => {
      shownOf(req)["user"] = "ada";
      res.end();
    }),
  "/logout": (req, res) => shownOf(req).destroy(() => res.end()),
  "/reload": (req, res) => {
    shownOf(req)["unsaved"] = true;
    shownOf(req).reload((error) => res.json(error ? String(error) : Object.keys(shownOf(req))));
  },
};

type Middleware = (mesh: Mesh, options: MeshSessionOptions) => express.RequestHandler;

const storeWith = (
  mesh: Mesh,
  options: MeshSessionOptions,
  own: Partial<session.SessionOptions>,
) => {
  const { secret, cookie, rolling } = options;
  return session({
    store: new MeshStore(mesh),
    secret: secret as string,
    name: "sm.sid",
    resave: false,
    saveUninitialized: false,
    proxy: true,
    cookie: cookie as session.CookieOptions,
    rolling: rolling ?? false,
    ...own,
  });
};

const withSession: Middleware = (mesh, options) => meshSession(mesh, { ...options, proxy: true });
const withStore: Middleware = (mesh, options) => storeWith(mesh, options, {});
const withOwnIds: Middleware = (mesh, options) =>
  storeWith(mesh, options, { genid: () => mesh.sessions.createId() });

const isStale = ({ headers }: Answer): boolean => headers.get("session-mesh-stale") === "1";

const sidOf = (browser: Browser): string | undefined => browser.cookies.get("sm.sid");

/** As a proxy that ends TLS passes a request on. */
const HTTPS = { headers: { "x-forwarded-proto": "https" } };

/** The attributes of the session's cookie that a response set, without the time when it expires. */
const attributesOf = ({ setCookies }: Answer): string[] =>
  (setCookies.find((line) => line.startsWith("sm.sid=")) ?? "")
    .replace(/Expires=[^;]+/, "Expires")
    .split("; ")
    .slice(1);

/** The same cookies in another browser, as a thief or another tab has them. */
function copyOf(browser: Browser): Browser {
  const copy = new Browser();
  for (const [name, value] of browser.cookies) copy.cookies.set(name, value);
  return copy;
}

async function keysAt(browser: Browser, origin: string): Promise<string[]> {
  const { files = {} } = (await browser.json(`${origin}/read`)) as { files?: object };
  return Object.keys(files).sort();
}

async function untilShown(browser: Browser, origins: readonly string[], keys: string) {
  for (const origin of origins) {
    await until(`${keys} shows`, async () => (await keysAt(browser, origin)).join() === keys);
  }
}

interface StartOptions {
  readonly count?: number;
  readonly session?: Partial<MeshSessionOptions>;
  readonly limits?: Partial<Limits>;
}

async function startWith(
  middleware: Middleware,
  { limits, ...options }: StartOptions,
): Promise<{ app: AppNodes; browser: Browser; a: string; b: string }> {
  const app = await startAppNodes({
    ...options,
    mesh: { limits: { ...QUICK, ...limits } },
    app: (mesh, settings) => {
      const made = express().set("env", "test").use(middleware(mesh, settings));
      for (const [path, handler] of Object.entries(routes)) made.get(path, handler);
      return made;
    },
  });
  const [a, b] = app.origins as [string, string];
  return { app, browser: new Browser(), a, b };
}

describe.each([
  ["meshSession", withSession],
  ["MeshStore", withStore],
])("%s", (name, middleware) => {
  const isMarking = name === "meshSession";
  const start = (options: StartOptions) => startWith(middleware, options);

  test("a session active on one side of a partition keeps its id where it has expired", async () => {
    const { app, browser, a, b } = await start({ session: { cookie: { maxAge: 1_000 } } });
    await browser.get(`${a}/set/before`);
    await untilShown(browser, [a, b], "before");
    const sid = sidOf(browser);
    app.cut();
    const [there] = app.nodes[1]!.mesh.sessions.names();
    await until("it has expired there", async () => {
      await browser.get(`${a}/set/here`);
      return app.nodes[1]!.mesh.sessions.peek(there!) === undefined;
    });
    const first = await browser.get(`${b}/set/there`);
    const second = await browser.get(`${b}/read`);
    expect(JSON.parse(second.text)).toEqual({ files: { there: 1 } });
    expect([isStale(first), isStale(second)]).toEqual([isMarking, isMarking]);
    app.heal();
    // Until the links are back the user stays active, or it would end on his side as well.
    await untilShown(browser, [a, b], "before,here,there");
    expect(sidOf(browser)).toBe(sid);
    expect(isStale(await browser.get(`${b}/read`))).toBe(false);
  });

  test.each(["/logout", "/login-anew"])(
    "P3: %s behind a cut ends a session that lives on the other side, at the heal",
    async (path) => {
      const { app, browser, a, b } = await start({});
      app.cut();
      await untilDown(app.nodes);
      await browser.get(`${a}/set/here`);
      const old = copyOf(browser);
      expect((await browser.get(b + path)).status).toBe(200);
      expect(await keysAt(old, a)).toEqual(["here"]);
      app.heal();
      await untilUp(app.nodes);
      await untilShown(old, [a, b], "");
    },
  );

  test.each(["/logout", "/login-anew"])(
    "P3: %s ends the session of the cookie although it was taken for absent",
    async (path) => {
      const { app, browser, a, b } = await start({ limits: { goneAfterMs: 500 } });
      app.cut();
      await browser.get(`${a}/set/here`);
      const old = copyOf(browser);
      const { mesh } = app.nodes[1]!;
      await until("it is given up", () => mesh.status().members.some((m) => m.state === "gone"));
      await browser.get(b + path);
      app.heal();
      await untilUp(app.nodes);
      await untilShown(old, [a, b], "");
    },
  );

  test("a user with an old cookie has a cart and a login that last while a node is dead", async () => {
    const { app, browser, a, b } = await start({
      count: 3,
      session: { cookie: { maxAge: 500 } },
      limits: { collectIntervalMs: 60_000 },
    });
    const c = app.origins[2]!;
    await browser.get(`${a}/set/old`);
    await untilShown(browser, [a, b, c], "old");
    await app.crash(0);
    await untilDown(app.nodes.slice(1));
    await sleep(600);
    const sid = sidOf(browser);
    const visits = ["/set/one", "/set/two", "/login", "/set/three"];
    for (const [index, path] of visits.entries()) {
      const answer = await browser.get([b, c][index % 2]! + path);
      expect([answer.status, isStale(answer)]).toEqual([200, isMarking]);
      await untilShown(browser, [b, c], ["one", "one,two", "one,two", "one,three,two"][index]!);
    }
    expect(await browser.json(`${b}/read`)).toMatchObject({ user: "ada" });
    expect(sidOf(browser)).toBe(sid);
  });

  test("the cookie has the attributes and the life that the app gives every session", async () => {
    const cookie = { maxAge: REMEMBER_MS, secure: true, sameSite: "strict", path: "/" } as const;
    const { app, browser, a, b } = await start({ session: { cookie, rolling: true } });
    app.cut();
    await untilDown(app.nodes);
    const ordinary = await browser.get(`${a}/set/one`, HTTPS);
    expect(attributesOf(ordinary)).toEqual(
      expect.arrayContaining(["Secure", "SameSite=Strict", "Expires"]),
    );
    for (const path of ["/read", "/set/two", "/read", "/set/three"]) {
      const answer = await browser.get(b + path, HTTPS);
      expect(attributesOf(answer)).toEqual(attributesOf(ordinary));
    }
    const { mesh } = app.nodes[1]!;
    expect(mesh.sessions.peek(mesh.sessions.names()[0]!)?.idleMs).toBe(REMEMBER_MS);
  });

  test("a long-lived session keeps its lifetime after a partition heals", async () => {
    const { app, browser, a, b } = await start({ session: { cookie: { maxAge: 1_500 } } });
    app.cut();
    await untilDown(app.nodes);
    await browser.get(`${a}/remember`);
    await browser.get(`${b}/set/there`);
    app.heal();
    await untilUp(app.nodes);
    await untilShown(browser, [a, b], "there");
    await sleep(3_000);
    for (const origin of [a, b]) {
      expect(await browser.json(`${origin}/read`)).toEqual({ files: { there: 1 }, user: "ada" });
    }
  });

  test("overlapping requests both keep their writes", async () => {
    const { app, browser, a, b } = await start({});
    app.cut();
    await untilDown(app.nodes);
    await browser.get(`${a}/login`);
    const both = ["one?ms=50", "two?ms=100"].map((key) => browser.get(`${b}/set/${key}`));
    await Promise.all(both);
    expect(await keysAt(browser, b)).toEqual(["one", "two"]);
  });

  test("reload drops what was not saved, and is no error", async () => {
    const { app, browser, a, b } = await start({});
    app.cut();
    await untilDown(app.nodes);
    await browser.get(`${a}/login`);
    const expected = isMarking ? [] : ["cookie"];
    expect(await browser.json(`${b}/reload`)).toEqual(expected);
    expect(await browser.json(`${b}/read`)).toEqual({});
  });

  test("a tombstone is left for each cookie that ended, not for each logout or login", async () => {
    const { app, browser, a } = await start({ count: 1 });
    const { events } = app.nodes[0]!;
    const endings = (): number => events.filter(({ type }) => type === "session-destroyed").length;
    await browser.get(`${a}/login-anew`);
    expect(endings()).toBe(0);
    const old = copyOf(browser);
    await browser.get(`${a}/logout`);
    for (const path of ["/logout", "/login-anew", "/logout"]) await copyOf(old).get(a + path);
    expect(endings()).toBe(1);
  });
});

test.each([
  ["automatic", { maxAge: REMEMBER_MS, secure: "auto", sameSite: "auto" }],
  [
    "a function's",
    ({ hostname }: Request) => ({ maxAge: REMEMBER_MS, priority: "high", domain: hostname }),
  ],
] as const)("MeshStore keeps cookie attributes that are %s", async (_, cookie) => {
  const own = { cookie: cookie as session.CookieOptions, rolling: true };
  const middleware: Middleware = (mesh, options) => storeWith(mesh, options, own);
  const { app, browser, a, b } = await startWith(middleware, {});
  app.cut();
  await untilDown(app.nodes);
  const ordinary = attributesOf(await browser.get(`${a}/set/one`, HTTPS));
  expect(ordinary.length).toBeGreaterThan(3);
  for (const path of ["/read", "/set/two", "/read", "/remember", "/read"]) {
    expect(attributesOf(await browser.get(b + path, HTTPS))).toEqual(ordinary);
  }
});

test.each([
  ["meshSession gives a new id", withSession, true],
  ["MeshStore with ids of createId() gives a new id", withOwnIds, true],
  ["MeshStore with ids of express-session keeps the id", withStore, false],
])("%s when a session ended long before a node died", async (_, middleware, isNew) => {
  const limits = {
    clockMarginMs: 50,
    collectIntervalMs: 50,
    auditIntervalMs: 100,
    auditGraceMs: 20,
    // A comparison proves something of ids that are older than it by this and the clocks' margin.
    auditDeadlineMs: 500,
  };
  const cookie = { maxAge: 200 };
  const { app, browser, a, b } = await startWith(middleware, { session: { cookie }, limits });
  await browser.get(`${a}/login`);
  const sid = sidOf(browser);
  const { mesh } = app.nodes[1]!;
  await until("it came", () => mesh.sessions.names().length === 1);
  await until("it is forgotten", () => mesh.sessions.names().length === 0);
  // Ids say when they were made to the second.
  await sleep(1_500);
  await app.crash(0);
  await untilDown([app.nodes[1]!]);
  await browser.get(`${b}/login`);
  expect(sidOf(browser) !== sid).toBe(isNew);
});
