/**
 * A guided story: a run whose actions are written down, with a sentence or two to each.
 *
 * A story is an ordinary run, so a visitor can interfere and see the result.
 */
import type { Millis } from "@session-mesh/core";
import type { Plan } from "../simulation/plan.js";
import type { Action } from "../sources/source.js";

/** A caption, an action, or both. */
export interface Step {
  /** Since the run began. */
  readonly atMs: Millis;
  readonly action?: Action;
  /** Stands until the next step that says something. */
  readonly says?: string;
}

export interface Story {
  /** Names it in an address. */
  readonly id: string;
  readonly title: string;
  readonly nodes: number;
  /** Whose session it is about; undefined where it is about many. */
  readonly session?: string;
  readonly steps: readonly Step[];
  readonly endsAtMs: Millis;
}

/** The run that a story is. */
export function planOf({ nodes, steps }: Story): Plan {
  const actions = steps.flatMap(({ atMs, action }) => (action ? [{ atMs, action }] : []));
  return { nodes, seed: 1, actions };
}

/** The step that speaks at a moment; undefined before the first. */
export function speakingAt({ steps }: Story, nowMs: Millis): Step | undefined {
  return steps.findLast(({ atMs, says }) => says !== undefined && atMs <= nowMs);
}
