/** `onExpire` when a login or logout ends a session between its expiry and the usual call. */
import { createServer } from "node:http";
import express, { type RequestHandler } from "express";
import session from "express-session";
import type { Mesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { describe, expect, test } from "vitest";
import { dataOf, Gate, listen, SECRET, startCluster } from "../../kit/index.js";
import { overStore } from "../../kit/nodes/express-session.js";

const MINUTE = 60_000;
const idleMs = 10 * MINUTE;
/** The idle time and its twentieth. */
const EXPIRED_MS = idleMs * 1.05;
const LONG_AFTER_MS = 30 * MINUTE;

function storeOn(mesh: Mesh, options = {}): RequestHandler {
  return overStore(new MeshStore(mesh, { ttl: idleMs / 1_000, ...options }));
}

const MIDDLEWARE = {
  meshSession: (mesh: Mesh) => meshSession(mesh, { secret: SECRET }) as RequestHandler,
  MeshStore: storeOn,
};

/** Two servers, and a user with a reservation. `calls` has the name of the node for each call. */
async function startShop(middleware: (mesh: Mesh) => RequestHandler, mesh = {}) {
  const cluster = await startCluster({ mesh: { idleMs, ...mesh } });
  const calls: string[] = [];
  const browser = cluster.browser();
  const serve = (node: Mesh): Promise<string> => {
    node.sessions.onExpire(({ value }) => {
      if (value["n"] !== undefined) calls.push(`${node.node}: ${value["n"]}`);
    });
    const app = express().use(middleware(node));
    app.get("/reserve", (req, res) => {
      Object.assign(req.session, { n: "tea", user: "ada" });
      res.end(req.session.id);
    });
    app.get("/login", (req, res) => dataOf(req).regenerate(() => res.end()));
    app.get("/login-as-ada", (req, res) =>
      dataOf(req).regenerate(() => res.end((dataOf(req)["user"] = "ada"))),
    );
    app.get("/logout", (req, res) => dataOf(req).destroy(() => res.end()));
    app.get("/both", (req, res) =>
      dataOf(req).regenerate(() => dataOf(req).destroy(() => res.end())),
    );
    app.get("/slow-login", async (req, res) => {
      await cluster.clock.advance(EXPIRED_MS);
      dataOf(req).regenerate(() => res.end());
    });
    app.get("/cut-login", async (req, res) => {
      await cluster.cut(node);
      dataOf(req).regenerate(() => res.end());
    });
    return listen(createServer(app));
  };
  const [a] = cluster.nodes;
  const [origin] = await Promise.all(cluster.nodes.map(serve));
  const { text: id } = await browser.get(`${origin}/reserve`);
  const cookie = browser.cookieHeader;
  /** Like a second tab, each request brings the first cookie. */
  const visit = async (path: string, at = origin): Promise<void> =>
    expect((await cluster.browser().get(at + path, { headers: { cookie } })).status).toBe(200);
  return { cluster, clock: cluster.clock, a, id, calls, visit, serve };
}

describe.each(Object.entries(MIDDLEWARE))("with %s", (_, middleware) => {
  test.each(["/login", "/logout", "/both"])("a late %s calls once, on its node", async (path) => {
    const { cluster, clock, id, calls, visit } = await startShop(middleware);
    await clock.advance(EXPIRED_MS);
    expect(calls).toEqual([]);
    await visit(path);
    await clock.advance(5_000);
    expect(calls).toEqual(["n1: tea"]);
    await visit(path);
    expect(cluster.nodes[1].sessions.open(id).status).toBe("destroyed");
    await clock.advance(LONG_AFTER_MS);
    expect(calls).toEqual(["n1: tea"]);
  });

  test("the listener finds the session that a late login has made", async () => {
    const { clock, a, visit } = await startShop(middleware, { userAttribute: "user" });
    const counts: number[] = [];
    a.sessions.onExpire(() => counts.push(a.sessions.ofUser("ada").length));
    await clock.advance(EXPIRED_MS);
    await visit("/login-as-ada");
    await clock.advance(MINUTE);
    expect(counts).toEqual([1]);
  });

  test("a node that closes right after a late logout still calls, once", async () => {
    const { clock, a, calls, visit } = await startShop(middleware);
    await clock.advance(EXPIRED_MS);
    await visit("/logout");
    await a.close();
    expect(calls).toEqual(["n1: tea"]);
    await clock.advance(LONG_AFTER_MS);
    expect(calls).toEqual(["n1: tea"]);
  });

  test.each([0, 5_000])("a close %i ms after a late logout waits for the call", async (afterMs) => {
    const { cluster, clock, a, visit } = await startShop(middleware);
    const mayGo = new Gate();
    const written = a.sessions.create();
    a.sessions.onExpire(async () => {
      await mayGo.wait();
      written.value["released"] = true;
      written.write();
    });
    await clock.advance(EXPIRED_MS);
    await visit("/logout");
    await clock.advance(afterMs);
    const closed = a.close();
    await clock.advance(1_000);
    mayGo.open();
    expect(await closed).toMatchObject({ confirmed: true });
    expect(cluster.nodes[1].sessions.open(written.id).status).toBe("found");
  });

  test.each([
    ["at its deadline", { deadlineMs: 2_000 }, 1],
    ["at once without a drain", { drain: false }, 0],
  ])("a close gives up a call that hangs %s", async (_, options, count) => {
    const lines: string[] = [];
    const log = (line: string): void => void lines.push(line);
    const { clock, a, visit } = await startShop(middleware, { log });
    a.sessions.onExpire(() => new Promise(() => {}));
    await clock.advance(EXPIRED_MS);
    await visit("/logout");
    await Promise.all([a.close(options), clock.advance(2_000)]);
    expect(lines.filter((line) => line.includes("SM_EXPIRY_CALL_CUT_OFF"))).toHaveLength(count);
  });

  test("a close does not wait for a call that every node makes", async () => {
    const lines: string[] = [];
    const log = (line: string): void => void lines.push(line);
    const { clock, a, calls } = await startShop(middleware, { log });
    a.sessions.onExpire(() => new Promise(() => {}));
    await clock.advance(LONG_AFTER_MS);
    expect(calls).toContain("n1: tea");
    await a.close({ deadlineMs: 2_000 });
    expect(lines.join()).not.toContain("SM_EXPIRY_CALL_CUT_OFF");
  });

  test("a late logout calls at the absolute end too", async () => {
    const { clock, calls, visit } = await startShop(middleware, { absoluteMs: idleMs });
    await clock.advance(idleMs + 1_000);
    await visit("/logout");
    await clock.advance(LONG_AFTER_MS);
    expect(calls).toEqual(["n1: tea"]);
  });

  test("a logout after the expiry calls onExpire on a node that a deploy has just started", async () => {
    const { cluster, clock, a, calls, visit, serve } = await startShop(middleware);
    await clock.advance(EXPIRED_MS);
    await a.close();
    const origin = await serve(await cluster.add());
    await cluster.settle();
    await visit("/logout", origin);
    await clock.advance(LONG_AFTER_MS);
    expect(calls).toEqual(["n3: tea"]);
  });

  test("a logout does not repeat the call for a session that is still held", async () => {
    const { cluster, clock, a, calls, visit } = await startShop(middleware);
    await cluster.crash(cluster.nodes[1]);
    await clock.advance(LONG_AFTER_MS);
    expect([calls, a.sessions.names().length]).toEqual([["n1: tea"], 1]);
    await visit("/logout");
    await clock.advance(MINUTE);
    expect(calls).toEqual(["n1: tea"]);
  });

  test.each([
    ["a logout in time", "/logout", MINUTE],
    ["a login that was shown the data before the expiry", "/slow-login", 0],
    ["a late login while a member goes out of reach", "/cut-login", EXPIRED_MS],
  ])("%s gets no call", async (_, path, afterMs) => {
    const { cluster, clock, calls, visit } = await startShop(middleware);
    await clock.advance(afterMs);
    await visit(path);
    await cluster.heal();
    await clock.advance(LONG_AFTER_MS);
    expect(calls).toEqual([]);
  });

  test.each(["cut", "stall"] as const)("a late logout behind a %s gets no call", async (fault) => {
    const { cluster, clock, a, calls, visit } = await startShop(middleware);
    await clock.advance(EXPIRED_MS);
    await cluster[fault](a);
    await visit("/logout");
    await cluster.heal();
    await clock.advance(LONG_AFTER_MS);
    expect(calls).toEqual([]);
  });

  test("destroying an expired session by its id gets no call", async () => {
    const { clock, a, id, calls } = await startShop(middleware);
    await clock.advance(EXPIRED_MS);
    await new MeshStore(a).destroy(id);
    await clock.advance(LONG_AFTER_MS);
    expect(calls).toEqual([]);
  });

  test("a late logout of a revoked user gets no call", async () => {
    const { clock, a, calls, visit } = await startShop(middleware, { userAttribute: "user" });
    await clock.advance(EXPIRED_MS);
    await a.sessions.revoke({ user: "ada" });
    await visit("/logout");
    await clock.advance(LONG_AFTER_MS);
    expect(calls).toEqual([]);
  });
});

test("a late logout during a migration gets no call", async () => {
  const old = new session.MemoryStore();
  const migration = { store: old, decides: "old" } as const;
  const { clock, calls, visit } = await startShop((mesh) => storeOn(mesh, { migration }));
  await clock.advance(EXPIRED_MS);
  old.clear();
  await visit("/logout");
  await clock.advance(LONG_AFTER_MS);
  expect(calls).toEqual([]);
});
