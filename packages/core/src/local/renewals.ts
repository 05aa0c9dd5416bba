/**
 * Defers renewals of the idle time, so that those of one second share a push and a disk write
 * (bench: tomcat). Reads on this node see them at once.
 *
 * A crash loses deferred renewals. So one is deferred only if losing it would make its session
 * expire at most 5 % of its idle time early.
 */
import { type Hlc, hlcAfter, type Millis, type SessionId } from "../ids.js";
import type { ShellFields } from "../messages.js";

/** How long renewals are collected before the next tick commits them. */
const BATCH_DELAY_MS: Millis = 750;

/** A batch of this many renewals is committed at once, so that no batch blocks for long. */
const RENEWALS_MAX = 500;

/** The share of its idle time by which a crash may shorten a session. */
const EARLY_SHARE_MAX = 0.05;

/**
 * The longest that a renewal is assumed to wait for its commit. It counts as time that a crash can
 * lose (`EARLY_SHARE_MAX`).
 */
const DEFERRAL_MS_MAX: Millis = 2_000;

/**
 * The allowance for this node's estimate of the cluster's time, which lags by the network delay.
 */
const CLOCK_LAG_MS: Millis = 1_000;

/**
 * The logical clock with which a renewal is written: slightly before the session's use, but after
 * the write of the expiry that it extends. If a peer changes the expiry later, that change then
 * wins, even if the peer's clock lags.
 */
export function renewalClockOf(usedAtMs: Millis, { idleMs, endClock }: CommittedExpiry): Hlc {
  return hlcAfter(usedAtMs - Math.min(CLOCK_LAG_MS, idleMs * EARLY_SHARE_MAX), endClock);
}

/**
 * By how much a renewal may extend the expiry and still be deferred. 0 for idle times up to 40 s.
 */
export function renewalSlackMs(idleMs: Millis): Millis {
  return Math.max(0, idleMs * EARLY_SHARE_MAX - DEFERRAL_MS_MAX);
}

/** A session's committed expiry, without deferred renewals. */
interface CommittedExpiry {
  readonly idleMs: Millis;
  readonly expiresAtMs: Millis;
  readonly exactEndMs: Millis | undefined;
  readonly endClock: Hlc;
}

/** The change that a renewal makes to a key's exact expiry time. */
export interface RenewedExpiry {
  readonly idleMs: Millis;
  readonly fromMs: Millis;
  readonly toMs: Millis;
  readonly fields: ShellFields;
  /** The clock with which `fields` are written, however late they are committed. */
  readonly rank: Hlc;
}

export interface Renewal {
  readonly usedAtMs: Millis;
  /** The new exact expiry. Undefined if the renewal only updates the time of last use. */
  readonly end: RenewedExpiry | undefined;
}

/** Whether the expiry or idle time has changed since the renewal, and that change wins over it. */
export function isSuperseded({ end }: Renewal, now: CommittedExpiry): boolean {
  if (!end) return false;
  const { exactEndMs = 0 } = now;
  return now.idleMs !== end.idleMs || exactEndMs < end.fromMs || now.endClock > end.rank;
}

export class Renewals {
  readonly #waiting = new Map<SessionId, Renewal>();
  #sinceMs: Millis = 0;

  of(id: SessionId): Renewal | undefined {
    return this.#waiting.get(id);
  }

  /** Defers a renewal. Returns false if it must be committed now instead. */
  add(id: SessionId, renewal: Renewal, now: CommittedExpiry, elapsedMs: Millis): boolean {
    const { usedAtMs } = renewal;
    const { idleMs } = now;
    const slackMs = renewalSlackMs(idleMs);
    const overdueMs = usedAtMs + idleMs - Math.min(now.expiresAtMs, now.exactEndMs ?? Infinity);
    if (slackMs === 0 || overdueMs > slackMs) return false;
    if (this.#waiting.size === 0) this.#sinceMs = elapsedMs;
    this.#waiting.set(id, renewal);
    return true;
  }

  take(id: SessionId): Renewal | undefined {
    const renewal = this.#waiting.get(id);
    this.#waiting.delete(id);
    return renewal;
  }

  ids(): SessionId[] {
    return [...this.#waiting.keys()];
  }

  get isFull(): boolean {
    return this.#waiting.size >= RENEWALS_MAX;
  }

  isDue(elapsedMs: Millis): boolean {
    return elapsedMs - this.#sinceMs >= BATCH_DELAY_MS;
  }
}
