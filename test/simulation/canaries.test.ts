/** Every deliberate defect is caught, by a checker that it names, within the seeds that it allows. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { catchCanary, catchRow, type HealthyPools, startHealthyPools } from "./canaries/catch.js";
import { CANARIES } from "./canaries/list.js";
import { type Canary, patched } from "./canaries/patch.js";

const TIMEOUT_MS = 600_000;

const ROOT = new URL("../../", import.meta.url);

const LIKELY_SEEDS = JSON.parse(
  readFileSync(new URL("canaries/likely-seeds.json", import.meta.url), "utf8"),
) as Record<string, number>;

describe("canaries", () => {
  let healthy: HealthyPools;
  beforeAll(async () => {
    healthy = await startHealthyPools();
    return () => healthy[Symbol.asyncDispose]();
  }, TIMEOUT_MS);

  const lines: string[] = [];
  afterAll(() => console.info(lines.join("\n")));

  for (const canary of CANARIES) {
    test(`${canary.name} is caught: ${canary.says}`, { timeout: TIMEOUT_MS }, async () => {
      // The seed that caught it last usually still does, which saves the search.
      const likelySeed = LIKELY_SEEDS[canary.name] ?? 1;
      const caught = await catchCanary(canary, { healthy, threads: 1, likelySeed });
      lines.push(catchRow(caught));
      expect(caught.seed, caught.others.join("\n")).toBeDefined();
    });
  }
});

test.each(CANARIES)("the patch of $name applies to the current source", (canary) => {
  const files = new Set(canary.edits.map(({ file }) => file));
  for (const file of files) {
    const source = readFileSync(fileURLToPath(new URL(file, ROOT)), "utf8");
    expect(patched(source, file, canary)).not.toBe(source);
  }
});

describe("a patch", () => {
  const canary: Canary = {
    name: "tea",
    says: "tea for two",
    checkers: [],
    seedsMax: 1,
    edits: [{ file: "a.ts", find: "two", replace: "$&three" }],
  };

  test("replaces its text literally", () => {
    expect(patched("tea for two", "a.ts", canary)).toBe("tea for $&three");
    expect(patched("tea for two", "b.ts", canary)).toBe("tea for two");
  });

  test.each(["tea for one", "two for two"])(
    "is refused when its text does not occur exactly once in %j",
    (source) => {
      expect(() => patched(source, "a.ts", canary)).toThrow(
        /canary tea: its text occurs [02] times/,
      );
    },
  );
});
