/** Virtual time: one queue, one clock, one seed. Nothing waits; time jumps from event to event. */
import { createPrng, type Millis, type Prng } from "@session-mesh/core";
import { EventQueue } from "./event-queue.js";
import { type Evidence, type FaultKind, noEvidence, type Subject } from "../trace/evidence.js";
import type { Comparison, TraceEvent, Recorder } from "../trace/trace-event.js";
import { Trace, type TraceLog } from "../trace/trace.js";

/** What broke, when and where. */
export interface Failure {
  /** The checker that found it, named after its promise or law. */
  readonly checker: string;
  readonly detail: string;
  readonly values?: Comparison;
  readonly atMs: Millis;
}

/** Ends a run at its first failure. The runner of the seed catches it. */
export class SimulationFailure extends Error {
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(`${failure.checker}: ${failure.detail} (at ${(failure.atMs / 1_000).toFixed(3)} s)`);
    this.failure = failure;
  }
}

/** Thrown out of a run that reaches the moment at which it is to be stopped. */
export class Halted extends Error {}

export class Simulator {
  readonly seed: number;
  readonly trace: Trace;
  readonly evidence: Evidence = noEvidence();
  /** Receives every event, for a recording. */
  recorder: Recorder | undefined;
  /** Advancing time beyond this moment throws {@link Halted}. */
  haltAtMs: Millis = Number.POSITIVE_INFINITY;
  readonly #queue = new EventQueue();
  #nowMs: Millis = 0;
  #forks = 0;

  constructor(seed: number, log?: TraceLog) {
    this.seed = seed;
    this.trace = new Trace(log);
  }

  /** True time since the start of the run, which no node can see. */
  get nowMs(): Millis {
    return this.#nowMs;
  }

  /** A generator of its own for each part, so that a draw in one does not shift another. */
  fork(): Prng {
    this.#forks += 1;
    return createPrng(this.seed * 4_096 + this.#forks);
  }

  after(delayMs: Millis, run: () => void): void {
    this.#queue.push(this.#nowMs + Math.max(0, delayMs), run);
  }

  note(where: string, what: string): void {
    this.trace.note(this.#nowMs, where, what);
    this.recorder?.({ atMs: this.#nowMs, type: "note", node: where, text: what });
  }

  /** Passes an event to the recorder. It does not appear in the trace. */
  tell(traceEvent: TraceEvent): void {
    this.recorder?.({ atMs: this.#nowMs, ...traceEvent });
  }

  /** Runs everything that happens until then. */
  runUntil(untilMs: Millis): void {
    const lastMs = Math.min(untilMs, this.haltAtMs);
    while (this.#queue.nextAtMs <= lastMs) {
      this.#nowMs = this.#queue.nextAtMs;
      this.#queue.pop()?.();
    }
    this.#nowMs = Math.max(this.#nowMs, lastMs);
    if (untilMs > this.haltAtMs) throw new Halted();
  }

  /** Runs the next event if it is due by `untilMs`. Otherwise moves to that time and returns false. */
  step(untilMs: Millis): boolean {
    const isDue = this.#queue.nextAtMs <= untilMs;
    this.#nowMs = isDue ? this.#queue.nextAtMs : untilMs;
    if (isDue) this.#queue.pop()?.();
    return isDue;
  }

  runFor(durationMs: Millis): void {
    this.runUntil(this.#nowMs + durationMs);
  }

  /** Counts a check of a promise. */
  checked(subject: Subject): void {
    const { checks } = this.evidence;
    checks[subject] = (checks[subject] ?? 0) + 1;
  }

  /** Counts a fault that has happened. */
  injected(kind: FaultKind): void {
    const { faults } = this.evidence;
    faults[kind] = (faults[kind] ?? 0) + 1;
  }

  /** Ends the run: a promise was broken. */
  fail(checker: string, detail: string, values?: Comparison): never {
    throw new SimulationFailure({ checker, detail, atMs: this.#nowMs, ...(values && { values }) });
  }
}
