/** A deliberate defect is caught, by a checker that it names, within the seeds that it allows. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  catchCanary,
  catchRow,
  type HealthyPools,
  startHealthyPools,
} from "../../simulation/canaries/catch.js";
import { CANARIES } from "../../simulation/canaries/list.js";

const LIKELY_SEEDS = JSON.parse(
  readFileSync(new URL("../../simulation/canaries/likely-seeds.json", import.meta.url), "utf8"),
) as Record<string, number>;

describe("canaries", () => {
  let healthy: HealthyPools;
  beforeAll(async () => {
    healthy = await startHealthyPools();
    return () => healthy[Symbol.asyncDispose]();
  });

  const lines: string[] = [];
  const found: Record<string, number | undefined> = {};
  afterAll(() => {
    console.info(lines.join("\n"));
    const folder = process.env["TEST_RESULTS"];
    if (!folder) return;
    writeFileSync(join(folder, "likely-seeds.json"), `${JSON.stringify(found, undefined, 2)}\n`);
  });

  for (const canary of CANARIES) {
    test(`${canary.name} is caught: ${canary.says}`, async () => {
      // The seed that caught it last usually still does, which saves the search.
      const likelySeed = LIKELY_SEEDS[canary.name] ?? 1;
      const caught = await catchCanary(canary, { healthy, threads: 1, likelySeed });
      found[canary.name] = caught.seed;
      lines.push(catchRow(caught));
      expect(caught.seed, caught.others.join("\n")).toBeDefined();
    });
  }
});
