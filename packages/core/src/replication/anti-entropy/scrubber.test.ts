import { describe, expect, test, vi } from "vitest";
import type { Limits } from "../../config.js";
import type { Message } from "../../messages.js";
import { connect, sessionId, settle, TestNode, type Wire } from "../../model/node.suite.js";
import type { RecordView } from "../../session/document/bytes.js";
import { RecordMap } from "../../session/table/records.js";
import { encodeMessage } from "../../wire/frames.js";

const PASS_SECONDS = 12;

function cluster(names: string, limits: Partial<Limits> = {}): TestNode[] {
  const nodes = [...names].map((name) => new TestNode(name, { limits }));
  nodes.forEach((node, at) => nodes.slice(0, at).forEach((other) => connect(other, node)));
  settle(nodes);
  return nodes;
}

/** Returns the scrubber's messages. */
function run(nodes: readonly TestNode[], seconds: number, wire?: Wire) {
  const all: Message[] = [];
  for (let second = 0; second < seconds; second++) {
    for (const node of nodes) node.pass(1_000);
    all.push(...settle(nodes, wire));
  }
  return all.filter((message) => message.type === "scrub");
}

const findingsOf = (nodes: readonly TestNode[]) =>
  nodes.flatMap((node) => node.eventsOf("copies-differ"));

/** The bytes in which a node keeps a packed session. */
function recordOn(node: TestNode, n: number): Buffer {
  node.replica.describe(sessionId(n + 1));
  const get = vi.spyOn(RecordMap.prototype, "get");
  node.replica.describe(sessionId(n));
  const { bytes, fromInclusive, toExclusive } = get.mock.results.at(-1)!.value as RecordView;
  get.mockRestore();
  node.replica.describe(sessionId(n + 1));
  return Buffer.from(bytes.buffer, bytes.byteOffset + fromInclusive, toExclusive - fromInclusive);
}

/** Node a writes two sessions, which the others keep packed. */
function written(names: string, limits: Partial<Limits> = {}): TestNode[] {
  const nodes = cluster(names, limits);
  for (const n of [1, 2]) nodes[0]!.write(n, { role: "customer", cart: ["tea"] });
  nodes[0]!.write(1, { views: 1 });
  run(nodes, 3);
  return nodes;
}

function flipRole(node: TestNode): void {
  const record = recordOn(node, 1);
  record[record.indexOf("customer")]! ^= 1;
}

describe("a flipped bit", () => {
  test("in a value is reported by both nodes, and neither copy changes", () => {
    const [a, b] = written("ab") as [TestNode, TestNode];
    flipRole(b);
    const before = Buffer.from(recordOn(b, 1));
    run([a, b], PASS_SECONDS);
    const found = { type: "copies-differ", session: sessionId(1), isDamaged: false };
    expect(findingsOf([a, b])).toEqual([
      { ...found, peer: "b" },
      { ...found, peer: "a" },
    ]);
    expect(recordOn(b, 1)).toEqual(before);
    expect([a.read(1), b.read(1)]).toMatchObject([{ role: "customer" }, { role: "bustomer" }]);
  });

  test("anywhere in a record stops no node, and is reported if it changes what is read", () => {
    const start = () => written("ab", { auditIntervalMs: 3_600_000 }) as [TestNode, TestNode];
    let [a, b] = start();
    const { length } = recordOn(b, 1);
    const counts = { damaged: 0, different: 0 };
    for (let at = 0; at < length; at++) {
      for (const bit of [1, 128]) {
        const record = recordOn(b, 1);
        record[at]! ^= bit;
        // Fire twice: the first timer may only pause, to keep the previous answer within the rate
        // limit.
        for (const node of [a, a, b, b]) node.replica.fire({ kind: "scrub" });
        settle([a, b]);
        const findings = findingsOf([a, b]);
        if (findings.length > 0) counts[findings[0]!.isDamaged ? "damaged" : "different"] += 1;
        else if (b.read(1) !== "expired") expect(b.read(1), `byte ${at}`).toEqual(a.read(1));
        expect([a.closed, b.closed, a.eventsOf("update-refused")]).toEqual([[], [], []]);
        // A read has unpacked the session.
        if (findings.length === 0) [a, b] = start();
        else record[at]! ^= bit;
        for (const node of [a, b]) node.events.length = 0;
      }
    }
    expect(Math.min(counts.damaged, counts.different)).toBeGreaterThan(10);
  });

  test("is found although one of three nodes ignores the question, as 0.14 does", () => {
    const nodes = written("abc");
    flipRole(nodes[2]!);
    const wire: Wire = (message, from, to) =>
      message.type === "scrub" && [from, to].includes("b") ? undefined : message;
    run(nodes, 2 * PASS_SECONDS, wire);
    expect(nodes[0]!.eventsOf("copies-differ")).toMatchObject([{ peer: "c" }]);
  });
});

