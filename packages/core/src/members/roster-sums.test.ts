/** Comparing rosters by their sums. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { MemberState } from "../events.js";
import type { NodeId, WriterId } from "../ids.js";
import type { MemberInfo } from "../messages.js";
import { partOf, PARTS_MAX, partsFor, RosterSums } from "./roster-sums.js";

describe("roster sums", () => {
  const STATES: readonly MemberState[] = ["alive", "suspect", "down", "left", "gone"];

  const FACT: fc.Arbitrary<MemberInfo> = fc.record({
    node: fc.nat(20).map((n) => `n${n}` as NodeId),
    incarnation: fc.integer({ min: 1, max: 2 ** 50 }),
    state: fc.constantFrom(...STATES),
    draining: fc.boolean(),
    writer: fc.maxSafeNat().map((n) => n as WriterId),
    address: fc.string({ maxLength: 20 }),
  });

  const sumsOf = (infos: Iterable<MemberInfo>): RosterSums => {
    const sums = new RosterSums();
    for (const info of infos) sums.replace(undefined, info);
    return sums;
  };

  test("depend only on the current facts, not on their order", () => {
    const property = fc.property(fc.array(FACT, { maxLength: 40 }), (infos) => {
      const table = new Map<NodeId, MemberInfo>();
      const sums = new RosterSums();
      for (const info of infos) {
        sums.replace(table.get(info.node), info);
        table.set(info.node, info);
      }
      const fresh = sumsOf([...table.values()].reverse());
      expect(sums.inParts(PARTS_MAX)).toEqual(fresh.inParts(PARTS_MAX));
    });
    fc.assert(property);
  });

  test("differ only in the part that holds a changed fact", () => {
    const fields = ["incarnation", "state", "draining", "writer", "address"] as const;
    const property = fc.property(FACT, FACT, fc.constantFrom(...fields), (info, other, field) => {
      const [a, b] = [{ ...info, state: "alive" } as const, { ...info, [field]: other[field] }];
      fc.pre(a[field] !== b[field]);
      const [one, two] = [a, b].map((each) => sumsOf([each]).inParts(PARTS_MAX) ?? []);
      const differingFrom = one?.flatMap((sum, part) => (sum === two?.[part] ? [] : [part]));
      expect(differingFrom).toEqual([partOf(info)]);
    });
    fc.assert(property);
  });

  test("can be folded from more parts into fewer", () => {
    const property = fc.property(fc.array(FACT, { maxLength: 40 }), (infos) => {
      const sums = sumsOf(infos);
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
