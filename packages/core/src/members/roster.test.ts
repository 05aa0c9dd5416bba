/** What a node believes about members, how that spreads, and the cluster's clock. */
import fc from "fast-check";
import { describe, expect, it, test } from "vitest";
import type { Limits } from "../config.js";
import type { MemberState } from "../events.js";
import type { LinkId, NodeId, WriterId } from "../ids.js";
import type { MemberFact, MembersMessage } from "../messages.js";
import { TestRuntime } from "../model/node.suite.js";
import {
  ClockReadings,
  Dissemination,
  type Member,
  Namesakes,
  partOf,
  PARTS_MAX,
  partsFor,
  PeerClocks,
  type Roster,
  RosterSums,
  supersedes,
} from "./roster.js";
import { decodeFrame } from "../wire.js";

describe("the roster", () => {
  const ACCUSER = "accuser" as NodeId;

  function createRoster(): Roster {
    return rosterOf().roster;
  }

  const fact = (over: Partial<MemberFact> = {}): MemberFact => ({
    node: "other" as NodeId,
    incarnation: 3,
    state: "alive",
    draining: false,
    writer: 8 as WriterId,
    address: "",
    ...over,
  });

  test("a doubt is refuted by the next incarnation", () => {
    const roster = createRoster();
    roster.hearOfSelf(fact({ node: "self" as NodeId, incarnation: 5, state: "down" }), ACCUSER);
    expect(roster.self).toMatchObject({ state: "alive", incarnation: 6 });
  });

  test("P12: does not accept a peer's claim that a member is gone", () => {
    const roster = createRoster();
    roster.hear(fact());
    roster.hear(fact({ incarnation: 4, state: "gone" }));
    expect(roster.get("other" as NodeId)?.fact).toEqual(fact());
    roster.hear(fact({ incarnation: 4, state: "left" }));
    expect(roster.untold.take().facts).toEqual([fact({ incarnation: 4, state: "left" })]);
  });

  test("P12: does not let a peer drive a member to the highest possible incarnation", () => {
    const roster = createRoster();
    const last = { incarnation: Number.MAX_SAFE_INTEGER, state: "left" } as const;
    roster.hearOfSelf(fact({ node: "self" as NodeId, ...last }), ACCUSER);
    expect(roster.self.incarnation).toBe(1);
    roster.hear(fact());
    roster.hear(fact(last));
    expect(roster.get("other" as NodeId)?.fact).toEqual(fact());
    roster.hear(fact({ node: "unheard of" as NodeId, incarnation: Number.MAX_SAFE_INTEGER }));
    expect(roster.get("unheard of" as NodeId)).toBeUndefined();
    roster.hear(fact({ incarnation: 1_000, state: "down" }));
    expect(roster.get("other" as NodeId)?.fact.state).toBe("down");
  });

  test("P12: outbids a hello at the highest possible incarnation with a valid one", () => {
    const roster = createRoster();
    roster.meet(fact({ incarnation: Number.MAX_SAFE_INTEGER }));
    const next = roster.meet(fact({ writer: 9 as WriterId }));
    expect(next?.fact.writer).toBe(9);
    expect(next?.fact.incarnation).toBeLessThanOrEqual(Number.MAX_SAFE_INTEGER);
  });

  test("treats a changed fact as news, and ignores a repeated one", () => {
    const roster = createRoster();
    roster.hear(fact());
    expect(roster.takeHasNews()).toBe(true);
    roster.hear(fact());
    roster.hear(fact({ incarnation: 2, state: "down" }));
    expect(roster.takeHasNews()).toBe(false);
    roster.hear(fact({ state: "suspect" }));
    expect(roster.takeHasNews()).toBe(true);
    roster.forget("other" as NodeId);
    expect(roster.takeHasNews()).toBe(true);
    expect(roster.takeHasNews()).toBe(false);
  });

  test("P9: stops waiting for a linked process once another answers at its address", () => {
    const roster = createRoster();
    const meet = (node: string, greetedAtMs: number): Member => {
      const member = roster.meet(fact({ node: node as NodeId, address: "shop:7946" }));
      if (!member) throw new Error("no room");
      roster.link(member, greetedAtMs as LinkId);
      return Object.assign(member, { greetedAtMs });
    };
    const [former, latter] = [meet("former", 1), meet("latter", 2)];
    for (const member of [former, latter]) roster.link(member, undefined);
    expect([former, latter].map((member) => roster.giveUpOutlived(member))).toEqual([true, false]);
    expect(roster.expected().map(({ node }) => node)).toEqual(["latter"]);
  });

  test("P8: does not revive a process by hearsay once another answers at its address", () => {
    const roster = createRoster();
    const address = "shop:7946";
    const former = fact({ node: "former" as NodeId, address });
    roster.remember([former]);
    const latter = roster.meet(fact({ node: "latter" as NodeId, address }));
    if (!latter) throw new Error("no room");
    roster.link(latter, 1 as LinkId);
    roster.hear(former);
    expect(roster.expected().map(({ node }) => node)).toEqual(["latter"]);
  });

  test("P7: a process that leaves is not held back by what others expect it to say", () => {
    const roster = createRoster();
    roster.meet(fact({ state: "left", writer: 9 as WriterId, incarnation: 4 }));
    roster.meet(fact({ incarnation: 1 }));
    roster.hear(fact({ incarnation: 2, draining: true }));
    const known = roster.get("other" as NodeId);
    expect(known?.fact).toEqual(fact({ incarnation: 5, draining: true }));
    roster.hear(fact({ incarnation: 6, draining: false }));
    expect(known?.fact).toEqual(fact({ incarnation: 6, draining: true }));
  });

  test("keeps the member at an address when an earlier member there is forgotten", () => {
    const roster = createRoster();
    const at = (node: string): MemberFact => fact({ node: node as NodeId, address: "shop:7946" });
    const [former, latter] = [roster.meet(at("former")), roster.meet(at("latter"))];
    if (!former || !latter) throw new Error("no room");
    roster.link(latter, 1 as LinkId);
    roster.forget("former" as NodeId);
    roster.hear(at("hearsay"));
    expect(roster.get("hearsay" as NodeId)).toBeUndefined();
  });
});

