/** Ends a run with what it has not shown: the tests that did not run, needed a retry or failed. */
import { appendFileSync } from "node:fs";
import type { Reporter, SerializedError, TestCase, TestModule } from "vitest/node";

const ERROR_LENGTH_MAX = 1_000;
const REASON_LENGTH_MAX = 300;

/**
 * The only files in which CI accepts a skip, and only with a reason. The table exempts some
 * integrations.
 */
const LISTED_SKIPS: readonly RegExp[] = [/^test\/\w+\/cluster\/scenarios\//];

export const gapsReporter: Reporter = {
  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[]): void {
    const tests = modules.flatMap((module) => [...module.children.allTests()]);
    const skipped = tests.filter((test) => test.result().state === "skipped");
    const retried = tests.filter((test) => test.diagnostic()?.flaky && !test.options.fails);
    // `.ci/run` names this file, and prints it after its last step.
    const file = process.env["SESSION_MESH_GAPS_FILE"];
    if (file === undefined) return;
    const lines = [
      ...skipped.map(skipLine),
      ...retried.flatMap(retryLines),
      ...modules.flatMap(failureLines),
      ...unhandled.map((error) => failureLine("outside any test", error)),
    ];
    const unlisted = skipped.filter((test) => !isListed(test));
    // A test that lacks a tool must not pass for a green run.
    if (unlisted.length > 0) {
      lines.push(
        `Failed: ${unlisted.length} skips are not listed in test/kit/runner/gaps-reporter.ts.`,
      );
      process.exitCode = 1;
    }
    appendFileSync(file, lines.map((line) => `${line}\n`).join(""));
  },
};

const nameOf = (test: TestCase): string => `${test.module.relativeModuleId} > ${test.fullName}`;

function reasonOf(test: TestCase): string | undefined {
  const result = test.result();
  return result.state === "skipped" ? result.note : undefined;
}

function isListed(test: TestCase): boolean {
  return !!reasonOf(test) && LISTED_SKIPS.some((file) => file.test(nameOf(test)));
}

function skipLine(test: TestCase): string {
  const reason = reasonOf(test);
  return `Not run: ${nameOf(test)}${reason ? ` (${reason})` : ""}`;
}

function failureLines(module: TestModule): string[] {
  const inHooks = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
  const tests = [...module.children.allTests("failed")];
  return [
    ...inHooks.map((error) => failureLine(module.relativeModuleId, error)),
    ...tests.map((test) => failureLine(nameOf(test), test.result().errors?.[0])),
  ];
}

function failureLine(where: string, error: SerializedError | undefined): string {
  const place = /[\w.-]+\.test\.\w+:\d+/.exec(error?.stack ?? "")?.[0];
  const reason = error?.message?.replaceAll(/\s+/g, " ").slice(0, REASON_LENGTH_MAX);
  return `Failed: ${where}${place ? ` (${place})` : ""}: ${reason}`;
}

function retryLines(test: TestCase): string[] {
  const lines = [`Retried: ${nameOf(test)} (${test.meta().retryReason})`];
  for (let each = test.result().errors?.[0]; each; each = each.cause) {
    lines.push((each.stack ?? each.message).slice(0, ERROR_LENGTH_MAX));
  }
  return lines;
}
