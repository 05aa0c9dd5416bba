import { expect, test } from "vitest";
import { readRollFacts } from "../release/roll-facts.js";
import type { Server } from "./clearance.js";
import { hasChecks, PAUSE_SECONDS, pauseSecondsOf } from "./traffic.js";

const serverOf = (header: string): Server => ({
  ...readRollFacts(header),
  name: "a",
  state: "serving",
});

test.each([
  [undefined, [], PAUSE_SECONDS],
  [undefined, [undefined, 2_100], 6],
  [undefined, [100], 6],
  [undefined, [10_010, undefined], 32],
  [undefined, [120_000], 95],
  [3, [10_000], 3],
  [0, [10_000], 0],
])("with pause=%s and checks every %j ms, the pause is %s s", (setting, intervalsMs, seconds) => {
  expect(pauseSecondsOf(setting, intervalsMs)).toBe(seconds);
});

test("checks arrive if they are regular, or if their interval is known", () => {
  const headers = ["checks=regular", "checks=unknown checkIntervalMs=9", "checks=stopped", ""];
  expect(headers.map(serverOf).map(hasChecks)).toEqual([true, true, false, false]);
});
