import { expect, test } from "vitest";
import { readRollFacts } from "../release/roll-facts.js";
import type { Server } from "./clearance.js";
import { hasChecks, isBehindOwnProxy, PAUSE_SECONDS, pauseSecondsOf } from "./traffic.js";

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

test.each([
  ["checks=unknown usersFrom=local", "checks=unknown", true],
  ["checks=stopped usersFrom=local", "checks=stopped", true],
  ["checks=unknown usersFrom=remote", "checks=unknown", false],
  ["checks=unknown", "checks=unknown", false],
  ["checks=regular usersFrom=local", "checks=unknown", false],
  ["checks=unknown usersFrom=local checkIntervalMs=10000", "checks=unknown", false],
  ["checks=unknown usersFrom=local", "checks=regular", false],
])("%s beside %s is behind a proxy that no balancer checks: %s", (own, other, expected) => {
  expect(isBehindOwnProxy(serverOf(own), [serverOf(other)])).toBe(expected);
});

test("checks arrive if they are regular, or if their interval is known", () => {
  const headers = ["checks=regular", "checks=unknown checkIntervalMs=9", "checks=stopped", ""];
  expect(headers.map(serverOf).map(hasChecks)).toEqual([true, true, false, false]);
});
