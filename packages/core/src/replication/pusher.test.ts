/** Pushing changes, acknowledging them, and waiting for acknowledgements. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS, type Limits } from "../config.js";
import { partitionOf, type SessionId } from "../ids.js";
import { type Item, itemBytes, type Message, type StateItem } from "../messages.js";
import {
  connect,
  deliver,
  dropping,
  memberInfoOf,
  settle,
  TestNode,
  writerOf,
} from "../model/node.suite.js";
import { ChangeLog } from "./change-log.js";
import { sessionId, TableNode } from "../session/model/table.suite.js";

const awaitAcks = (node: TestNode, seq: number, acks: number | "all", deadlineMs?: number) =>
  node.wait((ticket) => node.replica.awaitAcks(ticket, { seq, acks, deadlineMs }));

const isAcked = (node: TestNode, seq: number): boolean =>
  node.replica.acknowledged({ seq, acks: 1 })?.acks === 1;
const itemsOf = (messages: Message[]): Item[] =>
  messages.flatMap((each) => (each.type === "push" ? each.items : []));
const ACK: Message = { type: "ack", seq: 1 };

/** Drops anti-entropy's messages, so that only pushes can deliver changes. */
const PUSH_ONLY = dropping("audit");

/** A node that has pushed its first change to these peers. */
function pushedTo(peers: string[], options = {}): TestNode {
  const node = new TestNode("a", options);
  for (const peer of peers) node.meet(peer);
  node.write(1);
  node.pass(2);
  return node;
}

