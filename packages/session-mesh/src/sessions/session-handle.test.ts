/**
 * One session in the hands of several requests on one node: differences, commits, rebasing, counters.
 */
import { UnsupportedValueError } from "@session-mesh/core";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { opened, recordEvents, startCluster, startNode } from "../../../../test/kit/index.js";
import type { Mesh } from "../node/mesh.js";
import type { SessionHandle } from "./session-handle.js";
import { createMemoryNetwork } from "../transports/memory.js";

let mesh: Mesh;

beforeEach(async () => {
  const limits = { sessionsMax: 3, sessionBytesMax: 10_000 };
  [mesh] = (await startCluster({ nodes: 1, mesh: { limits, acks: 0 } })).nodes;
});
afterEach(() => void vi.useRealTimers());

async function stored(value: Record<string, unknown> = {}): Promise<SessionHandle> {
  const session = mesh.sessions.create();
  session.value = value;
  await session.commit();
  return session;
}

const again = ({ id }: SessionHandle): SessionHandle => opened(mesh, id);

const valueOf = (session: SessionHandle): unknown => again(session).value;

test("a write reads the value once", async () => {
  const session = again(await stored({ list: [] }));
  const toJSON = vi.fn(() => "today");
  session.value["list"] = [{ at: { toJSON } }];
  session.write();
  expect(toJSON).toHaveBeenCalledTimes(1);
  expect(session.write().status).toBe("unchanged");
  expect(valueOf(session)).toEqual({ list: [{ at: "today" }] });
});

test("a commit reads a unit in idleMs, and writes nothing with any other text", async () => {
  const session = await stored({ n: 1 });
  session.value["n"] = 2;
  await expect(session.commit({ idleMs: "soon" as never })).rejects.toThrow(RangeError);
  expect(valueOf(session)).toEqual({ n: 1 });
  await session.commit({ idleMs: "30m" as never });
  expect([valueOf(session), again(session).idleMs]).toEqual([{ n: 2 }, 1_800_000]);
});

test("a commit takes an idleMs of NaN for the default", async () => {
  const session = mesh.sessions.create({ idleMs: 60_000 });
  await session.commit({ idleMs: Number.NaN });
  expect(again(session).idleMs).toBe(mesh.limits.idleMs);
});

test.each(["soon", Number.NaN])("a commit with deadlineMs %s is refused", async (deadline) => {
  const session = mesh.sessions.create();
  const commit = async () => session.commit({ deadlineMs: deadline as never });
  await expect(commit()).rejects.toThrow(/deadlineMs.*must be a number/);
  expect(mesh.sessions.open(session.id).status).toBe("absent");
});

describe("a new session", () => {
  test("has an unguessable id, and is not stored before its first commit", async () => {
    const ids = new Set(Array.from({ length: 1_000 }, () => mesh.sessions.create().id));
    expect(ids.size).toBe(1_000);
    const session = mesh.sessions.create();
    expect(session.id).toMatch(/^[\w-]{48}$/);
    expect(session.isNew).toBe(true);
    expect(mesh.sessions.open(session.id)).toEqual({ status: "absent" });
    expect(mesh.status().sessions).toMatchObject({ hot: 0, cold: 0 });
    expect(await session.commit()).toEqual({ status: "committed", acks: 0, degraded: false });
    expect(session.isNew).toBe(false);
    expect(valueOf(session)).toEqual({});
  });

  test("has the requested lifetime", async () => {
    const session = mesh.sessions.create({ idleMs: 60_000, absoluteMs: 90_000 });
    session.value.x = 1;
    await session.commit();
    expect(session.idleMs).toBe(60_000);
    expect(session.absoluteExpiresAtMs - session.createdAtMs).toBe(90_000);
    expect(session.expiresAtMs - session.createdAtMs).toBeGreaterThanOrEqual(60_000);
    await session.commit({ idleMs: 30_000 });
    expect(again(session).idleMs).toBe(30_000);
  });

  test.each([0, -1, Number.NaN, "1"])("refuses a lifetime of %s ms", (absoluteMs) => {
    expect(() => mesh.sessions.create({ absoluteMs: absoluteMs as number })).toThrow(/above 0/);
  });

  test("lives for a century when its lifetime is infinite", async () => {
    const endless = Number.POSITIVE_INFINITY;
    const session = mesh.sessions.create({ idleMs: endless, absoluteMs: endless });
    session.value.x = 1;
    await session.commit();
    const centuryMs = 36_500 * 86_400_000;
    expect(again(session).idleMs).toBe(centuryMs);
    expect(again(session).absoluteExpiresAtMs - session.createdAtMs).toBe(centuryMs);
  });

  test("leaves no trace when destroyed before its first commit", async () => {
    const session = mesh.sessions.create();
    await session.destroy();
    expect(session.isDestroyed).toBe(true);
    expect(await session.commit()).toMatchObject({ status: "gone" });
    expect(mesh.status().sessions.tombstones).toBe(0);
  });
});

