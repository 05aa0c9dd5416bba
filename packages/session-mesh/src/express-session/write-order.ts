/**
 * Answers the writes of one key in the order of their calls, as a connection to Redis does. A write
 * that changes nothing needs no acknowledgement, and would otherwise overtake the one before it.
 * koa-session then sets the earlier write's cookie after the response has left, which throws.
 */
export class WriteOrder {
  /** For each key with an unanswered write: resolves when its latest write has been answered. */
  readonly #latest = new Map<string, Promise<void>>();

  /**
   * Runs `write` at once. Its result or error waits for the earlier writes of these keys. A
   * `callback` is answered one tick later than a promise.
   */
  run(keys: readonly string[], write: Write, callback: unknown): void | Promise<void> {
    const earlier = keys.flatMap((key) => this.#latest.get(key) ?? []);
    const result = earlier.length === 0 ? write() : after(earlier, write);
    if (!result) return;
    const answered = new Promise<void>((resolve) => {
      const finish = (): void => {
        for (const key of keys) if (this.#latest.get(key) === answered) this.#latest.delete(key);
        resolve();
      };
      const onSettled = typeof callback === "function" ? () => process.nextTick(finish) : finish;
      result.then(onSettled, onSettled);
    });
    for (const key of keys) this.#latest.set(key, answered);
    return result;
  }
}

type Write = () => void | Promise<void>;

async function after(earlier: readonly Promise<void>[], write: Write): Promise<void> {
  try {
    await write();
  } finally {
    await Promise.all(earlier);
  }
}