describe("P1: a wait for acknowledgements", () => {
  test("ends when enough peers have acknowledged", () => {
    const node = pushedTo(["b", "c"]);
    node.hear("b", ACK);
    for (const acks of [0, 1])
      expect(awaitAcks(node, 1, acks)()).toMatchObject({ acks: 1, degraded: false });
    const outcome = awaitAcks(node, 1, 2);
    expect(outcome()).toBeUndefined();
    node.hear("c", ACK);
    expect(outcome()).toEqual({ kind: "acks", acks: 2, degraded: false });
    expect(node.replica.status().ackWaiterCount).toBe(0);
  });

  test("is degraded at once when too few peers are left", () => {
    expect(awaitAcks(pushedTo([]), 1, 1)()).toMatchObject({ acks: 0, degraded: true });
    const node = pushedTo(["b", "c"]);
    const outcome = awaitAcks(node, 1, 2);
    node.hear("b", ACK);
    node.lose("c");
    expect(outcome()).toMatchObject({ acks: 1, degraded: true });
  });

  test("is degraded when the awaited peer falls silent", () => {
    const node = pushedTo(["b"]);
    const outcome = awaitAcks(node, 1, 1, 60_000);
    node.silent.add("b");
    node.pass(3_500);
    expect(outcome()).toMatchObject({ acks: 0, degraded: true });
  });

  test("is degraded at its deadline, and skips the late peer until it answers", () => {
    const node = pushedTo(["b"]);
    const outcome = awaitAcks(node, 1, 1);
    node.pass(99);
    expect(outcome()).toBeUndefined();
    node.pass(1);
    expect(outcome()).toMatchObject({ acks: 0, degraded: true });
    for (const acks of [1, "all"] as const)
      expect(awaitAcks(node, 1, acks)()).toMatchObject({ degraded: true });
    node.hear("b", ACK);
    expect(awaitAcks(node, node.write(2), 1)()).toBeUndefined();
  });

  test("includes a late peer again after it has reconnected", () => {
    const node = pushedTo(["b"]);
    awaitAcks(node, 1, 1);
    node.pass(100);
    expect(awaitAcks(node.meet("b"), node.write(2), 1)()).toBeUndefined();
  });

  test("keeps its own deadline beside a longer wait, which then skips the late peer too", () => {
    const node = pushedTo(["b"]);
    const longer = awaitAcks(node, 1, 1, 300);
    const outcome = awaitAcks(node, 1, 1, 50);
    node.pass(50);
    expect([outcome(), longer()]).toMatchObject([{ degraded: true }, { degraded: true }]);
  });

  test("shares one timer with any number of other waits", () => {
    const node = pushedTo(["b"], { limits: { ackWaitersMax: 140_000 } });
    for (let i = 0; i < 140_000; i++) awaitAcks(node, 1, 1);
    node.replica.fire({ kind: "ack-deadline" });
    expect(node.outcomes.size).toBe(0);
    expect(node.timers.filter(({ timer }) => timer.kind === "ack-deadline")).toHaveLength(2);
  });

  test("P3: includes a draining peer but no suspect when it waits for all", () => {
    expect(awaitAcks(pushedTo([]), 1, "all")()).toMatchObject({ acks: 0, degraded: false });
    const node = pushedTo(["b", "c", "d"]);
    node.hear("b", ACK);
    node.hearDraining("c");
    node.lose("d");
    const outcome = awaitAcks(node, 1, "all");
    expect(outcome()).toBeUndefined();
    node.hear("c", ACK);
    expect(outcome()).toMatchObject({ acks: 1, degraded: false });
  });

  test.each([true, false])("P7: does not count a draining peer (confirmed: %s)", (hasAcked) => {
    const node = pushedTo(["b"]);
    if (hasAcked) node.hear("b", ACK);
    node.hearDraining("b");
    expect(awaitAcks(node, 1, 1)()).toMatchObject({ acks: 0, degraded: true });
  });

  test("does not count a draining peer when another process of its name says that it stays", () => {
    const node = pushedTo(["b", "c"]);
    node.hear("b", ACK);
    node.hearDraining("b");
    const twin = memberInfoOf("b", { writer: writerOf("B"), incarnation: 3 });
    node.hear("c", { type: "members", members: [twin] });
    const outcome = awaitAcks(node, 1, 1);
    node.pass(100);
    expect(outcome()).toMatchObject({ acks: 0, degraded: true });
  });

  test("ignores an acknowledgement of changes that were never sent", () => {
    const node = pushedTo(["b"]);
    node.hear("b", { type: "ack", seq: 99 });
    expect(awaitAcks(node, 1, 1)()).toBeUndefined();
  });

  test("P10: lasts until the local disk has the change", () => {
    const node = pushedTo(["b"], { durability: "disk" });
    node.hear("b", ACK);
    const waits = ([0, 1, "all"] as const).map((acks) => awaitAcks(node, 1, acks));
    expect(node.outcomes.size).toBe(0);
    node.replica.onPersisted();
    for (const outcome of waits) expect(outcome()).toMatchObject({ degraded: false });
  });

  test("P10: still waits for the disk after a peer was late", () => {
    const node = pushedTo(["b"], { durability: "disk" });
    node.replica.onPersisted();
    awaitAcks(node, 1, 1);
    node.pass(100);
    expect(awaitAcks(node, node.write(2), 0)()).toBeUndefined();
  });

  test.each([
    { acks: 0, pushCount: 0 },
    { acks: 2, pushCount: 1 },
  ])("sends the change before it ends only if it is degraded ($acks)", ({ acks, pushCount }) => {
    const node = new TestNode().meet("b");
    awaitAcks(node, node.write(1), acks);
    expect(node.take("b", "push")).toHaveLength(pushCount);
  });

  test("P10: skips a late disk until it stores again", () => {
    const node = pushedTo(["b"], { durability: "disk" });
    node.hear("b", ACK);
    const outcome = awaitAcks(node, 1, 1);
    node.pass(100);
    expect(outcome()).toMatchObject({ acks: 1, degraded: true });
    expect(awaitAcks(node, 1, 1)()).toMatchObject({ degraded: true });
    node.replica.onPersisted();
    expect(awaitAcks(node, node.write(2), 0)()).toBeUndefined();
  });

  test.each([
    { peer: "lost", acks: "all", degraded: true },
    { peer: "lost", acks: 0, degraded: false },
    { peer: "confirming", acks: "all", degraded: false },
    { peer: "draining", acks: "all", degraded: false },
  ] as const)("P1, P3: with a $peer peer and acks $acks, is degraded: $degraded", (row) => {
    const node = pushedTo(["b"]);
    if (row.peer === "lost") node.lose("b");
    else node.hear("b", ACK);
    if (row.peer === "draining") node.hearDraining("b");
    const outcome = node.replica.acknowledged({ seq: 1, acks: row.acks });
    expect(outcome?.degraded).toBe(row.degraded);
  });

  test.each([false, true])("is reported unless it is uncounted (%s)", (isUncounted) => {
    const node = pushedTo([]);
    node.wait((ticket) => node.replica.awaitAcks(ticket, { seq: 1, acks: 1, isUncounted }));
    expect(node.eventsOf("acks-settled")).toHaveLength(isUncounted ? 0 : 1);
  });

  test("is degraded at once beyond ackWaitersMax", () => {
    const node = pushedTo(["b"], { limits: { ackWaitersMax: 1 } });
    expect(awaitAcks(node, 1, 1)()).toBeUndefined();
    expect(awaitAcks(node, 1, 1)()).toMatchObject({ degraded: true });
    expect(node.events).toContainEqual({ type: "limit-refused", limit: "ackWaitersMax", value: 1 });
  });
});

