/**
 * The session's cookie: signed, rotated, marked secure where it should be, set and cleared when due.
 */
import type { Express } from "express";
import { meshSession, type MeshSessionOptions, sessionOf } from "../adapters/express.js";
import { expect, test } from "vitest";
import {
  type App,
  Browser,
  dataOf,
  SECRET,
  serveApp,
  startApps,
  type TestCluster,
} from "../../../../test/kit/index.js";

const DAY_MS = 86_400_000;

function routes(app: Express): void {
  app.get("/read", (req, res) => void res.json({ ...sessionOf(req) }));
  app.get("/write", (req, res) => {
    const session = dataOf(req);
    session.n = Number(session.n ?? 0) + 1;
    res.send("written");
  });
  app.get("/remember", (req, res) => {
    sessionOf(req).cookie.maxAge = 30 * DAY_MS;
    res.send("remembered");
  });
  app.get("/forget", (req, res) => {
    sessionOf(req).cookie.expires = false;
    res.send("forgotten");
  });
  app.get("/cookie", (req, res) => void res.json(sessionOf(req).cookie));
  app.get("/touch", (req, res) => void res.json(sessionOf(req).touch().resetMaxAge()));
  app.get("/logout", (req, res) => sessionOf(req).destroy(() => res.redirect("/read")));
  app.get("/renew", (req, res) => sessionOf(req).regenerate(() => res.send("renewed")));
}

async function start(session: Partial<MeshSessionOptions> = {}, trustProxy = false) {
  const { a: node, cluster } = await startApps({
    session,
    routes: (app) => {
      app.set("trust proxy", trustProxy);
      routes(app);
    },
  });
  const browser = new Browser();
  const get = (path: string, headers: Record<string, string> = {}) =>
    browser.get(node.origin + path, { headers });
  return { node, cluster, browser, get };
}

async function join(session: Partial<MeshSessionOptions>, cluster: TestCluster): Promise<App> {
  const joined = await serveApp(await cluster.add(), { session, routes });
  await cluster.settle();
  return joined;
}

test("the default cookie is sm.sid: signed, HttpOnly, SameSite=Lax, Path=/ and without expiry", async () => {
  const { get } = await start();
  const { setCookies } = await get("/write");
  expect(setCookies).toEqual([
    expect.stringMatching(/^sm\.sid=s%3A[\w-]{22,}\.[\w%]{43,}; Path=\/; HttpOnly; SameSite=Lax$/),
  ]);
});

test("an empty session is not stored and sets no cookie", async () => {
  const { get, node } = await start();
  expect((await get("/read")).setCookies).toEqual([]);
  expect((await get("/remember")).setCookies).toEqual([]);
  expect(node.events.filter((event) => event.type === "session-created")).toEqual([]);
});

test("an empty session is stored and gets a cookie when saveUninitialized is set", async () => {
  const { get, node } = await start({ saveUninitialized: true });
  expect((await get("/read")).setCookies).toHaveLength(1);
  expect(node.events.filter((event) => event.type === "session-created")).toHaveLength(1);
  expect((await get("/read")).setCookies).toEqual([]);
});

test("a session cookie is set once; with maxAge on every write; with rolling on every response", async () => {
  const plain = await start();
  await plain.get("/write");
  expect((await plain.get("/write")).setCookies).toEqual([]);

  const dated = await start({ cookie: { maxAge: DAY_MS } });
  await dated.get("/write");
  expect((await dated.get("/read")).setCookies).toEqual([]);
  const [cookie = ""] = (await dated.get("/write")).setCookies;
  expect(cookie).toMatch(/; Max-Age=86400; .*Expires=\w{3}, /);

  const rolling = await start({ rolling: true, cookie: { maxAge: DAY_MS } });
  expect((await rolling.get("/read")).setCookies).toEqual([]);
  await rolling.get("/write");
  expect((await rolling.get("/read")).setCookies).toHaveLength(1);
});

