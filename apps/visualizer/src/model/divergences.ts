/**
 * Finds the moments when nodes began to differ for longer than replication takes.
 *
 * Overlapping differences of several sessions count as one divergence.
 */
import type { Millis } from "@session-mesh/core";

/** Every write differs for a moment. */
const LASTING_MS: Millis = 250;

/** Older divergences are dropped. */
const DIVERGENCES_MAX = 400;

export class Divergences {
  readonly beganAtMs: Millis[] = [];
  #isOn = false;

  /** Advances the time. `diverged` has the differing sessions and their start, oldest first. */
  advance(nowMs: Millis, diverged: ReadonlyMap<string, Millis>): void {
    if (diverged.size === 0) {
      this.#isOn = false;
      return;
    }
    const [sinceMs = nowMs] = diverged.values();
    const isOn = nowMs - sinceMs >= LASTING_MS;
    if (isOn && !this.#isOn) this.beganAtMs.push(sinceMs);
    this.#isOn = isOn;
    if (this.beganAtMs.length > DIVERGENCES_MAX * 2) this.beganAtMs.splice(0, DIVERGENCES_MAX);
  }
}
