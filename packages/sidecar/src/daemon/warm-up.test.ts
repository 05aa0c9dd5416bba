/** The warm-up runs the real path of a write, and ends when it is no longer needed. */
import { expect, test } from "vitest";
import { WARM_UP_SESSIONS, warmUp } from "./warm-up.js";

test("the warm-up stores every one of its sessions", async () => {
  expect(await warmUp(() => true)).toBe(WARM_UP_SESSIONS);
});

test.each([0, 1, 500])(
  "the warm-up stops once it is not needed, after %i checks",
  async (count) => {
    let left = count;
    expect(await warmUp(() => left-- > 0)).toBeLessThanOrEqual(Math.max(0, count - 1));
  },
);
