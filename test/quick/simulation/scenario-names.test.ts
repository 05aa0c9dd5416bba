/** A scenario's name says which promises and merge rules it holds, and selects it alone. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { SCENARIOS } from "../../simulation/scenarios/list.js";

const names = Object.values(SCENARIOS)
  .flat()
  .map(({ name }) => name);

test("each scenario begins with promises or merge rules of PROMISES.md", () => {
  const page = readFileSync(
    new URL("../../../docs/reference/PROMISES.md", import.meta.url),
    "utf8",
  );
  const isKnown = (number: string): boolean =>
    page.includes(`\n### ${number}. `) || page.includes(`\n| ${number} |`);
  expect(names.filter((name) => !name.split(": ")[0]!.split(", ").every(isKnown))).toEqual([]);
});

test("no two scenarios have one name", () => {
  expect(new Set(names).size).toBe(names.length);
});
