/** How gossip spreads changes of members' states. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { MemberState } from "../events.js";
import type { LinkId, NodeId, WriterId } from "../ids.js";
import type { MemberInfo, MembersMessage } from "../messages.js";
import { TestRuntime } from "../model/node.suite.js";
import { Dissemination } from "./dissemination.js";
import type { Roster } from "./roster.js";
import { decodeFrame } from "../wire/frames.js";

describe("dissemination", () => {
  const STATES: readonly MemberState[] = ["alive", "suspect", "down", "left"];

  const FACT: fc.Arbitrary<MemberInfo> = fc.record({
    node: fc.nat(40).map((n) => `n${n}` as NodeId),
    incarnation: fc.integer({ min: 1, max: 3 }),
    state: fc.constantFrom(...STATES),
    draining: fc.constant(false),
    writer: fc.constant(1 as WriterId),
    address: fc.constant(""),
  });
  const FACTS = fc.array(FACT, { maxLength: 60 });

  /** A node that records the gossip that it sends on each link. */
  class Node {
    readonly roster: Roster;
    readonly dissemination: Dissemination;
    readonly sent: { link: LinkId; members: readonly MemberInfo[] }[] = [];

    constructor(name: string, infos: readonly MemberInfo[]) {
      const runtime = new TestRuntime(name, { writer: 9 as WriterId, address: "" });
      runtime.send = (link, frame) =>
        this.sent.push({ link, members: (decodeFrame(frame) as MembersMessage).members });
      const { context, roster } = runtime.components();
      this.roster = roster;
      this.hear(infos);
      this.dissemination = new Dissemination(context, roster);
    }

    hear(infos: readonly MemberInfo[]): void {
      for (const info of infos) {
        if (info.node !== this.roster.self.node) this.roster.hear(info);
      }
    }

    link(node: string, link: number): void {
      const info = {
        node: node as NodeId,
        incarnation: 1,
        state: "alive",
        draining: false,
      } as const;
      const member = this.roster.onHello({ ...info, writer: 1 as WriterId, address: "" });
      if (member) member.link = link as LinkId;
    }

    /** The member entries sent on `link` since the last call. */
    sentBy(link: number): MemberInfo[] {
      const sent = this.sent.filter((each) => each.link === link).flatMap(({ members }) => members);
      this.sent.length = 0;
      return sent;
    }

    get view(): MemberInfo[] {
      return this.roster.infos().sort((a, b) => (a.node < b.node ? -1 : 1));
    }
  }

  const greet = (from: Node, sums: readonly number[] | undefined): MemberInfo[] => {
    from.dissemination.onPeerJoined(1 as LinkId, { node: "to" as NodeId, outdated: [], sums });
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
      other.hear(from.roster.infos());
      expect(one.view).toEqual(other.view);
    });
    fc.assert(property, { numRuns: 500 });
  });

  test("a peer with the same roster gets an empty greeting that is marked complete", () => {
    const infos = fc.sample(FACT, { numRuns: 50, seed: 1 });
    const from = new Node("from", infos);
    from.sent.length = 0;
    from.dissemination.onPeerJoined(1 as LinkId, {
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
      expect(greet(from, sums)).toEqual(from.roster.infos());
    },
  );

  test("P5: a hello announces its sender, and no other member, to all peers at once", () => {
    const node = new Node("from", []);
    node.link("a", 2);
    node.dissemination.tick();
    node.sent.length = 0;
    node.hear([{ ...node.roster.self, node: "elsewhere" as NodeId }]);
    node.link("to", 1);
    node.dissemination.onPeerJoined(1 as LinkId, {
      node: "to" as NodeId,
      outdated: [],
      sums: undefined,
    });
    expect(node.sentBy(2).map((info) => info.node)).toEqual(["to"]);
    node.dissemination.tick();
    expect(node.sentBy(2).map((info) => info.node)).toEqual(["elsewhere"]);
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
    const info: MemberInfo = { ...node.roster.self, node: "x" as NodeId, state: "suspect" };
    node.hear([info]);
    node.roster.gossipQueue.heard(2 as LinkId, [info]);
    node.roster.gossipQueue.heard(3 as LinkId, [{ ...info, state: "alive" }]);
    node.dissemination.tick();
    expect(node.sent.map(({ link }) => link)).toEqual([3, 4]);
    // No peer knows this newer state yet, so it goes to all of them.
    node.sent.length = 0;
    node.hear([{ ...info, state: "down" }]);
    node.dissemination.tick();
    expect(node.sent.map(({ link }) => link)).toEqual([2, 3, 4]);
  });
});