const SELF = "self" as NodeId;

function rosterOf(limits: Partial<Limits> = {}) {
  const runtime = new TestRuntime(SELF, { writer: 9 as WriterId, limits });
  return { roster: runtime.machines().roster, events: runtime.events };
}

function factOf(node: string, fact: Partial<MemberFact> = {}): MemberFact {
  const rest = { incarnation: 1, state: "alive", draining: false, writer: 1 as WriterId } as const;
  return { node: node as NodeId, address: `${node}:1`, ...rest, ...fact };
}

const STATES: readonly MemberState[] = ["alive", "suspect", "down", "left"];
const fact = fc.record({
  incarnation: fc.integer({ min: 1, max: 4 }),
  state: fc.constantFrom(...STATES),
});

describe("hearsay", () => {
  test("M11: the order and number of times in which facts are heard make no difference", () => {
    fc.assert(
      fc.property(fc.array(fact, { minLength: 1, maxLength: 8 }), fc.gen(), (facts, gen) => {
        const known = factOf("n");
        const hear = (order: readonly (typeof facts)[number][]): MemberFact | undefined => {
          const { roster } = rosterOf();
          roster.meet(known);
          for (const each of order) roster.hear({ ...known, ...each });
          return roster.get(known.node)?.fact;
        };
        const shuffled = [...facts, ...facts].sort(() => gen(fc.integer, { min: -1, max: 1 }));
        expect(hear(shuffled)).toEqual(hear(facts));
      }),
    );
  });

  test("one of two facts supersedes the other unless they are equal", () => {
    fc.assert(
      fc.property(fact, fact, (a, b) => {
        const [x, y] = [factOf("n", a), factOf("n", b)];
        const isSame = a.incarnation === b.incarnation && a.state === b.state;
        expect(Number(supersedes(x, y)) + Number(supersedes(y, x))).toBe(isSame ? 0 : 1);
      }),
    );
  });

  test("does not add a member that has left or is not known to be alive", () => {
    const { roster } = rosterOf();
    roster.hear(factOf("n", { state: "left" }));
    expect(roster.get("n" as NodeId)).toBeUndefined();
  });

  test("is forwarded once, except for the local verdict `gone`", () => {
    const { roster } = rosterOf();
    const member = roster.meet(factOf("n"));
    expect(roster.untold.take().facts).toHaveLength(1);
    expect(roster.untold.take().facts).toEqual([]);
    if (member) roster.setState(member, "gone", "test");
    expect(roster.untold.take().facts).toEqual([]);
    expect(roster.facts().map(({ node }) => node)).toEqual([SELF]);
  });
});

