/** Every small mistake that a source could hold is made once, and nothing else changes. */
import { expect, test } from "vitest";
import { mutated, mutationsOf } from "../../../simulation/mutants/mutations.js";

const outcomesOf = (source: string): string[] =>
  mutationsOf(source).map((mutation) => `${mutation.kind}: ${mutated(source, mutation)}`);

test.each([
  ["list.clear();", ["dropped statement: ;"]],
  [
    "if (a < b) stop();",
    [
      "dropped statement: ;",
      "turned condition: if (!(a < b)) stop();",
      "shifted boundary: if (a <= b) stop();",
      "dropped statement: if (a < b) ;",
    ],
  ],
  ["const x = a === b;", ["turned condition: const x = a !== b;"]],
  ["const x = a && b;", ["dropped operand: const x = a;", "dropped operand: const x = b;"]],
  ["const x = y + 1;", ["off by one: const x = y;"]],
  ["const x = y - z;", ["other sign: const x = y + z;"]],
  ["const x = Math.min(y);", ["min for max: const x = Math.max(y);"]],
  [
    "const x = { y, ...z };",
    ["forgotten field: const x = {  ...z };", "forgotten field: const x = { y,  };"],
  ],
  ["const x = true;", ["other truth: const x = false;"]],
])("%s", (source, outcomes) => {
  expect(outcomesOf(source)).toEqual(outcomes);
});

test("mutations skip types and assertions, but include expressions inside casts", () => {
  expect(outcomesOf("interface A { b: true }\nassert(a < b, `no`);")).toEqual([]);
  expect(outcomesOf("const x = (y as A)!.z as unknown;")).toEqual([]);
  expect(outcomesOf("const x = (y - z) as A;")).toEqual(["other sign: const x = (y + z) as A;"]);
});
