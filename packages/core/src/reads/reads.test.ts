/** Whether a session exists, and whether a user sees what they have seen before. */
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS, type Limits } from "../config.js";
import type { NodeId, SessionId, WriterId } from "../ids.js";
import { silentForMsMax } from "../members/membership.js";
import type { VersionVector, WholeItem } from "../messages.js";
import { factOf, TestNode, writerOf } from "../model/node.suite.js";
import { UnreachedRevisions } from "./freshness.js";
import { type Evidence, existenceOf } from "./pulls.js";
import { sessionId, TableNode } from "../session/model/table.suite.js";

const S = sessionId(1);
const B = writerOf("b");

/** The session after so many commits of peer b. */
function copyAt(rev: number): WholeItem {
  const author = new TableNode(B);
  for (let n = 1; n <= rev; n++) author.write(S, (value) => (value["n"] = n));
  return author.table.toItem(S)!;
}

/** Answers the pulls that a peer was sent, and returns their count. */
function answer(node: TestNode, peer: string, item?: WholeItem): number {
  const pulls = node.take(peer, "pull");
  for (const { request } of pulls) node.hear(peer, { type: "pulled", request, item });
  return pulls.length;
}

const arrive = (node: TestNode, rev: number) =>
  node.hear("b", { type: "sync", request: 1, items: [copyAt(rev)] });
const trio = (limits: Partial<Limits> = {}) => new TestNode("a", { limits }).meet("b").meet("c");

const DOWN = "down" as NodeId;
const evidence = (known: Partial<Evidence>): Evidence => ({
  copy: undefined,
  missing: [DOWN],
  bornAtMs: undefined,
  leftAtMs: undefined,
  comparedAtMs: () => 0,
  marginMs: 60_000,
  ...known,
});

describe("a session", () => {
  test("is found when the node holds a live copy, even if members are missing", () => {
    expect(existenceOf(evidence({ copy: "live", missing: undefined }))).toBe("found");
  });

  test.each(["destroyed", "over"] as const)(
    "is absent when it is %s, even if members are missing",
    (copy) => {
      expect(existenceOf(evidence({ copy, missing: undefined }))).toBe("absent");
    },
  );

  test("is absent when no member is missing, even if an expired copy is held", () => {
    expect(existenceOf(evidence({ missing: [] }))).toBe("absent");
    expect(existenceOf(evidence({ copy: "idle-expired", missing: [] }))).toBe("absent");
  });

  test("is unknown on a node that has not received the member list yet", () => {
    const old = { bornAtMs: 0, comparedAtMs: () => 1_000_000 };
    expect(existenceOf(evidence({ missing: undefined, ...old }))).toBe("unknown");
  });

  test("is unknown while a member is missing, even if the local copy has expired", () => {
    const old = { bornAtMs: 0, comparedAtMs: () => 1_000_000 };
    expect(existenceOf(evidence({ copy: "idle-expired", ...old }))).toBe("unknown");
  });
});

describe("an id with a known creation time", () => {
  const bornAtMs = 1_000_000;

  test("is absent if it predates the last audit with every missing member by the margin", () => {
    expect(existenceOf(evidence({ bornAtMs, comparedAtMs: () => 1_060_001 }))).toBe("absent");
    expect(existenceOf(evidence({ bornAtMs, comparedAtMs: () => 1_060_000 }))).toBe("unknown");
  });

  test("is unknown if a silent member left before it, unless this node saw the session expire", () => {
    const known = { bornAtMs, missing: [] };
    expect(existenceOf(evidence({ ...known, leftAtMs: 1_059_999 }))).toBe("unknown");
    expect(existenceOf(evidence({ ...known, leftAtMs: 1_060_000 }))).toBe("absent");
    expect(existenceOf(evidence({ ...known, leftAtMs: 0, copy: "idle-expired" }))).toBe("absent");
  });

  test("is unknown if one missing member has not been audited since then", () => {
    const comparedAtMs = (member: NodeId): number => (member === DOWN ? 2_000_000 : 0);
    const missing = [DOWN, "other" as NodeId];
    expect(existenceOf(evidence({ bornAtMs, comparedAtMs, missing }))).toBe("unknown");
  });
});