test("maxAge sets the session's idle time, and a changed maxAge persists", async () => {
  const { get, node, browser } = await start({ cookie: { maxAge: DAY_MS } });
  await get("/write");
  const idleMs = (): number => {
    const id = decodeURIComponent(browser.cookies.get("sm.sid")!).slice(2).split(".")[0]!;
    const opened = node.mesh.sessions.open(id);
    return opened.status === "found" ? opened.session.idleMs : 0;
  };
  expect(idleMs()).toBe(DAY_MS);
  expect((await get("/remember")).setCookies[0]).toContain("Max-Age=2592000");
  expect(idleMs()).toBe(30 * DAY_MS);
  expect(await browser.json(`${node.origin}/cookie`)).toMatchObject({
    originalMaxAge: 30 * DAY_MS,
    httpOnly: true,
    path: "/",
  });
  expect(await browser.json(`${node.origin}/read`)).toEqual({ n: 1 });
  const [forgotten = ""] = (await get("/forget")).setCookies;
  expect(forgotten).toMatch(/^sm\.sid=s/);
  expect(forgotten).not.toMatch(/Max-Age|Expires/);
});

test("touch and resetMaxAge return the session and write nothing", async () => {
  const { get, node } = await start();
  await get("/write");
  const committed = (): number =>
    node.events.filter((event) => event.type === "session-committed").length;
  const before = committed();
  expect((await get("/touch")).text).toBe('{"n":1}');
  expect(committed()).toBe(before);
});

test("secrets rotate: the first signs, any verifies, and an old signature is replaced", async () => {
  const { cluster, browser, get } = await start({ secret: "old" });
  await get("/write");
  const rotated = await join({ secret: ["new", "old"] }, cluster);
  const answer = await browser.get(`${rotated.origin}/read`);
  expect(answer.text).toBe('{"n":1}');
  expect(answer.setCookies.filter((line) => line.startsWith("sm.sid="))).toHaveLength(1);
  expect((await browser.get(`${rotated.origin}/read`)).setCookies).toEqual([]);
  const retired = await join({ secret: "new" }, cluster);
  expect((await browser.get(`${retired.origin}/read`)).text).toBe('{"n":1}');
  expect((await get("/read")).text).toBe("{}");
});

test("every node picks the live session when a request has two cookies of one name", async () => {
  const { a: first, b: second, cluster } = await startApps({ routes });
  const cookieAfter = async (...paths: string[]): Promise<string> => {
    const browser = new Browser();
    let cookie = "";
    for (const path of paths) {
      await browser.get(first.origin + path);
      cookie = browser.cookies.get("sm.sid") ?? cookie;
    }
    return `sm.sid=${cookie}`;
  };
  const ended = await cookieAfter("/write", "/logout");
  const alive = await cookieAfter("/write", "/write");
  const late = await join({}, cluster);
  for (const cookie of [`${ended}; ${alive}`, `${alive}; ${ended}`, `sm.sid=x; ${alive}`]) {
    for (const { origin } of [first, second, late]) {
      const { text, setCookies } = await new Browser().get(`${origin}/read`, {
        headers: { cookie },
      });
      expect([text, setCookies.filter((line) => line.startsWith("sm.sid="))]).toEqual([
        '{"n":2}',
        [],
      ]);
    }
  }
  const both = { headers: { cookie: `${ended}; ${alive}` } };
  await new Browser().get(`${second.origin}/logout`, both);
  expect((await new Browser().get(`${first.origin}/read`, both)).text).toBe("{}");
});

test("an unsigned or modified cookie never reaches the mesh", async () => {
  const { get, node, browser } = await start();
  await get("/write");
  const good = decodeURIComponent(browser.cookies.get("sm.sid")!);
  const [id = "", signature = ""] = good.slice(2).split(".");
  const peers = (): number => node.events.filter((event) => event.type === "pull-finished").length;
  const before = peers();
  for (const forged of [
    id,
    `s:${id}`,
    `s:${id}.`,
    `s:${id.slice(1)}x.${signature}`,
    `s:x${id}.${signature}`,
    `s:${id}.${signature.slice(1)}`,
    `s:.${signature}`,
    "%E0%A4%A",
    "",
  ]) {
    const answer = await new Browser().get(`${node.origin}/read`, {
      headers: { cookie: `sm.sid=${encodeURIComponent(forged)}` },
    });
    expect([forged, answer.status, answer.text]).toEqual([forged, 200, "{}"]);
  }
  expect(peers()).toBe(before);
});

