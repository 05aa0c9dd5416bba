/**
 * Overwritten values do not count towards a full node (P14), and freeing them does not stall it.
 */
import { expect, test, vi } from "vitest";
import { TestRuntime } from "../../model/node.suite.js";
import { sessionId, START_MS, TableNode } from "../model/table.suite.js";
import { inspectTable } from "./inspection.js";
import { HeldSession } from "./held-session.js";

type Change = (value: Record<string, unknown>) => void;

const USERS = 100;
const text = (length: number, n: number): string => `${n}`.repeat(length);
const rows = (n: number) => Array.from({ length: 10 }, (_, at) => ({ id: 10 * n + at }));

/** How a user's session begins, and a change that leaves it no larger. */
const SHAPES: Record<string, [Change, Change]> = {
  "a large value": [(v) => (v["a"] = text(20_000, 1)), (v) => (v["a"] = text(20_000, 2))],
  "a short value": [(v) => (v["a"] = text(250, 1)), (v) => (v["a"] = text(250, 2))],
  "a list": [(v) => (v["a"] = rows(1)), (v) => (v["a"] = rows(2))],
  "a deleted value": [(v) => (v["a"] = text(5_000, 1)), (v) => delete v["a"]],
};

function nodeWith(sessionsBytesMax: number) {
  const runtime = new TestRuntime("a", { limits: { sessionsBytesMax } });
  runtime.wallMs = () => START_MS;
  const clock = { elapsedMs: 0 };
  runtime.elapsedMs = () => clock.elapsedMs;
  const { sessions, local } = runtime.components();
  const node = Object.assign(new TableNode(22), { table: sessions.table });
  const logIn = () => local.commit(sessionId(9_999), { operations: [], birth: {} }).status;
  return { clock, node, table: sessions.table, capacity: local.capacity, logIn };
}

/** The writes of all users, and the size of their sessions after the first. */
function writesOf([first, second]: [Change, Change]) {
  const writer = new TableNode(11);
  const ids = Array.from({ length: USERS }, (_, i) => sessionId(i));
  const logins = ids.map((id) => writer.write(id, first));
  const { bytes } = writer.table.counts;
  return { ids, bytes, writer, items: [...logins, ...ids.map((id) => writer.write(id, second))] };
}

test.each(Object.entries(SHAPES))("P14: a peer that replaces %s fills no node", (_, shape) => {
  const { ids, bytes, writer, items } = writesOf(shape);
  const { node, table, logIn } = nodeWith(
    shape === SHAPES["a deleted value"] ? bytes : 1.2 * bytes,
  );
  for (const item of items) node.integrate(item);
  table.currentSums();
  expect(logIn()).toBe("committed");
  expect(inspectTable(table).faults).toEqual([]);
  for (const id of ids) expect(node.read(id)).toEqual(writer.read(id));
});

test.each(Object.entries(SHAPES))("P14: a node that replaces %s is not full", (_, shape) => {
  const { ids, bytes } = writesOf(shape);
  const { node, logIn } = nodeWith(shape === SHAPES["a deleted value"] ? bytes : 1.2 * bytes);
  for (const change of shape) for (const id of ids) node.write(id, change);
  expect(logIn()).toBe("committed");
});

test.each([
  [0.25, 0],
  [0.7, 0.6 * USERS],
  [1.1, 0.95 * USERS],
])("a table at %f of its limit measures at least %i sessions before any refusal", (fill, least) => {
  const { bytes, items } = writesOf(SHAPES["a large value"]!);
  const { node, table, logIn } = nodeWith(bytes / fill);
  using measure = vi.spyOn(HeldSession.prototype, "measure");
  for (const item of items) {
    node.integrate(item);
    table.measureIfNeeded();
  }
  expect(measure.mock.calls.length).toBeGreaterThanOrEqual(least);
  expect(measure.mock.calls.length).toBeLessThanOrEqual(2 * least);
  expect(table.counts.bytes / (bytes / fill)).toBeLessThan(Math.max(0.76, fill + 0.02));
  expect(logIn()).toBe(fill > 1 ? "full" : "committed");
  measure.mockClear();
  logIn();
  expect(measure).not.toHaveBeenCalled();
});

/** A node that is filled by one large session, which a peer has just changed. */
function nodeWithLargeSession(fill = 0.9) {
  const writer = new TableNode(11);
  const write = (change: Change) => writer.write(sessionId(0), change);
  const first = write((v) => (v["a"] = text(100_000, 1)));
  const made = nodeWith(writer.table.counts.bytes / fill);
  const receive = (change: Change): void => {
    made.node.integrate(write(change));
    made.table.measureIfNeeded();
  };
  made.node.integrate(first);
  receive((v) => (v["count"] = 0));
  return { ...made, receive };
}

test("a nearly full node measures a large session once for a burst of small changes", () => {
  const { clock, table, receive } = nodeWithLargeSession();
  using measure = vi.spyOn(HeldSession.prototype, "measure");
  for (let i = 1; i <= 20; i++) receive((v) => (v["count"] = i));
  expect(measure).not.toHaveBeenCalled();
  expect(table.estimated.count).toBe(1);
  clock.elapsedMs = 1_000;
  table.tick();
  table.measureIfNeeded();
  expect(measure).toHaveBeenCalledOnce();
});

test("a large session that was just measured is measured again after a large change", () => {
  const { table, receive } = nodeWithLargeSession();
  receive((v) => (v["a"] = text(100_000, 2)));
  expect(table.counts.bytes).toBeLessThan(101_000);
});

test("P14: a value that is deleted just after its session was measured causes no refusal", () => {
  const { node, receive, logIn } = nodeWithLargeSession();
  receive((v) => delete v["a"]);
  node.write(sessionId(1), (v) => (v["a"] = text(50_000, 1)));
  expect(logIn()).toBe("committed");
});

test.each(["session", "replacement", "growth"] as const)(
  "a full node measures a large session once, while its changes alternate with a refused %s",
  (demand) => {
    const { capacity, receive } = nodeWithLargeSession(1.2);
    using measure = vi.spyOn(HeldSession.prototype, "measure");
    for (let i = 1; i <= 20; i++) {
      receive((v) => (v["count"] = i));
      expect(capacity.refusal(demand)).toBe("sessionsBytesMax");
    }
    expect(measure).toHaveBeenCalledOnce();
  },
);

test("P14: after a refusal, a deleted value stops counting within a second for 100 KB", () => {
  const { clock, receive, logIn } = nodeWithLargeSession(1.05);
  receive((v) => (v["count"] = 1));
  expect(logIn()).toBe("full");
  receive((v) => delete v["a"]);
  clock.elapsedMs = 1_000;
  expect(logIn()).toBe("committed");
});

test("P14: after a refused visitor, a deleted value keeps no other session from growing", () => {
  const { node, capacity, receive, logIn } = nodeWithLargeSession(1.05);
  receive((v) => (v["count"] = 1));
  expect(logIn()).toBe("full");
  receive((v) => delete v["a"]);
  node.write(sessionId(1), (v) => (v["a"] = text(50_000, 1)));
  expect(capacity.refusal("growth")).toBeUndefined();
});
