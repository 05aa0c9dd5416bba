/** The README's chart and figures repeat the manual's tables. `npm run chart` updates them. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import {
  BENCHMARKS_FILE,
  CHART,
  costs,
  costsIn,
  describe,
  README,
  runsOfCosts,
  withCostOfWrite,
  withFigures,
  worstCommandRatio,
} from "../../../site/chart/figures.js";

const readme = readFileSync(README, "utf8");
const chart = readFileSync(CHART, "utf8");
const { medians, worst } = costs();
const pairs = [...medians, worst];

test("the chart has the times of Benchmarks, as `npm run chart` draws them", () => {
  expect(medians).toHaveLength(6);
  expect(chart.match(/(?<=<rect [^>]*aria-label=")[^"]+/g)).toEqual(pairs.flatMap(describe));
  for (const { ours, theirs } of pairs) {
    expect(chart).toContain(`>${ours}<`);
    expect(chart).toContain(`>${theirs}<`);
  }
});

test("the chart names our worst ratios, the number of runs and the machine", () => {
  expect(chart).toContain(`${worst.figure}: ${worst.ratio}×`);
  expect(chart).toContain(`commands reach ${worstCommandRatio()}×`);
  expect(chart).toContain(`${runsOfCosts()} on two shared cores`);
});

test("a time in another unit is an error", () => {
  const row = { users: "sticky", "session-mesh": "600 ms", DeltaManager: "1.2 s", ratio: "0.50" };
  expect(() => costsIn("Tomcat", [row])).toThrow("is not in ms");
});

test("the README and Benchmarks have the figures that `npm run chart` writes", () => {
  expect(readme).toBe(withFigures(readme));
  expect(readFileSync(BENCHMARKS_FILE, "utf8")).toBe(withCostOfWrite());
});

test("every outdated figure in the README is rewritten", () => {
  const outdated = readme.replace(/(?<=\| )(\d+|none)|\d[\d,]*(?= MiB| clicks| runs)/g, "12345");
  expect(outdated).not.toBe(readme);
  expect(withFigures(outdated)).toBe(withFigures(readme));
});

test("a figure that has lost its place in the README is an error", () => {
  expect(() => withFigures(readme.replace("Redis takes", "is"))).toThrow('"where Redis takes"');
});
