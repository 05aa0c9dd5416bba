import { expect, test } from "vitest";
import { changesBetween } from "../../../sources/changes.js";
import type { Fields } from "../../../sources/moment.js";
import { type SideWrites, tintsOf } from "./tints.js";

const before = { cart: ["tea"], city: "Paris" };

/** A side's colour is its node's name. */
function side(node: string, value: Fields): SideWrites {
  const status = "found";
  const changes = changesBetween({ node, status, value: before }, { node, status, value });
  return { nodes: [node], writers: node, colour: node, before, changes };
}

const SIDES = [
  side("n1", { cart: ["tea", "tea", "figs"], city: "Rome" }),
  side("n2", { cart: ["tea", "tea", "rice"], city: "Rome" }),
];

test.each([
  ["n1", "tea tea figs", " n1 n1"],
  ["n2", "tea tea rice", " n2 n2"],
  ["n2", "tea tea figs tea rice", " n1 n1 n2 n2"],
  ["n1", "tea tea rice tea figs", " n2 n2 n1 n1"],
])("on %s, each item of %s has the colour of the side that added it", (node, cart, colours) => {
  expect(tintsOf(SIDES, { node, key: "cart", value: cart.split(" ") }).join(" ")).toBe(colours);
});

test("a value that both sides have set has the colour of each", () => {
  const colours = ["n1", "n2"].flatMap((node) =>
    tintsOf(SIDES, { node, key: "city", value: "Rome" }),
  );
  expect(colours).toEqual(["n1", "n2"]);
});
