/**
 * Seeds that fail for a known reason which is not mended yet. A mended one leaves this list and
 * becomes a scenario or a unit test, because a seed stops testing its fault when the draws change.
 */
import type { SeedResult } from "@session-mesh/sim";

interface ExpectedFailure {
  readonly seed: number;
  readonly run: "core" | "apps";
  readonly checker: string;
  readonly label: "product fault" | "known limit" | "checker's error";
  readonly reason: string;
}

const EXPECTED_FAILURES: readonly ExpectedFailure[] = [
  {
    seed: 9201013,
    run: "core",
    checker: "quiet",
    label: "known limit",
    reason: "Two peers repair one node at once, and the slower one goes on after all are equal.",
  },
  {
    seed: 26104950,
    run: "core",
    checker: "quiet",
    label: "known limit",
    reason: "Two peers repair one node at once, and the slower one goes on after all are equal.",
  },
  {
    seed: 26105843,
    run: "core",
    checker: "quiet",
    label: "checker's error",
    reason: "Requests that were running at the heal write a burst after the nodes count as equal.",
  },
  {
    seed: 26106086,
    run: "core",
    checker: "quiet",
    label: "known limit",
    reason: "Two peers repair one node at once, and the slower one goes on after all are equal.",
  },
  {
    seed: 26106332,
    run: "core",
    checker: "quiet",
    label: "known limit",
    reason: "Two peers repair one node at once, and the slower one goes on after all are equal.",
  },
  {
    seed: 26106990,
    run: "core",
    checker: "no user with a live session is given another id",
    label: "checker's error",
    reason: "A node that is alone asks nobody, so the checker uses its view at an earlier pull.",
  },
  {
    seed: 26108291,
    run: "core",
    checker: "M13",
    label: "checker's error",
    reason:
      "A logout after the session's absolute end makes a new tombstone, which knows of no replaced id.",
  },
  {
    seed: 26108071,
    run: "apps",
    checker: "a write to a key is lost",
    label: "known limit",
    reason:
      "The cluster's time lags by the network delay, so a DEL from 20 ms earlier counts as later.",
  },
];

/** Whether a seed failed in the way that the list expects. */
export function isExpectedFailure(
  { seed, failure }: SeedResult,
  run: ExpectedFailure["run"],
): boolean {
  return EXPECTED_FAILURES.some(
    (each) => each.seed === seed && each.run === run && each.checker === failure?.checker,
  );
}