describe("committing", () => {
  test("detects changes made in place, and writes nothing without changes", async () => {
    const session = await stored({ cart: { items: [{ sku: 1, count: 1 }] } });
    const request = again(session);
    expect(request.hasChanged()).toBe(false);
    expect(await request.commit()).toEqual({ status: "unchanged", acks: 0, degraded: false });
    (request.value.cart as { items: { count: number }[] }).items[0]!.count = 2;
    expect(request.hasChanged()).toBe(true);
    expect(await request.commit()).toMatchObject({ status: "committed" });
    expect(request.hasChanged()).toBe(false);
    expect(valueOf(session)).toEqual({ cart: { items: [{ sku: 1, count: 2 }] } });
  });

  test("refuses an unstorable value with its path, and changes nothing", async () => {
    const session = await stored({ ok: 1 });
    session.value.deep = { list: [() => 1] };
    expect(() => session.hasChanged()).toThrow(/session\.deep\.list\[0\].*function/);
    await expect(session.commit()).rejects.toThrow(UnsupportedValueError);
    expect(valueOf(session)).toEqual({ ok: 1 });
    delete session.value.deep;
    session.value.more = 2;
    expect(await session.commit()).toMatchObject({ status: "committed" });
    expect(valueOf(session)).toEqual({ ok: 1, more: 2 });
  });

  test("P14: growing beyond the limit is refused, shrinking always works", async () => {
    const session = await stored({ small: 1 });
    session.value.big = "x".repeat(20_000);
    await expect(session.commit()).rejects.toThrow(/session\.big.*limit is 10000/);
    session.value.big = "x".repeat(5_000);
    await session.commit();
    delete session.value.big;
    expect(await session.commit()).toMatchObject({ status: "committed" });
  });

  test("P14: at the limit of sessions creating fails with its name, and the others live on", async () => {
    const sessions = [await stored(), await stored(), await stored()];
    const fourth = mesh.sessions.create();
    expect(await fourth.commit()).toEqual({
      status: "full",
      limit: "sessionsMax",
      acks: 0,
      degraded: false,
    });
    expect(fourth.isNew).toBe(true);
    (sessions[0] as SessionHandle).value.x = 1;
    expect(await sessions[0]?.commit()).toMatchObject({ status: "committed" });
  });

  test("P14: at the limit of bytes growing fails with its name, and shrinking still works", async () => {
    const transport = createMemoryNetwork().transport("full");
    // Bytes are counted when a session turns cold, here as soon as another one is used.
    const limits = { sessionsBytesMax: 2_000, hotSessionsMax: 1 };
    const full = await startNode({ transport, acks: 0, limits });
    const session = full.sessions.create();
    session.value = { big: "x".repeat(3_000), keep: 1 };
    await session.commit();
    await full.sessions.create().commit();
    session.value.more = 1;
    expect(await session.commit()).toMatchObject({ status: "full", limit: "sessionsBytesMax" });
    delete session.value.more;
    delete session.value.big;
    expect(await session.commit()).toMatchObject({ status: "committed" });
    expect(session.value).toEqual({ keep: 1 });
  });

  test("stores keys such as __proto__ as plain data", async () => {
    const trap = JSON.parse(
      '{"__proto__":{"polluted":1},"constructor":{"prototype":2},"":3}',
    ) as object;
    const session = await stored(trap as Record<string, unknown>);
    expect(JSON.stringify(valueOf(session))).toContain('"__proto__":{"polluted":1}');
    expect(({} as { polluted?: number }).polluted).toBeUndefined();
    const request = again(session);
    again(session).value.x = 1;
    request.counter("__proto__", "polluted").increment();
    await request.commit();
    expect(JSON.stringify(valueOf(session))).toContain('"__proto__":{"polluted":2}');
    const bare = await stored({ sub: {} });
    const [mine, theirs] = [again(bare), again(bare)];
    theirs.counter("sub", "__proto__", "polluted").increment();
    await theirs.commit();
    mine.counter("__proto__", "polluted").increment();
    await mine.commit();
    expect(JSON.stringify(mine.value)).toBe(
      '{"sub":{"__proto__":{"polluted":1}},"__proto__":{"polluted":1}}',
    );
    expect(({} as { polluted?: number }).polluted).toBeUndefined();
  });
});

