/** A starting node fetches the sessions, and becomes ready. */
import { describe, expect, test } from "vitest";
import { memberInfoOf, TestNode, writerOf } from "../model/node.suite.js";
import { sessionId, TableNode } from "../session/model/table.suite.js";

describe("a starting node", () => {
  const isBootstrapped = (node: TestNode): boolean => node.replica.status().filling.isFilled;

  /** A node that has just linked to these peers. */
  function joined(peers: string): TestNode {
    const node = new TestNode("z", { seeds: ["a:1"] });
    for (const peer of peers) {
      node.open(peer, `${peer}:1`);
      node.hello(peer);
    }
    node.pass(250);
    return node;
  }

  test("is bootstrapped at once when it has no seeds, and says for how long in its hello", () => {
    const node = new TestNode();
    node.open("b");
    node.pass(500);
    node.open("c");
    expect([..."bc"].map((peer) => node.take(peer, "hello")[0]?.bootstrappedForMs)).toEqual([
      1, 500,
    ]);
  });

  test("is bootstrapped after an audit with every bootstrapped peer, and tells them", () => {
    const node = joined("ab");
    expect(node.take("a", "hello")).toMatchObject([{ bootstrappedForMs: 0 }]);
    expect(node.replica.status().filling.share).toBe(0);
    while (node.answerAudit("a"));
    expect(node.replica.status().filling).toMatchObject({ isFilled: false, share: 0.95 });
    node.answerAudit("b");
    expect(node.replica.status().filling).toEqual({ isFilled: true, share: 1, graceLeftMs: 0 });
    expect(node.take("a", "heartbeat")).toMatchObject([{ isBootstrapped: true }]);
  });

  test("waits for a peer whose link was reset, until a dial shows that it died", () => {
    const node = joined("a");
    node.lose("a");
    node.pass(250);
    expect(isBootstrapped(node)).toBe(false);
    node.replica.dialFailed("a:1", { code: "unreachable", detail: "", isNobodyThere: true });
    node.pass(250);
    expect(isBootstrapped(node)).toBe(true);
  });

  test("waits for a member that a peer suspects, until its own dial shows that it died", () => {
    const node = joined("a");
    node.hear("a", {
      type: "members",
      members: [memberInfoOf("a"), memberInfoOf("b", { state: "suspect" })],
    });
    node.pass(250);
    node.answerAudit("a");
    node.pass(250);
    expect(isBootstrapped(node)).toBe(false);
    node.replica.dialFailed("b:1", { code: "unreachable", detail: "", isNobodyThere: true });
    node.pass(250);
    node.answerAudit("a");
    expect(isBootstrapped(node)).toBe(true);
  });

  test("P1: acknowledges no change of a former process when its successor's hello makes it bootstrapped", () => {
    const node = joined("a");
    const items = [new TableNode(writerOf("a")).destroy(sessionId(1))];
    node.hear("a", { type: "push", fromSeqExclusive: 0, toSeqInclusive: 1, items });
    expect(node.take("a", "ack")).toMatchObject([{ seq: 1 }]);
    node.open("a");
    node.hello("a", { member: memberInfoOf("a", { writer: writerOf("A") }), bootstrappedForMs: 0 });
    expect(node.take("a", "heartbeat")).toMatchObject([{ isBootstrapped: true, haveSeq: 0 }]);
  });

  test("repeats abandoned audits, and is bootstrapped when nothing arrives for joinGraceMs", () => {
    const node = joined("a");
    node.pass(8_750);
    node.hear("a", { type: "sync", request: 1, items: [new TableNode(1).destroy(sessionId(1))] });
    node.pass(9_999);
    expect([isBootstrapped(node), node.take("a", "audit").length]).toEqual([false, 4]);
    node.pass(1);
    expect(isBootstrapped(node)).toBe(true);
  });
});
