/** One interface for the timers of Node and of browsers. */
import type { Millis } from "@session-mesh/core";

interface NodeTimer {
  unref?(): void;
}

/**
 * Runs `action` once after `delayMs`, and returns a function that cancels it. In Node, the timer
 * keeps the process alive only if `isAwaited` is set.
 */
export function after(
  delayMs: Millis,
  action: () => void,
  { isAwaited = false }: { readonly isAwaited?: boolean } = {},
): () => void {
  const timer = setTimeout(action, delayMs);
  if (!isAwaited) (timer as NodeTimer).unref?.();
  return () => clearTimeout(timer);
}

/** Where a node gets its time. */
export interface Clock {
  /** Since 1970. May jump. */
  wallMs(): Millis;
  /** Since any fixed moment. Never goes back. */
  elapsedMs(): Millis;
  readonly after: typeof after;
}

/** The machine's own clock. */
export const systemClock: Clock = {
  wallMs: () => Date.now(),
  elapsedMs: () => performance.now(),
  after,
};

/** Runs `action` after the I/O events that are pending now. */
export function soon(action: () => void): void {
  const { setImmediate } = globalThis as { setImmediate?: (action: () => void) => void };
  if (setImmediate) {
    setImmediate(action);
    return;
  }
  // Without `setImmediate`, a message to oneself is as quick. A timer would take 4 ms.
  const { port1, port2 } = new MessageChannel();
  const onmessage = (): void => {
    port1.close();
    action();
  };
  Object.assign(port1, { onmessage });
  port2.postMessage(undefined);
}