describe("P9: a pull", () => {
  const pull = (node: TestNode, session = S) =>
    node.wait((ticket) => node.replica.pull(ticket, session));

  test.each<[string, string, (node: TestNode) => void]>([
    ["absent", "says no", (node) => answer(node, "c")],
    ["unknown", "does not answer in time", (node) => node.pass(150)],
    ["unknown", "loses its link", (node) => node.lose("c")],
    ["found", "answers on a new link", (node) => answer(node.meet("c"), "c", copyAt(1))],
  ])("ends as %s when the last member %s", (status, _name, happen) => {
    const node = trio();
    const outcome = pull(node);
    answer(node, "b");
    expect(outcome()).toBeUndefined();
    happen(node);
    expect(outcome()).toMatchObject({ status });
  });

  test("ends as unknown when a joining node has heard of a member but has no link to it", () => {
    const node = new TestNode().meet("b");
    node.hear("b", { type: "members", members: [factOf("c")] });
    const outcome = pull(node);
    answer(node, "b");
    node.pass(150);
    expect(outcome()).toMatchObject({ status: "unknown" });
  });

  test("asks and waits for a member that links while it runs", () => {
    const node = new TestNode().meet("b");
    const outcome = pull(node);
    node.meet("c");
    answer(node, "b");
    expect(outcome()).toBeUndefined();
    answer(node, "c", copyAt(1));
    expect(outcome()).toMatchObject({ status: "found" });
  });

  test("ends as unknown if the last audit with a missing member may have begun before the id was made", () => {
    const { clockMarginMs, auditDeadlineMs } = DEFAULT_LIMITS;
    const node = new TestNode().meet("b");
    node.lose("b");
    const outcomes = [auditDeadlineMs, auditDeadlineMs + 1].map((ageMs) => {
      const bornAtMs = node.nowMs - clockMarginMs - ageMs;
      return node.wait((ticket) => node.replica.pull(ticket, S, { bornAtMs }))();
    });
    expect(outcomes).toMatchObject([{ status: "unknown" }, { status: "absent" }]);
  });

  test("counts a linked member that missed the deadline as missing, until it is heard again", () => {
    const node = trio();
    node.silent.add("c");
    pull(node);
    answer(node, "b");
    expect(node.replica.isAnyoneMissing).toBe(false);
    node.pass(150);
    expect(node.replica.isAnyoneMissing).toBe(true);
    answer(node, "c");
    expect(node.replica.isAnyoneMissing).toBe(false);
  });

  test("P9: asks again when a draining peer leaves without answering", () => {
    const node = trio();
    node.hearDraining("c");
    const outcome = pull(node);
    answer(node, "b");
    node.hear("c", { type: "leave" });
    node.lose("c");
    answer(node, "b", copyAt(1));
    expect(outcome()).toMatchObject({ status: "found" });
  });

  test("P9: asks again when a member that it had no link to has left meanwhile", () => {
    const node = trio();
    node.hear("b", { type: "members", members: [factOf("d")] });
    const outcome = pull(node);
    answer(node, "b");
    node.pass(1);
    node.hear("b", { type: "members", members: [factOf("d", { state: "left" })] });
    answer(node, "c");
    answer(node, "b", copyAt(1));
    expect(outcome()).toMatchObject({ status: "found" });
  });

  test("P5: asks all again when a member leaves without a drain, and without answering", () => {
    const node = trio();
    const outcome = node.wait((ticket) => node.replica.pull(ticket, S, { thorough: true }));
    node.pass(1);
    node.hear("c", { type: "leave" });
    node.lose("c");
    answer(node, "b", copyAt(1));
    expect(outcome()).toBeUndefined();
    answer(node, "b", copyAt(2));
    expect(outcome()).toMatchObject({ status: "found", isCertain: true });
  });

  test("closes the link of a member that has left, even if its close was lost", () => {
    const node = trio({ suspectFloorMs: 60_000 });
    node.hear("b", { type: "members", members: [factOf("c", { state: "left" })] });
    node.pass(DEFAULT_LIMITS.suspicionMs + 500);
    expect(new Set(node.closed)).toEqual(new Set([node.links.get("c")]));
  });

  test("ends as absent at once on a node without seeds", () => {
    expect(pull(new TestNode())()).toMatchObject({ status: "absent" });
  });

  test("waits for members that are about to dial a restarted node", () => {
    const node = new TestNode("a", { isAddressNew: false });
    const outcome = pull(node);
    node.pass(1_000);
    answer(node.meet("b"), "b", copyAt(1));
    expect(outcome()).toMatchObject({ status: "found" });
  });

  test("ends as unknown while a seed is silent, and as absent once the seed is removed", () => {
    const node = new TestNode("a", { seeds: ["b:1"] });
    const outcome = pull(node);
    node.pass(5_000);
    node.replica.setSeeds([]);
    expect([outcome(), pull(node)()]).toMatchObject([{ status: "unknown" }, { status: "absent" }]);
  });

  test("ends for all requests with the first copy, and still merges a later one", () => {
    const node = trio();
    const [first, second] = [pull(node), pull(node)];
    expect(answer(node, "c", copyAt(1))).toBe(1);
    expect([first(), second()]).toMatchObject([{ status: "found" }, { status: "found" }]);
    answer(node, "b", copyAt(2));
    expect(node.read(1)).toEqual({ n: 2 });
  });

  test("is repeated for a later request, because an earlier no may be outdated", () => {
    const node = trio();
    const first = pull(node);
    answer(node, "b");
    const second = pull(node);
    answer(node, "c");
    answer(node, "b", copyAt(1));
    expect([first(), second()]).toMatchObject([{ status: "absent" }, { status: "found" }]);
  });

  test("ignores an answer about another session", () => {
    const node = trio();
    pull(node, sessionId(2));
    answer(node, "b", copyAt(1));
    expect(node.read(1)).toBe("absent");
  });

  test("ends as unknown at once beyond pullsMax", () => {
    const node = trio({ pullsMax: 1 });
    expect([pull(node)(), pull(node, sessionId(2))()]).toMatchObject([
      undefined,
      { status: "unknown" },
    ]);
  });

  test("is answered with the local copy when a peer sends it", () => {
    const node = trio();
    arrive(node, 1);
    node.hear("c", { type: "pull", request: 7, session: S });
    expect(node.take("c", "pulled")).toMatchObject([
      { request: 7, item: { kind: "state", session: S } },
    ]);
  });
});

