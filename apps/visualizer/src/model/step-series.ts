/**
 * Collects the plotted values in steps of equal length.
 *
 * Lag matches `session_mesh_convergence_lag_seconds`: it covers pushed changes only, because the
 * whole copies from audits and joins carry no time of writing.
 */
import type { Millis } from "@session-mesh/core";
import type { Fact } from "./fact.js";
import type { Series } from "./view-model.js";

const STEP_MS: Millis = 250;

/** Twenty minutes; of longer runs the latest are kept. */
const STEPS_MAX = 4_800;

/** How many of the oldest steps are dropped at once. */
const STEPS_DROPPED = 480;

export class StepSeries implements Series {
  readonly stepMs: Millis = STEP_MS;
  readonly atMs: Millis[] = [];
  readonly diverged: (number | null)[] = [];
  readonly bytes: number[] = [];
  readonly lagP50Ms: (number | null)[] = [];
  readonly lagP99Ms: (number | null)[] = [];
  /** The end of the current step. */
  #endMs: Millis | undefined;
  #frameBytes = 0;
  #deltaBytes = 0;
  /** For sources that report no frames, written bytes are plotted. */
  #hasFrames = false;
  #lagsMs: Millis[] = [];

  /** Advances the time. `diverged` counts the sessions that differed until now. */
  advance(nowMs: Millis, diverged: () => number | null): void {
    this.#endMs ??= (Math.floor(nowMs / STEP_MS) + 1) * STEP_MS;
    // After a long silence, skip the steps that would be dropped anyway.
    this.#endMs = Math.max(this.#endMs, nowMs - STEPS_MAX * STEP_MS);
    while (nowMs >= this.#endMs) {
      this.#close(this.#endMs, diverged());
      this.#endMs += STEP_MS;
    }
  }

  receive(fact: Fact): void {
    if (fact.type === "frame-sent") {
      this.#hasFrames = true;
      this.#frameBytes += fact.bytes;
    } else if (fact.type === "event") {
      const { event } = fact;
      if (event.type === "session-committed") this.#deltaBytes += event.deltaBytes;
      if (event.type !== "session-integrated") return;
      if (event.path === "push" || event.path === "catch-up") this.#lagsMs.push(event.lagMs);
    }
  }

  #close(endMs: Millis, diverged: number | null): void {
    this.atMs.push(endMs - STEP_MS / 2);
    this.diverged.push(diverged);
    const bytes = this.#hasFrames ? this.#frameBytes : this.#deltaBytes;
    this.bytes.push((bytes * 1_000) / STEP_MS);
    const lagsMs = this.#lagsMs.sort((one, other) => one - other);
    this.lagP50Ms.push(quantile(lagsMs, 0.5));
    this.lagP99Ms.push(quantile(lagsMs, 0.99));
    this.#frameBytes = 0;
    this.#deltaBytes = 0;
    this.#lagsMs = [];
    if (this.atMs.length < STEPS_MAX) return;
    const { atMs, bytes: sums, lagP50Ms, lagP99Ms } = this;
    for (const each of [atMs, this.diverged, sums, lagP50Ms, lagP99Ms]) {
      each.splice(0, STEPS_DROPPED);
    }
  }
}

/** The percentile by nearest rank. */
function quantile(sorted: readonly number[], share: number): number | null {
  return sorted[Math.max(0, Math.ceil(sorted.length * share) - 1)] ?? null;
}
