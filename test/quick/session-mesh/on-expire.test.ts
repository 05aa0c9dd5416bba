/** `onExpire` of the mesh and of the store, under the testing kit's clock. */
import { setImmediate as turn } from "node:timers/promises";
import session, { type SessionData } from "express-session";
import { createMemoryStorage, type ExpiredSession, type Mesh } from "session-mesh";
import { MeshStore } from "session-mesh/express-session";
import { KEY_NAME } from "session-mesh/internal";
import { expect, test, vi } from "vitest";
import { startCluster, until } from "../../kit/index.js";

const MINUTE = 60_000;
const DAY = 86_400_000;
const idleMs = 10 * MINUTE;
/** The idle time, its twentieth, and the two minutes that a call may take. */
const DUE_MS = idleMs * 1.05 + 2 * MINUTE;

function listen(source: Pick<MeshStore, "onExpire"> | Mesh["sessions"]): ExpiredSession<object>[] {
  const calls: ExpiredSession<object>[] = [];
  source.onExpire((call: ExpiredSession<object>) => calls.push(call));
  return calls;
}
const valuesOf = (calls: ExpiredSession<object>[]) => calls.map(({ value }) => value);

async function create(mesh: Mesh, value: object, lifetimes = {}) {
  const handle = mesh.sessions.create(lifetimes);
  Object.assign(handle.value, value);
  await handle.commit({ acks: 0 });
  return handle;
}

const data = (values: object, originalMaxAge: number | null = idleMs) =>
  ({ ...values, cookie: { originalMaxAge } }) as SessionData;

test.each([1, 2, 4])("each of %i nodes calls once, with the last value", async (nodes) => {
  const cluster = await startCluster({ nodes, mesh: { idleMs } });
  const mesh = cluster.nodes[0]!;
  const calls = cluster.nodes.map((node) => listen(node.sessions));
  const handle = await create(mesh, { cart: ["tea"], bytes: Uint8Array.of(1) });
  handle.counter("views").increment(2);
  await handle.commit();
  await cluster.clock.advance(idleMs - MINUTE);
  expect(calls.flat()).toEqual([]);
  await cluster.clock.advance(DUE_MS - idleMs + MINUTE);
  const expected = calls.map(() => [
    {
      name: mesh.sessions.nameOf(handle.id),
      value: { cart: ["tea"], bytes: Uint8Array.of(1), views: 2 },
      expiredAtMs: handle.expiresAtMs,
    },
  ]);
  expect(calls).toEqual(expected);
  await cluster.clock.advance(10 * MINUTE);
  expect([calls, mesh.sessions.names()]).toEqual([expected, []]);
});

test("a session in use is reported at its absolute end", async () => {
  const { nodes, clock } = await startCluster({ mesh: { idleMs, absoluteMs: 2 * idleMs } });
  const calls = listen(nodes[1].sessions);
  const handle = await create(nodes[0], { n: 1 });
  for (let step = 0; step < 4; step++) {
    handle.touch();
    await clock.advance(idleMs / 2);
  }
  expect(calls).toEqual([]);
  await clock.advance(2 * MINUTE);
  expect(calls).toMatchObject([{ value: { n: 1 }, expiredAtMs: handle.absoluteExpiresAtMs }]);
});

test("a crash delays the call by ten minutes, and a late request saves nothing", async () => {
  const cluster = await startCluster({ mesh: { idleMs: MINUTE } });
  const [a, b] = cluster.nodes;
  const calls = listen(a.sessions);
  const handle = await create(a, { n: 1 });
  await cluster.crash(b);
  await cluster.clock.advance(9 * MINUTE);
  expect(calls).toEqual([]);
  await cluster.clock.advance(3 * MINUTE);
  expect(valuesOf(calls)).toEqual([{ n: 1 }]);
  handle.value["n"] = 2;
  expect((await handle.commit()).status).toBe("gone");
  await cluster.clock.advance(60 * MINUTE);
  expect([calls.length, a.sessions.names().length]).toEqual([1, 1]);
});

