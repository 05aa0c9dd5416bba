/** Deadlines adapt, so that a slow or distant peer is not treated as unreachable. */
import { describe, expect, test } from "vitest";
import type { ReplicaConfig } from "../config.js";
import { connect, dropping, sessionId, settle, TestNode } from "../model/node.suite.js";

type Options = Pick<ReplicaConfig, "fixedDeadlines">;

/** A node that has just linked to the only holder of some sessions, and has none of them yet. */
function joining(count: number, options: Options = {}) {
  const holder = new TestNode("a");
  for (let i = 0; i < count; i++) holder.write(i);
  const node = new TestNode("z", { seeds: ["a:1"], ...options });
  connect(holder, node);
  const deliver = () => settle([holder, node], dropping("push", "audit"));
  deliver();
  node.silent.add("a");
  const pull = (n: number) => node.wait((ticket) => node.replica.pull(ticket, sessionId(n)));
  return { node, pull, deliver };
}

describe("P9: a miss", () => {
  test("waits for a holder that is silent for four seconds", () => {
    const { node, pull, deliver } = joining(1);
    node.pass(1_500);
    node.hear("a", { type: "heartbeat", wallMs: node.nowMs, haveSeq: 0 });
    const outcome = pull(0);
    node.pass(4_000);
    expect(outcome()).toBeUndefined();
    deliver();
    expect(outcome()).toMatchObject({ status: "found" });
  });

  test("ends at slowPeerMsMax", () => {
    const { node, pull } = joining(1);
    node.silent.clear();
    const outcome = pull(0);
    node.pass(4_999);
    expect(outcome()).toBeUndefined();
    node.pass(1);
    expect(outcome()).toMatchObject({ status: "unknown" });
  });

  test("ends at a pullDeadlineMs that the user has set, also to its default", () => {
    const { node, pull } = joining(1, { fixedDeadlines: ["pullDeadlineMs"] });
    node.pass(1_500);
    const outcome = pull(0);
    node.pass(150);
    expect(outcome()).toMatchObject({ status: "unknown" });
  });

  test("on a node that is up to date waits only while the peer keeps sending", () => {
    const node = new TestNode("a").meet("b");
    node.silent.add("b");
    const outcome = node.wait((ticket) => node.replica.pull(ticket, sessionId(1)));
    for (let i = 0; i < 10; i++) {
      node.pass(100);
      node.hear("b", { type: "ack", seq: 0 });
    }
    expect(outcome()).toBeUndefined();
    node.pass(300);
    expect(outcome()).toMatchObject({ status: "unknown" });
  });

  test("waits for the first link of a node whose seed is slow to answer", () => {
    const node = new TestNode("z", { seeds: ["a:1"] });
    node.pass(2_000);
    const outcome = node.wait((ticket) => node.replica.pull(ticket, sessionId(1)));
    node.pass(1_000);
    expect(outcome()).toBeUndefined();
    node.replica.dialFailed("a:1", { code: "unreachable", detail: "", isNobodyThere: true });
    node.pass(150);
    expect(outcome()).toMatchObject({ status: "unknown" });
  });

  test("travels in a batch with the others of its iteration", () => {
    const { pull, deliver } = joining(200);
    const outcomes = Array.from({ length: 200 }, (_, n) => pull(n));
    const frames = deliver().filter(({ type }) => type.startsWith("pull"));
    for (const outcome of outcomes) expect(outcome()).toMatchObject({ status: "found" });
    expect(frames).toHaveLength(2 * (7 + 2));
  });
});

test.each([
  { fixedDeadlines: [], degraded: false },
  { fixedDeadlines: ["ackDeadlineMs"], degraded: true },
] as const)("P1: a write to a peer 160 ms away, with $fixedDeadlines set", (expected) => {
  const node = new TestNode("a", { fixedDeadlines: expected.fixedDeadlines });
  node.open("b");
  node.pass(160);
  node.hello("b");
  node.hear("b", { type: "resume", haveSeq: 0 });
  const seq = node.write(1);
  const outcome = node.wait((ticket) => node.replica.awaitAcks(ticket, { seq, acks: 1 }));
  node.pass(160);
  node.hear("b", { type: "ack", seq });
  expect(outcome()).toMatchObject({ degraded: expected.degraded });
});
