/** What a node believes about members. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Limits } from "../config.js";
import type { MemberState } from "../events.js";
import type { LinkId, NodeId, WriterId } from "../ids.js";
import type { MemberInfo } from "../messages.js";
import { TestRuntime } from "../model/node.suite.js";
import type { Member, Roster } from "./roster.js";
import { supersedes } from "./member-info.js";

describe("the roster", () => {
  const ACCUSER = "accuser" as NodeId;

  function createRoster(): Roster {
    return rosterOf().roster;
  }

  const info = (over: Partial<MemberInfo> = {}): MemberInfo => ({
    node: "other" as NodeId,
    incarnation: 3,
    state: "alive",
    draining: false,
    writer: 8 as WriterId,
    address: "",
    ...over,
  });

  test("a suspicion is refuted by the next incarnation", () => {
    const roster = createRoster();
    roster.refuteIfWrong(info({ node: "self" as NodeId, incarnation: 5, state: "down" }), ACCUSER);
    expect(roster.self).toMatchObject({ state: "alive", incarnation: 6 });
  });

  test("P12: does not accept a peer's claim that a member is gone", () => {
    const roster = createRoster();
    roster.hear(info());
    roster.hear(info({ incarnation: 4, state: "gone" }));
    expect(roster.get("other" as NodeId)?.info).toEqual(info());
    roster.hear(info({ incarnation: 4, state: "left" }));
    expect(roster.gossipQueue.take().infos).toEqual([info({ incarnation: 4, state: "left" })]);
  });

  test("P12: does not let a peer drive a member to the highest possible incarnation", () => {
    const roster = createRoster();
    const last = { incarnation: Number.MAX_SAFE_INTEGER, state: "left" } as const;
    roster.refuteIfWrong(info({ node: "self" as NodeId, ...last }), ACCUSER);
    expect(roster.self.incarnation).toBe(1);
    roster.hear(info());
    roster.hear(info(last));
    expect(roster.get("other" as NodeId)?.info).toEqual(info());
    roster.hear(info({ node: "unheard of" as NodeId, incarnation: Number.MAX_SAFE_INTEGER }));
    expect(roster.get("unheard of" as NodeId)).toBeUndefined();
    roster.hear(info({ incarnation: 1_000, state: "down" }));
    expect(roster.get("other" as NodeId)?.info.state).toBe("down");
  });

  test("P12: outbids a hello at the highest possible incarnation with a valid one", () => {
    const roster = createRoster();
    roster.onHello(info({ incarnation: Number.MAX_SAFE_INTEGER }));
    const next = roster.onHello(info({ writer: 9 as WriterId }));
    expect(next?.info.writer).toBe(9);
    expect(next?.info.incarnation).toBeLessThanOrEqual(Number.MAX_SAFE_INTEGER);
  });

  test("treats a changed fact as news, and ignores a repeated one", () => {
    const roster = createRoster();
    roster.hear(info());
    expect(roster.takeHasChanged()).toBe(true);
    roster.hear(info());
    roster.hear(info({ incarnation: 2, state: "down" }));
    expect(roster.takeHasChanged()).toBe(false);
    roster.hear(info({ state: "suspect" }));
    expect(roster.takeHasChanged()).toBe(true);
    roster.forget("other" as NodeId);
    expect(roster.takeHasChanged()).toBe(true);
    expect(roster.takeHasChanged()).toBe(false);
  });

  test("P9: stops waiting for a linked process once another answers at its address", () => {
    const roster = createRoster();
    const meet = (node: string, lastHelloAtMs: number): Member => {
      const member = roster.onHello(info({ node: node as NodeId, address: "shop:7946" }));
      if (!member) throw new Error("no room");
      roster.link(member, lastHelloAtMs as LinkId);
      return Object.assign(member, { lastHelloAtMs });
    };
    const [former, latter] = [meet("former", 1), meet("latter", 2)];
    for (const member of [former, latter]) roster.link(member, undefined);
    expect([former, latter].map((member) => roster.markGoneIfReplaced(member))).toEqual([
      true,
      false,
    ]);
    expect(roster.expected().map(({ node }) => node)).toEqual(["latter"]);
  });

  test("P8: does not revive a process by hearsay once another answers at its address", () => {
    const roster = createRoster();
    const address = "shop:7946";
    const former = info({ node: "former" as NodeId, address });
    roster.remember([former]);
    const latter = roster.onHello(info({ node: "latter" as NodeId, address }));
    if (!latter) throw new Error("no room");
    roster.link(latter, 1 as LinkId);
    roster.hear(former);
    expect(roster.expected().map(({ node }) => node)).toEqual(["latter"]);
  });

  test("P7: a process that leaves is not held back by what others expect it to say", () => {
    const roster = createRoster();
    roster.onHello(info({ state: "left", writer: 9 as WriterId, incarnation: 4 }));
    roster.onHello(info({ incarnation: 1 }));
    roster.hear(info({ incarnation: 2, draining: true }));
    const known = roster.get("other" as NodeId);
    expect(known?.info).toEqual(info({ incarnation: 5, draining: true }));
    roster.hear(info({ incarnation: 6, draining: false }));
    expect(known?.info).toEqual(info({ incarnation: 6, draining: true }));
  });

  test("keeps the member at an address when an earlier member there is forgotten", () => {
    const roster = createRoster();
    const at = (node: string): MemberInfo => info({ node: node as NodeId, address: "shop:7946" });
    const [former, latter] = [roster.onHello(at("former")), roster.onHello(at("latter"))];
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
  return { roster: runtime.components().roster, events: runtime.events };
}

function memberInfoOf(node: string, info: Partial<MemberInfo> = {}): MemberInfo {
  const rest = { incarnation: 1, state: "alive", draining: false, writer: 1 as WriterId } as const;
  return { node: node as NodeId, address: `${node}:1`, ...rest, ...info };
}

const STATES: readonly MemberState[] = ["alive", "suspect", "down", "left"];
const info = fc.record({
  incarnation: fc.integer({ min: 1, max: 4 }),
  state: fc.constantFrom(...STATES),
});

describe("hearsay", () => {
  test("M11: the order and number of times in which facts are heard make no difference", () => {
    fc.assert(
      fc.property(fc.array(info, { minLength: 1, maxLength: 8 }), fc.gen(), (infos, gen) => {
        const known = memberInfoOf("n");
        const hear = (order: readonly (typeof infos)[number][]): MemberInfo | undefined => {
          const { roster } = rosterOf();
          roster.onHello(known);
          for (const each of order) roster.hear({ ...known, ...each });
          return roster.get(known.node)?.info;
        };
        const shuffled = [...infos, ...infos].sort(() => gen(fc.integer, { min: -1, max: 1 }));
        expect(hear(shuffled)).toEqual(hear(infos));
      }),
    );
  });

  test("one of two facts supersedes the other unless they are equal", () => {
    fc.assert(
      fc.property(info, info, (a, b) => {
        const [x, y] = [memberInfoOf("n", a), memberInfoOf("n", b)];
        const isSame = a.incarnation === b.incarnation && a.state === b.state;
        expect(Number(supersedes(x, y)) + Number(supersedes(y, x))).toBe(isSame ? 0 : 1);
      }),
    );
  });

  test("does not add a member that has left or is not known to be alive", () => {
    const { roster } = rosterOf();
    roster.hear(memberInfoOf("n", { state: "left" }));
    expect(roster.get("n" as NodeId)).toBeUndefined();
  });

  test("is forwarded once, except for the local verdict `gone`", () => {
    const { roster } = rosterOf();
    const member = roster.onHello(memberInfoOf("n"));
    expect(roster.gossipQueue.take().infos).toHaveLength(1);
    expect(roster.gossipQueue.take().infos).toEqual([]);
    if (member) roster.setState(member, "gone", "test");
    expect(roster.gossipQueue.take().infos).toEqual([]);
    expect(roster.infos().map(({ node }) => node)).toEqual([SELF]);
  });
});

describe("refutation", () => {
  test("a node refutes a current suspicion with a higher incarnation, and ignores an old one", () => {
    const { roster, events } = rosterOf();
    const suspicion = memberInfoOf("self", {
      state: "suspect",
      incarnation: 5,
      writer: 9 as WriterId,
    });
    roster.refuteIfWrong(suspicion, "n" as NodeId);
    expect(roster.self).toMatchObject({ incarnation: 6, state: "alive" });
    expect(events).toContainEqual({ type: "refuted", incarnation: 6, accuser: "n" });
    roster.refuteIfWrong(suspicion, "n" as NodeId);
    expect(roster.self.incarnation).toBe(6);
    expect(roster.gossipQueue.take().infos).toEqual([roster.self]);
  });

  test("a node raises its incarnation above a former process of its name, but not above itself", () => {
    const { roster } = rosterOf();
    roster.refuteIfWrong(
      memberInfoOf("self", { incarnation: 3, writer: 8 as WriterId }),
      "n" as NodeId,
    );
    expect(roster.self.incarnation).toBe(4);
    roster.refuteIfWrong(
      memberInfoOf("self", { incarnation: 4, writer: 9 as WriterId }),
      "n" as NodeId,
    );
    expect(roster.self.incarnation).toBe(4);
  });

  test("a node raises its incarnation above one that a peer expects of it", () => {
    const { roster } = rosterOf();
    roster.startDraining();
    const expected = memberInfoOf("self", { incarnation: 2, writer: 9 as WriterId });
    roster.refuteIfWrong(expected, "n" as NodeId);
    expect(roster.self).toMatchObject({ incarnation: 3, draining: true });
    roster.refuteIfWrong({ ...expected, incarnation: 7 }, "n" as NodeId);
    expect(roster.self).toMatchObject({ incarnation: 8, draining: true });
  });
});

describe("processes that come back", () => {
  test("a new process's hello is accepted regardless of its predecessor's incarnation", () => {
    const { roster } = rosterOf();
    roster.onHello(memberInfoOf("n", { incarnation: 7 }));
    const again = roster.onHello(memberInfoOf("n", { incarnation: 1, writer: 2 as WriterId }));
    expect(again?.info).toMatchObject({ incarnation: 8, state: "alive", writer: 2 });
  });

  test("P8: a new process is unaffected by its predecessor's leaving, linked or not", () => {
    const [greeter, other] = [rosterOf().roster, rosterOf().roster];
    const left = memberInfoOf("n", { incarnation: 4, state: "left", draining: true });
    for (const roster of [greeter, other]) {
      roster.onHello(memberInfoOf("n"));
      roster.hear(left);
    }
    greeter.onHello(memberInfoOf("n", { writer: 2 as WriterId }));
    greeter.hear(left);
    for (const info of greeter.gossipQueue.take().infos) other.hear(info);
    for (const roster of [greeter, other]) {
      const info = { state: "alive", draining: false, writer: 2 };
      expect(roster.get("n" as NodeId)?.info).toMatchObject(info);
    }
  });

  test("a node that answers at the address of an unreachable member replaces it", () => {
    const { roster } = rosterOf();
    const old = roster.onHello(memberInfoOf("old", { address: "h:1" }));
    if (old) roster.setState(old, "suspect", "test");
    roster.onHello(memberInfoOf("new", { address: "h:1" }));
    expect(old?.info.state).toBe("gone");
    expect([...roster.addressesToDial().values()]).toEqual(["new"]);
  });
});

test("a full roster evicts members that are gone, and otherwise refuses a new member", () => {
  const { roster } = rosterOf({ membersMax: 2 });
  roster.onHello(memberInfoOf("a"));
  const b = roster.onHello(memberInfoOf("b"));
  expect(roster.onHello(memberInfoOf("c"))).toBeUndefined();
  if (b) roster.setState(b, "left", "test");
  expect(roster.onHello(memberInfoOf("c"))).toBeDefined();
  expect([...roster.members()].map(({ info: { node } }) => node)).toEqual(["a", "c"]);
});

test("P9: hearsay does not restore a node that another one has replaced", () => {
  const { roster } = rosterOf();
  const linked = roster.onHello(memberInfoOf("new", { address: "h:1" }));
  if (linked) linked.link = 1 as never;
  roster.hear(memberInfoOf("old", { address: "h:1" }));
  roster.hear(memberInfoOf("former self", { address: "self:1" }));
  expect([...roster.members()].map(({ info: { node } }) => node)).toEqual(["new"]);
});

test("a node that says hello replaces a member known at its address only by hearsay", () => {
  const { roster } = rosterOf();
  roster.hear(memberInfoOf("old", { address: "h:1" }));
  roster.onHello(memberInfoOf("new", { address: "h:1" }));
  expect(roster.get("old" as NodeId)?.info.state).toBe("gone");
});
