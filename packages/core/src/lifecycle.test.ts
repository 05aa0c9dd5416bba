/** Joining, becoming ready, and draining. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { PARTITION_COUNT, type WriterId } from "./ids.js";
import type { Message, RangedMessage, RangeMessage } from "./messages.js";
import { connect, deliver, factOf, settle, TestNode, writerOf } from "./model/node.suite.js";
import { sessionId, TableNode } from "./session/model/table.suite.js";

describe("P9: a bulk join", () => {
  const COUNT = 600;
  const AUDIT: Message = { type: "audit", round: 1, a: 1, b: 1, count: 1, cells: 0 };

  /** The test speaks for the donors, and one real node makes all their answers. */
  function joining(names: string, count = COUNT) {
    const source = new TestNode("s", { limits: { rangeChunkBytesMax: 1_500 } }).meet("z");
    for (let i = 0; i < count; i++) source.write(i);
    const node = new TestNode("z");
    const link = (name: string): void => {
      node.open(name);
      node.hello(name);
    };
    [...names].forEach(link);
    const chunkFor = (range: RangeMessage): RangedMessage => {
      source.hear("z", range);
      return source.take("z", "ranged")[0]!;
    };
    const given: string[] = [];
    const answer = (donors: string, rounds = Infinity): void => {
      for (let round = 0; round < rounds; round++) {
        const before = given.length;
        for (const donor of donors) {
          for (const range of node.take(donor, "range")) {
            given.push(donor);
            node.hear(donor, chunkFor(range));
          }
        }
        if (given.length === before) return;
      }
    };
    return {
      node,
      source,
      link,
      answer,
      chunkFor,
      given,
      end: () => node.eventsOf("join-finished").at(-1),
    };
  }

  test("takes a share from each donor, with little overlap, and then audits each", () => {
    const { node, source, answer, given, end } = joining("abc");
    answer("abc");
    expect([node.fingerprint, end()?.outcome]).toEqual([source.fingerprint, "complete"]);
    expect(end()?.sessions).toBeLessThan(COUNT * 1.3);
    for (const donor of "abc") {
      expect(given.filter((each) => each === donor).length).toBeGreaterThan(5);
      expect(node.answerAudit(donor)).toBe(true);
    }
  });

  test("reports progress in at most 16 rising steps", () => {
    const { node, answer } = joining("ab");
    answer("ab");
    const done = node.eventsOf("join-progress").map(({ partitionsDone }) => partitionsDone);
    expect(done.length).toBeGreaterThan(3);
    expect(done).toEqual([...new Set(done)].sort((a, b) => a - b).slice(0, 16));
    expect(done.at(-1)).toBe(PARTITION_COUNT);
  });

  test("P12: asks a new donor for one chunk, and one that has answered for four", () => {
    expect(joining("a").node.take("a", "range")).toHaveLength(1);
    const { node, answer } = joining("a");
    answer("a", 2);
    expect(node.take("a", "range")).toHaveLength(4);
  });

  test("P3: brings tombstones, and revives no destroyed session", () => {
    const { node, source, answer } = joining("a");
    node.replica.destroy(sessionId(5));
    source.replica.destroy(sessionId(7));
    answer("a");
    expect([node.read(5), node.read(7)]).toEqual(["destroyed", "destroyed"]);
  });

  test("asks an empty cluster once", () => {
    const { answer, given, end } = joining("a", 0);
    answer("a");
    expect([given, end()?.outcome]).toEqual([["a"], "complete"]);
  });

  const reply = (over: Partial<RangedMessage>) => (node: TestNode) => {
    const { request } = node.take("b", "range")[0]!;
    node.hear("b", { type: "ranged", request, isGiven: true, last: undefined, items: [], ...over });
  };
  test.each<[string, (node: TestNode) => void]>([
    ["dies", (node) => node.lose("b")],
    ["drains", (node) => node.hearDraining("b")],
    ["is the last and slow", (node) => node.pass(500)],
    ["is joining itself", reply({ isGiven: false })],
    ["sends an empty chunk that is not the last", reply({ last: sessionId(63) })],
  ])("moves a range to another donor when its donor %s", (_name, happen) => {
    const { node, source, answer, end } = joining("ab");
    answer("ab", 2);
    answer("a");
    expect(end()).toBeUndefined();
    happen(node);
    node.pass(250);
    answer("a");
    expect([node.fingerprint, end()?.outcome]).toEqual([source.fingerprint, "complete"]);
  });

  test("dismisses a donor that repeats a chunk", () => {
    const { node, chunkFor, end } = joining("a");
    const chunk = chunkFor(node.take("a", "range")[0]!);
    node.hear("a", chunk);
    node.hear("a", { ...chunk, request: node.take("a", "range")[0]!.request });
    expect(end()?.outcome).toBe("incomplete");
  });

  test("gives nothing to others while it runs", () => {
    const { node } = joining("a");
    node.hear("a", node.take("a", "range")[0]!);
    expect(node.take("a", "ranged")).toMatchObject([{ isGiven: false }]);
  });

  test("ends when its only donor is silent, and then answers the deferred audit", () => {
    const { node, end } = joining("a");
    node.hear("a", AUDIT);
    expect(node.take("a", "partitions")).toEqual([]);
    node.pass(1_250);
    expect([end()?.outcome, node.take("a", "partitions").length]).toEqual(["incomplete", 1]);
  });

  test("continues where it broke off when a new donor appears", () => {
    const { node, source, link, answer, end } = joining("a", 1_500);
    answer("a", 30);
    node.lose("a");
    expect(end()?.outcome).toBe("incomplete");
    expect(end()?.sessions).toBeGreaterThan(1_000);
    link("b");
    answer("b");
    expect(node.fingerprint).toBe(source.fingerprint);
    expect(end()?.sessions).toBeLessThan(600);
  });

  test("does not blame a donor for a stall of this node", () => {
    const { node, end } = joining("a");
    node.nowMs += 5_000;
    node.pass(0);
    expect(end()).toBeUndefined();
  });

  test("P12: ends after five minutes when a donor trickles for ever", () => {
    const { node, end } = joining("a", 0);
    for (let i = 0; i < 2_000 && !end(); i++) {
      const session = sessionId(i * 64);
      const item = {
        kind: "tombstone",
        session,
        absoluteExpiresAtMs: 1,
        regeneratedAtMs: 0,
      } as const;
      const { request } = node.take("a", "range")[0]!;
      node.hear("a", { type: "ranged", request, isGiven: true, last: session, items: [item] });
      node.pass(250);
    }
    expect(end()).toMatchObject({ outcome: "incomplete", durationMs: 300_250 });
  });

  test("does not start on a node with many sessions", () => {
    const { node, link } = joining("", 0);
    for (let i = 0; i < 1_001; i++) node.write(i);
    link("a");
    expect(node.eventsOf("join-started")).toEqual([]);
  });

  test.each<[string, (node: TestNode) => void]>([
    ["drains", (node) => node.wait((ticket) => node.replica.drain(ticket, 9_000))],
    ["was audited", (node) => node.answerAudit("a")],
  ])("does not start again on a node that %s", (_name, happen) => {
    const { node, link, answer } = joining("a");
    answer("a", 2);
    node.pass(1_250);
    happen(node);
    link("b");
    expect(node.take("b", "range")).toEqual([]);
  });

  test("ignores chunks that it did not ask for", () => {
    const { node, chunkFor } = joining("ab");
    const chunk = chunkFor(node.take("a", "range")[0]!);
    node.hear("b", chunk);
    node.hear("a", { ...chunk, request: 77 });
    expect(node.replica.held()).toEqual([]);
  });
});

