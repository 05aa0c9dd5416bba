/** What the replica itself decides: which components hear of an input, and in which order. */
import { describe, expect, test } from "vitest";
import type { Message } from "./messages.js";
import {
  connect,
  memberInfoOf,
  sessionId,
  settle,
  START_MS,
  TestNode,
  writerOf,
} from "./model/node.suite.js";
import { answer, B, copyAt, S, trio } from "./model/trio.suite.js";
import { NO_REPLY_REQUEST } from "./replication/replicated-sessions.js";
import { TableNode } from "./session/model/table.suite.js";

const pathsOf = (node: TestNode): string[] =>
  node.eventsOf("session-integrated").map(({ path }) => path);

describe("a frame", () => {
  test("that is malformed is reported, and closes its link", () => {
    const node = new TestNode().meet("b");
    node.replica.receive(node.links.get("b")!, Uint8Array.of(0xc1));
    expect(node.eventsOf("frame-rejected")).toMatchObject([{ peer: "b" }]);
    expect(node.closed).toEqual([node.links.get("b")]);
  });

  test("P11: of an unknown type is counted, and keeps its link", () => {
    const node = new TestNode().meet("b");
    node.replica.receive(node.links.get("b")!, Uint8Array.of(0x91, 127));
    expect(node.eventsOf("message-unknown")).toMatchObject([{ peer: "b", messageType: 127 }]);
    expect(node.closed).toEqual([]);
  });

  test("changes nothing before its link has said hello, or after the stop", () => {
    const node = new TestNode().meet("b");
    const sync: Message = { type: "sync", request: 1, items: [copyAt(1)] };
    node.open("c");
    node.hear("c", sync);
    node.replica.stop();
    node.replica.stop();
    node.hear("b", sync);
    expect(node.replica.heldCount).toBe(0);
    expect([node.take("b", "leave").length, node.eventsOf("stopped").length]).toEqual([1, 1]);
  });
});

describe("P1: a wait for a peer", () => {
  function waiting() {
    const node = new TestNode().meet("b");
    const seq = node.write(1);
    node.pass(2);
    const wanted = { seq, acks: 1, deadlineMs: 60_000 };
    return { node, outcome: node.wait((ticket) => node.replica.awaitAcks(ticket, wanted)) };
  }

  test.each<[string, Message]>([
    [
      "drains",
      { type: "members", members: [memberInfoOf("b", { incarnation: 2, draining: true })] },
    ],
    ["leaves", { type: "leave" }],
  ])("is degraded as soon as that peer %s", (_, message) => {
    const { node, outcome } = waiting();
    node.hear("b", message);
    expect(outcome()).toMatchObject({ acks: 0, degraded: true });
  });

  test.each<Message>([
    { type: "heartbeat", wallMs: 1_800_000_000_000, haveSeq: 1 },
    { type: "resume", haveSeq: 1 },
  ])("ends with a $type that repeats a lost acknowledgement", (message) => {
    const { node, outcome } = waiting();
    node.hear("b", message);
    expect(outcome()).toMatchObject({ acks: 1, degraded: false });
  });
});

describe("P5: a large session that comes in parts", () => {
  const VALUE = { a: "a".repeat(500), b: "b".repeat(500), c: "c".repeat(500) };

  /** A node that has received all but the last part of a large session. */
  function halfWay() {
    const author = new TableNode(B);
    author.write(S, (value) => Object.assign(value, VALUE));
    const parts = author.table.toParts(S, 600);
    const node = new TestNode().meet("b");
    for (const part of parts.slice(0, -1))
      node.hear("b", { type: "sync", request: NO_REPLY_REQUEST, items: [part] });
    return { node, parts };
  }

  test("shows only with its last part, although each is confirmed", () => {
    const { node, parts } = halfWay();
    expect(node.take("b", "synced")).toHaveLength(parts.length - 1);
    expect(node.replica.heldCount).toBe(0);
    node.hear("b", { type: "sync", request: 1, items: parts.slice(-1) });
    expect(node.read(1)).toEqual(VALUE);
  });

  test.each([true, false])(
    "never shows in half after a new link (old one closed: %s)",
    (closes) => {
      const { node } = halfWay();
      if (closes) node.lose("b");
      node.meet("b");
      expect(node.replica.heldCount).toBe(0);
    },
  );
});

describe("a link that is lost", () => {
  test("P10: acknowledges nothing that reaches the disk afterwards", () => {
    const [a, b] = [new TestNode("a", { durability: "disk" }), new TestNode("b")];
    connect(a, b);
    b.write(1);
    settle([a, b]);
    a.lose("b");
    while (a.batches.shift()) a.replica.onPersisted();
    a.open("b");
    a.hello("b");
    expect(a.take("b", "resume")).toMatchObject([{ haveSeq: 0 }]);
  });

  test.each([
    { returns: "its process", writer: writerOf("b"), status: undefined },
    { returns: "a new process", writer: writerOf("z"), status: "unknown" },
  ])("P15: leaves a forwarded command $status when $returns returns", ({ writer, status }) => {
    const [a, b] = [new TestNode("a"), new TestNode("b")];
    connect(a, b);
    for (const node of [a, b]) node.replica.offerToDecide("offered");
    for (let round = 0; round < 5; round++) {
      for (const node of [a, b]) node.pass(500);
      settle([a, b]);
    }
    const keys = Array.from({ length: 16 }, (_, n) => sessionId(n));
    const key = keys.find((each) => b.replica.beginDecision(each) !== undefined)!;
    const outcome = a.wait((ticket) => a.replica.requestDecision(ticket, key, Uint8Array.of(1)));
    a.lose("b");
    a.meet("b", { member: memberInfoOf("b", { writer, incarnation: 2 }) });
    expect(outcome()).toEqual(status && expect.objectContaining({ status }));
  });
});