describe("the receiver of pushes", () => {
  function receiving(options = {}) {
    const node = new TestNode("a", options).meet("b").meet("c");
    const author = new TableNode(writerOf("b"));
    const change = (): Item => author.write(sessionId(1), (value) => (value["n"] = ++author.nowMs));
    const push = (seq: number): void => {
      node.hear("b", {
        type: "push",
        fromSeqExclusive: seq - 1,
        toSeqInclusive: seq,
        items: [change()],
      });
    };
    return { node, change, push, acks: () => node.take("b", "ack").map(({ seq }) => seq) };
  }

  test("P10: acknowledges each change only after its batch is on disk", () => {
    const { node, push, acks } = receiving({ durability: "disk" });
    push(1);
    push(2);
    node.pass(2);
    push(3);
    expect(acks()).toEqual([]);
    node.replica.onPersisted();
    expect(acks()).toEqual([2]);
    node.replica.onPersisted();
    expect(acks()).toEqual([3]);
  });

  test("P8: reports progress once, without a promise, while its disk is stuck", () => {
    const { node, push, acks } = receiving({ durability: "disk" });
    push(1);
    node.pass(3_000);
    expect(node.take("b", "integrated")).toEqual([{ type: "integrated", seq: 1 }]);
    expect(node.take("b", "heartbeat").at(-1)?.haveSeq).toBe(0);
    node.replica.onPersisted();
    expect(acks()).toEqual([1]);
  });

  test("resumes a new link at what it acknowledged, not at what it merged", () => {
    const { node, push, acks } = receiving({ durability: "disk" });
    push(1);
    node.pass(2);
    node.meet("b").replica.onPersisted();
    expect([node.take("b", "resume")[0]?.haveSeq, acks()]).toEqual([0, []]);
  });

  test("asks the peer to resume when a push skips changes", () => {
    const { node, push, acks } = receiving();
    push(1);
    push(3);
    expect([node.take("b", "resume").at(-1)?.haveSeq, acks()]).toEqual([1, [1]]);
  });

  test.each([
    ["the pushing peer", "b", false, [2]],
    ["another peer", "c", false, []],
    ["a later link", "b", true, []],
  ])(
    "P1: acknowledges a gap only after its own fetch: answer from %s",
    (_name, from, isRelinked, expected) => {
      const { node, change, push, acks } = receiving();
      push(1);
      change();
      push(2);
      expect(acks()).toEqual([1]);
      const { request } = node.take("b", "pull")[0]!;
      if (isRelinked) node.meet("b");
      node.hear(from, { type: "pulled", request, item: undefined });
      expect(acks()).toEqual(expected);
    },
  );

  test("acknowledges up to the oldest gap while later ones are open", () => {
    const { node, acks } = receiving();
    const author = new TableNode(writerOf("b"));
    for (const seq of [1, 2, 3]) {
      author.write(sessionId(seq), (value) => (value["n"] = 0));
      const items = [author.write(sessionId(seq), (value) => (value["n"] = 1))];
      node.hear("b", { type: "push", fromSeqExclusive: seq - 1, toSeqInclusive: seq, items });
    }
    const [first, second, third] = node.take("b", "pull");
    const answer = ({ request, session }: NonNullable<typeof first>): number[] => {
      node.hear("b", { type: "pulled", request, item: author.table.toItem(session) });
      return acks();
    };
    expect([answer(first!), answer(third!), answer(second!)]).toEqual([[1], [], [3]]);
  });

  test("P10: acknowledges a gap only when the fetched session is on disk", () => {
    const { node, acks } = receiving({ durability: "disk" });
    const author = new TableNode(writerOf("b"));
    author.write(sessionId(1), (value) => (value["n"] = 0));
    const items = [author.write(sessionId(1), (value) => (value["n"] = 1))];
    node.hear("b", { type: "push", fromSeqExclusive: 0, toSeqInclusive: 1, items });
    const { request, session } = node.take("b", "pull")[0]!;
    // The acknowledgement must not wait merely because the list of members is being written.
    node.pass(2);
    node.replica.onPersisted();
    expect(node.replica.status().storage).toMatchObject({ waiting: 0 });
    node.hear("b", { type: "pulled", request, item: author.table.toItem(session) });
    node.pass(2);
    expect(acks()).toEqual([]);
    node.replica.onPersisted();
    expect(acks()).toEqual([1]);
  });

  test("P3: answers a change to a destroyed session with the tombstone", () => {
    const { node, push, acks } = receiving();
    node.replica.destroy(sessionId(1));
    push(1);
    expect(node.take("b", "sync")).toMatchObject([{ items: [{ kind: "tombstone" }] }]);
    expect(acks()).toEqual([1]);
  });
});

