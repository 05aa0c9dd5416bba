/** Records how long each file took, with its loading and its hooks. `.ci/run` prints the longest. */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import type { Reporter, TestModule } from "vitest/node";

export const timesReporter: Reporter = {
  onTestModuleEnd(module: TestModule): void {
    const folder = process.env["TEST_RESULTS"];
    if (!folder) return;
    const { setupDuration, collectDuration, duration } = module.diagnostic();
    const seconds = ((setupDuration + collectDuration + duration) / 1_000).toFixed(1);
    const row = [seconds, module.project.name, module.relativeModuleId];
    appendFileSync(join(folder, "files"), `${row.join("\t")}\n`);
  },
};