describe("refutation", () => {
  test("a node refutes a current suspicion with a higher incarnation, and ignores an old one", () => {
    const { roster, events } = rosterOf();
    const doubt = factOf("self", { state: "suspect", incarnation: 5, writer: 9 as WriterId });
    roster.hearOfSelf(doubt, "n" as NodeId);
    expect(roster.self).toMatchObject({ incarnation: 6, state: "alive" });
    expect(events).toContainEqual({ type: "refuted", incarnation: 6, accuser: "n" });
    roster.hearOfSelf(doubt, "n" as NodeId);
    expect(roster.self.incarnation).toBe(6);
    expect(roster.untold.take().facts).toEqual([roster.self]);
  });

  test("a node raises its incarnation above a former process of its name, but not above itself", () => {
    const { roster } = rosterOf();
    roster.hearOfSelf(factOf("self", { incarnation: 3, writer: 8 as WriterId }), "n" as NodeId);
    expect(roster.self.incarnation).toBe(4);
    roster.hearOfSelf(factOf("self", { incarnation: 4, writer: 9 as WriterId }), "n" as NodeId);
    expect(roster.self.incarnation).toBe(4);
  });

  test("a node raises its incarnation above one that a peer expects of it", () => {
    const { roster } = rosterOf();
    roster.startDraining();
    const expected = factOf("self", { incarnation: 2, writer: 9 as WriterId });
    roster.hearOfSelf(expected, "n" as NodeId);
    expect(roster.self).toMatchObject({ incarnation: 3, draining: true });
    roster.hearOfSelf({ ...expected, incarnation: 7 }, "n" as NodeId);
    expect(roster.self).toMatchObject({ incarnation: 8, draining: true });
  });
});

describe("processes that come back", () => {
  test("a new process's hello is accepted regardless of its predecessor's incarnation", () => {
    const { roster } = rosterOf();
    roster.meet(factOf("n", { incarnation: 7 }));
    const again = roster.meet(factOf("n", { incarnation: 1, writer: 2 as WriterId }));
    expect(again?.fact).toMatchObject({ incarnation: 8, state: "alive", writer: 2 });
  });

  test("P8: a new process is unaffected by its predecessor's leaving, linked or not", () => {
    const [greeter, other] = [rosterOf().roster, rosterOf().roster];
    const left = factOf("n", { incarnation: 4, state: "left", draining: true });
    for (const roster of [greeter, other]) {
      roster.meet(factOf("n"));
      roster.hear(left);
    }
    greeter.meet(factOf("n", { writer: 2 as WriterId }));
    greeter.hear(left);
    for (const fact of greeter.untold.take().facts) other.hear(fact);
    for (const roster of [greeter, other]) {
      const fact = { state: "alive", draining: false, writer: 2 };
      expect(roster.get("n" as NodeId)?.fact).toMatchObject(fact);
    }
  });

  test("a node that answers at the address of an unreachable member replaces it", () => {
    const { roster } = rosterOf();
    const old = roster.meet(factOf("old", { address: "h:1" }));
    if (old) roster.setState(old, "suspect", "test");
    roster.meet(factOf("new", { address: "h:1" }));
    expect(old?.fact.state).toBe("gone");
    expect([...roster.wantedAddresses().values()]).toEqual(["new"]);
  });
});

test("a full roster evicts members that are gone, and otherwise refuses a new member", () => {
  const { roster } = rosterOf({ membersMax: 2 });
  roster.meet(factOf("a"));
  const b = roster.meet(factOf("b"));
  expect(roster.meet(factOf("c"))).toBeUndefined();
  if (b) roster.setState(b, "left", "test");
  expect(roster.meet(factOf("c"))).toBeDefined();
  expect([...roster.members()].map(({ fact: { node } }) => node)).toEqual(["a", "c"]);
});

test("P9: hearsay does not restore a node that another one has replaced", () => {
  const { roster } = rosterOf();
  const linked = roster.meet(factOf("new", { address: "h:1" }));
  if (linked) linked.link = 1 as never;
  roster.hear(factOf("old", { address: "h:1" }));
  roster.hear(factOf("former self", { address: "self:1" }));
  expect([...roster.members()].map(({ fact: { node } }) => node)).toEqual(["new"]);
});