test("a session that expired while its only node was stopped is reported from the disk", async () => {
  const cluster = await startCluster({
    nodes: 0,
    mesh: { idleMs, storage: createMemoryStorage() },
  });
  const first = await cluster.add();
  await create(first, { n: 1 });
  await first.close();
  await cluster.clock.advance(60 * MINUTE);
  const calls = listen((await cluster.add()).sessions);
  await cluster.clock.advance(12 * MINUTE);
  expect(valuesOf(calls)).toEqual([{ n: 1 }]);
});

test("a logout, a replaced id, a cutoff and a sidecar's key get no call", async () => {
  const mesh = { idleMs, absoluteMs: idleMs };
  const cluster = await startCluster({ nodes: 1, mesh });
  // A cutoff's life counts from the end of its day, so it is shortest just before midnight UTC.
  await cluster.clock.advance(DAY - (Math.floor(cluster.clock.now() + MINUTE / 2) % DAY));
  const unmarked = await create(cluster.nodes[0], { user: "eve" });
  const a = await cluster.add({ userAttribute: "user" });
  await cluster.settle();
  const calls = listen(a.sessions);
  await (await create(a, { out: 1 })).destroy();
  await a.sessions.destroy((await create(a, { old: 1 })).id, { regenerated: true });
  await create(a, { user: "eve" });
  await a.sessions.revoke({ user: "eve" });
  expect(a.sessions.names()).toContain(a.sessions.nameOf(unmarked.id));
  const fields = new Map([[KEY_NAME, { join: "max", value: "sealed" } as const]]);
  a.records.commit(a.records.nameOf("key"), { operations: [], fields, birth: {} });
  await create(a, { user: "ada" });
  // One long advance would pass the ends of the session and of its cutoff in a single step.
  await cluster.clock.advance(DUE_MS);
  await cluster.clock.advance(2 * DAY);
  expect([valuesOf(calls), a.records.heldCount]).toEqual([[{ user: "ada" }], 0]);
});

test("what a full node drops for room gets no call", async () => {
  const limits = { sessionsMax: 1 };
  const { nodes, clock } = await startCluster({ nodes: 1, mesh: { idleMs, limits } });
  const calls = listen(nodes[0].sessions);
  await create(nodes[0], { n: 1 });
  await clock.advance(idleMs * 1.05);
  await create(nodes[0], { n: 2 });
  await clock.advance(DUE_MS);
  expect(valuesOf(calls)).toEqual([{ n: 2 }]);
});

test("listeners that fail or were removed do not affect the others", async () => {
  const lines: string[] = [];
  const log = (line: string) => void lines.push(line);
  const { nodes, clock } = await startCluster({ nodes: 1, mesh: { idleMs, log } });
  const { sessions } = nodes[0];
  const removed = vi.fn();
  sessions.onExpire(removed)();
  sessions.onExpire(({ value }) => {
    value["n"] = "changed";
    throw new Error("thrown");
  });
  sessions.onExpire(() => Promise.reject(Object.create(null)));
  const calls = listen(sessions);
  const remove = sessions.onExpire(removed);
  remove();
  for (let count = 0; count < 12; count++) await create(nodes[0], { n: 1 }, { absoluteMs: idleMs });
  await clock.advance(idleMs);
  // A long advance takes long steps, which could spread the calls over more than a minute.
  for (let ms = idleMs; ms < DUE_MS; ms += 10_000) await clock.advance(10_000);
  expect(valuesOf(calls)).toEqual(Array.from({ length: 12 }, () => ({ n: 1 })));
  expect(removed).not.toHaveBeenCalled();
  const failures = lines.filter((line) => line.includes("SM_EXPIRY_LISTENER_FAILED"));
  expect([failures.length, failures.filter((line) => line.includes("thrown")).length]).toEqual([
    20, 10,
  ]);
  expect(() => sessions.onExpire("listener" as never)).toThrow("must be a function");
  await nodes[0].close();
  expect(remove).not.toThrow();
});

