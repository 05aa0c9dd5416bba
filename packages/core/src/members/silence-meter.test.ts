/** When a link counts as silent. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { SilenceMeter } from "./silence-meter.js";

describe("the silence meter", () => {
  const BOUNDS = { intervalMs: 1_000, floorMs: 2_000 };

  function meterAfter(gapsMs: readonly number[]): { meter: SilenceMeter; nowMs: number } {
    const meter = new SilenceMeter(0, BOUNDS);
    let nowMs = 0;
    for (const gapMs of gapsMs) meter.hear((nowMs += gapMs));
    return { meter, nowMs };
  }

  test("a regular peer is suspected after an interval and the floor", () => {
    const { meter, nowMs } = meterAfter(Array.from({ length: 50 }, () => 1_000));
    expect(meter.isSilent(nowMs + 3_000)).toBe(false);
    expect(meter.isSilent(nowMs + 3_200)).toBe(true);
  });

  test("silence below the floor never counts, and beyond four floors always does", () => {
    const gap = fc.integer({ min: 0, max: 10_000 });
    fc.assert(
      fc.property(fc.array(gap, { maxLength: 50 }), (gapsMs) => {
        const { meter, nowMs } = meterAfter(gapsMs);
        expect(meter.isSilent(nowMs + 2_000)).toBe(false);
        expect(meter.isSilent(nowMs + 8_001)).toBe(true);
      }),
    );
  });

  test("an irregular peer is given more time than a regular one", () => {
    const irregular = Array.from({ length: 40 }, (_, i) => (i % 2 ? 600 : 2_500));
    const { meter, nowMs } = meterAfter(irregular);
    expect(meter.isSilent(nowMs + 4_500)).toBe(false);
  });

  test("a burst of frames does not shorten the timeout", () => {
    const burst = Array.from({ length: 1_000 }, () => 1);
    const { meter, nowMs } = meterAfter([...Array.from({ length: 20 }, () => 1_000), ...burst]);
    expect(meter.isSilent(nowMs + 2_900)).toBe(false);
  });

  test("a local stall neither counts as the peer's silence nor extends later timeouts", () => {
    const { meter, nowMs } = meterAfter(Array.from({ length: 50 }, () => 1_000));
    const afterMs = nowMs + 60_000;
    meter.discountStall(59_000, afterMs);
    expect(meter.isSilent(afterMs)).toBe(false);
    expect(meter.isSilent(afterMs + 3_200)).toBe(true);
    // Discounting a stall must not move the time of a frame that has just arrived into the future.
    meter.hear(afterMs);
    meter.discountStall(59_000, afterMs);
    expect(meter.isSilent(afterMs + 3_200)).toBe(true);
  });
});
