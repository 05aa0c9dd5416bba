import type { Reporter, TestModule } from "vitest/node";

const ERROR_LENGTH_MAX = 1_000;

/** Names each test that passed only when it was repeated, and why it failed at first. */
export const retriesReporter: Reporter = {
  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const module of modules) {
      for (const test of module.children.allTests("passed")) {
        if (!test.diagnostic()?.flaky || test.options.fails === true) continue;
        const [error] = test.result().errors ?? [];
        console.warn(`Needed its retry: ${module.relativeModuleId} > ${test.fullName}`);
        for (let each = error; each; each = each.cause) {
          console.warn((each.stack ?? each.message).slice(0, ERROR_LENGTH_MAX));
        }
      }
    }
  },
};
