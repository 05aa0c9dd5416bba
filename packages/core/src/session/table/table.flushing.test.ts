/** When the table computes digests and packs sessions. */
import { expect, test, vi } from "vitest";
import { hexOf } from "./digests.js";
import { inspectTable } from "./inspection.js";
import { sessionId, TableNode } from "../model/table.suite.js";
import { DIRTY_SESSIONS_MAX } from "./table.js";

const [S, OTHER] = [sessionId(1), sessionId(2)];

test("the table computes one digest for many writes, on the writer and on its peer", () => {
  const nodes = [new TableNode(11), new TableNode(22)] as const;
  const [writer, peer] = nodes;
  peer.integrate(writer.write(S, (value) => (value["n"] = 0)));
  for (const node of nodes) node.wantsDigests = false;
  const spies = nodes.map(({ table }) => vi.spyOn(table.digester, "ofSession"));
  for (let n = 1; n <= 10; n++) peer.integrate(writer.write(S, (value) => (value["n"] = n)));
  expect(spies.map((spy) => spy.mock.calls.length)).toEqual([0, 0]);
  expect(peer.sums.root()).toEqual(writer.sums.root());
  expect(spies.map((spy) => spy.mock.calls.length)).toEqual([1, 1]);
  expect(peer.read(S)).toEqual({ n: 10 });
});

test("an event has the digest of its own moment", () => {
  const node = new TableNode(11);
  const expected = [60_000, 2_000, 90_000].map((idleMs) => {
    node.write(S, (value) => (value["n"] = idleMs), { idleMs });
    return { digest: { ...node.table.get(S)?.digest } };
  });
  node.destroy(S);
  expect(new Set(expected.map(({ digest }) => digest.a)).size).toBe(3);
  const commits = node.events.filter(({ type }) => type === "session-committed");
  expect(commits).toMatchObject(expected);
});

test("a fingerprint computes no digest until it is read, and is that of its own moment", () => {
  const [node, twin] = [new TableNode(11), new TableNode(11)];
  node.wantsDigests = false;
  const write = (i: number): void => {
    for (const each of [node, twin])
      each.write(sessionId(i), (value) => (value["n"] = `${value["n"]}+`));
  };
  for (let i = 0; i < 100; i++) write(i);
  node.table.currentSums();
  for (let i = 50; i < 150; i++) write(i);
  const expected = hexOf(twin.sums.root());
  const spy = vi.spyOn(node.table.digester, "ofSession");
  const fingerprint = node.table.lazyFingerprint();
  expect(spy).not.toHaveBeenCalled();
  for (let i = 0; i < 200; i++) write(i);
  node.destroy(sessionId(60));
  expect(hexOf(node.sums.root())).not.toBe(expected);
  expect(fingerprint()).toBe(expected);
});

test("the table defers a bounded number of digests, and computes them in slices", () => {
  const node = new TableNode(11, { hotBytesMax: 2 ** 32 });
  for (let i = 0; i < DIRTY_SESSIONS_MAX + 10; i++) node.write(sessionId(i), () => {});
  const dirtyCount = (): number => [...node.table.sessions()].filter((s) => s.isDirty).length;
  expect(dirtyCount()).toBe(DIRTY_SESSIONS_MAX);
  node.table.tick();
  expect(dirtyCount()).toBeLessThan(DIRTY_SESSIONS_MAX);
  expect(dirtyCount()).toBeGreaterThan(DIRTY_SESSIONS_MAX / 2);
  expect(node.sums.toArray()).toEqual(node.freshSums().toArray());
});

test("the table defers the digest of a session until its writes pause", () => {
  const node = new TableNode(11);
  node.write(S, (value) => (value["n"] = 1));
  const isDirtyAfter = (ms: number): unknown => {
    node.nowMs += ms;
    node.table.tick();
    return node.table.get(S)?.isDirty;
  };
  expect([999, 1].map(isDirtyAfter)).toEqual([true, false]);
});

test("the table packs a peer's new sessions later, unless they come in a burst", () => {
  const [writer, peer] = [new TableNode(11), new TableNode(22)];
  const ids = Array.from({ length: 2_100 }, (_, i) => sessionId(i));
  for (const id of ids) peer.integrate(writer.write(id, (value) => (value["id"] = id)));
  const unpackedCount = (): number => ids.filter((id) => !peer.table.get(id)?.isRecorded).length;
  expect(unpackedCount()).toBe(2_048);
  expect(new Set(peer.table.ids())).toEqual(new Set(ids));
  peer.nowMs += 1_000;
  for (let i = 0; i < 2; i++) peer.table.tick();
  expect(unpackedCount()).toBe(0);
  expect(peer.sums.root()).toEqual(writer.sums.root());
});

test("P1: the table refuses an outdated session object, which would lose a peer's write", () => {
  const [writer, peer] = [new TableNode(11), new TableNode(22)];
  peer.integrate(writer.write(S, (value) => (value["n"] = 1)));
  peer.integrate(writer.write(OTHER, (value) => (value["n"] = 1)));
  peer.table.currentSums();
  const outdated = peer.table.get(S);
  peer.table.get(OTHER);
  peer.integrate(writer.write(S, (value) => (value["n"] = 2)));
  expect(() => outdated && peer.table.use(outdated)).toThrow("outdated object");
});

