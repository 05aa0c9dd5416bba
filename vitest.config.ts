import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { parseCLI } from "vitest/node";
import { retriesReporter } from "./test/kit/retries-reporter.js";

/** Tests that give the same answer whatever the machine is doing: a failure is a failure. */
const DETERMINISTIC = [
  "packages/core/src/**/*.test.ts",
  "packages/sim/src/**/*.test.ts",
  "test/simulation/**/*.test.ts",
  "test/visualizer/{promise-checker,metrics}.test.ts",
  "test/session-mesh/version-cookies/{freshness,read-your-writes.property}.test.ts",
];

/** These write the same packed files or use every core, so they run one after the other. */
const ALONE = [
  "test/repo/package/*.test.ts",
  "test/sidecar/interop/install.test.ts",
  "test/cluster/demo/*.test.ts",
];

/** Canaries, installation routes, foreign clients, further Tomcats, and runs on networks of their own. */
const EXTENDED = [
  "test/simulation/canaries.test.ts",
  "test/repo/package/*.test.ts",
  "test/sidecar/interop/{install,express,php,python,rails,lock,two-machines}.test.ts",
  "test/sidecar/interop/{applications,memcached-clients,memcached-suite,redis-suite}.test.ts",
  "test/tomcat/{tomcat9,tomcat11,jars,differential,releases,previous}.test.ts",
  "test/cluster/demo-tomcat/*.test.ts",
  "test/cluster/demo/sabotage.test.ts",
  "test/cluster/processes/{nat,networks}.test.ts",
  "test/visualizer/browser/room-soak.test.ts",
];

const namesTests = parseCLI(["vitest", ...process.argv.slice(2)]).filter.length > 0;
const isExtended = namesTests || process.env["SESSION_MESH_TESTS"] === "all";

const REAL_TIME = {
  setupFiles: ["test/kit/patience.ts"],
  // A busy machine can starve a test that depends on the clock. The report shows each retry.
  retry: process.env["SESSION_MESH_TEST_RETRIES"] === "1" ? 1 : 0,
};

export default defineConfig({
  resolve: { conditions: ["session-mesh-source"] },
  ssr: { resolve: { conditions: ["session-mesh-source"] } },
  test: {
    exclude: ["**/node_modules/**", ...(isExtended ? [] : EXTENDED)],
    setupFiles: ["test/kit/property-seed.ts"],
    // The long run has a line for each file, to show where its time goes.
    reporters: [isExtended ? "default" : "dot", retriesReporter],
    slowTestThreshold: 30_000,
    silent: "passed-only",
    // Node loads finished bundles itself. Vite would take seconds to transform each one.
    server: { deps: { external: [/session-mesh-sim-.*\.mjs$/, /\/versions\/releases\/.*\.mjs$/] } },
    // Long enough for a property test on a machine that is busy with others.
    testTimeout: 60_000,
    // Most real-time tests wait for other processes, so two cores can run two of them.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    projects: [
      // Core and the simulator keep no state between runs, so these files share their loaded modules.
      { extends: true, test: { name: "deterministic", include: DETERMINISTIC, isolate: false } },
      {
        extends: true,
        test: {
          name: "real time",
          include: ["packages/*/src/**/*.test.ts", "apps/*/src/**/*.test.ts", "test/**/*.test.ts"],
          exclude: [...DETERMINISTIC, ...ALONE],
          // After the simulations, which use every core.
          sequence: { groupOrder: 1 },
          ...REAL_TIME,
        },
      },
      {
        extends: true,
        test: {
          name: "alone",
          include: ALONE,
          maxWorkers: 1,
          sequence: { groupOrder: 2 },
          ...REAL_TIME,
        },
      },
    ],
  },
});
