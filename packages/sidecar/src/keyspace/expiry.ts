/**
 * Computes a key's expiry. In the session's metadata (its envelope), `idleMs` is the last TTL and
 * the field `x` is the expiry time; the latest write of each wins (M10). A key never outlives its
 * session. Core moves both values into the key's generation, if it has one.
 *
 * Renewing the same TTL adds a margin of one step, so that not every EXPIRE is replicated. With a
 * TTL of 100 s, a renewal stores an expiry in 105 s, and renewals in the next 5 s write nothing. A
 * Redis command that writes anyway stores the exact time.
 */
import type { Millis } from "session-mesh";
import { END_IDLE, EXACT_END, type LocalCommit, type SessionState } from "session-mesh/internal";
import type { Expiry } from "./key.js";

/** A step is this fraction of the time to live. */
const STEPS_PER_TTL = 20;

/** The largest such step. */
const STEP_MS_MAX: Millis = 60_000;

/**
 * The largest step of an app server's session: all that P4 allows for Tomcat's usual 30 minutes.
 * It blurs the last access time, so the jar's `LocalSession` has this bound too.
 */
const SESSION_STEP_MS_MAX: Millis = 90_000;

/** With an absolute expiry time, `idleMs` is kept if it exceeds the TTL by at most this factor. */
const SLACK = 1.1;

/** This node's copy of a session. */
export type Copy = SessionState;

/** The session metadata to commit for a new expiry. */
type ExpiryChange = Pick<LocalCommit, "idleMs" | "fields">;

/** Whether a copy is unexpired at `nowMs`, even if it has no content. */
export function isLive(copy: Copy, nowMs: Millis): boolean {
  const endMs = copy.exactEndMs;
  return copy.lifetime === "live" && (endMs === undefined || nowMs < endMs);
}

export interface ExpiryRequest {
  readonly expiry: Expiry;
  /** Whether the copy counts as alive. */
  readonly isLive: boolean;
  /** Whether something is written anyway. */
  readonly isWrite: boolean;
  readonly nowMs: Millis;
}

/** The change to the envelope of a copy or of a new session. Undefined if none is needed. */
export function expiryChange(
  copy: Copy | undefined,
  requested: ExpiryRequest,
): ExpiryChange | undefined {
  const { expiry, nowMs } = requested;
  const endMs = copy && requested.isLive ? copy.exactEndMs : undefined;
  if (expiry === "keep") return undefined;
  if (expiry === "never") {
    if (!copy || (endMs === undefined && requested.isLive)) return undefined;
    return noExpiry(copy.absoluteExpiresAtMs - nowMs);
  }
  const { atMs } = expiry;
  const ttlMs = Math.max(1, expiry.ttlMs);
  const stepMsMax = expiry.isAtLeast === true ? SESSION_STEP_MS_MAX : STEP_MS_MAX;
  const stepMs = Math.min(stepMsMax, Math.floor(ttlMs / STEPS_PER_TTL));
  // The session's last access is rounded separately, so the session can expire before the key.
  const isAlreadyCovered = copy?.idleMs === ttlMs && Math.min(endMs ?? 0, copy.expiresAtMs) >= atMs;
  if (expiry.isAtLeast === true)
    return isAlreadyCovered ? undefined : idleExpiryAt(atMs + stepMs, ttlMs);
  if (!copy || endMs === undefined) return expiryAt(atMs, ttlMs);
  if (endMs === atMs && copy.idleMs >= ttlMs && copy.idleMs <= ttlMs * SLACK) return undefined;
  if (!expiry.isRelative) {
    const isEnough = copy.idleMs >= ttlMs && copy.idleMs <= ttlMs * SLACK;
    return expiryAt(atMs, isEnough ? copy.idleMs : ttlMs);
  }
  if (copy.idleMs !== ttlMs || requested.isWrite) return expiryAt(atMs, ttlMs);
  return isAlreadyCovered ? undefined : expiryAt(atMs + stepMs, ttlMs);
}

/** Whether `expiry` only restarts the time to live that the copy has. */
export function isRenewal(copy: Copy | undefined, expiry: Expiry): boolean {
  if (typeof expiry !== "object" || copy?.exactEndMs === undefined) return false;
  return expiry.isRelative && expiry.ttlMs === copy.idleMs;
}

/** An explicit "never expires", which wins over an earlier time to live on another node. */
export function noExpiry(lifeMs: Millis): ExpiryChange {
  return expiryAt(0, Math.max(1, lifeMs));
}

/**
 * An expiry that records the idle timeout it was computed from. An app server's renewal does not
 * choose a timeout, as EXPIRE does, so its expiry must follow a concurrent change of the timeout.
 */
function idleExpiryAt(atMs: Millis, idleMs: Millis): ExpiryChange {
  const { fields } = expiryAt(atMs, idleMs);
  return { idleMs, fields: new Map(fields).set(END_IDLE, { join: "last", value: idleMs }) };
}

function expiryAt(atMs: Millis, ttlMs: Millis): ExpiryChange {
  return { idleMs: ttlMs, fields: new Map([[EXACT_END, { join: "last", value: atMs }]]) };
}
