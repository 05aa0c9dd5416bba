/**
 * Messages between the page and the simulation's worker. The page requests each frame, so answers
 * never pile up.
 */
import type { Millis } from "@session-mesh/core";
import type { Fact } from "../model/fact.js";
import type { Batch, LookBack, Action } from "../sources/source.js";
import type { DatedAction, Plan } from "./plan.js";

/** From the page. */
export type Ask =
  /** Starts a run, and advances it to `atMs`. If that takes long, the next frames continue. */
  | { readonly ask: "open"; readonly plan: Plan; readonly atMs: Millis }
  | { readonly ask: "act"; readonly action: Action }
  /** Advances the virtual time. */
  | { readonly ask: "frame"; readonly passMs: Millis }
  /** Now, or `atMs` in the past. */
  | {
      readonly ask: "look";
      readonly number: number;
      readonly session: string;
      readonly atMs?: Millis;
    }
  /** Runs a seed of the suite to its end, with parts of its draw replaced. */
  | { readonly ask: "suite"; readonly seed: number; readonly override: object | undefined };

/** From the worker. */
export type Answer =
  | {
      readonly answer: "frame";
      readonly batch: Batch;
      /** Past and planned actions, if they changed. */
      readonly actions?: readonly DatedAction[];
    }
  | ({ readonly answer: "look"; readonly number: number } & LookBack)
  | { readonly answer: "suite"; readonly facts: readonly Fact[] };