describe("a pusher", () => {
  const pair = (limits: Partial<Limits> = {}) =>
    [new TestNode("a", { limits }), new TestNode("b", { limits })] as const;
  const NARROW = { pushWindowBytesMax: 500, pushBatchBytesMax: 200 };

  test("P1, P8: counts no change as acknowledged before the peer has it, however the link breaks", () => {
    const step = fc.constantFrom(..."wwwwwtaaaabbbbr");
    const tiny = fc.record({
      changeLogEntriesMax: fc.integer({ min: 3, max: 30 }),
      changeLogBytesMax: fc.integer({ min: 200, max: 3_000 }),
      pushWindowBytesMax: fc.integer({ min: 100, max: 1_000 }),
      pushBatchBytesMax: fc.integer({ min: 100, max: 1_000 }),
    });
    const seen = { gaps: 0, acked: 0, skipped: 0 };
    const property = fc.property(
      tiny,
      fc.array(step, { maxLength: 120, size: "max" }),
      (limits, steps) => {
        const [a, b] = pair(limits);
        const third = new TableNode(writerOf("t"));
        // Add a bystander: its digest version rules out fetching from it, and draining voids its
        // acks.
        a.meet("t", { digestVersion: 0 }).hearDraining("t");
        connect(a, b);
        const unacked = new Map<number, number>();
        const check = (): void => {
          for (const [seq, i] of unacked) {
            if (!isAcked(a, seq)) continue;
            expect(b.read(i % 3)).toHaveProperty(`w${i}`);
            unacked.delete(seq);
            seen.acked += 1;
          }
        };
        for (const [i, each] of steps.entries()) {
          if (each === "w") unacked.set(a.write(i % 3, { [`w${i}`]: 1 }), i);
          else if (each === "a") deliver(b, a, PUSH_ONLY);
          else if (each === "b") deliver(a, b, PUSH_ONLY);
          else if (each === "r") connect(a, b);
          else {
            third.write(sessionId(i % 3), (value) => (value["third"] = i));
            a.hear("t", {
              type: "sync",
              request: 1,
              items: [third.table.toItem(sessionId(i % 3))!],
            });
          }
          a.pass(0);
          check();
        }
        settle([a, b], PUSH_ONLY);
        check();
        const { members, seq } = a.replica.status();
        expect(members.find(({ node }) => node === "b")?.ackedSeq).toBe(seq);
        seen.gaps += b.eventsOf("gap-found").length;
        seen.skipped += unacked.size;
      },
    );
    fc.assert(property, { numRuns: 200 });
    expect(Math.min(seen.gaps, seen.acked, seen.skipped)).toBeGreaterThan(10);
  });

  test("continues where a reconnecting peer left off, with one push for one iteration", () => {
    const [a, b] = pair();
    for (let i = 0; i < 10; i++) a.write(i);
    for (const count of [10, 0]) {
      connect(a, b);
      expect(itemsOf(settle([a, b]))).toHaveLength(count);
    }
    a.write(10);
    a.write(11);
    expect(settle([a, b])).toMatchObject([
      { fromSeqExclusive: 10, toSeqInclusive: 12 },
      { seq: 12 },
    ]);
  });

  test("starts from the first change for a restarted peer", () => {
    const node = pushedTo(["b"]);
    node.hear("b", ACK);
    node.meet("b", { member: memberInfoOf("b", { writer: writerOf("B") }) });
    expect(node.take("b", "push")).toMatchObject([{ fromSeqExclusive: 0 }]);
    expect(isAcked(node, 1)).toBe(false);
  });

  test("sends unflushed changes when the node stops", () => {
    const node = new TestNode().meet("b");
    node.write(1);
    node.replica.stop();
    expect(node.take("b", "push")).toHaveLength(1);
  });

  test("encodes a push once for all peers that keep pace", () => {
    const node = new TestNode().meet("b").meet("c");
    const frames: Uint8Array[] = [];
    node.send = (_link, frame) => frames.push(frame);
    node.write(1);
    node.pass(0);
    expect([frames.length, new Set(frames).size]).toEqual([2, 1]);
  });

  test("keeps unacknowledged bytes within the window", () => {
    const [a, b] = pair(NARROW);
    connect(a, b);
    settle([a, b]);
    for (let i = 0; i < 100; i++) a.write(i);
    expect(a.sent.length).toBeLessThan(4);
    settle([a, b]);
    expect(b.fingerprint).toBe(a.fingerprint);
  });

  test.each([
    ["the log dropped their deltas", { changeLogBytesMax: 300, syncChunkBytesMax: 100 }],
    ["that is smaller than their changes", {}],
  ])("sends each session whole, once, when %s", (_name, limits) => {
    const [a, b] = pair(limits);
    for (let n = 0; n < 50; n++) a.write(n % 2, { n });
    connect(a, b);
    expect(itemsOf(settle([a, b], PUSH_ONLY)).filter(({ kind }) => kind === "state")).toHaveLength(
      2,
    );
    expect(a.eventsOf("catch-up-started")).toMatchObject([{ rung: "states" }]);
    expect([b.fingerprint, isAcked(a, 50)]).toEqual([a.fingerprint, true]);
    a.write(1, { n: 99 });
    expect(itemsOf(settle([a, b], PUSH_ONLY))).toMatchObject([{ kind: "delta" }]);
  });

  test("P4: sends no change of a session that has expired and was dropped", () => {
    const [a, b] = pair();
    a.write(1, { user: "ada" }, { idleMs: 1_000 });
    a.pass(70_000);
    b.pass(70_000);
    expect(a.read(1)).toBe("absent");
    connect(a, b);
    expect(itemsOf(settle([a, b], PUSH_ONLY))).toEqual([]);
    expect(isAcked(a, 1)).toBe(true);
  });

  // The tombstone is in another node's log, so it does not follow the change.
  test.each(["first write", "restored copy"])(
    "P3: does not send the %s of a session whose logout the peer has forgotten",
    (change) => {
      const a = new TestNode("a");
      const b = new TestNode("b", { limits: { tombstonesMax: 1, regenerateGraceMs: 0 } });
      const c = new TestNode("c");
      if (change === "first write") a.write(1);
      else {
        c.write(1);
        for (const each of c.replica.backUp(partitionOf(sessionId(1))))
          a.replica.restoreBackup(each);
      }
      connect(a, c);
      settle([a, c]);
      c.replica.destroy(sessionId(1));
      settle([a, c]);
      for (let n = 2; n < 6; n++) {
        for (const node of [a, b]) node.pass(30_000);
        b.write(n);
        b.replica.destroy(sessionId(n));
      }
      connect(a, b);
      settle([a, b], PUSH_ONLY);
      expect([a.read(1), b.read(1)]).toEqual(["destroyed", "absent"]);
    },
  );

  test("sends all changes of a destroyed session while logouts are remembered, so no gap arises", () => {
    const [a, b] = pair();
    a.write(1, { n: 1 });
    a.write(1, { n: 2 });
    a.replica.destroy(sessionId(1));
    connect(a, b);
    settle([a, b], PUSH_ONLY);
    expect([b.read(1), b.eventsOf("gap-found")]).toEqual(["destroyed", []]);
  });

  test("sends changes when the session is larger than they are", () => {
    const [a, b] = pair();
    a.write(1, { text: "x".repeat(50_000) });
    connect(a, b);
    settle([a, b]);
    connect(a, b);
    for (let n = 0; n < 50; n++) a.write(1, { n });
    expect(itemsOf(settle([a, b], PUSH_ONLY))).toHaveLength(50);
  });

  test("switches to whole sessions when a linked peer falls behind its window", () => {
    const [a, b] = pair(NARROW);
    connect(a, b);
    settle([a, b]);
    for (let n = 0; n < 400; n++) a.write(n % 2, { n });
    expect(itemsOf(settle([a, b])).length).toBeLessThan(20);
    expect([b.fingerprint, isAcked(a, 400)]).toEqual([a.fingerprint, true]);
  });

  test("keeps the changes that a member lacks, and drops them once it has them", () => {
    const [a, b] = pair({});
    const write = (from: number): void => {
      for (let n = from; n < from + 320; n++) a.write(n);
    };
    const logBytes = (): number => a.replica.status().logFill.bytes;
    connect(a, b);
    settle([a, b]);
    a.lose("b");
    b.lose("a");
    write(0);
    const whileAway = logBytes();
    connect(a, b);
    expect(itemsOf(settle([a, b], PUSH_ONLY)).filter(({ kind }) => kind === "delta")).toHaveLength(
      320,
    );
    write(320);
    expect(logBytes() / whileAway).toBeCloseTo(1, 1);
  });

  test.each([300, 1e6])("P9: leaves a long log of %i bytes to a new peer's bulk join", (bytes) => {
    const [a, b] = pair({ changeLogBytesMax: bytes });
    // For a member that is away, the log keeps its deltas.
    connect(a, b);
    settle([a, b]);
    a.lose("b");
    b.lose("a");
    for (let i = 0; i < 1_200; i++) a.write(i);
    const c = new TestNode("c");
    connect(a, c);
    expect(itemsOf(settle([a, c])).length).toBeLessThan(100);
    expect(a.eventsOf("catch-up-started")).toMatchObject([{ rung: "audit" }]);
    expect([c.fingerprint, isAcked(a, 1), isAcked(a, 1_200)]).toEqual([a.fingerprint, false, true]);
  });

  test("P1: audits changes that fell out of the log, and never counts them as acknowledged", () => {
    const [a, b] = pair({ changeLogEntriesMax: 3 });
    connect(a, b);
    settle([a, b]);
    for (let i = 0; i < 10; i++) a.write(i);
    for (let link = 0; link < 2; link++) {
      settle([a, b]);
      expect(b.fingerprint).toBe(a.fingerprint);
      expect([1, 5, 6, 10].map((seq) => isAcked(a, seq))).toEqual([false, false, true, true]);
      connect(a, b);
    }
  });

  test("reports a peer that merges nothing for five seconds, and its recovery", () => {
    const node = pushedTo(["b"]);
    node.pass(5_000);
    expect(node.eventsOf("peer-behind")).toEqual([]);
    node.pass(1_000);
    expect(node.replica.status().members[1]?.isBehind).toBe(true);
    node.hear("b", ACK);
    node.pass(250);
    expect(node.eventsOf("peer-behind")).toMatchObject([
      { isBehind: true, changes: 1 },
      { isBehind: false, changes: 0 },
    ]);
  });
});