test("a node that says hello replaces a member known at its address only by hearsay", () => {
  const { roster } = rosterOf();
  roster.hear(factOf("old", { address: "h:1" }));
  roster.meet(factOf("new", { address: "h:1" }));
  expect(roster.get("old" as NodeId)?.fact.state).toBe("gone");
});

describe("dissemination", () => {
  const STATES: readonly MemberState[] = ["alive", "suspect", "down", "left"];

  const FACT: fc.Arbitrary<MemberFact> = fc.record({
    node: fc.nat(40).map((n) => `n${n}` as NodeId),
    incarnation: fc.integer({ min: 1, max: 3 }),
    state: fc.constantFrom(...STATES),
    draining: fc.constant(false),
    writer: fc.constant(1 as WriterId),
    address: fc.constant(""),
  });
  const FACTS = fc.array(FACT, { maxLength: 60 });

  /** A node that says what it sends, by link. */
  class Node {
    readonly roster: Roster;
    readonly dissemination: Dissemination;
    readonly sent: { link: LinkId; members: readonly MemberFact[] }[] = [];

    constructor(name: string, facts: readonly MemberFact[]) {
      const runtime = new TestRuntime(name, { writer: 9 as WriterId, address: "" });
      runtime.send = (link, frame) =>
        this.sent.push({ link, members: (decodeFrame(frame) as MembersMessage).members });
      const { context, roster } = runtime.machines();
      this.roster = roster;
      this.hear(facts);
      this.dissemination = new Dissemination(context, roster);
    }

    hear(facts: readonly MemberFact[]): void {
      for (const fact of facts) {
        if (fact.node !== this.roster.self.node) this.roster.hear(fact);
      }
    }

    link(node: string, link: number): void {
      const fact = {
        node: node as NodeId,
        incarnation: 1,
        state: "alive",
        draining: false,
      } as const;
      const member = this.roster.meet({ ...fact, writer: 1 as WriterId, address: "" });
      if (member) member.link = link as LinkId;
    }

    /** What it sent by a link since it was last asked. */
    sentBy(link: number): MemberFact[] {
      const sent = this.sent.filter((each) => each.link === link).flatMap(({ members }) => members);
      this.sent.length = 0;
      return sent;
    }

    get view(): MemberFact[] {
      return this.roster.facts().sort((a, b) => (a.node < b.node ? -1 : 1));
    }
  }

  const greet = (from: Node, sums: readonly number[] | undefined): MemberFact[] => {
    from.dissemination.greet(1 as LinkId, { node: "to" as NodeId, outdated: [], sums });
    return from.sentBy(1);
  };

  test("P8: a greeting based on roster sums teaches a peer as much as the whole table", () => {
    const property = fc.property(FACTS, FACTS, FACTS, (common, mine, his) => {
      const from = new Node("from", [...common, ...mine]);
      const [one, other] = [new Node("to", common), new Node("to", common)];
      const sums = one.roster.sums();
      // What the node hears after its hello makes no difference.
      for (const to of [one, other]) to.hear(his);
      one.hear(greet(from, sums));
      other.hear(from.roster.facts());
      expect(one.view).toEqual(other.view);
    });
    fc.assert(property, { numRuns: 500 });
  });

  test("a peer with the same roster gets an empty greeting that is marked complete", () => {
    const facts = fc.sample(FACT, { numRuns: 50, seed: 1 });
    const from = new Node("from", facts);
    from.sent.length = 0;
    from.dissemination.greet(1 as LinkId, {
      node: "to" as NodeId,
      outdated: [],
      sums: from.roster.sums(),
    });
    expect(from.sent).toEqual([{ link: 1, members: [] }]);
  });

  test.each([[undefined], [[]], [[1, 2, 3]], [Array.from({ length: 256 }, () => 0)]])(
    "P11: a peer with missing or incompatible sums gets the whole roster: %j",
    (sums) => {
      const from = new Node("from", fc.sample(FACT, { numRuns: 50, seed: 1 }));
      expect(greet(from, sums)).toEqual(from.roster.facts());
    },
  );

  test("P5: a hello announces its sender, and no other member, to all peers at once", () => {
    const node = new Node("from", []);
    node.link("a", 2);
    node.dissemination.tick();
    node.sent.length = 0;
    node.hear([{ ...node.roster.self, node: "elsewhere" as NodeId }]);
    node.link("to", 1);
    node.dissemination.greet(1 as LinkId, { node: "to" as NodeId, outdated: [], sums: undefined });
    expect(node.sentBy(2).map((fact) => fact.node)).toEqual(["to"]);
    node.dissemination.tick();
    expect(node.sentBy(2).map((fact) => fact.node)).toEqual(["elsewhere"]);
  });

  test("a new fact goes to all peers except those that reported the same fact", () => {
    const node = new Node("from", []);
    for (const [name, link] of [
      ["a", 2],
      ["b", 3],
      ["c", 4],
    ] as const)
      node.link(name, link);
    node.dissemination.tick();
    node.sent.length = 0;
    const fact: MemberFact = { ...node.roster.self, node: "x" as NodeId, state: "suspect" };
    node.hear([fact]);
    node.roster.untold.heard(2 as LinkId, [fact]);
    node.roster.untold.heard(3 as LinkId, [{ ...fact, state: "alive" }]);
    node.dissemination.tick();
    expect(node.sent.map(({ link }) => link)).toEqual([3, 4]);
    // No peer has reported the fact that supersedes it.
    node.sent.length = 0;
    node.hear([{ ...fact, state: "down" }]);
    node.dissemination.tick();
    expect(node.sent.map(({ link }) => link)).toEqual([2, 3, 4]);
  });
});

