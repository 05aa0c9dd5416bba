/** Ends plain `npm test` with the commands for everything else. */
import type { Reporter } from "vitest/node";

export const otherRunsReporter: Reporter = {
  onTestRunEnd(): void {
    console.info(`Not part of this run:
  npm test -- /src/           all unit tests, including the slowest
  npm test -- test/quick      the frameworks, the sidecar and each release's stored data
  npm test -- test/processes  real processes, long simulations and canaries; needs Linux
  .ci/run                     the gate, with Tomcat, Apache and systemd; needs root on Debian
  npm run test:all            the gate and every other test`);
  },
};
