/** Closes what a test opened. */
import { afterEach } from "vitest";

const closers: (() => unknown)[] = [];

/** Calls `close` after the running test. What was opened last is closed first. */
export function whenOver(close: () => unknown): void {
  closers.push(close);
}

afterEach(async () => {
  const errors: unknown[] = [];
  for (const close of closers.splice(0).reverse()) {
    try {
      await close();
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) throw errors[0];
});
