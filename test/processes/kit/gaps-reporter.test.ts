/** Skips, retries and failures, as a real run of Vitest reports them. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../kit/sources.js";
import { Program, tempFolder } from "../../kit/index.js";

async function run(tests: string, folder = ".") {
  const cwd = tempFolder();
  symlinkSync(join(ROOT, "node_modules"), join(cwd, "node_modules"));
  mkdirSync(join(cwd, folder), { recursive: true });
  writeFileSync(
    join(cwd, folder, "a.test.js"),
    `import { afterAll, describe, test, expect } from "vitest";
    import { retryIfBusy } from "${join(ROOT, "test/kit/runner/retry.ts")}"; ${tests}`,
  );
  writeFileSync(
    join(cwd, "vitest.config.mjs"),
    `import { gapsReporter } from "${join(ROOT, "test/kit/runner/gaps-reporter.ts")}";
    const setupFiles = ["${join(ROOT, "test/kit/runner/no-retry.ts")}"];
    export default { test: { cache: false, setupFiles, reporters: [gapsReporter] } };`,
  );
  const file = join(cwd, "gaps");
  const env = {
    SESSION_MESH_GAPS_FILE: file,
    SESSION_MESH_TEST_RETRIES: "1",
  };
  const words = ["node_modules/vitest/vitest.mjs", "run"];
  const code = await new Program(process.execPath, words, { cwd, env }).exited;
  return { code, gaps: readFileSync(file, "utf8") };
}

const ASKS = 'retryIfBusy("a timer")';
const failsOnce = (name: string, options = ASKS) =>
  `{ let n = 0; test("${name}", ${options}, () => expect(n++).toBe(1)); }`;
const SKIP = 'test("absent", (context) => context.skip("no server"));';

test("a run lists its retries", async () => {
  expect(await run(failsOnce("slow"))).toEqual({
    code: 0,
    gaps: expect.stringMatching(/^Retried: .*slow \(a timer\)\n/),
  });
});

test("an unlisted skip fails the run", async () => {
  expect(await run(SKIP)).toEqual({
    code: 1,
    gaps: expect.stringMatching(/^Not run: .*absent \(no server\)\n.*not listed/),
  });
});

test("in a listed file, only a skip with a reason is accepted", async () => {
  const listed = "test/quick/cluster/scenarios";
  expect((await run(SKIP, listed)).code).toBe(0);
  expect((await run('test.skip("forgotten", () => {});', listed)).code).toBe(1);
});

test("a suite can ask for the retry of its tests", async () => {
  const suite = `describe("clocks", ${ASKS}, () => { ${failsOnce("slow", "{}")} });`;
  expect(await run(suite)).toEqual({ code: 0, gaps: expect.stringContaining("slow (a timer)") });
});

test("a test that gives no reason, or may not ask, fails the run if it fails once", async () => {
  const names = ["P3: it is final", "a roll fails no request", "a logout", "no write is lost"];
  const tests = [
    failsOnce("does not ask", "{}"),
    failsOnce("gives no reason", "{ retry: 1 }"),
    ...names.map((name) => failsOnce(name)),
  ];
  const { code, gaps } = await run(tests.join(""));
  expect(code).toBe(1);
  expect(gaps.match(/^\w+/gm)).toEqual(tests.map(() => "Failed"));
});

test("a run names each failure of a test, of a hook, and outside both", async () => {
  const { gaps } = await run(`test("sum", () => expect(1).toBe(2));
    test.fails("known", () => expect(1).toBe(2));
    test("careless", () => void Promise.reject(new Error("not awaited")));
    afterAll(() => { throw new Error("still\\nrunning"); });`);
  expect(gaps.trim().split("\n")).toEqual([
    "Failed: a.test.js (a.test.js:5): still running",
    expect.stringContaining("Failed: a.test.js > sum (a.test.js:2): expected 1 to be 2"),
    "Failed: outside any test (a.test.js:4): not awaited",
  ]);
});