describe("P5: a wait for revisions", () => {
  const wait = (node: TestNode, rev: number) =>
    node.wait((ticket) => node.replica.awaitRevisions(ticket, S, { revisions: [B, rev] }));

  test("ends when they arrive by any message", () => {
    const node = trio();
    const outcome = wait(node, 2);
    arrive(node, 1);
    expect(outcome()).toBeUndefined();
    arrive(node, 2);
    expect(outcome()).toMatchObject({ status: "fresh", missing: [], lost: [] });
  });

  test("ends as stale when linked peers lack them and the others are down", () => {
    const node = trio();
    node.lose("b");
    node.pass(3_500);
    const outcome = wait(node, 2);
    answer(node, "c");
    expect(outcome()).toMatchObject({ status: "stale", missing: [B, 2], lost: [] });
  });

  test("lasts while a suspect may return, and asks it then", () => {
    const node = trio();
    node.lose("b");
    const outcome = wait(node, 2);
    answer(node, "c");
    answer(node.meet("b"), "b", copyAt(2));
    expect(outcome()).toMatchObject({ status: "fresh" });
  });

  test("asks again only the peers that have answered, until its deadline", () => {
    const node = trio();
    const outcome = wait(node, 2);
    answer(node, "c");
    node.pass(149);
    expect([node.take("b", "pull").length, node.take("c", "pull").length, outcome()]).toEqual([
      1,
      1,
      undefined,
    ]);
    node.pass(1);
    expect(outcome()).toMatchObject({ status: "stale" });
  });

  test("is not repeated for revisions that every member lacks", () => {
    const node = trio();
    const first = wait(node, 2);
    for (const peer of "bc") answer(node, peer);
    expect([first(), wait(node, 2)()]).toMatchObject([
      { lost: [B, 2] },
      { status: "fresh", lost: [B, 2] },
    ]);
  });

  test("shares a running pull only with waits that want no more", () => {
    const node = trio();
    const pulls = [2, 1, 3].map((rev) => {
      wait(node, rev);
      return node.take("b", "pull").length;
    });
    expect(pulls).toEqual([1, 0, 1]);
  });

  test("ends as stale at once beyond tokenWaitersMax", () => {
    const node = trio({ tokenWaitersMax: 1 });
    expect([wait(node, 2)(), wait(node, 2)()]).toMatchObject([
      undefined,
      { status: "stale", missing: [B, 2] },
    ]);
  });
});

