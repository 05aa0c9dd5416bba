/** What the commands conclude from a Tomcat's users and health checks. */
import type { Millis } from "session-mesh";
import type { Traffic } from "session-mesh/internal";

/** A server, as far as these rules go. */
type Checked = Traffic & { readonly checks?: "regular" | "stopped" | undefined };

/** How many health checks make most load balancers take a server out, or back in. */
export const FAILURES = 3;

const MARGIN_MS: Millis = 2_000;

/** The defaults suit checks every two seconds. A busy machine measures a little more. */
const USUAL_INTERVAL_MS: Millis = 2_334;

/** The jar lengthens its notice up to this interval too. */
const INTERVAL_MS_MAX: Millis = 31_000;

/** The default of `pause`. */
export const PAUSE_SECONDS = 6;

export function trafficOf(facts: Traffic): Traffic {
  const { checkIntervalMs, isNoticeShort, usersFrom, idleMs, hasManyUsers } = facts;
  return { checkIntervalMs, isNoticeShort, usersFrom, idleMs, hasManyUsers };
}

/** How long a balancer with slow checks needs to notice a change. 0 for the usual interval. */
export function slowNoticeMs(intervalMs: Millis = 0): Millis {
  if (intervalMs <= USUAL_INTERVAL_MS) return 0;
  return FAILURES * Math.min(intervalMs, INTERVAL_MS_MAX) + MARGIN_MS;
}

/** The wait for the balancer to take a host back. Measure the intervals before the host restarts. */
export function pauseSecondsOf(
  setting: number | undefined,
  intervalsMs: readonly (Millis | undefined)[],
): number {
  const seconds = intervalsMs.map((each) => Math.round(slowNoticeMs(each) / 1_000));
  return setting ?? Math.max(PAUSE_SECONDS, ...seconds);
}

/** Whether health checks arrive. The interval is known two checks before they count as regular. */
export function hasChecks(server: Checked): boolean {
  return server.checks === "regular" || server.checkIntervalMs !== undefined;
}
