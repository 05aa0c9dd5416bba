/** A few of the seeds that test/processes/simulation runs. */
import { expect, test } from "vitest";
import { APPS_ENTRY, bundleSimulation } from "../../simulation/bundle.js";
import { failureText } from "../../simulation/failure-text.js";
import { Pool } from "../../simulation/pool.js";

test.each([
  { kind: "core", isApps: false, seeds: 8 },
  { kind: "apps", isApps: true, seeds: 4 },
])("the first seeds of $kind break no promise", async ({ isApps, seeds }) => {
  using bundle = await bundleSimulation(isApps ? { entry: APPS_ENTRY } : {});
  await using pool = new Pool(bundle, { threads: 1 });
  for (let seed = 1; seed <= seeds; seed++) {
    const report = await pool.run({ seed });
    expect(report.failure && failureText(report, { isApps })).toBeUndefined();
  }
});
