/**
 * Queues expired sessions until the host takes them, to notify the application.
 *
 * A session stays in the table until it has been taken, so the queue needs no content. The next
 * sweep may then drop it. The sweep pauses while the queue is not empty, which bounds the queue.
 */
import { assert } from "../../errors.js";
import type { Millis, SessionId } from "../../ids.js";
import type { View } from "../document/view.js";
import { expiresAtMs, lifetimeAt } from "../life/expiry.js";
import { CUTOFF, KEY_NAME } from "../life/field-names.js";
import { hasGenerations } from "../life/generations.js";
import { HeldSession } from "./held-session.js";
import type { SessionSummary, SessionTable } from "./table.js";

/**
 * How many reported expiries are remembered, to avoid a second report if a peer sends the session
 * again. Sessions that are still in the table are remembered beyond it. Each takes about 100 bytes.
 */
const REPORTED_MAX = 131_072;

/** An expired session, with its last content. */
export interface Expiry {
  readonly session: SessionId;
  readonly createdAtMs: Millis;
  readonly expiredAtMs: Millis;
  /** The session's visible content, as an immutable copy. */
  readonly root: View | undefined;
}

export class ExpiryQueue {
  readonly #table: SessionTable;
  readonly #onDue: () => void;
  readonly #queue: SessionSummary[] = [];
  /** The last expiry time that was reported for each session, oldest entry first. */
  readonly #reported = new Map<SessionId, Millis>();
  readonly #oldest = this.#reported.entries();

  /** `onDue` is called when the queue stops being empty. */
  constructor(table: SessionTable, onDue: () => void) {
    this.#table = table;
    this.#onDue = onDue;
  }

  get isEmpty(): boolean {
    return this.#queue.length === 0;
  }

  /** Queues a session that has expired on all members. Returns false if it needs no report. */
  add(summary: SessionSummary): boolean {
    if (!this.#isDue(summary.session, expiresAtMs(summary))) return false;
    if (this.#queue.push(summary) === 1) this.#onDue();
    return true;
  }

  /**
   * The next session to report. One that has changed since it was queued waits for another sweep.
   */
  take(): Expiry | undefined {
    for (let summary = this.#queue.pop(); summary; summary = this.#queue.pop()) {
      const { session } = summary;
      if (this.#table.get(session)?.changedAtMs === summary.changedAtMs)
        return this.#report(session);
    }
    return undefined;
  }

  /** Reports an expired session without waiting for the sweep, unless it was already reported. */
  takeEarly(id: SessionId, nowMs: Millis): Expiry | undefined {
    const session = this.#table.get(id);
    if (!session || lifetimeAt(session, nowMs) === "live") return undefined;
    return this.#isDue(id, expiresAtMs(session)) ? this.#report(id) : undefined;
  }

  /** Whether the table still holds a session whose expiry has been reported. */
  isReported(id: SessionId): boolean {
    const endMs = this.#reported.get(id);
    const session = endMs === undefined ? undefined : this.#table.get(id);
    return session !== undefined && expiresAtMs(session) <= (endMs as Millis);
  }

  #isDue(id: SessionId, endMs: Millis): boolean {
    if (endMs <= (this.#reported.get(id) ?? -1)) return false;
    const named = this.#table.get(id)?.named;
    return !!named && !named.has(CUTOFF) && !named.has(KEY_NAME) && !hasGenerations(named);
  }

  #report(session: SessionId): Expiry {
    const item = this.#table.toItem(session);
    assert(item?.kind === "state", "a session in the table has no copy", session);
    // Use a temporary copy: unpacking the table's own would evict a live session from the cache.
    const copy = new HeldSession(session, item.envelope, this.#table.digester);
    copy.applyState(item);
    const expiredAtMs = expiresAtMs(copy);
    this.#remember(session, expiredAtMs);
    return { session, createdAtMs: copy.createdAtMs, expiredAtMs, root: copy.shown };
  }

  #remember(session: SessionId, endMs: Millis): void {
    this.#reported.set(session, endMs);
    // Check two old entries for each new one, so that an oversized map shrinks again.
    for (let step = 0; step < 2 && this.#reported.size > REPORTED_MAX; step++) {
      const [id, itsEndMs] = this.#oldest.next().value as [SessionId, Millis];
      this.#reported.delete(id);
      if (this.#table.has(id)) this.#reported.set(id, itsEndMs);
    }
  }
}