describe("P2: a request goes on after its commit, while another one has written", () => {
  test("the other request's write is visible, and is neither undone nor repeated", async () => {
    const session = await stored({ cart: { items: [{ sku: 1 }, { sku: 2 }] }, theme: "dark" });
    const [mine, theirs] = [again(session), again(session)];
    (theirs.value.cart as { items: unknown[] }).items.push({ sku: 3 });
    theirs.value.name = "ada";
    delete theirs.value.theme;
    await theirs.commit();
    mine.value.mine = true;
    await mine.commit();
    const merged = {
      cart: { items: [{ sku: 1 }, { sku: 2 }, { sku: 3 }] },
      name: "ada",
      mine: true,
    };
    expect(mine.value).toEqual(merged);
    expect(mine.hasChanged()).toBe(false);
    mine.value.more = 1;
    await mine.commit();
    expect(valueOf(session)).toEqual({ ...merged, more: 1 });
  });

  test("references that were taken before the commit still lead into the session", async () => {
    const session = await stored({ cart: { items: [{ sku: 1, count: 1 }] } });
    const [mine, theirs] = [again(session), again(session)];
    const cart = mine.value.cart as { items: { sku: number; count: number }[]; note?: string };
    const first = cart.items[0] as { count: number };
    (theirs.value.cart as typeof cart).items.unshift({ sku: 0, count: 9 });
    (theirs.value.cart as typeof cart).note = "theirs";
    await theirs.commit();
    cart.items.push({ sku: 2, count: 1 });
    await mine.commit();
    expect(cart.note).toBe("theirs");
    expect(cart.items.map(({ sku }) => sku)).toEqual([0, 1, 2]);
    first.count = 5;
    cart.items.push({ sku: 3, count: 1 });
    await mine.commit();
    const counts = (valueOf(session) as { cart: typeof cart }).cart.items;
    expect(counts).toEqual([
      { sku: 0, count: 9 },
      { sku: 1, count: 5 },
      { sku: 2, count: 1 },
      { sku: 3, count: 1 },
    ]);
  });

  test("an object of the application's own is never changed, though others write beneath it", async () => {
    const EMPTY_CART = Object.freeze({ items: Object.freeze([]) as unknown as string[] });
    const session = await stored({});
    const [mine, theirs] = [again(session), again(session)];
    mine.value.cart = EMPTY_CART;
    theirs.value.cart = { items: ["theirs"], note: "x" };
    await theirs.commit();
    await mine.commit();
    expect(EMPTY_CART).toEqual({ items: [] });
    expect(mine.value).toEqual(valueOf(session));
    expect(mine.hasChanged()).toBe(false);
  });

  test("an object stored at two paths stays intact when one path is written", async () => {
    const shared = { x: 1 };
    const session = await stored({ a: shared, b: shared });
    const theirs = again(session);
    (theirs.value.a as { x: number }).x = 2;
    await theirs.commit();
    session.value.touch = 1;
    await session.commit();
    expect(session.value).toEqual({ a: { x: 2 }, b: { x: 1 }, touch: 1 });
    expect(session.hasChanged()).toBe(false);
  });

  test("a session object assigned to a second key is unaffected by a write to the first", async () => {
    const session = await stored({ a: { x: 1 } });
    const [mine, theirs] = [again(session), again(session)];
    mine.value.b = mine.value.a;
    (theirs.value.a as { x: number }).x = 2;
    await theirs.commit();
    await mine.commit();
    expect(mine.value).toEqual({ a: { x: 2 }, b: { x: 1 } });
    expect(mine.hasChanged()).toBe(false);
  });

  test("M7: an element that was moved and edited after a commit is still the same element", async () => {
    const session = await stored({
      items: [
        { id: 1, n: 0 },
        { id: 2, n: 0 },
      ],
    });
    const mine = again(session);
    mine.value.x = 1;
    await mine.commit();
    const theirs = again(session);
    (theirs.value.items as { n: number }[])[0]!.n = 7;
    await theirs.commit();
    const items = mine.value.items as { seen?: boolean }[];
    items.reverse();
    items[1]!.seen = true;
    await mine.commit();
    expect(mine.value.items).toEqual([
      { id: 2, n: 0 },
      { id: 1, n: 7, seen: true },
    ]);
  });

  test("M7: an element replaced by an equal copy before a commit keeps its identity", async () => {
    const session = await stored({ items: [{ id: 1 }, { id: 2 }] });
    const mine = again(session);
    mine.value.items = structuredClone(mine.value.items);
    mine.value.x = 1;
    await mine.commit();
    const theirs = again(session);
    (theirs.value.items as { n?: number }[])[0]!.n = 7;
    await theirs.commit();
    const items = mine.value.items as { seen?: boolean }[];
    items.reverse();
    items[1]!.seen = true;
    await mine.commit();
    expect(mine.value.items).toEqual([{ id: 2 }, { id: 1, n: 7, seen: true }]);
  });

  test("dates, bytes and absent values stay what the application put there", async () => {
    const when = new Date(0);
    const bytes = Uint8Array.of(1, 2, 3);
    const session = await stored({});
    const theirs = again(session);
    theirs.value.theirs = 1;
    await theirs.commit();
    Object.assign(session.value, { when, bytes, nothing: undefined });
    await session.commit();
    expect(session.value.when).toBe(when);
    expect(session.value.bytes).toBe(bytes);
    expect(session.value.theirs).toBe(1);
    expect(session.hasChanged()).toBe(false);
    expect(valueOf(session)).toEqual({ when: when.toISOString(), bytes, theirs: 1 });
  });

  test("reload drops what was not committed", async () => {
    const session = await stored({ x: 1 });
    const theirs = again(session);
    theirs.value.y = 2;
    await theirs.commit();
    session.value.x = 99;
    expect(await session.reload()).toBe(true);
    expect(session.value).toEqual({ x: 1, y: 2 });
    expect(session.hasChanged()).toBe(false);
  });
});

