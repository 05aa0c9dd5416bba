/** The gate and the parts of CI leave no test out. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import picomatch from "picomatch";
import { expect, test } from "vitest";
import { ROOT, sources } from "../../kit/sources.js";
import { END_TO_END, isInRun, PARTS, RUNS, SLOW_UNITS } from "../../runs.js";

const paths = sources(".test.ts").map(({ path }) => path);
const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");

function filesOf(run: string | undefined): string[] {
  const isWanted = isInRun(run);
  return paths.filter((path) => isWanted(path));
}

test("each file is in exactly one part", () => {
  expect(Object.keys(PARTS).flatMap(filesOf).sort()).toEqual([...paths].sort());
});

test("the gate runs the quick tests and its own list, and no file twice", () => {
  const ran = [undefined, "gate"].flatMap(filesOf);
  expect(ran.sort()).toEqual([...filesOf("quick"), ...END_TO_END].sort());
});

test("each slow unit test exists, and runs in the gate instead of plain `npm test`", () => {
  expect(filesOf("gate")).toEqual(expect.arrayContaining(SLOW_UNITS));
});

test("a new file that no list names is in the last part", () => {
  expect(isInRun(RUNS.at(-1))("test/systems/new/thing.test.ts")).toBe(true);
});

test("the gate lists at most 25 end-to-end files, and none asks for a retry", () => {
  expect(END_TO_END.length).toBeLessThanOrEqual(25);
  for (const path of END_TO_END) expect(read(path), path).not.toContain("retryIfBusy");
});

test("each glob of a part has a file there", () => {
  for (const [part, globs] of Object.entries(PARTS)) {
    const files = filesOf(part);
    expect(globs.filter((glob) => !files.some((path) => picomatch.isMatch(path, glob)))).toEqual(
      [],
    );
  }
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
  expect(() => isInRun("tomcats")).toThrow("Set it to one of: gate, quick,");
});
