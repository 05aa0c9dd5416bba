/** Digests, sums and records are made after a change, and no caller can tell. */
import { expect, test, vi } from "vitest";
import { sessionId, TableNode } from "./model/table.suite.js";
import { DIRTY_SESSIONS_MAX } from "./table.js";

const S = sessionId(1);

test("computes one digest for many writes, on the writer and on its peer", () => {
  const nodes = [new TableNode(11), new TableNode(22)] as const;
  const [writer, peer] = nodes;
  peer.integrate(writer.write(S, (value) => (value["n"] = 0)));
  const spies = nodes.map(({ table }) => vi.spyOn(table.digester, "ofSession"));
  for (let n = 1; n <= 10; n++) peer.integrate(writer.write(S, (value) => (value["n"] = n)));
  expect(spies.map((spy) => spy.mock.calls.length)).toEqual([0, 0]);
  expect(peer.table.fingerprint()).toBe(writer.table.fingerprint());
  expect(spies.map((spy) => spy.mock.calls.length)).toEqual([1, 1]);
  expect(peer.read(S)).toEqual({ n: 10 });
});

test.each([
  ["a spread", (event: object): unknown => ({ ...event })],
  ["JSON", (event: object): unknown => JSON.parse(JSON.stringify(event))],
  ["structuredClone", (event: object): unknown => structuredClone(event)],
])("an event copied later by %s has the digest of its own moment", (_, copy) => {
  const node = new TableNode(11);
  const expected = [60_000, 2_000, 90_000].map((idleMs) => {
    node.write(S, (value) => (value["n"] = idleMs), { idleMs });
    return { digest: { ...node.table.get(S)?.digest } };
  });
  node.destroy(S);
  expect(new Set(expected.map(({ digest }) => digest.a)).size).toBe(3);
  const commits = node.events.filter(({ type }) => type === "session-committed");
  expect(commits.map(copy)).toMatchObject(expected);
});

test("puts off a bounded number of digests, and works them off in slices", () => {
  const node = new TableNode(11);
  for (let i = 0; i < DIRTY_SESSIONS_MAX + 10; i++) node.write(sessionId(i), () => {});
  const dirtyCount = (): number => [...node.table.sessions()].filter((s) => s.isDirty).length;
  expect(dirtyCount()).toBe(DIRTY_SESSIONS_MAX);
  node.table.tick();
  expect(dirtyCount()).toBeLessThan(DIRTY_SESSIONS_MAX);
  expect(dirtyCount()).toBeGreaterThan(DIRTY_SESSIONS_MAX / 2);
  expect(node.sums.toArray()).toEqual(node.freshSums().toArray());
});

test("P1: refuses an outdated object, which would lose a peer's write", () => {
  const [writer, peer] = [new TableNode(11), new TableNode(22)];
  peer.integrate(writer.write(S, (value) => (value["n"] = 1)));
  const outdated = peer.table.get(S);
  peer.integrate(writer.write(S, (value) => (value["n"] = 2)));
  expect(() => outdated && peer.table.use(outdated)).toThrow("outdated object");
});
