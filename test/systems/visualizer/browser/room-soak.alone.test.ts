/**
 * A room in which people come and go: half a minute in `.ci/run rest`, or longer by hand:
 *
 *   ROOM_SOAK_MINUTES=10 npx vitest run test/systems/visualizer/browser/room-soak.alone.test.ts
 *
 * It tells what was done and measured. `SESSION_MESH_FUZZ_SEED` does the same again, as far as a browser lets it.
 */
import { describe, expect, test } from "vitest";
import { IS_EXHAUSTIVE } from "../../../kit/runner/repetition.js";
import { hasChromium } from "./chromium.js";
import { AT_FIRST, soakRoom, TABS_MAX } from "./room-soak.js";
import { startVisit } from "./visit.js";
import { FUZZ_SEED } from "../../../kit/fuzz/seeds.js";

const { ROOM_SOAK_MINUTES = "0.5" } = process.env;
const forMs = Number(ROOM_SOAK_MINUTES) * 60_000;
const seed = FUZZ_SEED;
const TIMEOUT_MS = forMs + 400_000;

/**
 * Whoever left should leave nothing behind. What a page shows has functions too, and more or less is
 * shown. Each visitor who is not forgotten adds dozens.
 */
const FUNCTIONS_MORE_MAX = { page: 100, worker: 20 };

/** For code that was compiled meanwhile, and in the page its past, which ends (history.ts). */
const GROWTH_BYTES_MAX = { page: 10_000_000, worker: 4_000_000 };

/** This adds only soak time to room.test.ts. */
const isWanted = IS_EXHAUSTIVE || "ROOM_SOAK_MINUTES" in process.env;

describe.runIf(hasChromium && isWanted)("a room of many visitors", { timeout: TIMEOUT_MS }, () => {
  test(`leaves no error, no leak and no divergence (seed ${seed})`, async () => {
    const { browser, url } = await startVisit();
    const context = await browser.newContext({ viewport: { width: 1_280, height: 900 } });
    const remains = await soakRoom(context, { url, seed, forMs });
    const { done, complaints, copies, heaps, connections } = remains;
    console.log(JSON.stringify({ done, heaps, connections, holds: copies[0]?.[0] }));
    expect(complaints).toEqual([]);
    expect(copies).toEqual(Array(TABS_MAX).fill(Array(TABS_MAX).fill(copies[0]?.[0])));
    expect(copies[0]?.[0]).toContain(AT_FIRST);
    expect(connections).toBe(0);
    for (const place of ["page", "worker"] as const) {
      const { before, after } = heaps;
      const grown = after[place].functions - before[place].functions;
      expect(grown, `functions more in the ${place}`).toBeLessThan(FUNCTIONS_MORE_MAX[place]);
      expect(after[place].bytes - before[place].bytes).toBeLessThan(GROWTH_BYTES_MAX[place]);
    }
  });
});
