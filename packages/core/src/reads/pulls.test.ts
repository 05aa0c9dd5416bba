/** Whether a session exists. */
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../config.js";
import type { NodeId } from "../ids.js";
import { memberInfoOf, TestNode } from "../model/node.suite.js";
import { type ExistenceEvidence, existenceOf } from "./pulls.js";
import { sessionId } from "../session/model/table.suite.js";
import { answer, arrive, copyAt, S, trio } from "../model/trio.suite.js";

const DOWN = "down" as NodeId;
const evidence = (known: Partial<ExistenceEvidence>): ExistenceEvidence => ({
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
    node.hear("b", { type: "members", members: [memberInfoOf("c")] });
    const outcome = pull(node);
    answer(node, "b");
    node.pass(150);
    expect(outcome()).toMatchObject({ status: "unknown" });
  });

  test("waits for a member whose link is being replaced, although the others have answered", () => {
    const node = trio();
    const outcome = pull(node);
    const first = node.links.get("c")!;
    node.open("c");
    node.replica.linkClosed(first, "replaced");
    answer(node, "b");
    node.hello("c");
    answer(node, "c", copyAt(1));
    expect(outcome()).toMatchObject({ status: "found" });
  });

  test("does not wait for a link that is opening once every member has answered", () => {
    const node = trio();
    const outcome = pull(node);
    node.open("d");
    answer(node, "b");
    answer(node, "c");
    expect(outcome()).toMatchObject({ status: "absent" });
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
    node.hear("b", { type: "members", members: [memberInfoOf("d")] });
    const outcome = pull(node);
    answer(node, "b");
    node.pass(1);
    node.hear("b", { type: "members", members: [memberInfoOf("d", { state: "left" })] });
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
    node.hear("b", { type: "members", members: [memberInfoOf("c", { state: "left" })] });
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

  test("does not look for a member that left behind an address that its successor holds", () => {
    const node = new TestNode("a", { seeds: ["b:1"] }).meet("b");
    const timeOut = () => node.replica.dialFailed("b:1", { code: "unreachable", detail: "" });
    const pullNew = () =>
      node.wait((ticket) => node.replica.pull(ticket, S, { bornAtMs: node.nowMs }));
    node.hear("b", { type: "leave" });
    node.lose("b");
    timeOut();
    const alone = pullNew();
    node.pass(5_000);
    expect(alone()).toMatchObject({ status: "unknown" });

    node.open("c", "b:1");
    node.hello("c", { member: memberInfoOf("c", { address: "b:1" }) });
    // An earlier dial ends only now, and no further one follows.
    timeOut();
    const outcome = pullNew();
    answer(node, "c");
    expect(outcome()).toMatchObject({ status: "absent" });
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

  test("counts each read that shares it towards pullsMax, until it ends", () => {
    const node = trio({ pullsMax: 2 });
    const reads = [pull(node), pull(node), pull(node)];
    const outcomes = [undefined, undefined, { status: "unknown" }];
    expect(reads.map((read) => read())).toMatchObject(outcomes);
    answer(node, "b", copyAt(1));
    expect([pull(node, sessionId(2))(), pull(node, sessionId(2))()]).toEqual([
      undefined,
      undefined,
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
