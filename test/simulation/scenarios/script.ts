/** A scripted failure. Its name states the promise that it checks. */
import type { Scenario, ScenarioOptions } from "@session-mesh/sim";

/** Starts a cluster for a script. */
export type StartCluster = (options: ScenarioOptions) => Scenario;

export interface Script {
  /** Starts with the promises and laws, as in `P3: a logout on the minority side wins`. */
  readonly name: string;
  /** Throws if an expectation fails. */
  play(begin: StartCluster): void;
}

/** By which rungs nodes caught up. */
export function rungs(mesh: Scenario): string[] {
  return mesh.events.flatMap(({ event }) =>
    event.type === "catch-up-started" ? [event.rung] : [],
  );
}