function item(session: string, bytes: number): StateItem {
  const envelope = {} as StateItem["envelope"];
  const update = new Uint8Array(bytes);
  const hlcMax = 0 as StateItem["hlcMax"];
  return { kind: "state", session: session as SessionId, envelope, hlcMax, update };
}

test("the change log stays within its bounds, and keeps every change above its rising floors", () => {
  const bounds = fc.record({
    changeLogEntriesMax: fc.integer({ min: 1, max: 12 }),
    changeLogBytesMax: fc.integer({ min: 1, max: 2_000 }),
  });
  fc.assert(
    fc.property(bounds, fc.array(fc.nat({ max: 500 }), { maxLength: 60 }), (limits, sizes) => {
      const log = new ChangeLog({ ...DEFAULT_LIMITS, ...limits });
      const items = sizes.map((bytes, i) => item(`s${i + 1}`, bytes));
      items.forEach((each, i) => {
        const floors = [log.floorSeq, log.deltaFloorSeq];
        expect(log.append(each)).toBe(i + 1);
        expect(log.headSeq).toBe(i + 1);
        expect(log.floorSeq).toBeGreaterThanOrEqual(floors[0] ?? 0);
        expect(log.deltaFloorSeq).toBeGreaterThanOrEqual(Math.max(floors[1] ?? 0, log.floorSeq));
        expect(log.headSeq - log.floorSeq).toBeLessThanOrEqual(limits.changeLogEntriesMax);
        expect(log.fill.entries).toBeLessThanOrEqual(1);
        expect(log.fill.bytes).toBeLessThanOrEqual(1);
        let bytes = 0;
        for (let seq = 1; seq <= log.headSeq; seq++) {
          const isKept = seq > log.deltaFloorSeq;
          expect(log.itemAt(seq)).toBe(isKept ? items[seq - 1] : undefined);
          expect(log.sessionAt(seq)).toBe(seq > log.floorSeq ? `s${seq}` : undefined);
          if (isKept) bytes += itemBytes(items[seq - 1] as StateItem);
        }
        expect(log.fill.bytes).toBeCloseTo(bytes / limits.changeLogBytesMax);
        let bytesAfter = 0;
        for (let seq = log.headSeq; seq >= 0; seq--) {
          const isKept = seq >= log.deltaFloorSeq;
          expect(log.bytesAfter(seq)).toBe(isKept ? bytesAfter : Number.POSITIVE_INFINITY);
          bytesAfter += seq > 0 ? itemBytes(items[seq - 1] as StateItem) : 0;
        }
      });
    }),
  );
});

