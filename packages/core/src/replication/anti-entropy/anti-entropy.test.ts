/** Anti-entropy between two real replicas whose pushes are lost. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Limits } from "../../config.js";
import { type NodeId, partitionOf } from "../../ids.js";
import type { Message } from "../../messages.js";
import { connect, dropping, settle, TestNode, TestRuntime } from "../../model/node.suite.js";
import { sessionId, START_MS, TableNode } from "../../session/model/table.suite.js";

const NO_PUSH = dropping("push");
const countOf = (messages: Message[], type: string) =>
  messages.filter((each) => each.type === type).length;
const syncedOf = (messages: Message[]) =>
  messages.flatMap((each) => (each.type === "sync" ? each.items : []));

/** Periodic rounds start only when a test fires them. */
const MANUAL = { auditIntervalMs: 1e9 };

function pair(shared = 0, limits: Partial<Limits> = {}) {
  const nodes = ["a", "b"].map((name) => new TestNode(name, { limits: { ...MANUAL, ...limits } }));
  const [a, b] = nodes as [TestNode, TestNode];
  connect(a, b);
  settle(nodes);
  for (let i = 0; i < shared; i++) a.write(i, {});
  a.write(99_999, {}, { idleMs: 1e9 });
  settle(nodes);
  for (const node of nodes) node.replica.fire({ kind: "audit" });
  settle(nodes);
  a.events.length = 0;
  const pass = (ms: number): void => {
    for (const node of nodes) node.pass(ms);
    settle(nodes, dropping("push", "heartbeat"));
  };
  const periodic = (wire = NO_PUSH): Message[] => {
    a.replica.fire({ kind: "audit" });
    return settle(nodes, wire);
  };
  /** Each new link starts with a thorough round. */
  const thorough = (wire = NO_PUSH): Message[] => {
    connect(a, b);
    return settle(nodes, wire);
  };
  return { a, b, pass, periodic, thorough };
}

describe("a thorough round", () => {
  test("P8: makes any two nodes equal, and sends only what differs", () => {
    const some = fc.uniqueArray(fc.nat(60), { maxLength: 40, size: "max" });
    const property = fc.property(some, some, (left, right) => {
      const { a, b, thorough } = pair(30, { syncChunkBytesMax: 500 });
      for (const n of left) a.write(n, { a: 1 });
      for (const n of right) b.write(n, { b: 1 });
      const differing = new Set([...left, ...right].map(sessionId));
      const synced = syncedOf(thorough());
      expect(a.fingerprint).toBe(b.fingerprint);
      expect(new Set(synced.map(({ session }) => session))).toEqual(differing);
      expect(synced.length).toBeLessThanOrEqual(differing.size * 2);
      expect(a.eventsOf("audit-finished")).toMatchObject([
        { outcome: differing.size > 0 ? "repaired" : "equal" },
      ]);
    });
    fc.assert(property);
  });

  test("lists only the differing sessions when the difference is too large for the IBLT", () => {
    const { a, b, thorough } = pair(12_000, { rangeChunkBytesMax: 16_000 });
    for (let i = 0; i < 12_000; i += 7) a.write(i, { changed: true });
    const lists = thorough().filter((each) => each.type === "list");
    expect(a.fingerprint).toBe(b.fingerprint);
    expect(lists.length).toBeGreaterThan(10);
    expect(lists.flatMap(({ entries }) => entries)).toHaveLength(1_715);
  });

  test("P11: falls back to lists when the peer has no cells", () => {
    const { a, b, thorough } = pair(11_000);
    a.write(5);
    const sent = thorough((each, ...ends) =>
      each.type === "audit" ? { ...each, cells: 0 } : NO_PUSH(each, ...ends),
    );
    expect(["audit", "cells", "list"].map((type) => countOf(sent, type))).toEqual([2, 0, 1]);
    expect(b.read(5)).toEqual({ n: 5 });
  });

  test("P11: sends everything once when the peer has other digests", () => {
    const { a, b, thorough, periodic } = pair();
    a.write(1);
    b.write(2);
    thorough((each, ...ends) =>
      each.type === "hello" ? { ...each, digestVersion: 9 } : NO_PUSH(each, ...ends),
    );
    expect(a.fingerprint).toBe(b.fingerprint);
    expect(periodic()).toEqual([]);
    expect(a.eventsOf("audit-finished")).toMatchObject([
      { rung: "everything" },
      { outcome: "incomparable" },
    ]);
  });

  test("keeps writes that are made while it runs", () => {
    const { a, b, thorough } = pair(50);
    let n = 0;
    thorough((each, ...ends) => {
      if (n < 20) for (const node of [a, b]) node.write(n++);
      return NO_PUSH(each, ...ends);
    });
    thorough();
    expect([a.fingerprint, b.read(18), a.read(19)]).toEqual([b.fingerprint, { n: 18 }, { n: 19 }]);
  });
});