test("a signed id that no node knows gets a new session under a new id", async () => {
  const { get, node } = await start();
  const other = await start();
  await other.get("/write");
  const cookie = `sm.sid=${other.browser.cookies.get("sm.sid")!}`;
  const answer = await get("/write", { cookie });
  expect(answer.setCookies).toHaveLength(1);
  expect(answer.setCookies[0]).not.toContain(cookie);
  expect(node.events.some((event) => event.type === "pull-finished")).toBe(true);
});

test("the cookie is cleared by a logout, and by a regenerate that stores nothing", async () => {
  for (const path of ["/logout", "/renew"]) {
    const { get, browser } = await start({ cookie: { path: "/", sameSite: "strict" } });
    await get("/write");
    const { setCookies } = await get(path);
    expect(setCookies).toEqual([
      "sm.sid=; Max-Age=0; Path=/; Expires=Thu, 01 Jan 1970 00:00:00 GMT; HttpOnly; SameSite=Strict",
    ]);
    expect(browser.cookies.size).toBe(0);
  }
});

test("the cookie is Secure when Express or the proxy reports TLS", async () => {
  const forwarded = { "x-forwarded-proto": "https" };
  const trusting = await start({}, true);
  expect((await trusting.get("/write", forwarded)).setCookies[0]).toContain("; Secure");
  const plain = await start({}, true);
  expect((await plain.get("/write")).setCookies[0]).not.toContain("Secure");
  const wary = await start();
  expect((await wary.get("/write", forwarded)).setCookies[0]).not.toContain("Secure");
  const told = await start({ proxy: true });
  expect((await told.get("/write", forwarded)).setCookies[0]).toContain("; Secure");
});

test.each<Partial<MeshSessionOptions>>([
  { cookie: { secure: true } },
  { cookie: { sameSite: "none" } },
  { cookie: { partitioned: true } },
  { name: "__Host-sid" },
  { name: "__Secure-sid" },
])(
  "a cookie with %o is withheld, with one warning, when `trust proxy` is missing",
  async (options) => {
    const warnings: (Error & { code?: string })[] = [];
    const listen = (warning: Error): void => void warnings.push(warning);
    process.on("warning", listen);
    const { get } = await start(options);
    const forwarded = { "x-forwarded-proto": "https" };
    expect((await get("/write", forwarded)).setCookies).toEqual([]);
    expect((await get("/write", forwarded)).setCookies).toEqual([]);
    process.off("warning", listen);
    const ours = warnings.filter(({ code }) => code === "SESSION_MESH_SECURE_COOKIE");
    expect(ours).toHaveLength(1);
    expect(ours[0]!.message).toContain('app.set("trust proxy", 1)');
    const trusting = await start(options, true);
    expect((await trusting.get("/write", forwarded)).setCookies[0]).toContain("; Secure");
  },
);

test("name, path, domain, sameSite, partitioned and priority go into the cookie", async () => {
  const { get } = await start({
    name: "shop",
    cookie: {
      path: "/write",
      domain: "example.org",
      sameSite: "none",
      secure: true,
      partitioned: true,
      priority: "high",
    },
    proxy: true,
  });
  const forwarded = { "x-forwarded-proto": "https" };
  const [cookie = ""] = (await get("/write", forwarded)).setCookies;
  expect(cookie).toMatch(/^shop=s%3A/);
  for (const part of [
    "Domain=example.org",
    "Path=/write",
    "HttpOnly",
    "Secure",
    "SameSite=None",
    "Partitioned",
    "Priority=High",
  ]) {
    expect(cookie).toContain(part);
  }
  const answer = await get("/read");
  expect(answer.status).toBe(500);
});

test("a short secret causes a warning, unless it only verifies", async () => {
  const { a: node } = await startApps({ nodes: 1 });
  const warnings: string[] = [];
  const listen = (warning: Error & { code?: string }): void => {
    if (warning.code === "SESSION_MESH_SHORT_SECRET") warnings.push(warning.message);
  };
  process.on("warning", listen);
  meshSession(node.mesh, { secret: ["sixteen letters or more", "old"] });
  meshSession(node.mesh, { secret: "s" });
  await new Promise((resolve) => setImmediate(resolve));
  process.off("warning", listen);
  expect(warnings).toEqual([
    expect.stringMatching(/has only 1 character.* at least 16 .*openssl rand/),
  ]);
});