describe("M8: counters", () => {
  test("increments of two requests add up", async () => {
    const session = await stored({});
    const [one, two] = [again(session), again(session)];
    expect(one.counter("stats", "views").increment()).toBe(1);
    expect(two.counter("stats", "views").increment(5)).toBe(5);
    expect(two.counter("stats", "views").decrement(2)).toBe(3);
    await one.commit();
    await two.commit();
    expect(valueOf(session)).toEqual({ stats: { views: 4 } });
    expect(two.counter("stats", "views").value).toBe(4);
    two.counter("stats", "views").increment();
    await two.commit();
    expect(valueOf(session)).toEqual({ stats: { views: 5 } });
  });

  test("a reset keeps concurrent increments", async () => {
    const session = await stored({});
    session.counter("views").increment(10);
    await session.commit();
    const [resetting, counting] = [again(session), again(session)];
    counting.counter("views").increment(3);
    await counting.commit();
    resetting.counter("views").reset();
    expect(resetting.counter("views").value).toBe(0);
    await resetting.commit();
    expect(valueOf(session)).toEqual({ views: 3 });
    const [one, two] = [again(session), again(session)];
    one.counter("views").reset();
    two.counter("views").reset();
    await one.commit();
    await two.commit();
    expect(valueOf(session)).toEqual({ views: 0 });
  });

  test("an invalid path or amount is refused", () => {
    const session = mesh.sessions.create();
    expect(() => session.counter()).toThrow(/SM_COUNTER_PATH/);
    expect(() => session.counter("x").increment(Number.NaN)).toThrow(/finite/);
    expect(session.counter("nowhere", "at", "all").value).toBe(0);
    expect(session.value).toEqual({});
  });
});

