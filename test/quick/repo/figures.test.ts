/** The README's chart and figures repeat the manual's tables. `npm run chart` updates them. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import {
  CHART,
  costs,
  costsIn,
  describe,
  README,
  runsOfCosts,
  withFigures,
} from "../../../website/chart/figures.js";

const readme = readFileSync(README, "utf8");
const chart = readFileSync(CHART, "utf8");

test("the chart has the times of Benchmarks, as `npm run chart` draws them", () => {
  const labels = chart.match(/(?<=<rect [^>]*aria-label=")[^"]+/g);
  expect(labels?.toSorted()).toEqual(costs().map(describe).toSorted());
  for (const { time } of costs()) expect(chart).toContain(`>${time}<`);
});

test("the chart shows Tomcats without stickiness, the number of runs and the machine", () => {
  expect(chart).toContain("Tomcat, 5 % write, not sticky, processor time: DeltaManager");
  expect(chart).toContain(`${runsOfCosts()} on two shared cores`);
});

test("a time in another unit is an error", () => {
  const row = { clicks: "all write", figure: "median latency", "session-mesh": "1.2 s" };
  expect(() => costsIn("Tomcat", [row])).toThrow('"1.2 s" in');
});

test("the README has the figures that `npm run chart` writes", () => {
  expect(readme).toBe(withFigures(readme));
});

test("every outdated figure in the README is rewritten", () => {
  const outdated = readme.replace(/(?<=\| )(\d+|none)|\d[\d,]*(?= MiB| clicks| runs)/g, "12345");
  expect(outdated).not.toBe(readme);
  expect(withFigures(outdated)).toBe(withFigures(readme));
});

test("a figure that has lost its place in the README is an error", () => {
  expect(() => withFigures(readme.replace("Redis takes", "is"))).toThrow('"where Redis takes"');
});