test("after the last listener is removed, sessions are dropped as before", async () => {
  const { nodes, clock } = await startCluster({ nodes: 1, mesh: { idleMs } });
  const listener = vi.fn(() => remove());
  const remove: () => void = nodes[0].sessions.onExpire(listener);
  for (const n of [1, 2, 3]) await create(nodes[0], { n });
  await clock.advance(DUE_MS);
  expect([listener.mock.calls.length, nodes[0].sessions.names()]).toEqual([1, []]);
});

test("other work gets a turn between slow calls", async () => {
  const { nodes, clock } = await startCluster({ nodes: 1, mesh: { idleMs } });
  let [turns, isRunning] = [0, true];
  const turnsAtCalls: number[] = [];
  nodes[0].sessions.onExpire(() => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3);
    turnsAtCalls.push(turns);
  });
  for (let n = 0; n < 20; n++) await create(nodes[0], { n });
  const counting = (async () => {
    for (; isRunning; turns++) await turn();
  })();
  await clock.advance(DUE_MS);
  await until("all calls were made", () => turnsAtCalls.length === 20);
  isRunning = false;
  await counting;
  expect(new Set(turnsAtCalls).size).toBeGreaterThanOrEqual(10);
});

test("a store reports its own sessions, as get gave them", async () => {
  const { nodes, clock } = await startCluster({ mesh: { idleMs } });
  const [a, b] = nodes;
  const [store, other] = [new MeshStore(a), new MeshStore(a, { prefix: "admin:" })];
  const starting = new MeshStore(Promise.resolve(b));
  const [calls, otherCalls, removed] = [listen(starting), listen(other), vi.fn()];
  starting.onExpire(removed)();
  await store.set("ada", data({ cart: [1] }));
  await store.set("out", data({ cart: [2] }));
  await store.destroy("out");
  await store.set("issuer|ada", data({ mark: 1 }));
  await other.set("root", data({ role: "admin" }));
  await create(a, { bare: 1 });
  const read = (await store.get("ada"))!;
  const name = a.sessions.nameOf("ada");
  await clock.advance(DUE_MS);
  const value = { ...read, cookie: { ...read.cookie, expires: expect.any(Date) } };
  expect(calls).toEqual([{ name, value, expiredAtMs: expect.any(Number) }]);
  expect(valuesOf(otherCalls)).toMatchObject([{ role: "admin" }]);
  expect(removed).not.toHaveBeenCalled();
});

test("a store makes no calls during a migration, and warns once", async () => {
  const log = vi.fn();
  const { nodes, clock } = await startCluster({ nodes: 1, mesh: { log } });
  const migration = { store: new session.MemoryStore(), decides: "old" } as const;
  const store = new MeshStore(nodes[0], { migration });
  const calls = [listen(store), listen(store), listen(new MeshStore(nodes[0]))];
  await store.set("ada", data({ n: 1 }));
  await clock.advance(DUE_MS);
  expect(calls.map(({ length }) => length)).toEqual([0, 0, 1]);
  expect(log.mock.calls.join().match(/SM_STORE_EXPIRY_MIGRATING/g)).toHaveLength(1);
});

test.each([
  ["an idleMs that the default ttl overrules", { idleMs }, {}, null, 1],
  ["the same among the limits", { limits: { idleMs } }, {}, null, 1],
  ["no idleMs", {}, {}, null, 0],
  ["a ttl that was set", { idleMs }, { ttl: 86_400 }, null, 0],
  ["a cookie with maxAge", { idleMs }, {}, 86_400_000, 0],
])(
  "with %s, a store warns at most once, and keeps its ttl",
  async (_, mesh, options, age, count) => {
    const log = vi.fn();
    const { nodes, clock } = await startCluster({ nodes: 1, mesh: { ...mesh, log } });
    const store = new MeshStore(nodes[0], options);
    await store.set("issuer|ada", data({}, null));
    expect(log.mock.calls.join()).not.toContain("SM_STORE_IGNORES_IDLE");
    for (const sid of ["ada", "bob"]) await store.set(sid, data({ n: 1 }, age));
    expect(log.mock.calls.filter(([line]) => line.includes("`ttl: 600`"))).toHaveLength(count);
    await clock.advance(DUE_MS);
    expect(await store.get("ada")).toMatchObject({ n: 1 });
  },
);
