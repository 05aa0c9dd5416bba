/** A heal between two real replicas whose backlogs exceed the send window. */
import { expect, test } from "vitest";
import { connect, dropping, settle, TestNode } from "../model/node.suite.js";

const LIMITS = { auditIntervalMs: 1e9, pushWindowBytesMax: 500, pushBatchBytesMax: 250 };

/** Two nodes with 200 sessions, of which the writers have each changed 100 during a partition. */
function healing(writers: string) {
  const nodes = ["a", "b"].map((name) => new TestNode(name, { limits: LIMITS }));
  const [a, b] = nodes as [TestNode, TestNode];
  connect(a, b);
  settle(nodes);
  for (let n = 0; n < 200; n++) a.write(n, { text: "x".repeat(1_000) });
  settle(nodes);
  a.lose("b");
  b.lose("a");
  for (let n = 0; n < 100; n++) {
    if (writers.includes("a")) a.write(n, { a: 1 });
    if (writers.includes("b")) b.write(n + 50, { b: 1 });
  }
  a.events.length = 0;
  connect(a, b);
  return { a, b, nodes };
}

test.each(["a", "b", "ab"])(
  "a heal sends no whole session if the logs have the changes of %s",
  (writers) => {
    const { a, b, nodes } = healing(writers);
    const sent = settle(nodes);
    expect(a.fingerprint).toBe(b.fingerprint);
    expect(sent.filter(({ type }) => type === "sync")).toEqual([]);
    const outcome = expect.stringMatching(/equal|repaired/);
    expect(a.eventsOf("audit-finished")).toMatchObject([{ outcome }]);
  },
);

test("a node whose first 1,500 changes fall into a partition sends them as changes too", () => {
  const nodes = ["a", "b"].map((name) => new TestNode(name, { limits: { auditIntervalMs: 1e9 } }));
  const [a, b] = nodes as [TestNode, TestNode];
  connect(a, b);
  settle(nodes);
  for (let n = 0; n < 1_500; n++) a.write(n);
  settle(nodes);
  a.lose("b");
  b.lose("a");
  for (let n = 0; n < 1_500; n++) b.write(n, { b: 1 });
  connect(a, b);
  expect(settle(nodes).filter(({ type }) => type === "sync")).toHaveLength(0);
  expect(a.fingerprint).toBe(b.fingerprint);
});

test("a replay that never ends delays the round, which still repairs everything", () => {
  const { a, b, nodes } = healing("ab");
  for (let ms = 0; ms < 15_000; ms += 250) {
    settle(nodes, dropping("push"));
    for (const node of nodes) node.pass(250);
  }
  expect(a.fingerprint).toBe(b.fingerprint);
  expect(a.eventsOf("audit-finished")[0]).toMatchObject({ outcome: "repaired" });
});
