/**
 * A session lasts as long as its cookie, unless the app has set `absoluteMs`.
 *
 * A session's absolute end is fixed when it is created, but a login can set `maxAge` later, as
 * "remember me" does. So every session with a cookie is created for the longest life. One whose
 * cookie has no lifetime still ends after `limits.absoluteMs`, when a request next reads it.
 */
import type { Millis } from "@session-mesh/core";
import type { SessionContext } from "./session-context.js";

const DAY_MS: Millis = 86_400_000;

/** Browsers keep no cookie for longer (RFC 6265bis). */
export const COOKIE_LIFE_MS_MAX: Millis = 400 * DAY_MS;

interface FoundSession {
  readonly context: SessionContext;
  readonly id: string;
  readonly lifetimes: { readonly createdAtMs: Millis; readonly absoluteExpiresAtMs: Millis };
}

/** Expires a session that is too old for a cookie without a lifetime. Returns whether it did. */
export function expireIfOverdue(
  { context, id, lifetimes }: FoundSession,
  hasCookieLifetime: () => boolean,
): boolean {
  const { runtime, limits, lifeMsMax } = context;
  const { createdAtMs, absoluteExpiresAtMs } = lifetimes;
  const endMs = createdAtMs + limits.absoluteMs;
  if (lifeMsMax === limits.absoluteMs || runtime.clock.wallMs() < endMs) return false;
  // Any other lifetime was chosen by the app that created the session.
  const isByDefault = Math.abs(absoluteExpiresAtMs - createdAtMs - COOKIE_LIFE_MS_MAX) < DAY_MS;
  if (!isByDefault || hasCookieLifetime()) return false;
  return runtime.run((replica) => {
    // Only the cluster's time may end a session: this node's clock can be wrong.
    if (replica.nowMs() < endMs) return false;
    // Unlike a logout, this reaches the listeners of `onExpire`.
    replica.commit(context.nameOf(id), { operations: [], idleMs: 1 });
    return true;
  });
}