describe("loading a session", () => {
  test.each(["", "x".repeat(129), undefined, 5])(
    "%j is not accepted as a session id",
    async (id) => {
      expect(mesh.sessions.open(id as string)).toEqual({ status: "absent" });
      expect(await mesh.sessions.load(id as string)).toEqual({ status: "absent" });
      expect(await mesh.sessions.destroy(id as string)).toEqual({ acks: 0, degraded: false });
    },
  );

  test("P12: the raw id appears in nothing that a node stores, sends or emits", async () => {
    const told: unknown[] = [];
    mesh.on("event", (event) => told.push(event));
    const session = await stored({ user: "ada" });
    await session.destroy();
    expect(told.length).toBeGreaterThan(1);
    expect(JSON.stringify([told, mesh.status()])).not.toContain(session.id);
  });

  test("an aborted load rejects with the reason", async () => {
    const reason = new Error("the client went away");
    const aborted = AbortSignal.abort(reason);
    await expect(mesh.sessions.load("x", { signal: aborted })).rejects.toBe(reason);
    const later = new AbortController();
    const loading = mesh.sessions.load("x", { signal: later.signal });
    later.abort(reason);
    await expect(loading).rejects.toBe(reason);
  });

  test("touching moves the expiry, and reading alone does not", async () => {
    const session = mesh.sessions.create({ idleMs: 2_000 });
    await session.commit();
    const before = again(session).expiresAtMs;
    vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 500 });
    expect(again(session).expiresAtMs).toBe(before);
    const request = again(session);
    expect(await request.commit({ touch: true })).toMatchObject({ status: "unchanged" });
    expect(request.expiresAtMs).toBeGreaterThan(before);
    expect(again(session).expiresAtMs).toBe(request.expiresAtMs);
  });
});

describe("a synchronous write", () => {
  test("has acknowledgements to await only if it commits and asks for some", async () => {
    const session = await stored();
    expect(session.write({ acks: 1 })).toEqual({ status: "unchanged" });
    session.value["n"] = 1;
    expect(session.write()).toEqual({ status: "committed" });
    session.value["n"] = 2;
    expect(await session.write({ acks: 1 }).acknowledged).toMatchObject({ degraded: true });
  });

  test("P14: names the limit that refuses it", async () => {
    for (let count = 0; count < 3; count += 1) await stored();
    expect(mesh.sessions.create().write()).toEqual({ status: "full", limit: "sessionsMax" });
  });

  test("P2: neither shows nor undoes the write of another request", async () => {
    const session = await stored({ theme: "light" });
    const other = again(session);
    other.value["theme"] = "dark";
    other.write();
    for (const n of [1, 2]) {
      session.value["n"] = n;
      session.write();
    }
    expect([session.value["theme"], valueOf(session)]).toEqual(["light", { theme: "dark", n: 2 }]);
  });

  test("with onlyIfChanged neither creates a session nor sets its idle time", async () => {
    const options = { onlyIfChanged: true, idleMs: 1_000 };
    for (const session of [mesh.sessions.create(), await stored()])
      expect(session.write(options).status).toBe("unchanged");
  });

  test("emits limit-refused for a value that is too large, and for no other fault", async () => {
    const events = recordEvents(mesh);
    const session = await stored();
    for (const value of [() => {}, "x".repeat(20_000)]) {
      session.value["n"] = value;
      expect(() => session.write()).toThrow(UnsupportedValueError);
    }
    const refusals = events.filter(({ type }) => type === "limit-refused");
    expect(refusals).toMatchObject([{ limit: "sessionBytesMax" }]);
  });

  test("P4: restarts the idle time of an unchanged session only with touch", async () => {
    const { nodes, clock } = await startCluster({ nodes: 1 });
    const session = nodes[0].sessions.create({ idleMs: 10_000 });
    session.write();
    const { expiresAtMs } = session;
    await clock.advance(5_000);
    session.write();
    expect(session.expiresAtMs).toBe(expiresAtMs);
    session.write({ touch: true });
    expect(session.expiresAtMs).toBeGreaterThan(expiresAtMs);
  });
});

describe("a handle", () => {
  test.each(["touch", "reload"] as const)("P3: learns of a logout through %s", async (call) => {
    const session = await stored();
    await again(session).destroy();
    await session[call]();
    expect(session.isDestroyed).toBe(true);
  });

  test("of a new session can still be stored after a touch", async () => {
    const session = mesh.sessions.create();
    session.touch();
    expect((await session.commit()).status).toBe("committed");
  });

  test("P3: is loaded after a pause of the process only when the links have been read", async () => {
    const session = await stored();
    const linksRead = new Promise<void>((done) => setImmediate(done));
    vi.spyOn(mesh.sessions.context.runtime, "readLinksAfterPause").mockReturnValue(linksRead);
    const loading = mesh.sessions.load(session.id);
    await session.destroy();
    expect((await loading).status).toBe("destroyed");
  });

  test.each([0, 129])(
    "P9: is absent for an id of %i characters, also in a partition",
    async (n) => {
      const cluster = await startCluster({ nodes: 2 });
      await cluster.cut(cluster.nodes[0]);
      expect(await cluster.nodes[0].sessions.load("x".repeat(n))).toEqual({ status: "absent" });
    },
  );
});
