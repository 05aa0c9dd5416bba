/** The Node guides' samples that are parts of an app, with two users on two servers. */
import { createServer } from "node:http";
import { setImmediate as turn } from "node:timers/promises";
import fastifyCookie from "@fastify/cookie";
import fastifySession from "@fastify/session";
import session from "express-session";
import fastify from "fastify";
import Koa from "koa";
import koaSession from "koa-session";
import { atomic, type Mesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import * as library from "session-mesh/express-session";
import { describe, expect, test, vi } from "vitest";
import {
  Browser,
  closedLater,
  Gate,
  PATIENT,
  SECRET,
  startCluster,
  type TestCluster,
  whenOver,
} from "../../../kit/index.js";
import { sectionOf } from "../../../kit/manual.js";
import { overStore } from "../../../kit/nodes/express-session.js";
import { type Loose, secret } from "../parity/sites.js";
import {
  attributes,
  buy,
  type Code,
  isLoggedIn,
  isTotalRight,
  LOGINS,
  overlap,
  run,
  samplesOf,
  serve,
  serveTwice,
} from "./samples.js";

const { MeshStore } = library;
const MINUTE = 60_000;
const users = () => [new Browser(), new Browser(), new Browser(), new Browser()] as const;
const set =
  (values: object): Code =>
  (req) =>
    void Object.assign(req.session, values);

const valueAt = (path: string) => (session: Loose) =>
  path.split(".").reduce((part, name) => part?.[name], session);

/** The code in a guide's running text that begins with `start`. */
const inline = (guide: string, heading: string, start: string): string | undefined =>
  sectionOf(`docs/guides/${guide}.md`, heading)
    .split("`")
    .find((span) => span.startsWith(start));

test("together keeps a cart with its total", async () => {
  const [sample] = samplesOf("../reference/EXPRESS-MIDDLEWARE", "What belongs together");
  const cluster = await startCluster({ mesh: PATIENT });
  const [a, b] = await serveTwice(cluster, (app, mesh) => run(sample, { app, mesh }));
  const [ada, bob] = users();
  expect([await a(ada, buy(1)), await a(bob, buy(5))]).toEqual([1, 5]);
  await overlap(ada, [a, buy(10)], [b, buy(100)]);
  expect(await a(ada, isTotalRight)).toBe(true);
  expect(await b(bob, attributes)).toEqual({ cart: [5], total: 5 });
});

test.each([
  ["meshSession", inline("EXPRESS", "When requests overlap", "req.session.unread = ")],
  ["MeshStore", inline("EXPRESS", "When requests overlap", "req.session.unread = ")],
])("with %s, a double click on the guide's reset leaves a counter at 0", async (kind, reset) => {
  const isStore = kind === "MeshStore";
  const [a, b] = await serveTwice(await startCluster({ mesh: PATIENT }), (app, mesh) =>
    app.use(
      isStore
        ? overStore(new MeshStore(mesh, { counters: ["views"] }))
        : meshSession(mesh, { secret }),
    ),
  );
  const views: Code = (req) => req.session.views ?? 0;
  const count: Code = (req) =>
    isStore
      ? (req.session.views = Number(views(req)) + 1)
      : req.session.counter("views").increment();
  const click: Code = (req) => run(reset?.replace("unread", "views"), { req });
  const [ada, bob] = users();
  await a(bob, count);
  for (const second of [a, b]) {
    for (const visit of [a, b, a]) await visit(ada, count);
    await overlap(ada, [a, click], [second, click]);
    expect(await b(ada, views)).toBe(0);
  }
  await overlap(ada, [a, count], [b, count]);
  expect([await b(ada, views), await b(bob, views)]).toEqual([2, 1]);
});

test.each(["meshSession", "MeshStore"])(
  "with %s, atomic keeps two searches apart",
  async (kind) => {
    const remedy = inline("EXPRESS", "When requests overlap", "hits = ");
    const [a, b] = await serveTwice(await startCluster({ mesh: PATIENT }), (app, mesh) =>
      app.use(
        kind === "MeshStore" ? overStore(new MeshStore(mesh)) : meshSession(mesh, { secret }),
      ),
    );
    const page: Code = (req) => req.session.hits.map((hit: Loose) => hit.id).join("");
    const search =
      (ids: string, code = remedy): Code =>
      (req) => {
        const results = ids.split("").map((id) => ({ id }));
        return run(`req.session.${code}`, { req, atomic, results }).then(() => page(req));
      };
    const [ada, bob, control] = users();
    expect(await a(bob, search("xy"))).toBe("xy");
    for (const user of [ada, control]) await a(user, set({ theme: "dark" }));
    await overlap(ada, [a, search("ab")], [b, search("cd")]);
    expect(await b(ada, page)).toMatch(/^(ab|cd)$/);
    expect(await a(ada, search("ef"))).toBe("ef");
    await overlap(ada, [a, search("eg")], [b, search("eh")]);
    expect([await b(ada, page), await b(bob, page)]).toEqual([
      expect.stringMatching(/^e[gh]$/),
      "xy",
    ]);
    const plain = "hits = req.session.hits?.concat(results) ?? results";
    await overlap(control, [a, search("ab", plain)], [b, search("cd", plain)]);
    expect(await b(control, page)).toHaveLength(4);
  },
);

test("a token in a header opens its own session on every server, until the logout", async () => {
  const [sample] = samplesOf("EXPRESS-RECIPES", "A session id in a header");
  let tokenOf: Code;
  const [a, b] = await serveTwice(await startCluster({ mesh: PATIENT }), async (app, mesh) => {
    tokenOf = await run(`${sample} return tokenOf;`, { app, mesh });
  });
  const logIn = (user: string) =>
    a(new Browser(), async (req) => {
      await req.session.regenerate();
      req.session.user = user;
      return tokenOf(req);
    });
  const withToken = (token: string, code = attributes, visit = b) =>
    visit(new Browser(), code, { authorization: `Bearer ${token}` });
  const [ada, bob] = [await logIn("ada"), await logIn("bob")];
  expect(await withToken(ada, buy(3), a)).toBe(3);
  expect(await withToken(ada)).toEqual({ user: "ada", cart: [3], total: 3 });
  expect(await b(new Browser(), isLoggedIn, { authorization: `bearer ${ada}` })).toBe(true);
  for (const wrong of [ada.split(".")[0], `${ada}x`, "%"])
    expect(await withToken(wrong)).toEqual({});
  await withToken(ada, (req) => req.session.destroy(), a);
  expect([await withToken(ada), await withToken(bob)]).toEqual([{}, { user: "bob" }]);
});

test("the recipes for a header and for polling work while the secret changes", async () => {
  const [poll] = samplesOf("EXPRESS-RECIPES", "Poll without keeping the session alive");
  const [header] = samplesOf("EXPRESS-RECIPES", "A session id in a header");
  const cluster = await startCluster({ nodes: 1 });
  const [OLD, NEW] = [SECRET, `new ${SECRET}`];
  const [ada, tokens] = [new Browser(), [] as string[]];
  for (const secret of [OLD, [OLD, NEW], [NEW, OLD]]) {
    let tokenOf: Code;
    const site = await serve(cluster, async (app) => {
      tokenOf = await run(`${poll}\n${header} return tokenOf;`, {
        app,
        mesh: cluster.nodes[0],
        secret,
      });
    });
    if (secret === OLD) await site(ada, set({ user: "ada", unread: 3 }));
    expect((await ada.get(`${site.origin}/unread`)).text).toBe("3");
    tokens.push(await site(new Browser(), (req) => set({ user: "bob" })(req) ?? tokenOf(req)));
    for (const token of tokens) {
      const headers = { authorization: `Bearer ${token}` };
      expect(await site(new Browser(), attributes, headers)).toEqual({ user: "bob" });
    }
    const browser = ada.copy();
    browser.cookies.set("theme", "dark");
    for (const token of ["of.another.service", "%", "a; b"]) {
      const headers = { authorization: `Bearer ${token}` };
      expect(await site(browser, (req) => buy(1)(req) && req.headers.cookie, headers)).toContain(
        "theme=dark",
      );
      expect(await site(browser, attributes)).toMatchObject({ user: "ada" });
    }
    if (secret[0] !== NEW) continue;
    await site(browser, (req) => req.session.destroy());
    expect((await ada.get(`${site.origin}/unread`)).status).toBe(401);
  }
});

test("stock is released at expiry, although every server gets the call", async () => {
  const [sample] = samplesOf("EXPRESS-RECIPES", "When a session expires");
  const cluster = await startCluster({ mesh: { idleMs: 10 * MINUTE } });
  const query = vi.fn();
  const [a, b] = await serveTwice(cluster, async (app, mesh) => {
    app.use(meshSession(mesh, { secret }));
    await run(sample, { mesh, db: { query } });
  });
  const [idle, active, visitor] = users();
  await a(idle, set({ reservations: { r1: 1 } }));
  await a(active, set({ reservations: { r2: 1 } }));
  await a(visitor, set({ theme: "dark" }));
  for (const minutes of [7, 7]) {
    await b(active, attributes);
    await cluster.clock.advance(minutes * MINUTE);
  }
  expect(query.mock.calls.map(([, values]) => values)).toEqual([["r1"], ["r1"]]);
});

test("a polling route reads the session, and lets it expire", async () => {
  const [sample] = samplesOf("EXPRESS-RECIPES", "Poll without keeping the session alive");
  const cluster = await startCluster();
  const [a, b] = await serveTwice(cluster, async (app, mesh) => {
    await run(sample, { app, mesh });
    app.use(meshSession(mesh, { secret: SECRET, acks: "all", cookie: { maxAge: 10 * MINUTE } }));
  });
  const poll = async (user: Browser) => (await user.get(`${b.origin}/unread`)).text;
  const [idle, active, stranger] = users();
  await a(idle, set({ unread: 3 }));
  await a(active, set({ unread: 5 }));
  for (const expected of ["3", "3", "Unauthorized"]) {
    await cluster.clock.advance(4 * MINUTE);
    await a(active, attributes);
    expect([await poll(idle), await poll(active)]).toEqual([expected, "5"]);
  }
  expect(await poll(stranger)).toBe("Unauthorized");
  stranger.cookies.set("sm.sid", `s:${await a(active, (req) => req.session.id)}.wrong`);
  expect(await poll(stranger)).toBe("Unauthorized");
});

test.each(["Change the store", "With CommonJS"])(
  "the sample under %j listens only after its node has started",
  async (heading) => {
    const genid = inline("EXPRESS-SESSION", "What changes for your app", "genid:");
    const sample = samplesOf("EXPRESS-SESSION", heading)[0]?.replace(
      "secret,",
      `secret, ${genid},`,
    );
    const [a, b] = await serveTwice(await startCluster({ mesh: PATIENT }), async (app, mesh) => {
      const gate = new Gate();
      const starting = gate.wait().then(() => mesh);
      const listen = vi.spyOn(app, "listen").mockReturnValue(createServer());
      const own = {
        meshFromEnv: () => starting,
        drainOnSignal: (...given: [Mesh, Loose]) => whenOver(library.drainOnSignal(...given)),
      };
      const modules: Loose = {
        express: () => app,
        "express-session": session,
        "session-mesh/express-session": { ...library, ...own },
      };
      const running = run(sample, {
        app,
        session,
        modules,
        require: (name: string) => modules[name],
        process: { env: { COOKIE_SECRET: SECRET } },
      });
      await turn();
      expect(listen).not.toHaveBeenCalled();
      gate.open();
      await Promise.all([running, turn()]);
      expect(listen).toHaveBeenCalledOnce();
    });
    const [ada, bob] = users();
    expect([await a(ada, buy(1)), await b(bob, buy(5)), await b(ada, buy(2))]).toEqual([1, 5, 3]);
  },
);

describe("in place of connect-redis' options", () => {
  const [ttl, polling] = samplesOf("EXPRESS-SESSION", "Options of connect-redis");
  const withStore = (cluster: TestCluster) =>
    serveTwice(cluster, (app, mesh) => app.use(overStore(new MeshStore(mesh), { rolling: true })));

  test("the cookie's maxAge gives each session its own idle time", async () => {
    const cluster = await startCluster();
    const [a, b] = await withStore(cluster);
    const [admin, customer] = users();
    for (const user of [admin, customer]) {
      await a(user, set({ user: "ada", isAdmin: user === admin }));
      await a(user, (req) => run(ttl, { req }));
    }
    for (const minutes of [10, 10, 20]) {
      await cluster.clock.advance(minutes * MINUTE);
      expect(await b(admin, isLoggedIn)).toBe(minutes < 15);
      expect(await b(customer, isLoggedIn)).toBe(true);
    }
  });

  test("absoluteMs ends a session that is in use", async () => {
    const call = inline("EXPRESS-SESSION", "Options of connect-redis", "meshFromEnv(");
    const meshFromEnv = (mesh: Loose) => startCluster({ mesh });
    const cluster: TestCluster = await run(`return ${call};`, { meshFromEnv });
    const [a, b] = await withStore(cluster);
    const ada = new Browser();
    await a(ada, set({ user: "ada" }));
    for (const isLive of [true, false]) {
      await a(ada, buy(1));
      await cluster.clock.advance(70 * MINUTE);
      expect(await b(ada, isLoggedIn)).toBe(isLive);
    }
  });

  test("a route before express-session reads the session, and lets it expire", async () => {
    const cluster = await startCluster();
    const [a, b] = await serveTwice(cluster, async (app, mesh) => {
      const store = new MeshStore(mesh, { ttl: 600 });
      await run(polling, { app, store });
      app.use(overStore(store));
    });
    const poll = async (user: Browser) => (await user.get(`${b.origin}/unread`)).text;
    const [idle, active, stranger] = users();
    await a(idle, set({ user: "ada", unread: 3 }));
    await a(active, set({ user: "bob", unread: 5 }));
    for (const expected of ["3", "3", "Unauthorized"]) {
      await cluster.clock.advance(4 * MINUTE);
      await a(active, attributes);
      expect([await poll(idle), await poll(active)]).toEqual([expected, "5"]);
    }
    expect(await poll(stranger)).toBe("Unauthorized");
    stranger.cookies.set("connect.sid", `s:${await a(active, (req) => req.session.id)}.wrong`);
    expect(await poll(stranger)).toBe("Unauthorized");
  });
});

test.each(LOGINS)(
  "revoke ends only the caller's other sessions (%s)",
  async (userAttribute, login) => {
    const [sample] = samplesOf("EXPRESS-SESSION", "End a user's sessions");
    const cluster = await startCluster({ mesh: { ...PATIENT, userAttribute } });
    const [a, b] = await serveTwice(cluster, (app, mesh) =>
      app.use(overStore(new MeshStore(mesh))),
    );
    const [ada, phone, bob, visitor] = users();
    await Promise.all([a(ada, set(login(7))), b(phone, set(login("7"))), b(bob, set(login(8)))]);
    const change: Code = (req) => {
      const userId = valueAt(userAttribute)(req.session);
      return run(sample, { req, mesh: cluster.nodes[0], userId }).then(() => attributes(req));
    };
    await expect(a(visitor, change)).rejects.toThrow("SM_INVALID_USER");
    expect(await a(ada, change)).toEqual(login(7));
    expect(await Promise.all([ada, phone, bob].map((user) => b(user, isLoggedIn)))).toEqual([
      true,
      false,
      true,
    ]);
  },
);

describe.each(["sess:", "shop:", "meshSession"])("with %s, the sample of revoke", (kind) => {
  const [sample] = samplesOf("EXPRESS-SESSION", "End a user's sessions");
  async function logIn(userAttribute: string) {
    const cluster = await startCluster({ mesh: { ...PATIENT, userAttribute } });
    const [a, b] = await serveTwice(cluster, (app, mesh) =>
      app.use(
        kind === "meshSession"
          ? meshSession(mesh, { secret })
          : overStore(new MeshStore(mesh, { prefix: kind })),
      ),
    );
    const ada = new Browser();
    await a(ada, (req) => {
      req.session.passport = { user: { id: 7, username: "ada" } };
      req.session.cookie.maxAge = 90 * MINUTE;
    });
    const change = () => a(ada, (req) => run(sample, { req, mesh: cluster.nodes[0], userId: 7 }));
    return { change, visit: (code: Code) => b(ada, code) };
  }

  test.each(["passport", "passport.user.username"])(
    "throws if it ends nothing, because userAttribute is %s",
    async (userAttribute) => {
      const { change, visit } = await logIn(userAttribute);
      await expect(change()).rejects.toThrow("userAttribute");
      expect(await visit(isLoggedIn)).toBe(true);
    },
  );

  test("finds the user in Passport's object", async () => {
    const { change } = await logIn("passport.user");
    await expect(change()).resolves.toBeUndefined();
  });

  test("keeps the caller's own cookie lifetime", async () => {
    const { change, visit } = await logIn("passport.user.id");
    await change();
    const maxAge = await visit((req) => req.session.cookie.originalMaxAge);
    expect(Math.round(maxAge / MINUTE)).toBe(90);
  });
});

test.each(["Fastify", "Koa"])("%s keeps its sessions in the store", async (framework) => {
  const [sample = ""] = samplesOf("EXPRESS-SESSION", "@fastify/session and koa-session");
  const [forFastify, forKoa] = sample.split("\n");
  const cluster = await startCluster({ mesh: PATIENT });
  const start = async (mesh: Mesh): Promise<string> => {
    if (framework === "Koa") {
      const app = new Koa({ keys: [secret] });
      await run(forKoa, { app, mesh, koaSession });
      return cluster.serve(app.use((ctx) => void (ctx.body = buy(1)(ctx))).callback());
    }
    const app = closedLater(fastify({ trustProxy: true }));
    await app.register(fastifyCookie);
    await run(forFastify, { app, mesh, fastifySession, secret });
    return app.get("/", async (request) => buy(1)(request)).listen({ host: "127.0.0.1", port: 0 });
  };
  const [a, b] = [await start(cluster.nodes[0]), await start(cluster.nodes[1])];
  const [ada, bob] = users();
  const totalOf = async (user: Browser, origin: string) =>
    (await user.get(origin, { headers: { "x-forwarded-proto": "https" } })).text;
  expect([await totalOf(ada, a), await totalOf(bob, b), await totalOf(ada, b)]).toEqual([
    "1",
    "1",
    "2",
  ]);
});

describe("a migration", () => {
  const [first = "", second = "", loop] = samplesOf("MIGRATING", "express-session in two deploys");
  const STEPS = { 1: first, 2: second.replace(/"20\d\d-/, '"2999-') };
  const deploy = (cluster: TestCluster, sample: string, redisStore: session.Store) =>
    serveTwice(cluster, async (app, mesh) =>
      app.use(overStore(await run(`${sample} return store;`, { mesh, redisStore }))),
    );

  test.each([true, false])("keeps totals right only with together (given: %s)", async (isGiven) => {
    const cluster = await startCluster({ mesh: PATIENT });
    const redisStore = new session.MemoryStore();
    const [ada, bob] = users();
    for (const step of [1, 2] as const) {
      const sample = isGiven ? STEPS[step] : STEPS[step].replace('together: "all",', "");
      const [a, b] = await deploy(cluster, sample, redisStore);
      for (const user of step === 1 ? [ada] : [ada, bob]) {
        await a(user, buy(1));
        await overlap(user, [a, buy(10)], [b, buy(100)]);
        if (isGiven || user === bob) expect(await b(user, isTotalRight)).toBe(isGiven);
      }
    }
  });

  describe.each([1, 2] as const)("in step %i", (step) => {
    test.each(LOGINS)(
      "the loop ends only the caller's other sessions (%s)",
      async (path, login) => {
        const cluster = await startCluster({ mesh: PATIENT });
        const redisStore = new session.MemoryStore();
        const old = await serve(cluster, (app) => app.use(overStore(redisStore)));
        const [ada, unmoved, phone, bob] = users();
        await Promise.all([
          old(ada, set(login(7))),
          old(unmoved, set(login("7"))),
          old(bob, set(login(8))),
        ]);
        const [a, b] = await deploy(cluster, STEPS[step], redisStore);
        await b(phone, set(login(7)));
        const change: Code = (req) =>
          run(loop, { req, store: req.sessionStore, userIdOf: valueAt(path) });
        await expect(a(new Browser(), change)).rejects.toThrow("no user id");
        await a(ada, change);
        for (const visit of [old, b]) {
          const seen = [ada, unmoved, phone, bob].map((user) => visit(user, isLoggedIn));
          expect(await Promise.all(seen)).toEqual([true, false, false, true]);
        }
      },
    );
  });

  test("servers with MeshStore and with meshSession serve each other's users", async () => {
    const [sample] = samplesOf("MIGRATING", "From MeshStore to meshSession");
    const cluster = await startCluster({ mesh: PATIENT });
    const [one, mesh] = cluster.nodes;
    const cookie = { maxAge: 60 * MINUTE };
    const before = await serve(cluster, (app) =>
      app.use(overStore(new MeshStore(one, { together: "all" }), { cookie })),
    );
    const after = await serve(cluster, (app) => run(sample, { app, mesh, cookie }));
    const [ada, bob] = users();
    expect([await before(ada, buy(1)), await after(bob, buy(5))]).toEqual([1, 5]);
    expect([await after(ada, buy(1)), await before(bob, buy(5))]).toEqual([2, 10]);
    await overlap(ada, [before, buy(10)], [after, buy(100)]);
    expect(await before(ada, isTotalRight)).toBe(true);
  });
});
