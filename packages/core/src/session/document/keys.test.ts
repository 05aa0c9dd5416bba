/** Keys of paths, and positions in lists. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { WriterId } from "../../ids.js";
import {
  STEPS_MAX,
  cellKey,
  fieldKey,
  floorKey,
  parseKey,
  parseSlotId,
  slotKey,
  startKey,
  isPosition,
  positionBetween,
  positionsBetween,
  rankOf,
  slotIdOf,
} from "./keys.js";

const name = fc.oneof(
  fc.string({ unit: "binary" }),
  fc.constantFrom(
    "",
    "/",
    "~",
    "~0",
    "~@x",
    "__proto__",
    "a/b~c",
    "\ud800",
    "x\udc00y",
    "\ud83d\ude00",
  ),
);

describe("keys", () => {
  test("round-trips any attribute names", () => {
    const property = fc.property(fc.array(name, { minLength: 1, maxLength: 5 }), (names) => {
      const key = names.reduce(fieldKey, "");
      expect(parseKey(key)?.steps).toEqual(names.map((each) => ({ kind: "field", name: each })));
      const encoder = new TextEncoder();
      expect(new TextDecoder().decode(encoder.encode(key))).toBe(key);
    });
    fc.assert(property);
  });

  test("a key's path does not depend on the key that was parsed before it", () => {
    const pieces = ["/", "/a", "b", "~", "~0", "~@", "~@x", "~=", "~+1", "0"];
    const tail = fc.array(fc.constantFrom(...pieces), { maxLength: 3 }).map((all) => all.join(""));
    // Keys of this length are not cached.
    const start = `/${"n".repeat(100)}`;
    const property = fc.property(tail, tail, tail, (shared, first, second) => {
      parseKey(`/other${start}`);
      const alone = parseKey(start + shared + second);
      parseKey(start + shared + first);
      expect(parseKey(start + shared + second)).toEqual(alone);
    });
    fc.assert(property, { numRuns: 2_000 });
  });

  test("an element's id yields its writer and index, and no other spelling does", () => {
    const writer = (2 ** 50 + 7) as WriterId;
    for (const index of [0, 61, 62, 3_905, 3_906, 2 ** 40]) {
      const id = slotIdOf(writer, index);
      expect(parseSlotId(id)).toEqual({ writer, index });
      const others = [`${id}0`, id.slice(0, -1), `${id.slice(0, 9)}Zz`, id.slice(0, 9)];
      expect(others.filter(parseSlotId)).toEqual([]);
    }
  });

  test("elements, cells, floors and starts follow an attribute", () => {
    const list = slotKey(fieldKey("", "l"), "Ab9");
    const writer = 123_456 as WriterId;
    const prefix = [
      { kind: "field", name: "l" },
      { kind: "slot", id: "Ab9" },
    ];
    expect(parseKey(startKey(list))?.steps).toEqual([...prefix, { kind: "start" }]);
    expect(parseKey(cellKey(list, writer))?.steps).toEqual([...prefix, { kind: "cell", writer }]);
    expect(parseKey(floorKey(list, writer))?.steps).toEqual([...prefix, { kind: "floor", writer }]);
  });

  test("rejects other spellings, and steps after a counter", () => {
    const odd = ["", "a", "~@x", "/a~", "/a~2", "/a~s0041", "/a~sD800", "/a~@", "/a~@x!", "/a~=x"];
    const more = ["/a~=/b", "/a~+", "/a~+01", "/a~+0", "/a~+Z", "/a~+1/b", "/a~-zzzzzzzzzzzz"];
    for (const key of [...odd, ...more]) expect(parseKey(key), key).toBeUndefined();
  });

  test("rejects a path that is deep enough to overflow the stack", () => {
    expect(parseKey("/a".repeat(STEPS_MAX))?.steps.length).toBe(STEPS_MAX);
    expect(parseKey("/a".repeat(STEPS_MAX + 1))).toBeUndefined();
  });
});

const id = (writer: number, index: number): string => slotIdOf(writer as WriterId, index);

describe("positions", () => {
  test("10,000 pushes, and 10,000 unshifts, take at most four characters", () => {
    let [low, high] = [undefined, undefined] as [string | undefined, string | undefined];
    for (let i = 0; i < 10_000; i++) {
      const [pushed, unshifted] = [
        positionBetween(low, undefined),
        positionBetween(undefined, high),
      ];
      expect(pushed.length).toBeLessThanOrEqual(4);
      expect(unshifted.length).toBeLessThanOrEqual(4);
      const [nextLow, nextHigh] = [rankOf(pushed, id(5, i)), rankOf(unshifted, id(5, i))];
      if (low !== undefined) expect(nextLow > low).toBe(true);
      if (high !== undefined) expect(nextHigh < high).toBe(true);
      [low, high] = [nextLow, nextHigh];
    }
  });

  test("a thousand inserts at one place take one character for every six", () => {
    const low = rankOf("a0", id(1, 0));
    let high = rankOf("a1", id(1, 1));
    for (let i = 0; i < 1000; i++) {
      const position = positionBetween(low, high);
      expect(isPosition(position)).toBe(true);
      const rank = rankOf(position, id(2, i));
      expect(low < rank && rank < high).toBe(true);
      high = rank;
    }
    expect(high.length).toBeLessThan(220);
  });

  test("there is room between any two ranks, for any writer", () => {
    const writer = fc.integer({ min: 1, max: 60 });
    const inserts = fc.array(fc.tuple(fc.nat(1000), writer, fc.integer({ min: 1, max: 3 })), {
      maxLength: 60,
    });
    const property = fc.property(inserts, (all) => {
      const ranks: string[] = [];
      all.forEach(([die, who, count], index) => {
        const at = die % (ranks.length + 1);
        const [low, high] = [ranks[at - 1], ranks[at]];
        const made = positionsBetween(low, high, count).map((position, i) =>
          rankOf(position, id(who, index * 4 + i)),
        );
        ranks.splice(at, 0, ...made);
        expect([...ranks].sort()).toEqual(ranks);
        expect(new Set(ranks).size).toBe(ranks.length);
      });
    });
    fc.assert(property, { numRuns: 300 });
  });

  test("there is room between positions that a peer made up", () => {
    const text = fc.stringMatching(/^[0-9A-Za-z!]{1,6}$/);
    const property = fc.property(text, text, fc.integer({ min: 1, max: 4 }), (a, b, count) => {
      const [low, high] = [rankOf(a, "7"), rankOf(b, "8")].sort() as [string, string];
      for (const [from, to] of [
        [low, high],
        [undefined, low],
        [high, undefined],
      ] as const) {
        if (to !== undefined && /^!*7|8/.test(to)) continue;
        const ranks = positionsBetween(from, to, count).map((position) => rankOf(position, "9"));
        expect([...ranks].sort()).toEqual(ranks);
        if (from !== undefined) expect(from < (ranks[0] as string)).toBe(true);
        if (to !== undefined) expect((ranks.at(-1) as string) < to).toBe(true);
      }
    });
    fc.assert(property, { numRuns: 500 });
  });

  test("ids of one writer ascend, and no two are alike", () => {
    const ids = Array.from({ length: 5000 }, (_, index) => id(2 ** 53 - 1, index));
    expect([...ids].sort()).toEqual(ids);
    expect(new Set([...ids, id(1, 0), id(62, 0)]).size).toBe(5002);
  });
});
