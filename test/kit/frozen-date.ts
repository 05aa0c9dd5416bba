/** For exact lifetimes on a machine of any speed. Timers go on running. */
import { vi } from "vitest";

/** Stops `Date.now()` until `thaw` or the end of the test. */
export function freezeDate(): { advance(ms: number): void; thaw(): void } {
  let nowMs = Date.now();
  const spy = vi.spyOn(Date, "now").mockImplementation(() => nowMs);
  return { advance: (ms) => void (nowMs += ms), thaw: () => spy.mockRestore() };
}
