/** Ctrl-C in `.ci/run`, with stand-ins for the programs that it starts. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Program, tempFolder, whenOver } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";

const STAND_IN = `#!/bin/sh
case $0 in */mvn) echo Maven runs && sleep 60 && echo Maven went on ;; esac`;

test.each(["sh", "bash"])("Ctrl-C under %s ends all steps, and fails the run", async (shell) => {
  const [cwd, TMPDIR] = [tempFolder(), tempFolder()];
  cpSync(join(ROOT, ".ci/run"), join(cwd, ".ci/run"));
  for (const name of [
    "node",
    "npm",
    "cp",
    "mvn",
    "micromamba",
    "redis-server",
    ".ci/install",
    ".ci/snapshot-node",
  ]) {
    writeFileSync(join(cwd, name), STAND_IN, { mode: 0o755 });
  }
  const env = { PATH: `${cwd}:${process.env["PATH"]}`, TMPDIR };
  const run = new Program(shell, [".ci/run", "java", "pack"], { cwd, env, detached: true });
  whenOver(() => run.stop());
  await run.untilPrinted(/Maven runs/);

  expect(await run.stop("SIGINT")).toBe(130);
  expect(run.output).not.toContain("Maven went on");
  expect(readFileSync(join(cwd, ".ci/last/summary"), "utf8")).toMatch(/^FAILED: .* interrupted/m);
  expect(readdirSync(TMPDIR)).toEqual([]);
});
