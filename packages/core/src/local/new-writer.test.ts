/** A process that is set back to a snapshot of its memory. */
import { expect, test } from "vitest";
import { connect, sessionId, settle, TestNode } from "../model/node.suite.js";
import { diff } from "../session/document/diff.js";
import type { Snapshot } from "../session/document/view.js";
import { DELETIONS_DISCARDED } from "../session/life/deleted-names.js";

/** Node b as the snapshot has it. Nodes are deterministic, so each call gives the same pair. */
function atSnapshot(): [TestNode, TestNode] {
  const [a, b] = [new TestNode("a"), new TestNode("b")];
  connect(a, b);
  b.write(1, { cart: "empty", theme: "light", list: ["tea"] });
  settle([a, b]);
  return [a, b];
}

function reconnect(a: TestNode, b: TestNode): void {
  connect(a, b);
  settle([a, b], (message) => (b.closed.length > 0 ? undefined : message));
  connect(a, b);
  for (let second = 0; second < 20; second++) {
    settle([a, b]);
    for (const node of [a, b]) node.pass(1_000);
  }
}

test.each([0, 2, 5, 20])("P8: converges after 5 forgotten writes and %i new ones", (count) => {
  const [a, forgotten] = atSnapshot();
  for (let n = 1; n <= 5; n++) forgotten.write(1, { cart: `old ${n}`, theme: "dark" });
  settle([a, forgotten]);

  const [, b] = atSnapshot();
  b.lose("a");
  for (const node of [a, b]) node.pass(100);
  for (let n = 1; n <= count; n++) b.write(1, { cart: `new ${n}` });
  reconnect(a, b);

  const seq = b.write(1, { city: "Oslo" });
  settle([a, b]);
  const cart = count === 0 ? "old 5" : `new ${count}`;
  const merged = { cart, theme: "dark", list: ["tea"], city: "Oslo" };
  expect([a.read(1), b.read(1)]).toEqual([merged, merged]);
  expect(a.fingerprint).toBe(b.fingerprint);
  expect(b.replica.inspect().faults).toEqual([]);
  expect(b.replica.acknowledged({ seq, acks: 1 })).toMatchObject({ degraded: false });
  expect(b.eventsOf("writer-replaced")).toMatchObject([{ sessions: Math.min(count, 1) }]);
});

test.each([
  ["pushed", [1, 2, 3]],
  ["pushed and moved", [3, 1, 2]],
])("M5: an element that is %s after the snapshot survives forgotten deletions", (_, ids) => {
  const forgetful = (): [TestNode, TestNode] => {
    const [a, b] = atSnapshot();
    b.write(1, { items: [{ id: 1 }, { id: 2 }] });
    const fields = new Map([[DELETIONS_DISCARDED, { join: "max", value: 1 } as const]]);
    b.replica.commit(sessionId(1), { operations: [], fields });
    settle([a, b]);
    return [a, b];
  };
  const [a, forgotten] = forgetful();
  for (let n = 1; n <= 9; n++) forgotten.write(1, { cart: `old ${n}` });
  settle([a, forgotten]);

  const [, b] = forgetful();
  b.lose("a");
  for (const node of [a, b]) node.pass(100);
  b.write(1, { items: [{ id: 1 }, { id: 2 }, { id: 3 }] });
  const { base, value } = b.replica.read(sessionId(1)) as Snapshot;
  (value["items"] as { id: number }[]).sort((x, y) => ids.indexOf(x.id) - ids.indexOf(y.id));
  b.replica.commit(sessionId(1), { operations: diff(base, value, { bytesMax: 1_000 }) });
  reconnect(a, b);

  expect(b.eventsOf("writer-replaced")).toHaveLength(1);
  for (const node of [a, b])
    expect(node.read(1)).toMatchObject({ items: ids.map((id) => ({ id })) });
});
