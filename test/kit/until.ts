/** Waiting for what another process, socket or timer brings about. */
import { setTimeout as sleep } from "node:timers/promises";

/** Long enough for a machine that is busy with other tests. */
const TIMEOUT_MS = 30_000;
const PAUSE_MS_MAX = 25;

type Falsy = false | 0 | "" | null | undefined;

export type Look<T> = () => T | Falsy | Promise<T | Falsy>;

/**
 * Resolves to the first truthy result of `look`; what `look` throws ends the wait. `what` completes
 * "waited until". To retry an `expect`, use `vi.waitFor`, which reports the last difference.
 */
export async function until<T>(what: string, look: Look<T>, timeoutMs = TIMEOUT_MS): Promise<T> {
  const endMs = performance.now() + timeoutMs;
  for (let pauseMs = 1; ; pauseMs = Math.min(pauseMs + 1, PAUSE_MS_MAX)) {
    const isLastLook = performance.now() > endMs;
    const result = await look();
    if (result) return result;
    if (isLastLook) throw new Error(`Timed out after ${timeoutMs} ms waiting until ${what}.`);
    await sleep(pauseMs);
  }
}
