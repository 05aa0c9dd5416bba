import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { PauseDetector } from "./pauses.js";
import { after } from "./timers.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function start(mayDoze: boolean) {
  let pausedMs = 0;
  const elapsedMs = () => Date.now() + pausedMs;
  const detector = new PauseDetector({ wallMs: elapsedMs, elapsedMs, after }, mayDoze);
  const delays: number[] = [];
  detector.watch((lateMs) => void delays.push(lateMs));
  return {
    detector,
    delays,
    pause: (ms: number) => void (pausedMs += ms),
    /** Sends 200 requests a second. Returns how many had to wait. */
    serve: (ms: number) =>
      Array.from({ length: ms / 5 }).filter(() => {
        vi.advanceTimersByTime(5);
        return detector.mayHavePaused();
      }).length,
  };
}

test.each([
  { mayDoze: false, checkCount: 40 },
  { mayDoze: true, checkCount: 2 },
])("an idle node checks $checkCount times a second, and reports no delay", (each) => {
  const { delays } = start(each.mayDoze);
  vi.advanceTimersByTime(1_000);
  delays.length = 0;
  vi.advanceTimersByTime(1_000);
  expect(delays).toEqual(Array.from({ length: each.checkCount }, () => 0));
});

test("P3: a request waits in the second after a pause, whenever that falls into a doze", () => {
  for (let beforeMs = 2_000; beforeMs < 2_500; beforeMs += 20) {
    for (const busyMs of [0, 500, 900]) {
      const { detector, pause, serve } = start(true);
      vi.advanceTimersByTime(beforeMs);
      pause(60);
      expect(serve(busyMs)).toBe(busyMs / 5);
      expect(detector.mayHavePaused()).toBe(true);
      detector.stop();
    }
  }
});

test("a dozing node that gets busy stops holding requests, and still notices a pause", () => {
  const { pause, serve } = start(true);
  vi.advanceTimersByTime(3_000);
  serve(2_000);
  expect(serve(2_000)).toBe(0);
  pause(60);
  expect(serve(500)).toBe(100);
});
