/**
 * When nodes began to differ for longer than it takes a write to arrive: the moments worth a jump.
 *
 * As long as any session has differed for so long, it is one divergence, however many join in.
 */
import type { Millis } from "@session-mesh/core";

/** Every write differs for a moment. */
const LASTING_MS: Millis = 250;

/** Older divergences are dropped. */
const DIVERGENCES_MAX = 400;

export class Divergences {
  readonly beganAtMs: Millis[] = [];
  #isOn = false;

  /** Time passed; `diverged` are the sessions that differ and since when, the longest first. */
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
