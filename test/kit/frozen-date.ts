/** For exact lifetimes on a machine of any speed. Timers go on running. */
import { vi } from "vitest";
import { whenOver } from "./cleanup.js";

/** Stops `Date.now()` until `thaw` or the end of the test. */
export function freezeDate(): { advance(ms: number): void; thaw(): void } {
  let nowMs = Date.now();
  const spy = vi.spyOn(Date, "now").mockImplementation(() => nowMs);
  const thaw = (): void => spy.mockRestore();
  whenOver(thaw);
  return { advance: (ms) => void (nowMs += ms), thaw };
}
