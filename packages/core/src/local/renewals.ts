/**
 * Renewals of the idle time that wait, so that those of one second share a push and a write to each
 * disk (the benchmark `tomcat`). Reads on this node see them at once.
 *
 * A crash forgets them. So a renewal waits only if its session would then end at most 5 % early (P4).
 */
import { type Hlc, hlcAfter, type Millis, type SessionId } from "../ids.js";
import type { ShellFields } from "../messages.js";

/** How long renewals gather. The next tick then commits them. */
const GATHER_MS: Millis = 750;

/** So many are committed without waiting for more, which keeps that pause short. */
const RENEWALS_MAX = 500;

/** The share of its idle time by which a crash may shorten a session. */
const EARLY_SHARE_MAX = 0.05;

/** Further uses rely on a renewal while it waits, for at most this long. */
const RELIED_ON_MS: Millis = 2_000;

/** A node's idea of the cluster's time lags by the delay of a heartbeat. This much is allowed for. */
const CLOCK_LAG_MS: Millis = 1_000;

/**
 * A renewal ranks above the end that it renews, and otherwise just before its use. No response waits
 * for it, so only the clocks order a peer's later change after it (M10).
 */
export function renewalRankOf(usedAtMs: Millis, { idleMs, endClock }: Ending): Hlc {
  return hlcAfter(usedAtMs - Math.min(CLOCK_LAG_MS, idleMs * EARLY_SHARE_MAX), endClock);
}

/** For how long a renewal may be overdue and still wait. It is 0 for idle times up to 40 s. */
export function renewalSlackMs(idleMs: Millis): Millis {
  return Math.max(0, idleMs * EARLY_SHARE_MAX - RELIED_ON_MS);
}

/** When a session ends, by what has been committed. */
interface Ending {
  readonly idleMs: Millis;
  readonly expiresAtMs: Millis;
  readonly exactEndMs: Millis | undefined;
  readonly endClock: Hlc;
}

/** How a use moves a session's exact end. */
export interface RenewedEnd {
  readonly idleMs: Millis;
  readonly fromMs: Millis;
  readonly toMs: Millis;
  readonly fields: ShellFields;
  /** The clock of those fields, whenever they are committed. */
  readonly rank: Hlc;
}

export interface Renewal {
  readonly usedAtMs: Millis;
  /** Without this, it is a touch. */
  readonly end: RenewedEnd | undefined;
}

/** Whether a change that has arrived since the use decides the end. */
export function isSuperseded({ end }: Renewal, now: Ending): boolean {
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

  /** Returns false if the renewal must not wait. */
  add(id: SessionId, renewal: Renewal, now: Ending, elapsedMs: Millis): boolean {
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
    return elapsedMs - this.#sinceMs >= GATHER_MS;
  }
}
