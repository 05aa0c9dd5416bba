import { DEFAULT_LIMITS } from "session-mesh";
import { defaultLimitsFor, processMemory } from "session-mesh/internal";
import { expect, test } from "vitest";
import { hotLimitsOf, memoryWarning } from "./memory.js";

const MIB = 1_024 * 1_024;

test("warns below 512 MiB, and not at the limit of the manifests", () => {
  expect(memoryWarning(256 * MIB)).toMatch(/only 256 MiB.*at least 512 MiB/);
  expect(memoryWarning(512_000_000)).toMatch(/only 488 MiB/);
  expect(memoryWarning(512 * MIB)).toBeUndefined();
});

test("lowers only the default of hotBytesMax, and keeps as many idle sessions as the library", () => {
  const idleHotBytes = DEFAULT_LIMITS.hotBytesMax / 64;
  const wideHotBytes = defaultLimitsFor(processMemory()).hotBytesMax - 16 * MIB;
  expect(hotLimitsOf({ limits: {} })).toEqual({
    hotBytesMax: 16 * MIB,
    idleHotBytes,
    wideHotBytes,
  });
  const limits = { hotBytesMax: 100 * MIB };
  expect(hotLimitsOf({ limits })).toEqual(limits);
});