test("wrong options are refused with the remedy", async () => {
  const { a: node } = await startApps({ nodes: 1 });
  const refuse = (options: object, message: RegExp): void => {
    const all = { secret: SECRET, ...options } as MeshSessionOptions;
    expect(() => meshSession(node.mesh, all)).toThrow(message);
  };
  refuse({ secret: undefined }, /`secret` must be/);
  refuse({ secret: [] }, /`secret` must be/);
  refuse({ secret: "" }, /`secret` must be/);
  refuse({ name: "a b" }, /`name` must be a cookie name/);
  refuse({ acks: -1 }, /`acks` must be "all" or/);
  refuse({ onDegraded: "cry" }, /`onDegraded` must be "serve" or "fail"/);
  refuse({ cookie: { maxAge: "1d" } }, /milliseconds/);
  refuse({ cookie: { sameSite: "none", secure: false } }, /browsers would reject/);
  refuse({ cookie: { maxAge: 0 } }, /`cookie.maxAge` must be a positive number/);
  refuse({ cookie: { path: "shop" } }, /`cookie.path` must be a text that begins with "\/"/);
  refuse({ cookie: { secure: "yes" } }, /`cookie.secure` must be true, false or "auto"/);
  refuse({ cookie: { sameSite: "loose" } }, /`cookie.sameSite` must be "lax"/);
  refuse({ cookie: { domain: "not a domain" } }, /`cookie` is not valid: .*domain/);
  refuse({ cookie: "x" }, /The options of `cookie` must be an object/);
  refuse({ rolling: "no" }, /`rolling` must be true or false/);
  refuse({ onFailure: "log" }, /`onFailure` must be a function/);
  refuse({ onDegarded: "fail" }, /Unknown option `onDegarded` .*: secret, .*onDegraded/);
  refuse({ cookie: { maxage: 5 } }, /Unknown option `maxage` of `cookie`\. Valid options: maxAge/);
  expect(() => meshSession(node.mesh, undefined as never)).toThrow(
    /options of meshSession must be an object/,
  );
  for (const mesh of [undefined, {}]) {
    expect(() => meshSession(mesh as never, { secret: SECRET })).toThrow(/await createMesh/);
  }
});

test("a domain with a port means its host, and a logout clears the cookie there", async () => {
  const { get } = await start({ cookie: { domain: " Shop.example:3000" } });
  expect((await get("/write")).setCookies[0]).toContain("; Domain=Shop.example;");
  const [cleared] = (await get("/logout")).setCookies;
  expect(cleared).toMatch(/Max-Age=0; Domain=Shop.example;/);
});

test.each([0, -1])("maxAge %i logs out on every node, and clears the cookie", async (maxAge) => {
  const { apps: nodes } = await startApps({
    routes: (app) => {
      routes(app);
      app.get("/end", (req, res) => {
        sessionOf(req).cookie.maxAge = maxAge;
        res.send("ended");
      });
    },
  });
  const browser = new Browser();
  await browser.get(`${nodes[0]!.origin}/write`);
  const thief = browser.copy();
  expect((await browser.get(`${nodes[0]!.origin}/end`)).setCookies[0]).toContain("Max-Age=0");
  for (const { origin } of nodes) expect((await thief.get(`${origin}/read`)).text).toBe("{}");
  expect(nodes[1]!.mesh.status().sessions).toMatchObject({ hot: 0, cold: 0, tombstones: 1 });
});

test("a session with maxAge Infinity gets a very long life and reaches every peer", async () => {
  const { apps: nodes } = await startApps({
    routes: (app) => {
      routes(app);
      app.get("/always", (req, res) => {
        dataOf(req).user = "ada";
        sessionOf(req).cookie.maxAge = Infinity;
        res.send("for ever");
      });
    },
  });
  const browser = new Browser();
  await browser.get(`${nodes[0]!.origin}/always`);
  expect((await browser.get(`${nodes[1]!.origin}/read`)).text).toContain("ada");
  expect(nodes[0]!.events.map(({ type }) => type)).not.toContain("link-closed");
});
