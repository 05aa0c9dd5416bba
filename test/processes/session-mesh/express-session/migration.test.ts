/** Moves an app from the real connect-redis to the mesh and back, while users keep shopping. */
import { createServer } from "node:http";
import { promisify } from "node:util";
import { RedisStore } from "connect-redis";
import express from "express";
import session, { type SessionData } from "express-session";
import { createClient } from "redis";
import type { Mesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { describe, expect, test } from "vitest";
import { overStore } from "../../../kit/nodes/express-session.js";
import { startRedis } from "../../../kit/sidecars/redis.js";
import { missing } from "../../../kit/processes/debian.js";
import {
  Browser,
  dataOf,
  listen,
  SECRET,
  startCluster,
  stoppedLater,
  until,
  whenOver,
} from "../../../kit/index.js";

const HOUR_MS = 3_600_000;
const ADOPT_UNTIL = new Date(Date.now() + 24 * HOUR_MS);
const cookie = { maxAge: HOUR_MS, sameSite: "strict" } as const;

type Step = "redis" | "old decides" | "mesh decides" | "mesh" | "meshSession";

async function startOldStore() {
  const server = stoppedLater((await startRedis())!);
  const client = createClient({ url: server.url }).on("error", () => {});
  await client.connect();
  whenOver(() => client.destroy());
  return { server, client, old: new RedisStore({ client }) };
}

function storeFor(step: Step, mesh: Mesh, store: session.Store, adoptUntil = ADOPT_UNTIL) {
  if (step === "old decides") return new MeshStore(mesh, { migration: { store, decides: "old" } });
  const migration = { store, decides: "mesh", adoptUntil } as const;
  return new MeshStore(mesh, { acks: "all", ...(step === "mesh decides" && { migration }) });
}

function serve(step: Step, mesh: Mesh, old: session.Store): Promise<string> {
  const sessions =
    step === "meshSession"
      ? meshSession(mesh, { name: "connect.sid", secret: SECRET, cookie, acks: "all" })
      : overStore(step === "redis" ? old : storeFor(step, mesh, old), { cookie });
  const app = express()
    .set("env", "test")
    .use(sessions as express.RequestHandler);
  const of = (req: express.Request) => req.session as unknown as ReturnType<typeof dataOf>;
  app.get("/login", (req, res, next) => {
    of(req).regenerate((error) => {
      if (error) return next(error);
      Object.assign(of(req), { user: "ada", cart: { items: [] } });
      if ("remember" in req.query) of(req).cookie.maxAge = 48 * HOUR_MS;
      res.end();
    });
  });
  app.get("/add/:item", (req, res) => res.json(of(req).cart?.items.push(req.params.item) ?? null));
  app.get("/cart", (req, res) => res.json(of(req).cart?.items ?? null));
  app.get("/keys", (req, res) => res.json([Object.keys(of(req)), of(req).cookie.originalMaxAge]));
  app.get("/logout", (req, res, next) =>
    of(req).destroy((error) => (error ? next(error) : res.end())),
  );
  return listen(createServer(app));
}

async function logIn(origin: string, query = ""): Promise<{ browser: Browser; stolen: Browser }> {
  const [browser, stolen] = [new Browser(), new Browser()];
  stolen.keep((await browser.get(`${origin}/login${query}`)).setCookies);
  return { browser, stolen };
}

const sessionWith = (data: object, leftMs = HOUR_MS): SessionData =>
  ({
    ...data,
    cookie: { originalMaxAge: HOUR_MS, expires: new Date(Date.now() + leftMs) },
  }) as SessionData;

const skipped = missing("redis-server");

describe.skipIf(skipped)(`a migration${skipped}`, () => {
  test("logs no user out and undoes no logout, on the whole way to meshSession and back", async () => {
    const { old, client } = await startOldStore();
    const { nodes } = await startCluster({ nodes: 3 });
    const origins = await Promise.all(nodes.map((mesh) => serve("redis", mesh, old)));
    let turn = 0;
    const anywhere = (): string => origins[turn++ % origins.length]!;
    const users: { browser: Browser; items: string[] }[] = [];
    const loggedOut: Browser[] = [];
    const shop = async (user: (typeof users)[number]): Promise<void> => {
      const item = `item-${turn}`;
      user.items.push(item);
      await user.browser.get(`${anywhere()}/add/${item}`);
      for (const origin of origins)
        expect(await user.browser.json(`${origin}/cart`)).toEqual(user.items);
    };
    const rollOut = async (step: Step): Promise<void> => {
      for (const [index, mesh] of nodes.entries()) {
        origins[index] = await serve(step, mesh, old);
        // One logout is made on each server, of a session that began on the next.
        for (const [at, origin] of origins.entries()) {
          const { browser, stolen } = await logIn(origins[(at + 1) % origins.length]!);
          expect((await browser.get(`${origin}/logout`)).status).toBe(200);
          loggedOut.push(stolen);
        }
        await Promise.all(users.map(shop));
      }
      // This user has been through the earlier steps.
      if (users.length > 3) {
        const [{ browser }] = users.splice(-2, 1) as [(typeof users)[number]];
        loggedOut.push(browser.copy());
        await browser.get(`${anywhere()}/logout`);
      }
      for (const origin of origins.slice(1))
        users.push({ browser: (await logIn(origin)).browser, items: [] });
      for (const stolen of loggedOut)
        expect(await stolen.json(`${anywhere()}/cart`), step).toBeNull();
    };
    users.push({ browser: (await logIn(anywhere())).browser, items: [] });
    const rollBack: Step[] = ["old decides", "mesh decides", "old decides", "redis"];
    for (const step of [...rollBack, "old decides", "mesh decides", "mesh"] as const)
      await rollOut(step);
    await rollOut("meshSession");
    users.push({ browser: (await logIn(anywhere(), "?remember")).browser, items: [] });
    await client.flushAll();
    for (const step of ["mesh", "mesh decides", "old decides", "redis"] as const)
      await rollOut(step);
  });

  test("sees what old servers did after a rollback to a session that the mesh had adopted", async () => {
    const { old } = await startOldStore();
    const [mesh] = (await startCluster({ nodes: 1 })).nodes as [Mesh];
    for (const sid of ["changed", "ended"]) {
      await old.set(sid, sessionWith({ n: 1 }));
      expect(await storeFor("mesh decides", mesh, old).get(sid)).toMatchObject({ n: 1 });
    }
    await new Promise((resolve) => setTimeout(resolve, 5));
    await storeFor("old decides", mesh, old).get("another");
    await old.set("changed", sessionWith({ n: 2 }));
    await old.destroy("ended");
    const store = storeFor("mesh decides", mesh, old);
    expect(await store.get("changed")).toMatchObject({ n: 2 });
    expect(await store.get("ended")).toBeNull();
  });

  test("adopts a session once when two servers do so at once, with its remaining time", async () => {
    const { old } = await startOldStore();
    const cluster = await startCluster({ nodes: 2 });
    await old.set("sid", sessionWith({ cart: { items: ["tea"] } }, HOUR_MS / 6));
    await cluster.cut(cluster.nodes[0]!);
    for (const mesh of cluster.nodes) await storeFor("mesh decides", mesh, old).get("sid");
    await cluster.heal();
    const store = storeFor("mesh", cluster.nodes[0]!, old);
    expect(await store.get("sid")).toMatchObject({ cart: { items: ["tea"] } });
    await cluster.clock.advance(HOUR_MS / 5);
    expect(await store.get("sid")).toBeNull();
  });

  test("adopts nothing after adoptUntil, and no session that the mesh has ended", async () => {
    const { old } = await startOldStore();
    const [mesh] = (await startCluster({ nodes: 1 })).nodes as [Mesh];
    await old.set("sid", sessionWith({ n: 1 }));
    expect(await storeFor("mesh decides", mesh, old, new Date(0)).get("sid")).toBeNull();
    await storeFor("mesh", mesh, old).destroy("sid");
    expect(await storeFor("mesh decides", mesh, old).get("sid")).toBeNull();
  });

  test("fails a logout that cannot reach the old store, and reports other writes that miss it", async () => {
    const { old, server } = await startOldStore();
    const [mesh] = (await startCluster({ nodes: 1 })).nodes as [Mesh];
    const origin = await serve("mesh decides", mesh, old);
    const { browser } = await logIn(origin);
    await server.stop();
    expect(await browser.json(`${origin}/add/tea`)).toBe(1);
    await until("it is reported", () =>
      mesh.problems.list().some(({ id }) => id === "migration-failing"),
    );
    expect((await browser.get(`${origin}/logout`)).status).toBe(500);
  });
});

test("meshSession and MeshStore continue and end each other's sessions", async () => {
  const { nodes } = await startCluster({ nodes: 2 });
  const unused = new session.MemoryStore();
  const origins = [
    await serve("mesh", nodes[0]!, unused),
    await serve("meshSession", nodes[1]!, unused),
  ];
  for (const [first, second] of [origins, origins.toReversed()]) {
    const { browser, stolen } = await logIn(first!);
    await browser.get(`${second}/add/tea`);
    await browser.get(`${first}/add/figs`);
    for (const origin of origins)
      expect(await stolen.json(`${origin}/cart`)).toEqual(["tea", "figs"]);
    await browser.get(`${second}/logout`);
    for (const origin of origins) expect(await stolen.json(`${origin}/cart`)).toBeNull();
  }
  const { browser } = await logIn(origins[0]!, "?remember");
  const [names, maxAge] = await browser.json<[string[], number]>(`${origins[1]}/keys`);
  expect(names.sort()).toEqual(["cart", "user"]);
  expect(maxAge).toBeGreaterThan(47 * HOUR_MS);
});

test.each([
  ["", HOUR_MS],
  ["?remember", 48 * HOUR_MS],
])("on the way back, a session of meshSession keeps its cookie: /login%s", async (query, ageMs) => {
  const [mesh] = (await startCluster({ nodes: 1 })).nodes as [Mesh];
  const old = new session.MemoryStore();
  const { browser } = await logIn(await serve("meshSession", mesh, old), query);
  await browser.get(`${await serve("mesh decides", mesh, old)}/cart`);
  const copies = async () => Object.values((await promisify(old.all.bind(old))()) ?? {});
  const kept = { sameSite: "strict", originalMaxAge: expect.closeTo(ageMs, -3) };
  await expect.poll(copies, { timeout: 10_000 }).toMatchObject([{ user: "ada", cookie: kept }]);
});

test("on the way back, a read copies a session that an earlier old store had held", async () => {
  const mesh = (await startCluster({ nodes: 1 })).nodes[0];
  await storeFor("mesh decides", mesh, new session.MemoryStore()).set("id", sessionWith({ n: 1 }));
  const emptied = new session.MemoryStore();
  await storeFor("mesh decides", mesh, emptied, new Date(0)).get("id");
  const copy = await until("it is copied", () => storeFor("old decides", mesh, emptied).get("id"));
  expect(copy).toMatchObject({ n: 1 });
});

test("on the way back, a copy follows a server that does not copy yet", async () => {
  const { nodes } = await startCluster({ nodes: 2 });
  const old = new session.MemoryStore();
  const copying = storeFor("mesh decides", nodes[0], old, new Date(1));
  const earlier = storeFor("mesh", nodes[1], old);
  const inOld = promisify(old.get.bind(old));
  for (const sid of ["changed", "ended"]) await copying.set(sid, sessionWith({ user: "ada" }));
  expect(await inOld("ended")).toMatchObject({ user: "ada" });
  await earlier.set("changed", Object.assign((await earlier.get("changed"))!, { user: "bob" }));
  await earlier.destroy("ended");
  await expect.poll(() => inOld("changed"), { timeout: 10_000 }).toMatchObject({ user: "bob" });
  await expect.poll(() => inOld("ended"), { timeout: 10_000 }).toBeUndefined();
});

test("while the mesh decides, a read does not wait for the old store's touch", async () => {
  const mesh = (await startCluster({ nodes: 1 })).nodes[0];
  let touchCount = 0;
  const old = Object.assign(new session.MemoryStore(), { touch: () => void (touchCount += 1) });
  const store = storeFor("mesh decides", mesh, old);
  await store.set("id", sessionWith({ n: 1 }));
  await store.touch("id", (await store.get("id"))!);
  // Had it waited, the time-out would be a problem by now.
  expect(mesh.problems.list().map(({ id }) => id)).not.toContain("migration-failing");
  expect(touchCount).toBe(1);
});

test.for([
  ["old decides", 1],
  ["old decides", 2],
  ["mesh decides", 1],
] as const)(
  "an adoption keeps a login (%s) that overtakes its read number %i",
  async ([step, late]) => {
    const { nodes } = await startCluster({ nodes: 2 });
    const old = new session.MemoryStore();
    old.set("id", sessionWith({ user: "nobody" }));
    const writer = storeFor(step, nodes[0], old);
    await writer.get("another");
    let readCount = 0;
    const slow = Object.create(old) as session.Store;
    slow.get = (sid, done) =>
      old.get(sid, async (error, data) => {
        if (++readCount === late)
          await writer.set(sid, Object.assign((await writer.get(sid))!, { user: "ada" }));
        done(error, data);
      });
    const reader = storeFor("mesh decides", nodes[1], slow);
    await reader.get("id");
    expect(await reader.get("id")).toMatchObject({ user: "ada" });
    // The session has been adopted, so the old store is not asked again.
    old.clear();
    expect(await reader.get("id")).toMatchObject({ user: "ada" });
  },
);