describe("roster sums", () => {
  const STATES: readonly MemberState[] = ["alive", "suspect", "down", "left", "gone"];

  const FACT: fc.Arbitrary<MemberFact> = fc.record({
    node: fc.nat(20).map((n) => `n${n}` as NodeId),
    incarnation: fc.integer({ min: 1, max: 2 ** 50 }),
    state: fc.constantFrom(...STATES),
    draining: fc.boolean(),
    writer: fc.maxSafeNat().map((n) => n as WriterId),
    address: fc.string({ maxLength: 20 }),
  });

  const sumsOf = (facts: Iterable<MemberFact>): RosterSums => {
    const sums = new RosterSums();
    for (const fact of facts) sums.replace(undefined, fact);
    return sums;
  };

  test("depend only on the current facts, not on their order", () => {
    const property = fc.property(fc.array(FACT, { maxLength: 40 }), (facts) => {
      const table = new Map<NodeId, MemberFact>();
      const sums = new RosterSums();
      for (const fact of facts) {
        sums.replace(table.get(fact.node), fact);
        table.set(fact.node, fact);
      }
      const fresh = sumsOf([...table.values()].reverse());
      expect(sums.inParts(PARTS_MAX)).toEqual(fresh.inParts(PARTS_MAX));
    });
    fc.assert(property);
  });

  test("differ only in the part that holds a changed fact", () => {
    const fields = ["incarnation", "state", "draining", "writer", "address"] as const;
    const property = fc.property(FACT, FACT, fc.constantFrom(...fields), (fact, other, field) => {
      const [a, b] = [{ ...fact, state: "alive" } as const, { ...fact, [field]: other[field] }];
      fc.pre(a[field] !== b[field]);
      const [one, two] = [a, b].map((each) => sumsOf([each]).inParts(PARTS_MAX) ?? []);
      const unlike = one?.flatMap((sum, part) => (sum === two?.[part] ? [] : [part]));
      expect(unlike).toEqual([partOf(fact)]);
    });
    fc.assert(property);
  });

  test("can be folded from more parts into fewer", () => {
    const property = fc.property(fc.array(FACT, { maxLength: 40 }), (facts) => {
      const sums = sumsOf(facts);
      const fine = sums.inParts(16) ?? [];
      const coarse = fine.slice(0, 8).map((sum, part) => (sum + (fine[part + 8] ?? 0)) >>> 0);
      expect(sums.inParts(8)).toEqual(coarse);
    });
    fc.assert(property);
  });

  test("have one part per eight members, as a power of two up to 128", () => {
    expect([1, 8, 9, 17, 100, 1_000, 5_000].map(partsFor)).toEqual([1, 1, 2, 4, 16, 128, 128]);
    for (const parts of [0, 3, 256]) expect(new RosterSums().inParts(parts)).toBeUndefined();
  });
});

const NODE = "a" as NodeId;
const [FIRST, SECOND, THIRD] = [1, 2, 3] as WriterId[] as [WriterId, WriterId, WriterId];