test("a process that is set back to a snapshot and writes once is reported", () => {
  const atSnapshot = () => written("ab") as [TestNode, TestNode];
  const [a, forgotten] = atSnapshot();
  forgotten.write(1, { role: "old" });
  settle([a, forgotten]);
  const [, b] = atSnapshot();
  // The rolled-back node writes before it reconnects, so its sequence number hides the rollback.
  b.write(1, { role: "new" });
  b.pass(100);
  connect(a, b);
  run([a, b], 2 * PASS_SECONDS);
  expect([a.read(1), b.read(1)]).toMatchObject([{ role: "old" }, { role: "new" }]);
  expect(a.eventsOf("copies-differ")[0]).toMatchObject({ peer: "b", session: sessionId(1) });
});

describe("on a healthy cluster", () => {
  const withWrongHashes: Wire = (message) =>
    message.type === "scrub"
      ? { ...message, entries: message.entries.map((entry) => ({ ...entry, hash: 0 })) }
      : message;

  test("another hash alone is no finding", () => {
    const nodes = written("ab");
    const sent = run(nodes, PASS_SECONDS, withWrongHashes);
    expect(sent.flatMap(({ entries }) => entries).filter(({ copy }) => copy)).toHaveLength(4);
    expect(findingsOf(nodes)).toEqual([]);
  });

  test("a copy that arrives after a later write is no finding", () => {
    const [a, b] = written("ab") as [TestNode, TestNode];
    let views = 1;
    run([a, b], PASS_SECONDS, (message, from, to) => {
      const isAnswer = message.type === "scrub" && message.entries[0]?.copy !== undefined;
      if (isAnswer && to === "a") a.write(1, { views: ++views });
      return withWrongHashes(message, from, to);
    });
    expect(views).toBe(2);
    expect(findingsOf([a, b])).toEqual([]);
  });

  test("no packed session turns hot, or is written again", () => {
    const nodes = written("ab");
    const before = Buffer.from(recordOn(nodes[1]!, 1));
    run(nodes, PASS_SECONDS, withWrongHashes);
    expect(nodes[1]!.replica.status().sessions.hot).toBe(0);
    expect(recordOn(nodes[1]!, 1)).toEqual(before);
  });

  test.each([
    [1_024, undefined],
    [4_096, undefined],
    [1_024, withWrongHashes],
  ])("a node causes at most %i bytes a second", (rate, wire) => {
    const nodes = cluster("ab", { scrubBytesPerSecondMax: rate });
    for (let n = 0; n < 3_000; n++) nodes[0]!.write(n, { text: "x".repeat(500) });
    run(nodes, 10);
    const bytes = run(nodes, 30, wire).reduce((sum, each) => sum + encodeMessage(each).length, 0);
    expect(bytes / 2 / 30).toBeGreaterThan(rate / 2);
    expect(bytes / 2 / 30).toBeLessThan(rate * 1.3);
  });

  test("a pass covers every session, except one that is too large", () => {
    const nodes = cluster("ab");
    for (let n = 0; n < 200; n++) nodes[0]!.write(n, { text: "x".repeat(n === 0 ? 200_000 : 9) });
    nodes[0]!.write(200, { text: "x".repeat(600_000) });
    nodes[0]!.write(201, { list: Array.from({ length: 2_000 }, (_, n) => n) });
    const asked = run(nodes, 24).flatMap(({ entries }) => entries.map(({ session }) => session));
    expect(new Set(asked)).toEqual(new Set(Array.from({ length: 200 }, (_, n) => sessionId(n))));
  });

  test("a pass covers a session of 4 KB, however often it was written", () => {
    const nodes = cluster("ab");
    const write = (count: number) => {
      for (let views = 0; views < count; views++) nodes[0]!.write(1, { views });
    };
    nodes[0]!.write(1, { text: "x".repeat(4_000) });
    write(1_000);
    for (let rest = 0; rest < 4; rest++) {
      write(37);
      run(nodes, 2);
      expect(run(nodes, 2 * PASS_SECONDS).length).toBeGreaterThanOrEqual(4);
    }
  });

  test("passes are auditIntervalMs apart", () => {
    expect(run(written("ab", { auditIntervalMs: 20_000 }), 60)).toHaveLength(2 * 3);
  });
});

test("with a pace of 0, a node neither asks nor answers", () => {
  const a = new TestNode("a");
  const b = new TestNode("b", { limits: { scrubBytesPerSecondMax: 0 } });
  connect(a, b);
  for (const n of [1, 2]) a.write(n, { role: "customer" });
  run([a, b], 3);
  flipRole(b);
  expect(run([a, b], PASS_SECONDS)).toHaveLength(1);
  expect(findingsOf([a, b])).toEqual([]);
});
