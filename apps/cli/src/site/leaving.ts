/** Whether the sidecars are still needed after each Tomcat has its own Manager back. No I/O. */
import type { Leaving } from "./steps/disconnect.js";

/**
 * One idle timeout after the last host has left, a plain Tomcat would have lost the remaining sessions
 * too. `seconds` is the time until then, and infinite for sessions without a timeout.
 */
export function remainderOf(
  hosts: readonly Leaving[],
): { left: number; seconds: number } | undefined {
  const running = hosts.filter(({ counts }) => counts.length > 0);
  const counts = running.flatMap((each) => each.counts).filter(({ left }) => left > 0);
  if (counts.length === 0) return undefined;
  const idleSeconds = Math.max(...counts.map((each) => each.idleSeconds || Infinity));
  const seconds = idleSeconds - Math.min(...running.map(({ passedSeconds }) => passedSeconds));
  return seconds > 0 ? { left: Math.max(...counts.map(({ left }) => left)), seconds } : undefined;
}
