/** Drops expired sessions and tombstones, in small steps that do not hold up requests. */
import type { Limits } from "../../config.js";
import { type Millis, PARTITION_COUNT, type SessionId } from "../../ids.js";
import { lifetimeAt } from "../life/expiry.js";
import type { ExpiryQueue } from "./expiry-queue.js";
import type { SessionSummary, SessionTable } from "./table.js";

/** How many sessions and tombstones one step of a sweep checks. That takes a few milliseconds. */
const EXPIRY_CHECKS_PER_SLICE = 1_000;
/** A sweep ends early when it has met this many expired sessions that must stay. */
const KEPT_PER_SWEEP_MAX = 20_000;

/** Reasons to keep expired sessions and tombstones that could otherwise be dropped. */
interface RetentionOptions {
  /**
   * If above 0, sessions that were created before this time are kept, and so are all tombstones.
   */
  readonly keptBeforeMs?: Millis;
  readonly keepsTombstones?: boolean;
  /** Whether an idle-expired session must be kept for a former member that may return. */
  readonly isRetained?: (session: SessionId) => boolean;
  /** A session stays until the host has taken it from this queue. */
  readonly expiries?: ExpiryQueue | undefined;
}

/** Sweeps a table for expired sessions and tombstones, a few hash partitions at a time. */
export class Sweeper {
  readonly #table: SessionTable;
  readonly #limits: Limits;
  #nextCollectedPartition = 0;
  #sweep: { partitionsLeft: number; keptCount: number } | undefined;

  constructor(table: SessionTable, limits: Limits) {
    this.#table = table;
    this.#limits = limits;
  }

  /**
   * Runs one step of the sweep, and returns whether more remain. An idle-expired session is dropped
   * only if `isSettled` says that no member can have renewed it.
   */
  collect(
    nowMs: Millis,
    isSettled: (summary: SessionSummary) => boolean,
    { keptBeforeMs = 0, keepsTombstones = false, isRetained, expiries }: RetentionOptions = {},
  ): boolean {
    const table = this.#table;
    const { clockMarginMs } = this.#limits;
    const expiredEverywhereMs = nowMs - clockMarginMs;
    const forgotten: SessionId[] = [];
    const sweep = (this.#sweep ??= { partitionsLeft: PARTITION_COUNT, keptCount: 0 });
    let checks = 0;
    while (sweep.partitionsLeft > 0 && checks + forgotten.length < EXPIRY_CHECKS_PER_SLICE) {
      sweep.partitionsLeft -= 1;
      const partition = this.#nextCollectedPartition;
      this.#nextCollectedPartition = (partition + 1) % PARTITION_COUNT;
      for (const summary of table.expiredIn(partition, expiredEverywhereMs)) {
        checks += 1;
        const isOver = lifetimeAt(summary, expiredEverywhereMs) === "over";
        const isKept =
          keptBeforeMs > 0 && (table.get(summary.session)?.createdAtMs ?? 0) < keptBeforeMs;
        const hasEnded = !isKept && (isOver || isSettled(summary));
        if (hasEnded && expiries?.add(summary)) continue;
        if (hasEnded && (isOver || !isRetained?.(summary.session)))
          table.drop(summary.session, isOver ? "absolute" : "idle");
        else sweep.keptCount += 1;
      }
      if (keptBeforeMs > 0 || keepsTombstones) continue;
      for (const id of table.tombstones.collectable(partition, nowMs, clockMarginMs)) {
        forgotten.push(id);
      }
    }
    if (sweep.partitionsLeft === 0 || sweep.keptCount >= KEPT_PER_SWEEP_MAX)
      this.#sweep = undefined;
    table.forgetTombstones(forgotten);
    return this.#sweep !== undefined;
  }
}
