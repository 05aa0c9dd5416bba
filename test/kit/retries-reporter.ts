import type { Reporter, TestModule } from "vitest/node";

/** Names each test that passed only when it was repeated. */
export const retriesReporter: Reporter = {
  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const module of modules) {
      for (const test of module.children.allTests("passed")) {
        if (!test.diagnostic()?.flaky) continue;
        const [first] = (test.result().errors?.[0]?.message ?? "").split("\n");
        console.warn(`Needed its retry: ${module.relativeModuleId} > ${test.fullName}: ${first}`);
      }
    }
  },
};
