/** The pause between a simulated user's clicks. */
import { availableParallelism, loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

const STRETCH_MAX = 4;

/**
 * Waits `ms`, and longer if the machine is overloaded. There, each step of a restart takes longer
 * too, so it meets as many requests. At a fixed rate, the users would slow the restart further.
 */
export function think(ms: number): Promise<void> {
  const [load = 0] = loadavg();
  return sleep(ms * Math.min(Math.max(load / availableParallelism(), 1), STRETCH_MAX));
}
