import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";

/** Tests that give the same answer whatever the machine is doing: a failure is a failure. */
const DETERMINISTIC = [
  "packages/core/src/**/*.test.ts",
  "packages/sim/src/**/*.test.ts",
  "test/simulation/**/*.test.ts",
];

/** These write the same packed files, so they run one after the other. */
const PACKING = ["test/package/*.test.ts", "test/interop/install.test.ts"];

const REAL_TIME = {
  setupFiles: ["test/patience.ts"],
  // A busy machine can starve a test that depends on the clock. The report shows each retry.
  retry: process.env["SESSION_MESH_TEST_RETRIES"] === "1" ? 1 : 0,
};

export default defineConfig({
  resolve: { conditions: ["session-mesh-source"] },
  ssr: { resolve: { conditions: ["session-mesh-source"] } },
  test: {
    // Long enough for a property test on a machine that is busy with others.
    testTimeout: 60_000,
    // Most real-time tests wait for other processes, so two cores can run two of them.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    projects: [
      { extends: true, test: { name: "deterministic", include: DETERMINISTIC } },
      {
        extends: true,
        test: {
          name: "real time",
          include: ["packages/*/src/**/*.test.ts", "apps/*/src/**/*.test.ts", "test/**/*.test.ts"],
          exclude: ["**/node_modules/**", ...DETERMINISTIC, ...PACKING],
          // After the simulations, which use every core.
          sequence: { groupOrder: 1 },
          ...REAL_TIME,
        },
      },
      {
        extends: true,
        test: {
          name: "packing",
          include: PACKING,
          maxWorkers: 1,
          sequence: { groupOrder: 2 },
          ...REAL_TIME,
        },
      },
    ],
  },
});
