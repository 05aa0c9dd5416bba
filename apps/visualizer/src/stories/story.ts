/**
 * A guided story: a run whose actions are written down, with a sentence or two to each.
 *
 * A story is an ordinary run, so a visitor can interfere. Its captions end there, because they tell
 * of another run.
 */
import type { Millis } from "@session-mesh/core";
import type { DatedAction, Plan } from "../simulation/plan.js";
import type { Moment } from "../sources/moment.js";
import type { Action } from "../sources/source.js";

/** A caption, an action, or both. */
export interface Step {
  /** Since the run began. */
  readonly atMs: Millis;
  readonly action?: Action;
  /** What is done, and never its result. It is shown until the next step with a caption. */
  readonly says?: string;
  /** The result, as the copies show it. Undefined while they do not. */
  readonly shows?: (moment: Moment) => string | undefined;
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

/** Whether the actions so far are those of the story, and no others. */
export function isAsWritten(story: Story, done: readonly DatedAction[], nowMs: Millis): boolean {
  const written = planOf(story).actions.filter(({ atMs }) => atMs <= nowMs);
  return JSON.stringify(written) === JSON.stringify(done);
}

/** The caption of the latest step that has one. Empty if that has only a result, which is missing. */
export function captionOf({ title, steps }: Story, moment: Moment): string {
  const step = steps.findLast(
    ({ atMs, says, shows }) => (says ?? shows) !== undefined && atMs <= moment.viewModel.nowMs,
  );
  return step ? [step.says, step.shows?.(moment)].filter(Boolean).join(" ") : title;
}
