/** The verdicts of `.ci/run` and `.ci/all`, with stubs for the programs that they start. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../kit/index.js";
import { RUNS } from "../../runs.js";
import { ROOT } from "../../kit/sources.js";

/** Fails if its environment's part, its name and its words contain FAILING. */
const STUB = `#!/bin/sh
case "$SESSION_MESH_TESTS $0 $*" in *"$FAILING"*) echo "$COMPLAINT"; exit 1 ;; esac`;

/** How Maven lists a failed test. */
const COMPLAINT = "[ERROR]   CartTest.keepsItems:12 expected: <1> but was: <0>";

function run(line: string, FAILING = "nothing") {
  const cwd = tempFolder();
  for (const folder of ["bin", "test/kit", "apps/cli/dist/package"])
    mkdirSync(join(cwd, folder), { recursive: true });
  for (const path of [".ci/all", ".ci/names", ".ci/run", "test/runs.ts"])
    cpSync(join(ROOT, path), join(cwd, path));
  const programs = ["npm", "npx", "node", "mvn", "actionlint", "shellcheck", "sh"];
  for (const path of [".ci/install", ...programs.map((name) => `bin/${name}`)])
    writeFileSync(join(cwd, path), STUB, { mode: 0o755 });
  const env = { PATH: `${cwd}/bin:${process.env["PATH"]}`, FAILING, COMPLAINT };
  const { status, stdout, stderr } = spawnSync("/bin/sh", line.split(" "), { cwd, env });
  const output = `${stdout}${stderr}`;
  return { status, output, ran: output.match(/^\w+(?= took)/gm) ?? [] };
}

const STEPS = [".ci/install", "setup", "check", "--exhaustive", "pack-all", "mvn"];
const TESTS = ["vitest run", "--project=seeded", "--project=!seeded"];

test.each([...STEPS, ...TESTS])("the gate fails with the step %s", (step) => {
  // Some steps run beside others, which can end after them.
  expect(run(".ci/run", step)).toMatchObject({
    status: 1,
    output: expect.stringMatching(/FAILED .*\n(Passed .*\n)*gate took/),
  });
});

test("the summary names a failed Java test", () => {
  const [steps, summary] = run(".ci/run", "mvn").output.split("The longest files");
  expect(steps).toContain(COMPLAINT);
  expect(summary).toContain("Failed: CartTest.keepsItems:12 expected: <1> but was: <0>\n");
});

test("test:all runs the gate and every part", () => {
  expect(run(".ci/all")).toMatchObject({ status: 0, ran: RUNS });
});

test("test:all stops at a part that fails, and goes on from there", () => {
  const at = RUNS.indexOf("spring");
  expect(run(".ci/all", "spring /")).toMatchObject({
    status: 1,
    ran: RUNS.slice(0, at + 1),
    output: expect.stringContaining("npm run test:all -- spring"),
  });
  expect(run(".ci/all spring")).toMatchObject({ status: 0, ran: RUNS.slice(at) });
});

test("the simulation's part prints other seeds at each run", () => {
  const firstSeed = () => /--from (\d+)/.exec(run(".ci/run simulation").output)![1];
  expect(firstSeed()).not.toBe(firstSeed());
});

test.each([".ci/run tomcats", ".ci/all tomcats", ".ci/run tomcat spring"])(
  "%s runs nothing, and lists the parts",
  (line) => {
    expect(run(line)).toEqual({
      status: 2,
      ran: [],
      output: expect.stringContaining(RUNS.join(" ")),
    });
  },
);