describe("unreached revisions", () => {
  const SESSION = "s" as SessionId;
  const WRITER = 7 as WriterId;
  const upTo = (rev: number): VersionVector => [WRITER, rev];

  test("P5: a lost revision does not mark its writer's later revisions as lost", () => {
    const unreached = new UnreachedRevisions(10);
    unreached.add(SESSION, upTo(3), { isLost: true });
    unreached.add(SESSION, upTo(5), { isLost: false });
    expect(unreached.split(SESSION, upTo(5))).toEqual({ lost: [], wanted: upTo(5) });
    expect(unreached.split(SESSION, upTo(3))).toEqual({ lost: upTo(3), wanted: [] });
    expect(unreached.wasWaitedFor(SESSION, upTo(5))).toBe(true);
  });

  test("P5: a lost revision stays lost after later waits", () => {
    const unreached = new UnreachedRevisions(10);
    unreached.add(SESSION, upTo(5), { isLost: true });
    unreached.add(SESSION, upTo(4), { isLost: true });
    expect(unreached.split(SESSION, upTo(5))).toEqual({ lost: upTo(5), wanted: [] });
  });

  test("a revision that timed out is awaited again when a link comes up", () => {
    const unreached = new UnreachedRevisions(10);
    unreached.add(SESSION, upTo(5), { isLost: false });
    expect(unreached.wasWaitedFor(SESSION, upTo(5))).toBe(true);
    expect(unreached.wasWaitedFor(SESSION, upTo(6))).toBe(false);
    unreached.peerUp();
    expect(unreached.wasWaitedFor(SESSION, upTo(5))).toBe(false);
  });

  test("the oldest is forgotten first", () => {
    const unreached = new UnreachedRevisions(1);
    unreached.add(SESSION, upTo(5), { isLost: true });
    unreached.add("t" as SessionId, upTo(1), { isLost: true });
    expect(unreached.split(SESSION, upTo(5)).lost).toEqual([]);
    expect(unreached.split("t" as SessionId, upTo(1)).lost).toEqual(upTo(1));
  });
});

