/** Skips and retries, as a real run of Vitest reports them. */
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../kit/sources.js";
import { Program, tempFolder } from "../../kit/index.js";

async function run(tests: string, exhaustive = "") {
  const cwd = tempFolder();
  symlinkSync(join(ROOT, "node_modules"), join(cwd, "node_modules"));
  writeFileSync(join(cwd, "a.test.js"), `import { test, expect } from "vitest"; ${tests}`);
  writeFileSync(
    join(cwd, "vitest.config.mjs"),
    `import { gapsReporter } from "${join(ROOT, "test/kit/gaps-reporter.ts")}";
    const setupFiles = ["${join(ROOT, "test/kit/no-retry.ts")}"];
    export default { test: { cache: false, retry: 1, setupFiles, reporters: [gapsReporter] } };`,
  );
  const file = join(cwd, "gaps");
  const env = { SESSION_MESH_GAPS_FILE: file, SESSION_MESH_EXHAUSTIVE: exhaustive };
  const words = ["node_modules/vitest/vitest.mjs", "run"];
  const code = await new Program(process.execPath, words, { cwd, env }).exited;
  return { code, gaps: readFileSync(file, "utf8") };
}

const failsOnce = (name: string) => `let n = 0; test("${name}", () => expect(n++).toBe(1));`;
const SKIP = 'test("absent", (context) => context.skip("no server"));';

test("a run lists skips and retries, and only an exhaustive one fails on a skip", async () => {
  expect(await run(failsOnce("slow") + SKIP)).toEqual({
    code: 0,
    gaps: expect.stringMatching(/^Not run: .*absent \(no server\)\nRetried: .*slow\n/),
  });
  expect(await run(SKIP, "1")).toEqual({ code: 1, gaps: expect.stringContaining("not listed") });
});

test("a test of a promise that fails once fails the run", async () => {
  expect(await run(failsOnce("P3: a logout is final"), "1")).toEqual({ code: 1, gaps: "" });
});