describe("a periodic round", () => {
  test("finds new, changed and destroyed sessions on both sides by cells", () => {
    const { a, b, pass, periodic } = pair(11_000, { hotSessionsMax: 10 });
    for (let i = 1; i < 11_000; i += 100) {
      a.write(i, { a: i });
      b.write(i, { b: i });
      a.replica.destroy(sessionId(i + 1));
      b.replica.destroy(sessionId(i + 2));
      b.write(20_000 + i);
    }
    pass(3_000);
    periodic();
    expect([a.fingerprint, a.read(1), a.read(3)]).toEqual([
      b.fingerprint,
      { a: 1, b: 1 },
      "destroyed",
    ]);
    expect(periodic().map(({ type }) => type)).toEqual(["audit", "partitions"]);
    expect(a.eventsOf("audit-finished")).toMatchObject([
      { rung: "cells", sent: 330 },
      { outcome: "equal", bytes: 0 },
    ]);
  });

  test("skips sessions whose push may still be in flight", () => {
    const { a, b, pass, periodic } = pair(2);
    a.write(1);
    b.write(2);
    expect(syncedOf(periodic())).toEqual([]);
    pass(3_000);
    periodic();
    expect(a.fingerprint).toBe(b.fingerprint);
  });

  test("repairs while the peer runs a round of its own", () => {
    const { a, b, pass, periodic } = pair();
    for (let i = 0; i < 300; i++) [a, b].forEach((node, side) => node.write(i + side * 150));
    pass(3_000);
    b.replica.fire({ kind: "audit" });
    periodic();
    expect(a.fingerprint).toBe(b.fingerprint);
  });

  test("P4: does not send expired sessions to a peer that lacks them, and lets both drop theirs", () => {
    const { a, b, pass, periodic } = pair(0, { idleMs: 1_000 });
    a.write(1);
    b.write(2);
    pass(300_000);
    expect(a.read(1)).toBe("expired");
    expect(syncedOf(periodic())).toEqual([]);
    pass(300_000);
    expect([a.read(1), b.read(2)]).toEqual(["absent", "absent"]);
  });

  test("P4: drops an expired session although a neighbour in its partition differs", () => {
    const { a, pass, periodic } = pair(1, { idleMs: 1_000 });
    pass(70_000);
    a.write(64);
    expect(partitionOf(sessionId(64))).toBe(partitionOf(sessionId(0)));
    periodic();
    pass(300_000);
    expect([a.read(0), a.read(64)]).toEqual(["absent", "expired"]);
  });

  test("P4: revives a copy that expired here and was used there", () => {
    const { a, b, pass, periodic } = pair(1, { idleMs: 10_000 });
    pass(80_000);
    b.replica.touch(sessionId(0));
    pass(3_000);
    periodic();
    expect(a.read(0)).toEqual({});
  });

  test("P4: lets both nodes drop an expired session from an equal partition", () => {
    const { a, b, pass, periodic } = pair(1, { idleMs: 1_000 });
    pass(70_000);
    a.write(1);
    periodic();
    pass(300_000);
    expect([a.read(0), b.read(0), a.read(1)]).toEqual(["absent", "absent", "expired"]);
  });
});

describe("expired sessions", () => {
  const SHORT = { idleMs: 1_000 };
  const KEEPING = { collectIntervalMs: 1e9 };

  test.each([3, 3_000])("are no work where %i differ or are missing", (count) => {
    // The lost pushes must fit the window, or the round waits for them.
    const limits = { ...SHORT, ...KEEPING, pushWindowBytesMax: 1e9 };
    const { a, b, pass, thorough } = pair(count, limits);
    for (let i = 0; i < count; i++) {
      a.write(i, { changed: true });
      a.write(count + i);
    }
    pass(70_000);
    const sent = thorough();
    expect([countOf(sent, "list"), countOf(sent, "sync")]).toEqual([0, 0]);
    expect(a.eventsOf("audit-finished").at(-1)).toMatchObject({ outcome: "equal" });
    pass(1);
    for (const node of [a, b]) {
      node.replica.fire({ kind: "collect" });
      node.pass(1_000);
    }
    expect([a, b].map(({ replica }) => replica.held().length)).toEqual([1, 1]);
  });

  test.each([1, 300])("P4: merge both ways with %i live copies of the peer", (count) => {
    const { a, b, pass, thorough } = pair(count, { idleMs: 10_000, ...KEEPING });
    for (let i = 0; i < count; i++) a.write(i, { early: true });
    pass(80_000);
    for (let i = 0; i < count; i++) b.replica.touch(sessionId(i));
    thorough();
    expect([a.fingerprint, b.read(0)]).toEqual([b.fingerprint, { early: true }]);
  });

  test.each([
    { isMemberMissing: false, held: "absent" },
    { isMemberMissing: true, held: "expired" },
  ])("P7: go with a drain only while a member is missing: $isMemberMissing", (expected) => {
    const { a, b, pass } = pair(0, { ...SHORT, ...KEEPING });
    a.write(1);
    pass(70_000);
    if (expected.isMemberMissing) a.meet("c").lose("c");
    a.wait((ticket) => a.replica.drain(ticket, 9_000));
    settle([a, b], NO_PUSH);
    expect(b.read(1)).toBe(expected.held);
  });
});

