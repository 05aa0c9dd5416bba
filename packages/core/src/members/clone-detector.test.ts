/** Clone detection on a node whose files were copied from the machine of node "o". */
import { expect, test } from "vitest";
import type { NodeId } from "../ids.js";
import { connect, settle, TestNode } from "../model/node.suite.js";

const ORIGINAL = { node: "o" as NodeId, address: "o:1" };

const copied = (name = "a") => new TestNode(name, { original: ORIGINAL });
const isolationReasonOf = (node: TestNode) => node.replica.health().isolationReason;

/** Node b says whether it reaches the original, and two seconds pass. */
function ask(node: TestNode, isReached: boolean): void {
  node.open("b");
  node.hello("b");
  node.hear("b", { type: "probe-result", node: ORIGINAL.node, isReached });
  expect(node.take("b", "hello")).toEqual([]);
  node.lose("b");
  node.pass(2_000);
}

test("joins once a peer has given up the link to its former address", () => {
  const node = copied();
  ask(node, true);
  expect(isolationReasonOf(node)).toBe("original-runs");
  ask(node, false);
  expect(node.meet("b").stateOf("b")).toBe("alive");
});

test("stays apart while an original restarts that has run beside it", () => {
  const node = copied();
  for (let i = 0; i < 7; i++) ask(node, true);
  ask(node, false);
  expect(isolationReasonOf(node)).toBe("original-runs");
});

test.each([
  ["b", undefined],
  ["o", "original-runs"],
  ["a", "original-runs"],
])("P11: after only a hello from %s, its isolationReason is %s", (peer, end) => {
  const node = copied().meet(peer);
  node.pass(2_000);
  expect([node.dials[0], isolationReasonOf(node)]).toEqual([ORIGINAL.address, end]);
});

test("joins another node that has moved too", () => {
  const nodes = [copied(), copied("b")] as const;
  connect(...nodes);
  settle(nodes);
  for (const node of nodes) node.pass(2_000);
  expect(nodes.map(isolationReasonOf)).toEqual([undefined, undefined]);
});

test("P6: stays behind for as long as it reaches no other node", () => {
  const node = copied();
  node.pass(700_000);
  expect([isolationReasonOf(node), node.replica.isBehind]).toEqual(["undecided", true]);
});
