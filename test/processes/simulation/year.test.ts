/** The short form of `npm run sim -- --year`, and the defects that it must catch. */
import { expect, test } from "vitest";
import { bundleSimulation, type Simulation } from "../../simulation/bundle.js";

const YEAR = { days: 90, seed: 1 };

test("a quarter of a year levels off, refuses no login, and follows the formula", async () => {
  using bundle = await bundleSimulation();
  const { playYear } = (await import(bundle.url)) as Simulation;
  expect(playYear(YEAR).loginCount).toBeGreaterThan(1_800);
});

test.each([
  {
    name: "a session from before the horizon is believed",
    file: "budgets/logout-inference.ts",
    find: "generations && !newest",
    replace: "true",
    failure: /the logout of "regular \d+" is final/,
  },
  {
    name: "an expired copy is not kept for a vanished member",
    file: "members/history.ts",
    find: "if (mayHold &&",
    replace: "if (false &&",
    failure: /traveller \d+ on n\d is/,
  },
  {
    name: "stamps from the future stay",
    file: "local/future-stamps.ts",
    find: "this.#local.restamp(session, limit);",
    replace: "",
    failure: /early \d+ on n\d is|is ready once its clock is right/,
  },
  {
    name: "deleted names stay",
    file: "session/life/deleted-names.ts",
    find: "count <= deletedNamesMax",
    replace: "true",
    failure: /the oldest session stays small/,
  },
])("the year fails if $name", async ({ name, file, find, replace, failure }) => {
  const canary = { name, file: `packages/core/src/${file}`, find, replace };
  using bundle = await bundleSimulation({ canary });
  const simulation = (await import(bundle.url)) as Simulation;
  expect(() => simulation.playYear(YEAR)).toThrow(failure);
});