describe("the audit queue", () => {
  const PEERS = [..."bcdef"];
  function audited() {
    const node = new TestNode("a", { limits: MANUAL });
    for (const peer of PEERS) node.meet(peer);
    node.events.length = 0;
    const finish = (): string[] => {
      while (PEERS.some((peer) => node.answerAudit(peer)));
      return node.eventsOf("audit-finished").map(({ peer }) => peer);
    };
    return { node, finish, fire: () => node.replica.fire({ kind: "audit" }) };
  }

  test("P8: audits every peer once before any twice, one at a time", () => {
    const { node, finish, fire } = audited();
    for (const from of [0, 5, 10]) {
      PEERS.forEach(fire);
      expect(node.sent.filter(({ message }) => message.type === "audit")).toHaveLength(1);
      expect(finish().slice(from).sort()).toEqual(PEERS);
    }
  });

  test("audits two other peers when one is lost", () => {
    const { node, finish } = audited();
    node.lose("b");
    expect(new Set(finish()).size).toBe(2);
  });

  test("skips peers that left while they waited", () => {
    const { node, finish, fire } = audited();
    PEERS.forEach(fire);
    for (const peer of PEERS) node.hear(peer, { type: "leave" });
    expect(finish()).toHaveLength(1);
  });

  test("keeps a waiting round thorough when a periodic one is requested too", () => {
    const { a, b } = pair();
    a.write(1);
    a.replica.fire({ kind: "audit" });
    a.wait((ticket) => a.replica.drain(ticket, 1_000));
    a.replica.fire({ kind: "audit" });
    const lists = settle([a, b], NO_PUSH).filter(({ type }) => type === "list");
    expect(lists).toMatchObject([{ isThorough: false }, { isThorough: true }]);
  });

  test("abandons a round when its peer does not answer or is lost", () => {
    const node = new TestNode("a", { limits: MANUAL }).meet("b");
    node.events.length = 0;
    node.replica.fire({ kind: "audit" });
    const { round } = node.take("b", "audit")[0]!;
    node.hear("b", { type: "partitions", round: round + 7, sums: [] });
    node.meet("c").hear("c", { type: "partitions", round, sums: [] });
    node.pass(5_250);
    node.lose("c");
    expect(node.eventsOf("audit-finished")).toMatchObject([
      { peer: "b", outcome: "abandoned" },
      { peer: "c", outcome: "abandoned" },
    ]);
  });
});

