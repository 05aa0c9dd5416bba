/**
 * Seeds that fail for a known reason which is not fixed yet. A fixed one leaves this list and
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

const EXPECTED_FAILURES: readonly ExpectedFailure[] = [];

/** Whether a seed failed in the way that the list expects. */
export function isExpectedFailure(
  { seed, failure }: SeedResult,
  run: ExpectedFailure["run"],
): boolean {
  return EXPECTED_FAILURES.some(
    (each) => each.seed === seed && each.run === run && each.checker === failure?.checker,
  );
}
