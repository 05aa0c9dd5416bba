/** The events that tell operators how far a bootstrap has come. */
import type { Context } from "../../context.js";
import { type Bytes, type Millis, PARTITION_COUNT } from "../../ids.js";
import { itemBytes, type WholeItem } from "../../messages.js";

const PROGRESS_EVENTS = 16;

export class BootstrapReport {
  /** How many partitions have arrived. */
  doneCount = 0;
  /** Whether an anti-entropy round has fetched everything that one peer had. */
  isComplete = false;
  readonly #context: Context;
  readonly #startedAtMs: Millis;
  #sessions = 0;
  #bytes: Bytes = 0;

  constructor(context: Context, donors: number) {
    this.#context = context;
    this.#startedAtMs = context.elapsedMs();
    context.emit({ type: "join-started", donors });
  }

  received(items: readonly WholeItem[]): void {
    this.#sessions += items.length;
    for (const item of items) this.#bytes += itemBytes(item);
  }

  advance(doneCount: number, donors: number): void {
    const isNextStep = stepOf(doneCount) > stepOf(this.doneCount);
    this.doneCount = Math.max(this.doneCount, doneCount);
    if (!isNextStep) return;
    this.#context.emit({
      type: "join-progress",
      partitionsDone: doneCount,
      partitionsTotal: PARTITION_COUNT,
      sessions: this.#sessions,
      bytes: this.#bytes,
      donors,
    });
  }

  finish(): void {
    this.#context.emit({
      type: "join-finished",
      outcome: this.isComplete ? "complete" : "incomplete",
      sessions: this.#sessions,
      bytes: this.#bytes,
      durationMs: this.#context.elapsedMs() - this.#startedAtMs,
    });
  }
}

function stepOf(doneCount: number): number {
  return Math.floor((doneCount * PROGRESS_EVENTS) / PARTITION_COUNT);
}
