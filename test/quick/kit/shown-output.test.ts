import { expect, test } from "vitest";
import { linesMissing } from "../../kit/shown-output.js";

const ROW = "web1-499a  up     0.17.0   12 s    0   1 ms ahead  418c810b";

test("names, checksums, numbers and the width of columns may differ", () => {
  const printed = "NODE\nshop-a-0c3d  up  1.0.0  2 min  1,200  3 ms behind  00a1b2c3\n";
  expect(linesMissing(`…\n${ROW}\n`, printed)).toEqual([]);
});

test("x.y.z stands for any version, but not for a missing one", () => {
  const shown = ROW.replace("0.17.0", "x.y.z");
  expect(linesMissing(shown, ROW)).toEqual([]);
  expect(linesMissing(shown, ROW.replace("0.17.0", ""))).toEqual([shown]);
});

test.each([
  ["another word", ROW.replace("up", "slow")],
  ["a missing column", ROW.replace("0.17.0", "")],
  ["more text on the line", `${ROW} (stale)`],
])("a line with %s is missing", (_, printed) => {
  expect(linesMissing(ROW, printed)).toEqual([ROW]);
});

test("a section without output is an error", () => {
  expect(() => linesMissing("…\n", ROW)).toThrow("no output");
});
