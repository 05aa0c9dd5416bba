/**
 * How much a page's main thread works for each frame, from a trace of Chromium's. Work is CPU time, not
 * time that passed: other programs on the machine do not count.
 */
import type { Browser, Page } from "playwright-core";

/** A part of Chromium's trace format; times in microseconds. */
interface TraceEvent {
  readonly name: string;
  readonly ph: string;
  readonly pid: number;
  readonly tid: number;
  readonly ts: number;
  /** CPU time of a whole task. */
  readonly tdur?: number;
  readonly args: { readonly name?: string };
}

/** What each frame of a while cost, in milliseconds. */
export interface FrameCosts {
  /**
   * From the beginning of one frame to that of the next: passes with whatever else the machine does. Not
   * from end to end, where a frame would seem late that only has more to do than the one before.
   */
  readonly lastedMs: readonly number[];
  /** CPU time of the main thread. */
  readonly workMs: readonly number[];
}

const CATEGORIES = ["devtools.timeline", "disabled-by-default-devtools.timeline", "__metadata"];

/** Watches a page that draws all the time. */
export async function measureFrames(
  browser: Browser,
  page: Page,
  forMs: number,
): Promise<FrameCosts> {
  await browser.startTracing(page, { categories: CATEGORIES });
  await page.waitForTimeout(forMs);
  const trace = JSON.parse(String(await browser.stopTracing())) as {
    readonly traceEvents: readonly TraceEvent[];
  };
  return frameCosts(trace.traceEvents);
}

function frameCosts(events: readonly TraceEvent[]): FrameCosts {
  // Every frame of the page ends with one, however many callbacks it had.
  const commits = events.filter(({ name }) => name === "Commit");
  const thread = busiestOf(commits);
  const isOurs = ({ pid, tid }: TraceEvent): boolean => `${pid} ${tid}` === thread;
  const endedAt = commits.filter(isOurs).map(({ ts }) => ts);
  endedAt.sort((one, other) => one - other);
  const tasks = events.filter((event) => event.name === "RunTask" && isOurs(event));
  tasks.sort((one, other) => one.ts - other.ts);
  const workMs = endedAt.slice(1).map(() => 0);
  // The task that ends a frame is the one that makes all of it.
  const beganAt = [...endedAt];
  let frame = -1;
  for (const { ts, tdur = 0 } of tasks) {
    while ((endedAt[frame + 1] ?? Infinity) <= ts) frame += 1;
    if (frame + 1 < endedAt.length) beganAt[frame + 1] = ts;
    if (frame >= 0 && frame < workMs.length) workMs[frame] = (workMs[frame] ?? 0) + tdur / 1_000;
  }
  const lastedMs = beganAt.slice(1).map((ts, index) => (ts - (beganAt[index] ?? ts)) / 1_000);
  return { lastedMs, workMs };
}

/** The thread that has most of them: the page's, not that of a page before it. */
function busiestOf(events: readonly TraceEvent[]): string | undefined {
  const counts = new Map<string, number>();
  for (const { pid, tid } of events) {
    counts.set(`${pid} ${tid}`, (counts.get(`${pid} ${tid}`) ?? 0) + 1);
  }
  return [...counts].toSorted(([, one], [, other]) => other - one)[0]?.[0];
}
