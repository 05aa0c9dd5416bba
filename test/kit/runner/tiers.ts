/** The three tiers of tests. A test's folder says which one it is in. */
import type { Reporter } from "vitest/node";

export const QUICK = "{{packages,apps}/*/src,test/quick}/**/*.test.ts";

export const isQuick = (path: string): boolean => !/^test\/(processes|systems)\//.test(path);

/** What plain `npm test` runs beside the units. */
const SHOWN = [
  "test/quick/simulation/sample.test.ts",
  "test/quick/cluster/scenarios/express.test.ts",
  "test/quick/cluster/deploy.test.ts",
];

/** The slowest unit tests. Only the gate runs them, so that `npm test` takes about two minutes. */
export const SLOW_UNITS: readonly string[] = [
  "apps/sidecar/src/daemon/warm-up.test.ts",
  "apps/sidecar/src/keyspace/mesh-keys.deletions.test.ts",
  "apps/sidecar/src/keyspace/sessions.test.ts",
  "apps/sidecar/src/tomcat/install/install.test.ts",
  "apps/visualizer/src/simulation/world.test.ts",
  "apps/visualizer/src/stories/stories.test.ts",
  "packages/core/src/disk/journal.property.test.ts",
  "packages/core/src/replication/anti-entropy/anti-entropy.test.ts",
  "packages/core/src/replication/pusher.test.ts",
  "packages/core/src/session/document/codec.test.ts",
  "packages/core/src/session/document/entries.ranges.property.test.ts",
  "packages/session-mesh/src/node/mesh.test.ts",
  "packages/session-mesh/src/request/request-session.steps.test.ts",
  "packages/session-mesh/src/request/version-cookies.text.test.ts",
  "packages/session-mesh/src/transports/seal.test.ts",
];

/** Whether plain `npm test` runs a file. */
export const isForNewcomers = (path: string): boolean =>
  path.startsWith("test/") ? SHOWN.includes(path) : !SLOW_UNITS.includes(path);

/** Ends plain `npm test` with the commands for everything else. */
export const tiersReporter: Reporter = {
  onTestRunEnd(): void {
    console.info(`Not part of this run:
  npm test -- /src/           all unit tests, including the slowest
  npm test -- test/quick      the frameworks, the sidecar and each release's stored data
  npm test -- test/processes  real processes, long simulations and canaries; needs Linux
  .ci/run                     the gate, with Tomcat, Apache and systemd; needs root on Debian
  npm run test:all            the gate and every other test`);
  },
};

/** The tests that a path names without their tier and ending. Any other word stays as it is. */
export function filesNamedBy(word: string, tests: readonly string[]): string[] {
  const wanted = word.replace(/^\.\//, "");
  if (!/\/|\.test/.test(word) || tests.some((path) => path.includes(wanted))) return [word];
  const plain = (path: string): string =>
    path.replace(/\b(quick|processes|systems)(\/|$)|\.(alone|installed|packed)(?=\.test)/g, "");
  const named = tests.filter((path) => plain(path).includes(plain(wanted)));
  return named.length > 0 ? named : [word];
}
