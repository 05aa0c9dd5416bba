/** Saves and logouts that a handler started. The response waits for them. */
import type { AckResult } from "../sessions/acks.js";

export class PendingWrites {
  readonly running: Set<Promise<unknown>> = new Set();
  degraded: AckResult | undefined;
  /** A logout or login that failed must not be answered as a success. */
  logoutError: unknown;

  add<T extends AckResult>(work: Promise<T>): Promise<T> {
    const tracked = work.then((result) => {
      if (result.degraded) this.degraded = result;
      return result;
    });
    this.running.add(tracked);
    const done = (): void => void this.running.delete(tracked);
    tracked.then(done, done);
    return tracked;
  }
}
