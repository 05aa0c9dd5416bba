/**
 * The visualizer's page with twenty nodes and a thousand users who shop, as it is published: what each
 * frame costs its main thread, and whether its memory grows. Takes ten minutes.
 *
 * Frames do not come evenly even to a page that does next to nothing: that one is measured before and
 * after, to tell how much of a late frame is the machine's.
 */
import type { Browser, Page } from "playwright-core";
import { serveBuiltPage } from "../systems/visualizer/browser/built-page.js";
import { hasChromium, launchChromium } from "../systems/visualizer/browser/chromium.js";
import { type FrameCosts, measureFrames } from "./page-work.js";
import { atMost, informative, quantile, type Result } from "./result.js";

/** A run of the page's own (apps/visualizer/src/simulation/run-address.ts), from when all users are there. */
const RUN = "?nodes=20&seed=1#at=13000&deeds=2000users~1000";

/** When it is looked at, in minutes since the page was opened; the first and the last count for memory. */
const LOOKS_AT_MINUTES = [2, 6, 10];

const LOOK_MS = 10_000;

/** The least that makes a browser draw sixty times a second. */
const EMPTY_PAGE = `<canvas width="20" height="20"></canvas><script>
  const pen = document.querySelector("canvas").getContext("2d");
  const draw = (nowMs) => {
    pen.fillStyle = \`hsl(\${nowMs % 360} 50% 50%)\`;
    pen.fillRect(0, 0, 20, 20);
    requestAnimationFrame(draw);
  };
  requestAnimationFrame(draw);
</script>`;

/** All figures of this file. */
export async function visualizerBench(): Promise<Result[]> {
  if (!hasChromium) return [];
  const built = await serveBuiltPage();
  const browser = await launchChromium();
  try {
    const page = await browser.newPage({ viewport: { width: 1_440, height: 900 } });
    const before = await lookAtEmptyPage(browser, page);
    await page.goto(new URL(RUN, built.url).href);
    const results = await measure(browser, page);
    const after = await lookAtEmptyPage(browser, page);
    const floor: Result = informative({
      name: "visualizer: frame of an empty page, p95",
      unit: "ms",
      ours: quantile([before, after].flat(), 0.95),
      peer: { name: "a screen's", value: 1_000 / 60 },
    });
    return [...results, floor];
  } finally {
    await browser.close();
    await built.close();
  }
}

async function lookAtEmptyPage(browser: Browser, page: Page): Promise<readonly number[]> {
  await page.goto("about:blank");
  await page.setContent(EMPTY_PAGE);
  return (await measureFrames(browser, page, LOOK_MS)).lastedMs;
}

async function measure(browser: Browser, page: Page): Promise<Result[]> {
  const openedAtMs = performance.now();
  const heapsMb: number[] = [];
  const looks: FrameCosts[] = [];
  for (const minute of LOOKS_AT_MINUTES) {
    await page.waitForTimeout(openedAtMs + minute * 60_000 - performance.now());
    heapsMb.push(await heapMb(page));
    looks.push(await measureFrames(browser, page, LOOK_MS));
  }
  const limited = (name: string, unit: string, ours: number, limit: number): Result =>
    atMost({ name: `visualizer: ${name}`, unit, ours, peer: { name: "limit", value: limit } });
  const p95 = (costs: readonly number[]): number => quantile(costs, 0.95);
  const grownMb = (heapsMb.at(-1) ?? Number.NaN) - (heapsMb[0] ?? Number.NaN);
  return [
    limited("main thread, CPU a frame, p95", "ms", p95(looks.flatMap(({ workMs }) => workMs)), 8),
    limited("frame, p95", "ms", p95(looks.flatMap(({ lastedMs }) => lastedMs)), 20),
    limited("heap, minute 2 to 10", "MB", grownMb, 5),
  ];
}

/** What the page's main thread holds when all that nobody needs is gone. */
async function heapMb(page: Page): Promise<number> {
  const session = await page.context().newCDPSession(page);
  await session.send("HeapProfiler.collectGarbage");
  const { usedSize } = await session.send("Runtime.getHeapUsage");
  await session.detach();
  return usedSize / 1e6;
}
