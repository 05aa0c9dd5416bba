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
  /** Shown until the next step with a caption. */
  readonly says?: string;
}

export interface Story {
  /** Its name in a URL. */
  readonly id: string;
  readonly title: string;
  readonly nodes: number;
  /** The user whose session it shows. Undefined if it shows many. */
  readonly session?: string;
  /** Draws the user, the load balancer and each request. */
  readonly followsRequests?: boolean;
  readonly steps: readonly Step[];
  readonly endsAtMs: Millis;
}

/** The plan that plays a story. */
export function planOf({ nodes, steps }: Story): Plan {
  const actions = steps.flatMap(({ atMs, action }) => (action ? [{ atMs, action }] : []));
  return { nodes, seed: 1, actions };
}

/** The step whose caption is shown at a moment. Undefined before the first. */
export function speakingAt({ steps }: Story, nowMs: Millis): Step | undefined {
  return steps.findLast(({ atMs, says }) => says !== undefined && atMs <= nowMs);
}
