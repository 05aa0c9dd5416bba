/**
 * The simulation in a browser: the same seeds give the same traces in Chromium as in Node, so that a
 * failing seed can be looked at where it can be seen.
 */
import { readFileSync } from "node:fs";
import { runSeed } from "@session-mesh/sim";
import { expect, test } from "vitest";
import { hasChromium, startChromium } from "./chromium.js";
import { bundleSimulation } from "../../../simulation/bundle.js";

/** Half a minute's worth, here and there. */
const SEEDS = Array.from({ length: 10 }, (_, i) => i + 1);

const TIMEOUT_MS = 300_000;

/** What a seed came to, as text. */
interface Outcome {
  readonly seed: number;
  readonly hash: string;
  readonly failure: string | undefined;
}

/** Runs seeds in a page that knows nothing but the bundle. */
async function inBrowser(seeds: readonly number[]): Promise<Outcome[]> {
  using bundle = await bundleSimulation({ isForBrowser: true });
  const page = await (await startChromium()).newPage();
  await page.addScriptTag({ content: readFileSync(bundle.path, "utf8") });
  return page.evaluate((all) => {
    const { simulation } = globalThis as unknown as { simulation: { runSeed: typeof runSeed } };
    return all.map((seed) => {
      const { hash, failure } = simulation.runSeed(seed);
      return { seed, hash, failure: failure?.detail };
    });
  }, seeds);
}

test.skipIf(!hasChromium)(
  "seeds give the same traces in Chromium as in Node",
  { timeout: TIMEOUT_MS },
  async () => {
    const here = SEEDS.map((seed) => {
      const { hash, failure } = runSeed(seed);
      return { seed, hash, failure: failure?.detail };
    });
    expect(await inBrowser(SEEDS)).toEqual(here);
  },
);
