import { expect, test } from "vitest";
import { changesBetween } from "./changes.js";

test("the list of changes describes additions, removals, assignments and a logout", () => {
  const before = {
    node: "n1",
    status: "found" as const,
    value: { cart: ["tea", "figs"], city: "Paris", code: 1, user: "Ada" },
  };
  const after = { ...before, value: { cart: ["tea", "tea"], city: "Rome", user: "Ada" } };
  expect(changesBetween(before, after).map(({ text }) => text)).toEqual([
    "cart + tea",
    "cart − figs",
    "city = Rome",
    "code deleted",
  ]);
  expect(changesBetween(before, { node: "n1", status: "destroyed" })).toEqual([
    { text: "logged out" },
  ]);
});
