/** A bootstrapping node and the peers that it fetches from, all of them real replicas. */
import { describe, expect, test } from "vitest";
import { PARTITION_COUNT } from "../../ids.js";
import type { Message } from "../../messages.js";
import {
  connect,
  dropping,
  sessionId,
  settle,
  TestNode,
  type Wire,
} from "../../model/node.suite.js";

const COUNT = 600;
const LIMITS = { rangeChunkBytesMax: 400, auditIntervalMs: 1e9 };
const NO_PUSH = dropping("push");

/** Donors with the same sessions, and a node that has just linked to them. */
function joining(names: string, prepare: (node: TestNode) => void = () => {}) {
  const donors = [...names].map((name) => new TestNode(name, { limits: LIMITS }));
  const [first, ...others] = donors as [TestNode, ...TestNode[]];
  for (const [i, donor] of donors.entries()) {
    for (const other of donors.slice(0, i)) connect(donor, other);
  }
  for (let i = 0; i < COUNT; i++) first.write(i);
  settle([first, ...others]);
  const node = new TestNode("z", { limits: LIMITS, seeds: ["a:1"] });
  prepare(node);
  for (const donor of donors) connect(donor, node);
  const given: string[] = [];
  /** Delivers until the nodes are quiet. What a `slow` donor sends after its sums is held back. */
  const run = (slow = ""): Message[] => {
    const wire: Wire = (message, from, to) => {
      if (slow.includes(from) && ["sync", "listed"].includes(message.type)) return undefined;
      if (message.type === "sync" && to === "z") given.push(...message.items.map(() => from));
      return NO_PUSH(message, from, to);
    };
    return settle([node, ...donors], wire);
  };
  const pass = (ms: number): void => [node, ...donors].forEach((each) => each.pass(ms));
  return { node, first, given, run, pass };
}

describe("P9: a join", () => {
  test("takes each session once, and a share from each donor", () => {
    const { node, first, given, run } = joining("abc");
    run();
    expect(node.fingerprint).toBe(first.fingerprint);
    expect(node.eventsOf("join-finished")).toMatchObject([{ outcome: "complete" }]);
    expect(given).toHaveLength(COUNT);
    for (const donor of "abc") {
      expect(given.filter((each) => each === donor).length).toBeGreaterThan(COUNT / 6);
    }
  });

  test("reports progress in at most 16 rising steps", () => {
    const { node, run } = joining("ab");
    run();
    const done = node.eventsOf("join-progress").map(({ partitionsDone }) => partitionsDone);
    expect(done.length).toBeGreaterThan(3);
    expect(done).toEqual([...new Set(done)].sort((a, b) => a - b).slice(0, 16));
    expect(done.at(-1)).toBe(PARTITION_COUNT);
  });

  test("P3: brings tombstones, revives no destroyed session, and sends what the node has", () => {
    const { node, first, run } = joining("a", (own) => {
      own.replica.destroy(sessionId(5));
      own.write(COUNT);
    });
    first.replica.destroy(sessionId(7));
    run();
    expect([node.read(5), node.read(7)]).toEqual(["destroyed", "destroyed"]);
    expect([first.read(5), first.read(COUNT)]).toEqual(["destroyed", { n: COUNT }]);
  });

  test("asks another donor for the slices that a slow one keeps", () => {
    const { node, first, run, pass } = joining("ab");
    run("b");
    expect(node.fingerprint).not.toBe(first.fingerprint);
    pass(1_250);
    run("b");
    expect(node.fingerprint).toBe(first.fingerprint);
  });

  test("asks its only donor again when that was busy for longer than auditDeadlineMs", () => {
    const { node, first, run, pass } = joining("a");
    run("a");
    // The chunks were lost and not late, so their window must be freed by hand.
    for (let request = 1; request < 1_000; request++) {
      first.hear("z", { type: "synced", request });
      first.pass(0);
      first.sent = [];
    }
    pass(5_500);
    expect(node.eventsOf("audit-finished")).toMatchObject([{ outcome: "abandoned" }]);
    run();
    expect(node.fingerprint).toBe(first.fingerprint);
  });

  test("answers a donor's audit only afterwards", () => {
    const { node, run } = joining("a");
    run("a");
    node.hear("a", { type: "audit", round: 99, a: 1, b: 1, count: 1, cells: 0 });
    expect(node.take("a", "partitions")).toEqual([]);
  });
});