test("the table packs idle sessions, except those that a user or a peer still writes", () => {
  const limits = { hotBytesMax: 100_000, coldDeltasMax: 0 };
  const nodes = [new TableNode(11, limits), new TableNode(22, limits)] as const;
  const [writer, peer] = nodes;
  const write = (i: number): unknown =>
    peer.integrate(writer.write(sessionId(i), (value) => (value["at"] = writer.nowMs)));
  const hotAfter = (ms: number): number[] =>
    nodes.map((node) => {
      node.nowMs += ms;
      node.table.tick();
      return node.table.counts.hot;
    });
  for (let i = 0; i < 20; i++) write(i);
  expect(hotAfter(9_000)).toEqual([20, 20]);
  for (let i = 0; i < 5; i++) write(i);
  expect(hotAfter(1_000)).toEqual([5, 5]);
  expect(writer.read(sessionId(9))).toEqual({ at: writer.nowMs - 10_000 });
  expect(inspectTable(writer.table).faults).toEqual([]);
});

test("the table keeps idle sessions hot while they take little memory", () => {
  const node = new TableNode(11);
  node.write(S, (value) => (value["n"] = 1));
  node.nowMs += 60_000;
  node.table.tick();
  expect(node.table.counts.hot).toBe(1);
});

test("the table keeps most sessions hot when slightly more take turns than fit", () => {
  const node = new TableNode(11, { hotSessionsMax: 2_000, hotBytesMax: 2 ** 32 });
  const evictionsOf = (from: number, count: number, n: number): number => {
    node.events.length = 0;
    for (let i = from; i < from + count; i++) node.write(sessionId(i), (value) => (value[n] = i));
    return node.events.filter(({ type }) => type === "session-evicted").length;
  };
  expect([0, 1, 2].map((n) => evictionsOf(0, 2_200, n))[2]).toBeLessThan(500);
  for (let i = 0; i < 2_200; i++) expect(node.read(sessionId(i))).toEqual({ 0: i, 1: i, 2: i });
  // Once those are no longer in use, they make space for others.
  node.nowMs += 5_000;
  expect([0, 1].map((n) => evictionsOf(5_000, 1_500, n))).toEqual([1_500, 0]);
});

test("P4: the table collects a session by its shortened idle time, hot or packed", () => {
  const nodes = [new TableNode(11, { hotSessionsMax: 1 }), new TableNode(22)] as const;
  const [writer, peer] = nodes;
  writer.nowMs += 1;
  for (const id of [S, sessionId(2)]) peer.integrate(writer.write(id, () => {}));
  peer.integrate(writer.write(S, () => {}, { idleMs: 2_000 }));
  for (const node of nodes) node.nowMs += 1_000;
  for (const { table } of nodes) table.tick();
  expect(peer.table.get(S)?.envelope).toEqual(writer.table.get(S)?.envelope);
  expect(peer.table.get(S)?.isRecorded).toBe(true);
  for (const { table, sweeper, nowMs, limits } of nodes) {
    sweeper.collect(nowMs + limits.clockMarginMs + 3_000, () => true);
    expect([...table.ids()]).toEqual([sessionId(2)]);
  }
});

test("a session that a peer keeps changing is not unpacked for each copy that goes to the disk", () => {
  const [writer, peer] = [new TableNode(11), new TableNode(22)];
  peer.integrate(writer.write(S, (value) => (value["n"] = 0)));
  expect(peer.table.toStoredItem(S)).toEqual(writer.table.toItem(S));
  expect(peer.table.counts.hot).toBe(0);
  peer.integrate(writer.write(S, (value) => (value["n"] = 1)));
  expect(peer.table.toStoredItem(S)).toEqual(writer.table.toItem(S));
  expect(peer.table.counts.hot).toBe(1);
});

test("the table keeps a session hot only if it is needed again within seconds", () => {
  const node = new TableNode(11, { hotBytesMax: 4_000_000 });
  const ids = Array.from({ length: 400 }, (_, i) => sessionId(i));
  const writeAll = (n: number): number => {
    for (const id of ids) node.write(id, (value) => (value["n"] = n));
    return node.table.counts.hot;
  };
  expect(writeAll(1)).toBeLessThan(120);
  node.nowMs += 60_000;
  expect(writeAll(2)).toBeLessThan(120);
  node.nowMs += 1_000;
  expect(writeAll(3)).toBeGreaterThan(300);
  expect(ids.map((id) => node.read(id))).toEqual(ids.map(() => ({ n: 3 })));
});

test("the table packs a written session of many values at once, unless it is needed again", () => {
  const node = new TableNode(11, { hotBytesMax: 16_000_000 });
  const ids = Array.from({ length: 10 }, (_, i) => sessionId(i));
  const rowsOf = (n: number) => Array.from({ length: 200 }, (_, at) => ({ id: 200 * n + at }));
  const writeAll = (n: number): number => {
    for (const id of ids) node.write(id, (value) => (value["rows"] = rowsOf(n)));
    return node.table.counts.hot;
  };
  expect(writeAll(1)).toBeLessThanOrEqual(2);
  node.nowMs += 1_000;
  expect(writeAll(2)).toBe(ids.length);
  expect(ids.map((id) => node.read(id))).toEqual(ids.map(() => ({ rows: rowsOf(2) })));
});
