/**
 * A bounded buffer of facts, in segments that each begin with a checkpoint. The oldest segment is
 * dropped first. Facts are numbered from the start of the run.
 */
import type { Millis } from "@session-mesh/core";
import type { Fact } from "./fact.js";
import type { Checkpoint } from "./scene.js";

/** Small enough to replay in a few milliseconds, and large enough to keep checkpoints rare. */
const SEGMENT_FACTS = 4_000;

/** Bounds on the age and the number of facts. The latest facts are kept regardless of age. */
export interface RingBounds {
  readonly factsMax: number;
  /** This many facts are kept regardless of their age. */
  readonly factsMin: number;
  readonly ageMsMax: Millis;
}

interface Segment {
  readonly from: Checkpoint;
  readonly facts: Fact[];
}

/** A checkpoint, and the number of the fact that follows it. */
export interface NumberedCheckpoint {
  readonly from: Checkpoint;
  readonly next: number;
}

export class FactRing {
  readonly #segments: Segment[] = [];
  readonly #bounds: RingBounds;
  /** The number of the first fact that is still there. */
  #first = 0;

  constructor(bounds: RingBounds) {
    this.#bounds = bounds;
  }

  get first(): number {
    return this.#first;
  }

  /** The number that the next fact will have. */
  get end(): number {
    const { length } = this.#segments;
    const last = this.#segments.at(-1)?.facts.length ?? 0;
    return this.#first + Math.max(0, length - 1) * SEGMENT_FACTS + last;
  }

  /** Adds a fact. At the start of a segment, `save` provides the checkpoint. */
  push(fact: Fact, save: () => Checkpoint): void {
    const last = this.#segments.at(-1);
    if (last && last.facts.length < SEGMENT_FACTS) {
      last.facts.push(fact);
      return;
    }
    this.#segments.push({ from: save(), facts: [fact] });
    while (this.#isFirstSuperfluous(fact.atMs)) {
      this.#segments.shift();
      this.#first += SEGMENT_FACTS;
    }
  }

  #isFirstSuperfluous(nowMs: Millis): boolean {
    const { factsMax, factsMin, ageMsMax } = this.#bounds;
    const [, second] = this.#segments;
    if (!second) return false;
    const left = (this.#segments.length - 1) * SEGMENT_FACTS;
    const isOld = nowMs - second.from.nowMs > ageMsMax;
    return left >= factsMax || (isOld && left > factsMin);
  }

  at(number: number): Fact | undefined {
    const offset = number - this.#first;
    return this.#segments[Math.floor(offset / SEGMENT_FACTS)]?.facts[offset % SEGMENT_FACTS];
  }

  /** The number of the first fact after `atMs`. */
  after(atMs: Millis): number {
    let from = this.#first;
    let to = this.end;
    while (from < to) {
      const middle = (from + to) >>> 1;
      if ((this.at(middle)?.atMs ?? Infinity) <= atMs) from = middle + 1;
      else to = middle;
    }
    return from;
  }

  /** The latest checkpoint before a fact. */
  checkpointBefore(number: number): NumberedCheckpoint | undefined {
    const index = Math.max(0, Math.floor((number - this.#first) / SEGMENT_FACTS));
    const last = Math.min(index, this.#segments.length - 1);
    const segment = this.#segments[last];
    return segment && { from: segment.from, next: this.#first + last * SEGMENT_FACTS };
  }
}
