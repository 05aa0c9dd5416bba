/** The inputs of a simulated run. The same plan in the same build gives the same run. */
import type { Millis } from "@session-mesh/core";
import type { Action } from "../sources/source.js";

/** An action, and when it is done, in whole milliseconds of virtual time. */
export interface DatedAction {
  readonly atMs: Millis;
  readonly action: Action;
}

/** The beginning of a run of the suite, up to the moment at which a visitor takes it over. */
export interface SuitePart {
  /** The parts of the draw that were replaced. */
  readonly override: object | undefined;
  readonly untilMs: Millis;
}

export interface Plan {
  /** The initial number of nodes. For a run of the suite, the seed decides it. */
  readonly nodes: number;
  readonly seed: number;
  /** The earlier part of a run that began outside this page. */
  readonly suite?: SuitePart | undefined;
  /** In order of time. */
  readonly actions: readonly DatedAction[];
}

/** The run that begins when the visitor acts at a moment. What was planned for later is dropped. */
export function forked(plan: Plan, atMs: Millis, actions: readonly Action[]): Plan {
  const before = plan.actions.filter((each) => each.atMs <= atMs);
  return { ...plan, actions: [...before, ...actions.map((action) => ({ atMs, action }))] };
}

/** The time that starting nodes need to link. A visitor's run begins no earlier. */
export const JOINED_MS: Millis = 2_000;

/** How many nodes a visitor may have. */
export const NODES_MAX = 20;