describe("a starting node", () => {
  const isFilled = (node: TestNode): boolean => node.replica.status().filling.isFilled;

  /** A node that has finished its bulk join with these peers. */
  function joined(peers: string): TestNode {
    const node = new TestNode("z", { seeds: ["a:1"] });
    for (const peer of peers) {
      node.open(peer, `${peer}:1`);
      node.hello(peer);
      node.giveNothing(peer);
    }
    node.pass(250);
    return node;
  }

  test("is filled at once when it has no seeds, and says for how long in its hello", () => {
    const node = new TestNode();
    node.open("b");
    node.pass(500);
    node.open("c");
    expect([..."bc"].map((peer) => node.take(peer, "hello")[0]?.filledForMs)).toEqual([1, 500]);
  });

  test("is filled after an audit with every filled peer, and tells them", () => {
    const node = joined("ab");
    while (node.answerAudit("a"));
    expect(node.replica.status().filling).toMatchObject({ isFilled: false, share: 0.95 });
    node.answerAudit("b");
    expect(node.replica.status().filling).toEqual({ isFilled: true, share: 1, graceLeftMs: 0 });
    expect(node.take("a", "heartbeat")).toMatchObject([{ isFilled: true }]);
  });

  test("waits for a peer whose link was reset, until a dial shows that it died", () => {
    const node = joined("a");
    node.lose("a");
    node.pass(250);
    expect(isFilled(node)).toBe(false);
    node.replica.dialFailed("a:1", { code: "unreachable", detail: "", isNobodyThere: true });
    node.pass(250);
    expect(isFilled(node)).toBe(true);
  });

  test("waits for a member that a peer suspects, until its own dial shows that it died", () => {
    const node = joined("a");
    node.hear("a", { type: "members", members: [factOf("a"), factOf("b", { state: "suspect" })] });
    node.pass(250);
    node.answerAudit("a");
    node.pass(250);
    expect(isFilled(node)).toBe(false);
    node.replica.dialFailed("b:1", { code: "unreachable", detail: "", isNobodyThere: true });
    node.pass(250);
    node.answerAudit("a");
    expect(isFilled(node)).toBe(true);
  });

  test("repeats abandoned audits, and is filled when nothing arrives for joinGraceMs", () => {
    const node = joined("a");
    node.pass(8_750);
    node.hear("a", { type: "sync", request: 1, items: [new TableNode(1).destroy(sessionId(1))] });
    node.pass(9_999);
    expect([isFilled(node), node.take("a", "audit").length]).toEqual([false, 4]);
    node.pass(1);
    expect(isFilled(node)).toBe(true);
  });
});

