import { realpathSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";
import { parseCLI } from "vitest/node";
import { earlyReporter } from "./test/kit/runner/early-reporter.js";
import { gapsReporter } from "./test/kit/runner/gaps-reporter.js";
import { otherRunsReporter } from "./test/kit/runner/other-runs-reporter.js";
import { plainExports } from "./test/kit/runner/plain-exports.js";
import { LongestFirst } from "./test/kit/runner/sequencer.js";
import { sources } from "./test/kit/sources.js";
import { timesReporter } from "./test/kit/runner/times-reporter.js";
import { isInRun, QUICK } from "./test/runs.js";

const namesTests = parseCLI(["vitest", ...process.argv.slice(2)]).filter.length > 0;
const run = process.env["SESSION_MESH_TESTS"] || undefined;
const tests = sources(".test.ts");
const isWanted = namesTests ? () => true : isInRun(run);
const leftOut = tests.filter(({ path }) => !isWanted(path));

// Tests compare real paths, and put sockets into temporary folders. On macOS that folder lies behind
// a link, and its path is too long for a socket.
const TEMP_PATH_MAX = 32;
const temp = realpathSync(tmpdir());
process.env["TMPDIR"] = temp.length > TEMP_PATH_MAX ? realpathSync("/tmp") : temp;

/** These run in virtual time, and give the same answer whatever the machine is doing. */
const SEEDED = "{packages/{core,sim}/src,test/*/simulation}/**/*.test.ts";
/** These install the .deb, the .rpm or the tarball, which are packed once for all of them. */
const INSTALLED = "test/**/*.installed.test.ts";
/** These pack or install with npm. They keep the cores busy, but pass at any speed. */
const PACKED = "test/**/*.packed.test.ts";
/** These run on the shipped time-outs, or need every core. */
const ALONE = "test/**/*.alone.test.ts";
/** A file that replaces a module cannot share its modules with others. */
const MOCKING = tests
  .filter(({ text }) => /\bvi\.(mock|doMock)\(/.test(text))
  .map(({ path }) => path);

/** One test runs hundreds of seeds. */
const SEEDED_MS_MAX = 1_800_000;

/** Most real-time tests wait for other processes, so two cores can run three of them. */
const WORKERS = Math.max(3, availableParallelism() - 1);

function inRealTime(test: TestProjectInlineConfiguration["test"]): TestProjectInlineConfiguration {
  return {
    extends: true,
    test: {
      setupFiles: [
        "test/kit/runner/patience.ts",
        "test/kit/runner/no-retry.ts",
        "test/kit/runner/no-proc.ts",
      ],
      // After the simulations, which use every core.
      sequence: { groupOrder: 1 },
      // The gate's longest file mostly waits, so it gets a worker of its own.
      ...(run === "gate" && { maxWorkers: WORKERS + 1 }),
      ...test,
    },
  };
}

export default defineConfig({
  plugins: [plainExports],
  resolve: { conditions: ["session-mesh-source"] },
  ssr: { resolve: { conditions: ["session-mesh-source"] } },
  test: {
    exclude: ["**/node_modules/**", ...leftOut.map(({ path }) => path)],
    setupFiles: ["test/kit/runner/properties.ts", "test/kit/runner/after-each.ts"],
    tags: [
      { name: "unsampled", description: "counts what its inputs cover, so it needs them all" },
    ],
    provide: { isSample: !namesTests && (run === undefined || run === "gate") },
    // A line for each file shows the progress, and where the time goes.
    reporters: [
      "default",
      gapsReporter,
      earlyReporter,
      timesReporter,
      ...(namesTests || run ? [] : [otherRunsReporter]),
    ],
    slowTestThreshold: 30_000,
    silent: "passed-only",
    // Tests provoke warnings on purpose. They still arrive as events.
    execArgv: ["--no-warnings"],
    // Node loads finished bundles itself. Vite would take seconds to transform each one.
    server: { deps: { external: [/session-mesh-sim-.*\.mjs$/] } },
    // Long enough for a property test on a machine that is busy with others.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    maxWorkers: WORKERS,
    sequence: { sequencer: LongestFirst },
    // test/runs.ts says which files run. These say how.
    projects: [
      // Core and the simulator keep no state between runs, so these files share their loaded modules.
      {
        extends: true,
        test: {
          name: "seeded",
          include: [SEEDED],
          isolate: false,
          testTimeout: SEEDED_MS_MAX,
          hookTimeout: SEEDED_MS_MAX,
        },
      },
      // Loading the library takes longer than most quick tests, so these files share it too.
      inRealTime({
        name: "quick",
        include: QUICK.map((folder) => `${folder}/*.test.ts`),
        exclude: [SEEDED, ALONE, ...MOCKING],
        isolate: false,
      }),
      inRealTime({
        name: "real time",
        include: ["test/{processes,systems}/**/*.test.ts", ...MOCKING],
        exclude: [SEEDED, INSTALLED, PACKED, ALONE],
      }),
      inRealTime({
        name: "installed",
        include: [INSTALLED],
        globalSetup: ["test/kit/packed/packing.ts"],
      }),
      // The gate has one such file, which would leave a core idle.
      inRealTime({
        name: "packed",
        include: [PACKED],
        sequence: { groupOrder: run === "gate" ? 1 : 2 },
      }),
      inRealTime({ name: "alone", include: [ALONE], maxWorkers: 1, sequence: { groupOrder: 3 } }),
    ],
  },
});