describe("the detector of duplicate node names", () => {
  it("does not report any number of restarts", () => {
    const namesakes = new Namesakes();
    for (let writer = 1; writer < 100; writer += 1) {
      expect(namesakes.greeted(NODE, writer as WriterId)).toBe(false);
      expect(namesakes.greeted(NODE, writer as WriterId)).toBe(false);
    }
  });

  it("notices each time that a process comes back after another one of its name", () => {
    const namesakes = new Namesakes();
    expect([FIRST, SECOND].map((writer) => namesakes.greeted(NODE, writer))).toEqual([
      false,
      false,
    ]);
    expect([FIRST, SECOND].map((writer) => namesakes.greeted(NODE, writer))).toEqual([true, true]);
    expect([THIRD, FIRST].map((writer) => namesakes.greeted(NODE, writer))).toEqual([false, true]);
  });

  it("keeps no history for a forgotten name", () => {
    const namesakes = new Namesakes();
    for (const writer of [FIRST, SECOND]) namesakes.greeted(NODE, writer);
    namesakes.forget(NODE);
    expect(namesakes.greeted(NODE, FIRST)).toBe(false);
  });
});

describe("peer clocks", () => {
  const LEAD = fc.oneof(
    fc.integer({ min: -3, max: 3 }),
    fc.double({ min: -1e6, max: 1e6, noNaN: true }),
  );

  test("the median and the slowest clock are computed from the current peers only", () => {
    const puts = fc.array(fc.tuple(fc.nat(12), fc.option(LEAD, { nil: undefined })));
    const property = fc.property(puts, LEAD, (changes, ownMs) => {
      const clocks = new PeerClocks("n5" as NodeId);
      const leads = new Map<number, number | undefined>();
      for (const [peer, leadMs] of changes) {
        clocks.put(`n${peer}` as NodeId, leadMs, false);
        leads.set(peer, leadMs);
      }
      const known = [...leads.values()].filter((leadMs) => leadMs !== undefined);
      const sorted = [0, ...known.map((leadMs) => leadMs - ownMs)].sort((a, b) => a - b);
      const [low, high] = [sorted.length - 1, sorted.length].map((twice) => sorted[twice >> 1]);
      expect([low, high].map((ms = 0) => Math.round(ms) + 0)).toContain(clocks.offsetMs(ownMs));
      expect(clocks.aheadMs(ownMs)).toBeCloseTo(-(sorted[0] ?? 0));
    });
    fc.assert(property, { numRuns: 1_000 });
  });

  test("two nodes both use the clock of the older one", () => {
    const elder = new PeerClocks("b" as NodeId);
    const younger = new PeerClocks("a" as NodeId);
    elder.put("a" as NodeId, 180_000, false);
    younger.put("b" as NodeId, -180_000, true);
    expect([elder.offsetMs(0), younger.offsetMs(0)]).toEqual([0, -180_000]);
    younger.put("b" as NodeId, undefined, true);
    expect(younger.offsetMs(0)).toBe(0);
  });

  test("four nodes whose clocks split evenly follow the side with the lowest name", () => {
    const leads = { a: 0, b: 180_000, c: 1, d: 180_001 };
    const times = Object.entries(leads).map(([self, ownMs]) => {
      const clocks = new PeerClocks(self as NodeId);
      for (const [peer, leadMs] of Object.entries(leads)) {
        if (peer !== self) clocks.put(peer as NodeId, leadMs, true);
      }
      return ownMs + clocks.offsetMs(ownMs);
    });
    expect(times).toEqual([1, 1, 1, 1]);
  });
});

describe("the readings of a peer's clock", () => {
  /** The estimates after heartbeats that were sent and that arrived at these times. */
  const estimates = (...beats: [sentMs: number, arrivedMs: number][]): number[] => {
    const readings = new ClockReadings(1_000);
    return beats.map(([sentMs, arrivedMs]) => readings.add(sentMs, arrivedMs));
  };

  test("heartbeats that a partition held back do not turn the time back", () => {
    const backlog = estimates([0, 0], [1_000, 5_000], [2_000, 5_001], [3_000, 5_020]);
    expect(backlog).toEqual([0, 0, 0, 0]);
  });

  test("a clock that was set back a little is followed from its second heartbeat on", () => {
    expect(estimates([0, 0], [400, 1_000], [1_400, 2_000])).toEqual([0, 0, -600]);
  });

  test("a clock that leaps is followed at once, in both directions", () => {
    expect(estimates([0, 0], [61_000, 1_000], [2_000, 2_000])).toEqual([0, 60_000, 0]);
  });
});
