/** The gate and the parts of CI leave no test out. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { GATE, isInRun, PARTS, RUNS } from "../../kit/runner/parts.js";
import { ROOT, sources } from "../../kit/sources.js";
import { isQuick, SLOW_UNITS } from "../../kit/runner/tiers.js";

const tests = sources(".test.ts");
const paths = tests.map(({ path }) => path);
const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");

const partsOf = (path: string) => RUNS.slice(1).filter((part) => isInRun(part, path));

test("each file is in exactly one part", () => {
  expect(paths.filter((path) => partsOf(path).length !== 1)).toEqual([]);
});

test("the gate runs the quick tier and its own list, and no file twice", () => {
  const ran = [undefined, "gate"].flatMap((run) => paths.filter((path) => isInRun(run, path)));
  expect(ran.sort()).toEqual([...paths.filter(isQuick), ...GATE.keys()].sort());
});

test("each slow unit test exists, and runs in the gate instead of plain `npm test`", () => {
  for (const path of SLOW_UNITS) {
    expect(paths).toContain(path);
    expect([isInRun(undefined, path), isInRun("gate", path)], path).toEqual([false, true]);
  }
});

test("a new file that no list names is in the last part", () => {
  expect(partsOf("test/systems/new/thing.test.ts")).toEqual([RUNS.at(-1)]);
});

test("the gate lists at most 25 files, which exist, give a reason and ask for no retry", () => {
  expect(GATE.size).toBeLessThanOrEqual(25);
  const texts = new Map(tests.map(({ path, text }) => [path, text]));
  for (const [path, reason] of GATE) {
    expect(reason, path).not.toBe("");
    expect(paths).toContain(path);
    expect(texts.get(path)).not.toContain("retryIfBusy");
  }
});

test("each line of the parts has a file", () => {
  const hasFile = ([part, text]: readonly [string, string]): boolean =>
    paths.some((path) => path.includes(text) && isInRun(part, path));
  expect(PARTS.filter((row) => !hasFile(row))).toEqual([]);
});

test.each(["ci.yml", "nightly.yml"])("the workflow %s has a job for each run", (name) => {
  const [, list = ""] = /part:\s+\[([^\]]*)\]/.exec(read(`.github/workflows/${name}`)) ?? [];
  expect(list.match(/\w+/g)).toEqual(RUNS);
});

test("Contributing has a row for each part", () => {
  const page = read("CONTRIBUTING.md");
  expect(RUNS.slice(1).filter((part) => !page.includes(`| \`.ci/run ${part}\` |`))).toEqual([]);
});

test("no Java test can skip itself, because Maven would stay green", () => {
  const skipping = sources(".java").filter(({ text }) =>
    /org\.junit\.jupiter\.api\.(Disabled|Assumptions|condition)/.test(text),
  );
  expect(skipping.map(({ path }) => path)).toEqual([]);
});

test("a misspelt part is refused", () => {
  expect(() => isInRun("tomcats", paths[0]!)).toThrow("Set it to one of: gate, quick,");
});
