/** Runs all suites on one version of Tomcat. */
import { describe } from "vitest";
import { IS_EXHAUSTIVE } from "../../kit/runner/repetition.js";
import { sharedSetup } from "../../kit/runner/shared-setup.js";
import { accessor } from "./accessor.suite.js";
import { attributes } from "./attributes.suite.js";
import { type Cluster, startTomcats } from "./cluster.js";
import { failures } from "./failures.suite.js";
import { oldId } from "./old-id.suite.js";
import { responses } from "./responses.suite.js";
import { sessions } from "./sessions.suite.js";
import { missingFor, type TomcatVersion } from "../../kit/sites/tomcats.js";

const START_DEADLINE_MS = 600_000;

export function describeTomcat(version: TomcatVersion): void {
  const missing = missingFor(version);
  if (missing !== undefined) process.stderr.write(`Tomcat ${version} is left out: ${missing}\n`);

  describe.skipIf(missing !== undefined)(`Tomcat ${version}`, { timeout: 60_000 }, () => {
    let cluster: Cluster;
    sharedSetup({
      start: async () => {
        cluster = await startTomcats(version);
      },
      stop: () => cluster.stop(),
      timeoutMs: START_DEADLINE_MS,
    });

    const started = (): Cluster => cluster;
    responses(started);
    sessions(started);
    attributes(started);
    if (version === "11") accessor(started);
    if (version === "11" || IS_EXHAUSTIVE) oldId(started);
    // These start a Tomcat each, so only `.ci/run tomcat` repeats them on the other versions.
    if (version === "10" || IS_EXHAUSTIVE) failures(started);
  });
}
