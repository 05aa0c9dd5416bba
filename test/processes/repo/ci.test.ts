/** The order and the verdict of `.ci/run`, with stand-ins for the programs that it starts. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";

const PROGRAMS = [
  ..."node npm mvn micromamba actionlint redis-server git".split(" ").map((name) => `bin/${name}`),
  ".ci/install",
  ".ci/snapshot-node",
  "apps/sidecar/dist/package/dist/main.js",
  "node_modules/.bin/vitest",
  "test/kit/packed/node-versions.sh",
  "test/systems/sidecar/interop/redis-suite/fetch.sh",
  "test/systems/sidecar/interop/memcached/fetch.sh",
  "test/systems/tomcat/fetch.sh",
];

const STAND_IN = `#!/bin/sh
case "$0 $*" in
  *"$FAILING"*) exit 1 ;;
  *"$SLOW"*) sleep 3 ;;
  *ls-files*) printf 'node_modules\\0' ;;
esac`;

const PREPARATION = ["debian", "node", "tools", "build"];
const QUICK = ["check", "workflows", "quick", "quick-seeded"];
const SYSTEMS = ["java", "pack", "real-time", "defects", "node-versions", "packed", "alone"];
const ALL = [...QUICK, "seeded", ...SYSTEMS];

function run(words: string[], variables: NodeJS.ProcessEnv = {}, shell = "sh") {
  const cwd = tempFolder();
  for (const program of PROGRAMS) {
    mkdirSync(dirname(join(cwd, program)), { recursive: true });
    writeFileSync(join(cwd, program), STAND_IN, { mode: 0o755 });
  }
  cpSync(join(ROOT, ".ci/run"), join(cwd, ".ci/run"));
  const PATH = `${cwd}/bin:${process.env["PATH"]}`;
  const env = { PATH, FAILING: "no program", SLOW: "no program", ...variables };
  const { status, stderr } = spawnSync(shell, [".ci/run", ...words], { cwd, env });
  const summary = status === 2 ? String(stderr) : readFileSync(`${cwd}/.ci/last/summary`, "utf8");
  const names = summary.match(/(?<=^Passed: )\S+(?= \(\d+ s .* \d+ s of processor)/gm) ?? [];
  return { status, summary, passed: names.filter((name) => !PREPARATION.includes(name)) };
}

test.each([
  [[], ALL],
  [["quick"], QUICK],
  [["processes"], ["seeded", "real-time", "alone"]],
  [["systems"], SYSTEMS],
  [
    ["java", "quick-seeded"],
    ["java", "quick-seeded"],
  ],
  [["all", "quick"], ["quick"]],
  [
    ["systems", "packed"],
    ["pack", "packed"],
  ],
])("the words %j run %j", (words, steps) => {
  for (const shell of ["sh", "bash"]) {
    const { status, passed } = run(words, {}, shell);
    expect([status, passed.sort()]).toEqual([0, steps.toSorted()]);
  }
});

test.each([
  ["pack-all", "pack", "real-time"],
  ["replay.ts", "defects", "packed"],
])("if %s is slow, %s still ends before %s", (SLOW, first, second) => {
  const { passed } = run([], { SLOW });
  expect(passed.filter((name) => name === first || name === second)).toEqual([first, second]);
});

test("slow simulations hold up no other step, and the run waits for them", () => {
  expect(run([], { SLOW: "project seeded" }).passed.at(-1)).toMatch(/seeded$/);
});

test.each([
  ["bin/mvn", "java"],
  ["real time", "real-time"],
  ["replay.ts", "defects"],
])("if %s fails, the other steps run, and the summary says how to repeat %s", (FAILING, step) => {
  const { status, passed, summary } = run([], { FAILING });
  expect([status, passed.length]).toEqual([1, ALL.length - 1]);
  expect(summary).toContain(`Repeat it with: .ci/run all ${step}\n`);
});

test.each([".ci/install", ".ci/snapshot-node", "silent setup", "silent build"])(
  "nothing runs if %s fails",
  (FAILING) => {
    expect(run([], { FAILING })).toMatchObject({ status: 1, passed: [] });
  },
);

test("a missing tool is named, and fails the run on GitHub", () => {
  const summary = expect.stringContaining("the tests under Bun");
  expect(run([], { FAILING: "bun=" })).toMatchObject({ status: 0, summary });
  expect(run([], { FAILING: "bun=", GITHUB_ACTIONS: "true" })).toMatchObject({
    status: 1,
    summary,
  });
});

test("a step that the tier does not have is refused", () => {
  const summary = expect.stringContaining(QUICK.join(" "));
  expect(run(["quick", "java"])).toMatchObject({ status: 2, summary });
});