describe("P5: a version cookie", () => {
  const SETTLED_MS = 4 * DEFAULT_LIMITS.auditIntervalMs + silentForMsMax(DEFAULT_LIMITS);
  const unshared = ({ replica }: TestNode) => replica.unshared(S, replica.describe(S)!.revisions);

  test.each([false, true])(
    "names a local revision until every member has acknowledged it (stand-in: %s)",
    (isStandIn) => {
      const node = trio();
      const seq = node.write(1, { n: 1 }, { isStandIn });
      const { revisions } = node.replica.describe(S)!;
      node.pass(0);
      node.hear("b", { type: "ack", seq });
      expect(unshared(node)).toEqual({ revisions, writer: revisions[0], seq, isCut: false });
      node.hear("c", { type: "ack", seq });
      expect(unshared(node).revisions).toEqual([]);
    },
  );

  test("names a peer's revision until audits have had time to spread it", () => {
    const node = trio();
    node.pass(SETTLED_MS * 2);
    arrive(node, 1);
    node.pass(SETTLED_MS - 1);
    expect(unshared(node).revisions).toEqual([B, 1]);
    node.pass(1);
    expect(unshared(node).revisions).toEqual([]);
  });

  test("omits a living writer's settled revisions after another write, and for a newcomer", () => {
    const node = trio();
    node.write(1, { n: 0 });
    node.pass(SETTLED_MS * 2);
    arrive(node, 1);
    expect(unshared(node.meet("d")).revisions).toEqual([B, 1]);
  });

  test("names it for longer when a member was cut off", () => {
    const node = trio();
    arrive(node, 1);
    node.lose("c");
    node.pass(SETTLED_MS * 2);
    expect(unshared(node)).toMatchObject({ revisions: [B, 1], isCut: true });
    expect(unshared(node.meet("c"))).toMatchObject({ revisions: [B, 1], isCut: false });
    node.pass(SETTLED_MS);
    expect(unshared(node).revisions).toEqual([]);
  });

  test("names the revisions of an ended process while members may be away since then", () => {
    const node = trio({ goneAfterMs: 10_000 });
    node.pass(SETTLED_MS * 2);
    arrive(node, 1);
    node.meet("b", { member: factOf("b", { writer: writerOf("B") }) });
    expect(unshared(node).revisions).toEqual([B, 1]);
    node.pass(10_000 + SETTLED_MS + 1);
    expect(unshared(node.meet("c")).revisions).toEqual([]);
  });

  test.each([
    ["omits them for a newcomer once all members have had them", false, []],
    ["keeps them while a member is cut off", true, [B, 1]],
  ])("of an ended process's revisions %s", (_name, isCut, named) => {
    const node = trio();
    arrive(node, 1);
    node.hear("b", { type: "leave" });
    node.lose("b");
    if (isCut) node.lose("c");
    node.pass(SETTLED_MS * 2);
    expect(unshared(node.meet("d")).revisions).toEqual(named);
    node.hear("d", { type: "pull", request: 1, session: S });
    const copy = node.take("d", "pulled")[0]?.item;
    expect(copy?.kind === "state" && copy.spreading).toEqual(isCut ? undefined : []);
  });

  test.each([
    ["omits what a peer calls shared while the node joins", 0, { spreading: [] }, []],
    ["names it if the node was filled before", 20_000, { spreading: [] }, [7, 1]],
    ["names it if the peer does not say", 0, {}, [7, 1]],
  ])("%s", (_name, ageMs, word, named) => {
    const node = new TestNode("a", { seeds: ["b:1"] }).meet("b");
    if (ageMs > 0) node.pass(ageMs);
    const author = new TableNode(7);
    author.write(S, (value) => (value["n"] = 1));
    node.hear("b", { type: "sync", request: 1, items: [{ ...author.table.toItem(S)!, ...word }] });
    expect(unshared(node).revisions).toEqual(named);
  });

  test("omits what a new node got from ended processes after one more audit", () => {
    const node = trio();
    const author = new TableNode(7);
    author.write(S, (value) => (value["n"] = 1));
    node.hear("b", { type: "sync", request: 1, items: [author.table.toItem(S)!] });
    node.pass(500);
    expect(unshared(node).revisions).toEqual([7, 1]);
    while (node.answerAudit("b") || node.answerAudit("c"));
    node.pass(250);
    expect(unshared(node).revisions).toEqual([]);
  });

  test("names the revisions of a linked process whose name another process has taken", () => {
    const node = trio({ goneAfterMs: 10_000 });
    const twin = factOf("b", { writer: writerOf("B"), incarnation: 2 });
    node.hear("c", { type: "members", members: [twin] });
    node.pass(10_000 + SETTLED_MS + 1);
    arrive(node, 1);
    expect(unshared(node).revisions).toEqual([B, 1]);
  });

  test("names the revisions of another process that has this node's name", () => {
    const node = trio({ goneAfterMs: 10_000 });
    node.pass(10_000 + SETTLED_MS + 1);
    const twin = factOf("a", { writer: writerOf("A"), incarnation: 2 });
    node.hear("b", { type: "members", members: [twin] });
    const author = new TableNode(twin.writer);
    author.write(S, (value) => (value["n"] = 1));
    node.hear("b", { type: "sync", request: 1, items: [author.table.toItem(S)!] });
    expect(unshared(node).revisions).toEqual([twin.writer, 1]);
  });

  test("names every revision while the node knows no members", () => {
    const node = new TestNode("a", { seeds: ["b:1"] });
    node.write(1);
    expect(unshared(node)).toMatchObject({ revisions: [writerOf("a"), 1], isCut: true });
  });
});