describe("P7: a drain", () => {
  const drain = (node: TestNode, deadlineMs = 25_000) =>
    node.wait((ticket) => node.replica.drain(ticket, deadlineMs));
  const CONFIRMED = { kind: "drain", confirmed: true, peers: 2, soleHeldCount: 0 };

  test("is confirmed after an audit with each peer, and settles every ticket once", () => {
    const node = new TestNode().meet("b").meet("c");
    const [first, second] = [drain(node), drain(node, 10)];
    node.answerAudit("b");
    expect(first()).toBeUndefined();
    node.answerAudit("c");
    node.pass(30_000);
    expect([first(), second()]).toEqual([CONFIRMED, CONFIRMED]);
    expect(node.eventsOf("drain-started")).toHaveLength(1);
  });

  test("repeats an audit that began before it or was abandoned", () => {
    const node = new TestNode().meet("b");
    node.replica.fire({ kind: "audit" });
    node.pass(1);
    const outcome = drain(node);
    node.answerAudit("b");
    node.pass(5_500);
    expect(outcome()).toBeUndefined();
    node.answerAudit("b");
    expect(outcome()).toMatchObject({ confirmed: true });
  });

  test("waits for the acknowledgement of a change that is made meanwhile", () => {
    const node = new TestNode().meet("b");
    const outcome = drain(node);
    const seq = node.write(1);
    node.answerAudit("b");
    node.pass(500);
    expect(outcome()).toBeUndefined();
    node.hear("b", { type: "ack", seq });
    node.pass(250);
    expect(outcome()).toMatchObject({ confirmed: true });
  });

  test("audits a peer again that restarted", () => {
    const node = new TestNode().meet("b").meet("c");
    const outcome = drain(node);
    node.answerAudit("b");
    node.meet("b", { member: factOf("b", { writer: writerOf("B") }) });
    node.answerAudit("c");
    expect(outcome()).toBeUndefined();
    node.answerAudit("b");
    expect(outcome()).toEqual(CONFIRMED);
  });

  test("does not wait for a peer that drains too", () => {
    const node = new TestNode().meet("b").meet("c");
    const outcome = drain(node);
    node.hearDraining("c");
    node.answerAudit("b");
    expect(outcome()).toEqual({ ...CONFIRMED, peers: 1 });
  });

  test("reports at its deadline how many sessions no peer has confirmed", () => {
    const node = new TestNode().meet("b").meet("c");
    const seq = node.write(1);
    const [first, second] = [drain(node, 100), drain(node, 200)];
    node.pass(100);
    node.hear("b", { type: "ack", seq });
    node.answerAudit("b");
    node.pass(100);
    expect([first(), second()]).toMatchObject([
      { confirmed: false, soleHeldCount: 1 },
      { confirmed: false, soleHeldCount: 0 },
    ]);
  });

  test("ends unconfirmed without peers, once no suspect may return", () => {
    expect(drain(new TestNode())()).toMatchObject({ confirmed: false, peers: 0 });
    const node = new TestNode().meet("b");
    node.lose("b");
    const outcome = drain(node);
    expect(outcome()).toBeUndefined();
    node.pass(3_250);
    expect(outcome()).toMatchObject({ confirmed: false, peers: 0 });
  });

  test("is confirmed only when the peer has everything, whatever restarts and writes interfere", () => {
    const steps = fc.array(fc.constantFrom(..."aaaaaaaabbbbbbbbwrt"), {
      maxLength: 80,
      size: "max",
    });
    const property = fc.property(steps, (script) => {
      const a = new TestNode("a");
      let b = new TestNode("b");
      connect(a, b);
      settle([a, b]);
      a.write(100);
      const outcome = drain(a);
      for (const [i, step] of [...script, ...`${"ab".repeat(50)}t`.repeat(4)].entries()) {
        if (outcome()) break;
        if (step === "a") deliver(b, a);
        else if (step === "b") deliver(a, b);
        else if (step === "w") a.write(i);
        else if (step === "t") a.replica.fire({ kind: "tick" });
        else connect(a, (b = new TestNode("b", { writer: (1_000 + i) as WriterId })));
        a.pass(0);
      }
      expect(outcome()).toMatchObject({ confirmed: true });
      expect(b.fingerprint).toBe(a.fingerprint);
    });
    fc.assert(property);
  });
});

test.each([
  { asker: "a starting node", filledForMs: 0, sentBeforeAnswer: 100 },
  { asker: "a ready node", filledForMs: 1, sentBeforeAnswer: 4 },
])("P9: $asker gets $sentBeforeAnswer of 100 sessions before its audit is answered", (expected) => {
  const node = new TestNode("a", { limits: { syncChunkBytesMax: 1 } });
  for (let i = 0; i < 100; i++) node.write(i);
  node.open("z");
  node.hello("z", { filledForMs: expected.filledForMs });
  const partitions = Array.from({ length: PARTITION_COUNT }, (_, i) => i);
  const list = { round: 1, partitions, entries: [], differing: [], lacking: [], isThorough: true };
  node.hear("z", { type: "list", ...list });
  let sentCount = 0;
  for (let isAnswered = false, turn = 0; !isAnswered && turn < 100; turn++) {
    isAnswered = node.take("z", "listed").length > 0;
    const chunks = node.take("z", "sync");
    sentCount += chunks.length;
    for (const { request } of chunks) node.hear("z", { type: "synced", request });
    if (chunks.length === 0) expect(isAnswered).toBe(true);
  }
  expect(sentCount).toBe(expected.sentBeforeAnswer);
});
