/** The README's chart and figures repeat the manual's tables. `npm run chart` updates them. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import {
  CHART,
  costs,
  costsIn,
  describe,
  README,
  withFigures,
} from "../../../site/chart/figures.js";

const readme = readFileSync(README, "utf8");

test("the chart has the ratios of Benchmarks, as `npm run chart` draws them", () => {
  const chart = readFileSync(CHART, "utf8");
  const bars = chart.match(/(?<=<rect [^>]*aria-label=")[^"]+/g) ?? [];
  expect(bars.sort()).toEqual(costs().map(describe).sort());
  expect(bars).toContainEqual(expect.stringMatching(/^Spring Boot.*5 % write, p99/));
});

test("the chart prints both times of each bar", () => {
  const printed = readFileSync(CHART, "utf8").match(/(?<=>)[\d,.]+ ms(?=<)/g) ?? [];
  expect(printed.sort()).toEqual(
    costs()
      .flatMap(({ ours, theirs }) => [ours, theirs])
      .sort(),
  );
});

test("a table's second peer gets its own ratio, and a time in another unit is an error", () => {
  const row = {
    users: "sticky",
    "session-mesh": "600 ms",
    "Spring Session": "300 ms",
    ratio: "2.0",
  };
  const beside = (time: string) =>
    costsIn("Spring Boot", [{ ...row, "Spring Session JDBC": time }]);
  expect(beside("1,200 ms").map(({ label }) => label)).toEqual(["2.0×", "0.50×"]);
  expect(() => beside("1.2 s")).toThrow("is not in ms");
});

test("the README has the figures of the manual, as `npm run chart` writes them", () => {
  expect(readme).toBe(withFigures(readme));
});

test("every outdated figure in the README's section is rewritten", () => {
  const outdated = readme.replace(/(?<=\| )\d[\d,]*|\d[\d,]*(?= MiB)/g, "12345");
  expect(outdated).not.toBe(readme);
  expect(withFigures(outdated)).toBe(withFigures(readme));
});

test("a figure that has lost its place in the README is an error", () => {
  expect(() => withFigures(readme.replace("peaks at", "is"))).toThrow('after "peaks at"');
});
