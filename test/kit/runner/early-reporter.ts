/** Prints why a test has failed at once. Vitest says that only when the whole run has ended. */
import type { Reporter, TestCase, TestModule, TestSuite } from "vitest/node";

const TEXT_LENGTH_MAX = 2_000;

function print(where: string, error: ReturnType<TestSuite["errors"]>[number] | undefined): void {
  if (!error) return;
  const parts = [error.stack ?? error.message, error["diff"], error.cause?.message];
  const texts = parts.filter((part) => typeof part === "string");
  console.error(`Failed: ${where}`, ...texts.map((text) => `\n${text.slice(0, TEXT_LENGTH_MAX)}`));
}

export const earlyReporter: Reporter = {
  onTestCaseResult(test: TestCase): void {
    if (test.ok()) return;
    print(`${test.module.relativeModuleId} > ${test.fullName}`, test.result().errors?.[0]);
  },
  onTestModuleEnd(module: TestModule): void {
    for (const suite of [module, ...module.children.allSuites()]) {
      print(module.relativeModuleId, suite.errors()[0]);
    }
  },
};
