/** Waiting for what another process, socket or timer brings about. */
import { setTimeout as sleep } from "node:timers/promises";

export const MINUTES = 60_000;

/** Long enough for a machine that is busy with other tests. */
const TIMEOUT_MS = 30_000;

/** Looks take processor time from what is awaited, so a long wait has longer pauses. */
const PAUSE_SHARE = 1 / 20;
const PAUSE_MS_MIN = 4;
const PAUSE_MS_MAX = 250;

type Falsy = false | 0 | "" | null | undefined;

export type Look<T> = () => T | Falsy | Promise<T | Falsy>;

/**
 * Resolves to the first truthy result of `look`; what `look` throws ends the wait. `what` completes
 * "waited until". To retry an `expect`, use `vi.waitFor`, which reports the last difference.
 */
export async function until<T>(
  what: string,
  look: Look<T>,
  timeoutMs: number = TIMEOUT_MS,
): Promise<T> {
  const startMs = performance.now();
  for (;;) {
    const waitedMs = performance.now() - startMs;
    const result = await look();
    if (result) return result;
    if (waitedMs > timeoutMs) {
      throw new Error(`Timed out after ${timeoutMs} ms waiting until ${what}.`);
    }
    await sleep(Math.min(PAUSE_MS_MIN + waitedMs * PAUSE_SHARE, PAUSE_MS_MAX));
  }
}
