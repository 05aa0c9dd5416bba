import { expect, test } from "vitest";
import { areEqual } from "./copy.js";
import { exercise } from "./exercise.js";
import type { Exercise } from "./slide.js";

const PATHS = ["12", "13", "21", "23", "31", "32"];

function played(...moves: string[]): Exercise & { says: string } {
  const { says, figure } = exercise(moves.join("."));
  return { says, ...(figure as Exercise) };
}

const shownIn = ({ findings }: Exercise): string[] =>
  findings.flatMap(({ attempt, result }) => (result ? attempt : []));

test.each([...PATHS, "12 32", "21 23", "12 23 31", PATHS.join(" ")])(
  "anti-entropy makes the copies equal after dropping %s",
  (drops) => {
    const moves = PATHS.map((path) => `${drops.includes(path) ? "x" : "d"}${path}`);
    const end = played(...moves, "r");
    expect(end.says).toContain("All three copies are equal*: Oslo, and 3 views");
    expect(end.repair).toContainEqual(expect.objectContaining({ text: "my whole copy" }));
    expect(shownIn(end)).toContain("Dropped");
  },
);

test("no result is claimed while a message waits or a dropped one is not repaired", () => {
  const delivered = PATHS.slice(1).map((path) => `d${path}`);
  for (const open of [played(...delivered), played(...delivered, "x12")]) {
    expect(areEqual(open.copies)).toBe(false);
    expect(open.says).not.toContain("are equal");
    expect(shownIn(open)).toEqual([]);
  }
  expect(shownIn(played(...delivered, "d12"))).toEqual(["Any order"]);
});

test.each([
  ["d12.d13.d21.d23.d31.d32", "3 orders"],
  ["d12.d13.x21.d23.d31.d32.r", "2 orders"],
  ["d12.x13.x21.d23.d31.d32.r", undefined],
  ["d12.x13.x21.x23.x31.x32.r", undefined],
])("only nodes that were delivered all messages count as an order: %s", (moves, orders) => {
  expect(played(moves).findings[0]?.result?.match(/^\d orders?/)?.[0]).toBe(orders);
});

test("a delivery says which clock won, and a repeated one counts no second view", () => {
  expect(played("d21").says).toMatch(/^n1 replaces Rome with Oslo, because 00:05.0 is higher/);
  expect(played("d12").says).toMatch(/^n2 ignores Rome and keeps Oslo/);
  const twice = played("d12", "d12");
  expect(twice.copies[1]?.value["views"]).toBe(2);
  expect(shownIn(twice)).toEqual(["Twice"]);
});

test("impossible moves in an address are skipped", () => {
  const moves = ["r", "d11", "<b>", "x12", "d12", "d13", "x13", "d13", "d13"];
  expect(played(...moves).moves).toEqual(["x12", "d13", "d13"]);
});
