import { expect, test } from "vitest";
import { alarmsOf } from "./alarms.js";
import type { Health } from "./health.js";

const linkFailed: Health = {
  members: [
    { name: "d", state: "down", status: undefined, failure: undefined, goneAtMs: undefined },
  ],
  connecting: new Map(),
  sides: [["a", "b", "c"]],
  cuts: [["a", "c"]],
  cutAtMs: undefined,
  problems: [],
  failed: [],
};

test("names the sides of a partition, before a node that is down", () => {
  const sides = [["a", "b"], ["c"]];
  const alarms = alarmsOf({ ...linkFailed, sides, cuts: [...linkFailed.cuts, ["b", "c"]] });
  expect(alarms.map(({ text }) => text)).toEqual([
    "A network partition separates these running nodes: a, b | c.",
    "d answers neither this page nor another node.",
  ]);
});

test("names the two ends of a failed link that separates no node", () => {
  const alarm = alarmsOf(linkFailed).find(({ id }) => id === "link-cut");
  expect(alarm?.text).toBe("These nodes run but have no link: a – c.");
});
