/** P9: sessions that may live on an unreachable node, with meshSession and with MeshStore. */
import express, { type Request, type Response } from "express";
import session from "express-session";
import type { Mesh } from "session-mesh";
import { meshSession, type MeshSessionOptions } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { describe, expect, test, vi } from "vitest";
import { type Answer, type App, Browser, Gate, startApps, until } from "../../../kit/index.js";

interface Shown extends Record<string, unknown> {
  files?: Record<string, number>;
  cookie: { maxAge?: number | null };
  regenerate(done: () => void): unknown;
  reload(done: (error?: unknown) => void): unknown;
  destroy(done: () => void): unknown;
}

const shownOf = (req: Request): Shown => (req as unknown as { session: Shown }).session;

type Handler = (req: Request, res: Response) => unknown;

const HOUR_MS = 3_600_000;
const REMEMBER_MS = 20 * HOUR_MS;

const gate = new Gate();

const routes: Readonly<Record<string, Handler>> = {
  "/read": (req, res) => res.json({ ...shownOf(req), cookie: undefined }),
  "/set/:key": async (req, res) => {
    const shown = shownOf(req);
    if (req.query["gate"] !== undefined) await gate.wait();
    (shown.files ??= {})[String(req.params["key"])] = 1;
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

const withSession: Middleware = (mesh, options) =>
  meshSession(mesh, { ...options, acks: 0, proxy: true });
const withStore: Middleware = (mesh, options) => storeWith(mesh, options, {});
const withOwnIds: Middleware = (mesh, options) =>
  storeWith(mesh, options, { genid: () => mesh.sessions.createId() });

const sidOf = (browser: Browser): string | undefined => browser.cookies.get("sm.sid");

/** As a proxy that ends TLS passes a request on. */
const HTTPS = { headers: { "x-forwarded-proto": "https" } };

/** The attributes of the session's cookie that a response set, without the time when it expires. */
const attributesOf = ({ setCookies }: Answer): string[] =>
  (setCookies.find((line) => line.startsWith("sm.sid=")) ?? "")
    .replace(/Expires=[^;]+/, "Expires")
    .split("; ")
    .slice(1);

async function keysAt(browser: Browser, { origin }: App): Promise<string[]> {
  const { files = {} } = await browser.json<{ files?: object }>(`${origin}/read`);
  return Object.keys(files).sort();
}

async function expectShown(browser: Browser, apps: readonly App[], keys: string): Promise<void> {
  for (const app of apps) expect((await keysAt(browser, app)).join()).toBe(keys);
}

const appWith = (middleware: Middleware) => (mesh: Mesh, options: MeshSessionOptions) => {
  const app = express().set("env", "test").use(middleware(mesh, options));
  for (const [path, handler] of Object.entries(routes)) app.get(path, handler);
  return app;
};

describe.each([
  ["meshSession", withSession],
  ["MeshStore", withStore],
])("%s", (name, middleware) => {
  const isMarking = name === "meshSession";
  const app = appWith(middleware);

  test("a session active on one side of a partition keeps its id where it has expired", async () => {
    const { cluster, a, b } = await startApps({ app, session: { cookie: { maxAge: 5 * 60_000 } } });
    const browser = new Browser();
    await browser.get(`${a.origin}/set/before`);
    await expectShown(browser, [a, b], "before");
    const sid = sidOf(browser);
    await cluster.cut(b.mesh);
    const [there] = b.mesh.sessions.names();
    for (let visit = 0; visit < 3; visit += 1) {
      await cluster.clock.advance(2 * 60_000);
      await browser.get(`${a.origin}/set/here`);
    }
    expect(b.mesh.sessions.peek(there!)).toBeUndefined();
    const first = await browser.get(`${b.origin}/set/there`);
    const second = await browser.get(`${b.origin}/read`);
    expect(JSON.parse(second.text)).toEqual({ files: { there: 1 } });
    expect([first.isStale, second.isStale]).toEqual([isMarking, isMarking]);
    await cluster.heal();
    await expectShown(browser, [a, b], "before,here,there");
    expect(sidOf(browser)).toBe(sid);
    expect((await browser.get(`${b.origin}/read`)).isStale).toBe(false);
  });

  test.each(["/logout", "/login-anew"])(
    "P3: %s behind a cut ends the session on the other side once the cut heals",
    async (path) => {
      const { cluster, a, b } = await startApps({ app });
      const browser = new Browser();
      await cluster.cut(b.mesh);
      await browser.get(`${a.origin}/set/here`);
      const old = browser.copy();
      expect((await browser.get(b.origin + path)).status).toBe(200);
      // express-session leaves its cookie in place at a logout.
      if (isMarking) expect(sidOf(browser)).not.toBe(sidOf(old));
      expect(await keysAt(old, a)).toEqual(["here"]);
      await cluster.heal();
      await expectShown(old, [a, b], "");
    },
  );

  test.each(["/logout", "/login-anew"])(
    "P3: %s ends the cookie's session even when the node regards it as absent",
    async (path) => {
      const { cluster, a, b } = await startApps({ app, mesh: { limits: { goneAfterMs: 60_000 } } });
      const browser = new Browser();
      await cluster.cut(b.mesh);
      await browser.get(`${a.origin}/set/here`);
      const old = browser.copy();
      await cluster.clock.advance(61_000);
      expect(b.mesh.status().members.map(({ state }) => state)).toContain("gone");
      await browser.get(b.origin + path);
      await cluster.heal();
      await expectShown(old, [a, b], "");
    },
  );

  test("a user with an expired session keeps a new cart and login while a node is down", async () => {
    const { cluster, a, b, c } = await startApps({
      app,
      nodes: 3,
      session: { cookie: { maxAge: 5 * 60_000 } },
      mesh: { limits: { collectIntervalMs: HOUR_MS } },
    });
    const browser = new Browser();
    await browser.get(`${a.origin}/set/old`);
    await expectShown(browser, [a, b, c], "old");
    await cluster.crash(a.mesh);
    await cluster.clock.advance(6 * 60_000);
    const sid = sidOf(browser);
    const visits = ["/set/one", "/set/two", "/login", "/set/three"];
    for (const [index, path] of visits.entries()) {
      const answer = await browser.get([b, c][index % 2]!.origin + path);
      expect([answer.status, answer.isStale]).toEqual([200, isMarking]);
      await cluster.settle();
      await expectShown(browser, [b, c], ["one", "one,two", "one,two", "one,three,two"][index]!);
    }
    expect(await browser.json(`${b.origin}/read`)).toMatchObject({ user: "ada" });
    expect(sidOf(browser)).toBe(sid);
  });

  test("an unknown session gets the app's usual cookie attributes and lifetime", async () => {
    const cookie = { maxAge: REMEMBER_MS, secure: true, sameSite: "strict", path: "/" } as const;
    const { cluster, a, b } = await startApps({ app, session: { cookie, rolling: true } });
    const browser = new Browser();
    await cluster.cut(b.mesh);
    // express-session computes originalMaxAge from two readings of the clock.
    vi.spyOn(Date, "now").mockReturnValue(Date.now());
    const ordinary = await browser.get(`${a.origin}/set/one`, HTTPS);
    expect(attributesOf(ordinary)).toEqual(
      expect.arrayContaining(["Secure", "SameSite=Strict", "Expires"]),
    );
    for (const path of ["/read", "/set/two", "/read", "/set/three"]) {
      const answer = await browser.get(b.origin + path, HTTPS);
      expect(attributesOf(answer)).toEqual(attributesOf(ordinary));
    }
    const { mesh } = b;
    expect(mesh.sessions.peek(mesh.sessions.names()[0]!)?.idleMs).toBe(REMEMBER_MS);
  });

  test("a long-lived session keeps its lifetime after a partition heals", async () => {
    const { cluster, a, b } = await startApps({ app, session: { cookie: { maxAge: HOUR_MS } } });
    const browser = new Browser();
    await cluster.cut(b.mesh);
    await browser.get(`${a.origin}/remember`);
    await browser.get(`${b.origin}/set/there`);
    await cluster.heal();
    await expectShown(browser, [a, b], "there");
    await cluster.clock.advance(2 * HOUR_MS);
    for (const { origin } of [a, b]) {
      expect(await browser.json(`${origin}/read`)).toEqual({ files: { there: 1 }, user: "ada" });
    }
  });

  test("overlapping requests to an unknown session both keep their writes", async () => {
    const { cluster, a, b } = await startApps({ app });
    const browser = new Browser();
    await cluster.cut(b.mesh);
    await browser.get(`${a.origin}/login`);
    const both = ["one?gate", "two?gate"].map((key) => browser.get(`${b.origin}/set/${key}`));
    await until("both have read the session", () => gate.count === 2);
    gate.openLast();
    await Promise.race(both);
    gate.open();
    await Promise.all(both);
    expect(await keysAt(browser, b)).toEqual(["one", "two"]);
  });

  test("reloading an unknown session drops unsaved changes and does not fail", async () => {
    const { cluster, a, b } = await startApps({ app });
    const browser = new Browser();
    await cluster.cut(b.mesh);
    await browser.get(`${a.origin}/login`);
    const expected = isMarking ? [] : ["cookie"];
    expect(await browser.json(`${b.origin}/reload`)).toEqual(expected);
    expect(await browser.json(`${b.origin}/read`)).toEqual({});
  });

  test("repeated logouts and logins with one cookie destroy only one session", async () => {
    const { a } = await startApps({ app, nodes: 1 });
    const browser = new Browser();
    const { events } = a;
    const endings = (): number => events.filter(({ type }) => type === "session-destroyed").length;
    await browser.get(`${a.origin}/login-anew`);
    expect(endings()).toBe(0);
    const old = browser.copy();
    await browser.get(`${a.origin}/logout`);
    for (const path of ["/logout", "/login-anew", "/logout"]) await old.copy().get(a.origin + path);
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
  const { cluster, a, b } = await startApps({ app: appWith(middleware) });
  const browser = new Browser();
  await cluster.cut(b.mesh);
  const ordinary = attributesOf(await browser.get(`${a.origin}/set/one`, HTTPS));
  expect(ordinary.length).toBeGreaterThan(3);
  for (const path of ["/read", "/set/two", "/read", "/remember", "/read"]) {
    expect(attributesOf(await browser.get(b.origin + path, HTTPS))).toEqual(ordinary);
  }
});

test.each([
  ["meshSession gives a new id", withSession, true],
  ["MeshStore with ids of createId() gives a new id", withOwnIds, true],
  ["MeshStore with ids of express-session keeps the id", withStore, false],
])("%s when a session ended long before a node died", async (_, middleware, isNew) => {
  const cookie = { maxAge: HOUR_MS };
  const { cluster, a, b } = await startApps({ app: appWith(middleware), session: { cookie } });
  const browser = new Browser();
  await browser.get(`${a.origin}/login`);
  const sid = sidOf(browser);
  await cluster.settle();
  expect(b.mesh.sessions.names()).toHaveLength(1);
  await cluster.clock.advance(2 * HOUR_MS);
  expect(b.mesh.sessions.names()).toEqual([]);
  await cluster.crash(a.mesh);
  await browser.get(`${b.origin}/login`);
  expect(sidOf(browser) !== sid).toBe(isNew);
});
