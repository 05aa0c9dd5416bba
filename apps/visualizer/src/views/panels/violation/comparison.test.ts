import { expect, test } from "vitest";
import { compare } from "./comparison.js";

test.each([
  ['["a","b,c","d"]', '["a","d"]', ['"b,c"']],
  ['["a","d"]', '["a","b","d"]', []],
  ["[1,2,2]", "[1,2]", ["2"]],
  ["[1,2,3]", "[3,2,1]", ["1", "3"]],
  ['{"a":12,"b":2,"c":3}', '{"a":13,"b":2,"c":4}', ["12", "3"]],
])("the comparison marks the elements of %s that differ from %s", (text, other, odd) => {
  expect(
    compare(text, other)
      .filter(({ isOdd }) => isOdd)
      .map((token) => token.text),
  ).toEqual(odd);
});
