/** Which test runs when: in plain `npm test`, in the gate, and in each part of CI. All are globs. */
import picomatch from "picomatch";

const UNITS = "{packages,apps}/*/src/**";

/** These need only Node. */
export const QUICK = [UNITS, "test/quick/**"];

/** Plain `npm test` runs the units and these. */
const SAMPLES = [
  "test/quick/simulation/sample.test.ts",
  "test/quick/cluster/scenarios/express.test.ts",
  "test/quick/cluster/deploy.test.ts",
];

/** It leaves the slowest units to the gate, so that it takes about two minutes. */
export const SLOW_UNITS = [
  "packages/sidecar/src/daemon/warm-up.test.ts",
  "packages/sidecar/src/keyspace/mesh-keys.deletions.test.ts",
  "packages/sidecar/src/keyspace/sessions.test.ts",
  "apps/cli/src/tomcat/install/install.test.ts",
  "apps/visualizer/src/simulation/world.test.ts",
  "apps/visualizer/src/stories/stories.test.ts",
  "apps/visualizer/src/views/run-page/headline.sentences.test.ts",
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

/**
 * The gate runs the rest of the quick tests and these files, each for what only it shows there. They
 * start in this order, so put a long one early. If the gate passes ten minutes twice, remove a line:
 * a part still runs that file.
 */
export const END_TO_END = [
  // P7 with the shipped jar in Debian's Tomcat; `tomcat deploy` takes a bad release back.
  "test/systems/tomcat/deploy/behind-apache.test.ts",
  // Spring Boot with the starter and the .deb, on two machines.
  "test/systems/spring-boot/machines.installed.test.ts",
  // P12: strangers at the mesh port.
  "test/processes/security/fuzz/mesh-port.test.ts",
  // `session-mesh deploy` stops at the first host that fails.
  "test/systems/rollout/deploy.test.ts",
  // A backup, and its restore.
  "test/processes/session-mesh/command/backup.test.ts",
  // P10: acknowledged writes outlast a power cut.
  "test/processes/session-mesh/storage/power-cut.test.ts",
  // An unmodified Redis client, with `keys.merge` and locks.
  "test/systems/sidecar/interop/php.test.ts",
  // P11: one cluster with the last release, and a rollback.
  "test/systems/compat/versions/released.test.ts",
  // P15: one winner for a claim.
  "test/systems/sidecar/interop/claims.test.ts",
  // P11: the last release's jar beside this one.
  "test/systems/tomcat/previous.test.ts",
  // The packed library under each Node framework.
  "test/systems/repo/package/lowest-versions.packed.test.ts",
  // P11: the Tomcat sessions that earlier releases have stored.
  "test/systems/tomcat/stored.test.ts",
  // The live page, in a browser.
  "test/systems/visualizer/browser/live-after-init.test.ts",
  // The memcached port.
  "test/processes/sidecar/memcached.test.ts",
  // A deploy of Express, on the time-outs that users get.
  "test/processes/cluster/shipped-time-outs.alone.test.ts",
  // `npm run demo`.
  "test/processes/demo/demo.alone.test.ts",
];

/**
 * `.ci/run PART` runs one of these, on the Node that the packages ship and on each supported Tomcat.
 * A file belongs to the first part that matches it. Split a part that passes 30 minutes.
 */
export const PARTS: Readonly<Record<string, string[]>> = {
  // The gate samples the inputs of these tests' properties. This part tries all of them.
  quick: QUICK,
  defects: [
    "test/processes/simulation/{canaries,shrink}.test.ts",
    "test/processes/simulation/comparison/**",
    "test/processes/demo/sabotage.*",
    "test/processes/kit/{ci,gaps-reporter,seed-pool}.test.ts",
  ],
  simulation: ["test/processes/simulation/**"],
  setup: ["test/systems/setup/**"],
  balancers: ["test/systems/balancers/**"],
  machines: ["**/*.installed.test.ts"],
  node: [
    "**/*.packed.test.ts",
    "test/systems/repo/package/examples.*",
    "test/systems/session-mesh/login-libraries/**",
  ],
  deploys: ["test/systems/tomcat/deploy/**", "test/systems/{rollout,repo}/**"],
  proxies: ["test/systems/tomcat/proxies/**", "test/systems/demo/**"],
  tomcat: ["test/systems/tomcat/**"],
  spring: ["test/systems/spring-boot/**"],
  sidecar: ["test/{processes,systems}/sidecar/**", "test/systems/compat/**"],
  rest: ["test/{processes,systems}/**"],
};

export const RUNS: readonly string[] = ["gate", ...Object.keys(PARTS)];

/** Whether a run has a file. Undefined is plain `npm test`, which the gate calls first. */
export function isInRun(run: string | undefined): (path: string) => boolean {
  if (run === undefined) return picomatch([UNITS, ...SAMPLES], { ignore: SLOW_UNITS });
  const isPlain = isInRun(undefined);
  const isInGate = picomatch([...QUICK, ...END_TO_END]);
  if (run === "gate") return (path) => isInGate(path) && !isPlain(path);
  const globs = PARTS[run];
  if (!globs)
    throw new Error(`SESSION_MESH_TESTS is "${run}". Set it to one of: ${RUNS.join(", ")}.`);
  const earlier = Object.values(PARTS).slice(0, Object.keys(PARTS).indexOf(run));
  return picomatch(globs, { ignore: earlier.flat() });
}
