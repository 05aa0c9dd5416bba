/** When a stored session was last used, and when it ends. */
import { hlcToMillis, KEY_NAME, type Millis, type SessionState } from "@session-mesh/core";

/** A sidecar's key ends at an exact time, which can be before the rounded end of its session. */
export function endOf(copy: SessionState): Millis {
  return Math.min(copy.expiresAtMs, copy.exactEndMs ?? Infinity);
}

/** Whether a request would find the session. */
export function isLiveAt(copy: SessionState, nowMs: Millis): boolean {
  return copy.lifetime === "live" && !copy.isDeleted && nowMs < endOf(copy);
}

/** The earliest and the latest time at which the last use can have been. */
export function lastUseOf(copy: SessionState, nowMs: Millis): [Millis, Millis] {
  const [fromMs, toMs] = copy.fields.has(KEY_NAME) ? useOfKey(copy) : useOfSession(copy);
  const earliestMs = Math.min(nowMs, fromMs);
  return [Math.floor(earliestMs), Math.ceil(Math.min(nowMs, Math.max(earliestMs, toMs)))];
}

function useOfSession({ clock, lastUseMs: [fromMs, toMs] }: SessionState): [Millis, Millis] {
  return [Math.max(hlcToMillis(clock), fromMs), toMs];
}

/**
 * A key's renewal is a write, which is left out while the stored end is late enough. Any write of a
 * Redis client is a use. Tomcat also writes without a request, and then keeps the end.
 */
function useOfKey(copy: SessionState): [Millis, Millis] {
  const { exactEndMs = Infinity, absoluteExpiresAtMs, idleMs } = copy;
  const toMs = exactEndMs < absoluteExpiresAtMs ? exactEndMs - idleMs : Infinity;
  if (copy.hasGenerations) return [hlcToMillis(copy.clock), toMs];
  return [Math.max(copy.createdAtMs, Math.min(hlcToMillis(copy.endClock), toMs)), toMs];
}