test("P3: a peer that asks for all sessions hears when they have been offered", () => {
  const node = new TestNode().meet("b");
  const history = { horizonMs: 0, deletionHorizonMs: 0, beganAtMs: 1, contacts: [], vanished: [] };
  node.hear("b", { type: "history", history, step: "ask" });
  node.pass(1_000);
  while (node.answerAudit("b"));
  expect(node.take("b", "history").map(({ step }) => step)).toContain("offered");
});

test.each([
  { horizon: "has forgotten its logouts", horizonMs: START_MS + 60_000, result: "destroyed" },
  { horizon: "remembers all logouts", horizonMs: 0, result: { n: 1 } },
])("P3: a session that a peer once had and now lacks, if that $horizon", (row) => {
  const node = new TestNode("a", { limits: { goneAfterMs: 60_000 } });
  node.write(1);
  node.pass(120_000);
  node.open("b");
  node.hello("b");
  const contacts = [{ writer: writerOf("a"), atMs: START_MS + 1_000 }];
  const { horizonMs } = row;
  const history = { horizonMs, deletionHorizonMs: horizonMs, beganAtMs: 1, contacts, vanished: [] };
  node.hear("b", { type: "history", history, step: "none" });
  node.wait((ticket) => node.replica.pull(ticket, S, { thorough: true }));
  expect(answer(node, "b")).toBe(1);
  expect(node.read(1)).toEqual(row.result);
});

test("a whole session in a push counts as catching up", () => {
  const node = new TestNode().meet("b");
  node.hear("b", { type: "push", fromSeqExclusive: 0, toSeqInclusive: 1, items: [copyAt(1)] });
  expect(pathsOf(node)).toEqual(["catch-up"]);
});

test("P5: a long wait for revisions ends as stale when the only peer stops answering", () => {
  const node = new TestNode().meet("b");
  const wanted = { revisions: [B, 2], deadlineMs: 60_000 };
  const outcome = node.wait((ticket) => node.replica.awaitRevisions(ticket, S, wanted));
  node.silent.add("b");
  node.pass(20_000);
  expect(outcome()).toMatchObject({ status: "stale", missing: [B, 2], lost: [] });
});

test("pulls that come in one frame are answered in one, and each answer is used", () => {
  const node = trio();
  const outcome = node.wait((ticket) => node.replica.pull(ticket, S));
  const [pull] = node.take("b", "pull");
  const answers = [{ type: "pulled", request: pull!.request, item: copyAt(1) } as const];
  node.hear("b", { type: "pulls-answered", answers });
  answer(node, "c");
  expect([outcome() !== undefined, pathsOf(node)]).toEqual([true, ["pull"]]);

  const pulls = [1, 2].map((n) => ({ type: "pull", request: n, session: sessionId(n) }) as const);
  node.hear("c", { type: "pulls", pulls });
  expect(node.take("c", "pulls-answered")).toMatchObject([
    { answers: [{ item: { session: S } }, { item: undefined }] },
  ]);
});

test("P9: a new node is caught up only after its join, and tells that from a later repair", () => {
  const donor = new TestNode("b");
  donor.write(2);
  const node = new TestNode("a", { seeds: ["b:1"] });
  expect(node.replica.isCaughtUp).toBe(false);
  connect(node, donor);
  settle([node, donor], (message) => (message.type === "push" ? undefined : message));
  node.pass(1_000);
  expect([node.replica.isCaughtUp, pathsOf(node)]).toEqual([true, ["join"]]);
  node.hear("b", { type: "sync", request: 1, items: [copyAt(1)] });
  expect(pathsOf(node)).toEqual(["join", "audit"]);
  node.lose("b");
  expect(node.replica.isCaughtUp).toBe(false);
});

test("P9: a new node is not caught up until each open link has sent its hello", () => {
  const node = new TestNode("a", { seeds: ["b:1"] });
  node.open("unknown");
  node.meet("b");
  expect(node.replica.isCaughtUp).toBe(false);
  node.lose("unknown");
  node.pass(1_000);
  expect(node.replica.isCaughtUp).toBe(true);
});

test("P3: a destroyed session has no lifetimes to look at", () => {
  const node = new TestNode();
  node.write(1);
  expect(node.replica.look(S)).toMatchObject({ status: "held", idleMs: expect.any(Number) });
  expect(node.replica.describe(S)).toMatchObject({ idleMs: expect.any(Number) });
  node.replica.destroy(S);
  expect(node.replica.look(S)).toEqual({ status: "destroyed", regeneratedAtMs: 0 });
  expect(node.replica.describe(S)).toBeUndefined();
});