describe("whole sessions", () => {
  /** Peer b says that it lacks sessions 0 to 9, each of which fills a chunk. */
  function offering() {
    const node = new TestNode("a", { limits: { syncChunkBytesMax: 1 } }).meet("b").meet("c");
    const lacking = Array.from({ length: 10 }, (_, n) => sessionId(n));
    lacking.forEach((_, n) => node.write(n));
    node.hear("b", {
      type: "list",
      round: 1,
      isThorough: true,
      partitions: [],
      entries: [],
      differing: [],
      lacking,
    });
    node.pass(0);
    return { node, lacking, chunks: node.take("b", "sync") };
  }

  test("go four chunks at a time, each session once and in its latest state", () => {
    const { node, lacking, chunks } = offering();
    expect(chunks).toHaveLength(4);
    node.replica.destroy(sessionId(9));
    for (const { request } of chunks) {
      node.hear("b", { type: "synced", request });
      node.pass(0);
      chunks.push(...node.take("b", "sync"));
    }
    expect(syncedOf(chunks).map(({ session }) => session)).toEqual(lacking);
    expect(syncedOf(chunks).at(-1)?.kind).toBe("tombstone");
  });

  test("P9: all go before the list is answered", () => {
    const { node, chunks } = offering();
    for (const { request } of chunks) {
      expect(node.take("b", "listed")).toHaveLength(chunks.length === 10 ? 1 : 0);
      if (chunks.length === 10) break;
      node.hear("b", { type: "synced", request });
      node.pass(0);
      chunks.push(...node.take("b", "sync"));
    }
    expect(chunks).toHaveLength(10);
  });

  test("do not advance on a confirmation that is foreign, unknown or repeated", () => {
    const { node, chunks } = offering();
    node.hear("c", { type: "synced", request: chunks[1]!.request });
    for (const request of [999, chunks[0]!.request, chunks[0]!.request])
      node.hear("b", { type: "synced", request });
    expect(node.take("b", "sync")).toHaveLength(1);
  });

  test("stop when their link is lost", () => {
    const { node, chunks } = offering();
    node.meet("b").hear("b", { type: "synced", request: chunks[0]!.request });
    expect(node.take("b", "sync")).toEqual([]);
  });

  test("P12: are compared once when a list repeats their partition", () => {
    const node = new TestNode().meet("b");
    node.write(1);
    const session = sessionId(1);
    const { a, b } = node.replica.describe(session)!.digest;
    const partitions = Array.from({ length: 100_000 }, () => partitionOf(session));
    node.hear("b", {
      type: "list",
      round: 1,
      isThorough: true,
      partitions,
      entries: [{ session, a, b }],
      differing: [],
      lacking: [],
    });
    node.pass(0);
    expect([node.take("b", "listed").length, node.take("b", "sync")]).toEqual([1, []]);
  });
});

test("P4: retention knows when each partition was last equal, until the peer restarts", () => {
  const runtime = new TestRuntime();
  const { retention } = runtime.components();
  const peer = "b" as NodeId;
  const sessions = [1, 2, 3].map(sessionId);
  const times = () => sessions.map((session) => retention.comparedAtMs(peer, session));
  for (const differing of [1, 3, 2]) {
    runtime.nowMs += 1;
    retention.recordComparison(peer, sessions.slice(0, differing).map(partitionOf));
  }
  expect(times()).toEqual([0, START_MS + 1, START_MS + 3]);
  retention.forget(peer);
  expect(times()).toEqual([0, 0, 0]);
});

test("a node is up to date only once an audit has ended on its current link", () => {
  const { a, b, periodic, thorough } = pair();
  for (const node of [a, b]) node.pass(1_600);
  periodic();
  expect([a.replica.isCaughtUp, b.replica.isCaughtUp]).toEqual([true, true]);
  thorough(dropping("audit"));
  expect([a.replica.isCaughtUp, b.replica.isCaughtUp]).toEqual([false, false]);
  thorough();
  expect([a.replica.isCaughtUp, b.replica.isCaughtUp]).toEqual([true, true]);
});

test("a node is not up to date after a pause of its own, or while a peer is silent", () => {
  const { a, b, periodic } = pair();
  a.pass(1_600);
  a.nowMs += 600;
  expect(a.replica.isCaughtUp).toBe(false);
  a.pass(500);
  expect(a.replica.isCaughtUp).toBe(false);
  periodic();
  expect(a.replica.isCaughtUp).toBe(true);
  a.silent.add(b.replica.status().node);
  a.pass(4_000);
  expect(a.replica.isCaughtUp).toBe(false);
});

test("a periodic round skips a changed session until auditGraceMs has passed", () => {
  const { a, pass, periodic } = pair(0, { auditGraceMs: 500 });
  a.write(1, { user: "ada" });
  pass(400);
  expect(syncedOf(periodic())).toHaveLength(0);
  pass(200);
  expect(syncedOf(periodic())).toHaveLength(1);
});

test("an unanswered round is abandoned after auditDeadlineMs", () => {
  const { a, periodic } = pair(0, { auditDeadlineMs: 600 });
  const ends = () => a.events.filter(({ type }) => type === "audit-finished");
  periodic(dropping("audit"));
  a.pass(500);
  expect(ends()).toEqual([]);
  a.pass(500);
  expect(ends()).toMatchObject([{ outcome: "abandoned" }]);
});

test("an unanswered round is abandoned although its peer sends other sessions", () => {
  const { a, periodic } = pair(0, { auditDeadlineMs: 600 });
  periodic(dropping("audit"));
  for (let n = 1; n <= 4; n++) {
    a.hear("b", { type: "sync", request: n, items: [new TableNode(1).destroy(sessionId(n))] });
    a.pass(250);
  }
  expect(a.eventsOf("audit-finished")).toMatchObject([{ outcome: "abandoned" }]);
});