describe("P1: zones", () => {
  /** Node b is a worker of the same machine, and c runs on another. */
  function written(acks: number, otherZone: { zone?: string } = { zone: "there" }) {
    const node = new TestNode("a", { zone: "here" })
      .meet("b", { zone: "here" })
      .meet("c", otherZone);
    const seq = node.write(1);
    const outcome = node.wait((ticket) => node.replica.awaitAcks(ticket, { seq, acks }));
    node.pass(0);
    node.hear("b", { type: "ack", seq });
    return { node, seq, outcome };
  }

  test.each([
    { acks: 1, otherZone: { zone: "there" } },
    { acks: 2, otherZone: { zone: "there" } },
    { acks: 1, otherZone: {} },
  ])("$acks acknowledgements include one from $otherZone", ({ acks, otherZone }) => {
    const { node, seq, outcome } = written(acks, otherZone);
    expect(outcome()).toBeUndefined();
    node.hear("c", { type: "ack", seq });
    expect(outcome()).toEqual({ kind: "acks", acks: 2, degraded: false });
  });

  test("a write that only its own zone confirms in time is degraded", () => {
    const { node, seq, outcome } = written(1);
    node.pass(100);
    expect(outcome()).toEqual({ kind: "acks", acks: 1, degraded: true });
    expect(awaitAcks(node, seq, 1)()).toEqual(outcome());
  });

  test("a write waits for its own zone if there is no other", () => {
    expect(written(2, { zone: "here" }).outcome()).toBeUndefined();
  });

  test("a node of the same zone counts once no other zone is reachable", () => {
    const { node, outcome } = written(1);
    node.lose("c");
    expect(outcome()).toEqual({ kind: "acks", acks: 1, degraded: false });
  });
});
