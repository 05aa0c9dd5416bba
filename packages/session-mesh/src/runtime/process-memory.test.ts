import { DEFAULT_LIMITS } from "@session-mesh/core";
import { expect, test } from "vitest";
import { defaultLimitsFor, limitsTooHighFor } from "./process-memory.js";

const MIB = 1_024 * 1_024;
const LARGE = { heapBytes: 4_096 * MIB, totalBytes: 16_384 * MIB };

test("a large process gets the full defaults", () => {
  expect(defaultLimitsFor(LARGE)).toEqual(DEFAULT_LIMITS);
});

test.each([
  ["heap", { ...LARGE, heapBytes: 300 * MIB }, [50, 150]],
  ["container", { ...LARGE, totalBytes: 400 * MIB }, [40, 100]],
])("a small %s lowers the defaults, and higher limits are reported", (_, memory, expected) => {
  const limits = defaultLimitsFor(memory);
  expect([limits.hotBytesMax / MIB, limits.sessionsBytesMax / MIB]).toEqual(expected);
  expect(limitsTooHighFor(memory, limits)).toEqual([]);
  expect(limitsTooHighFor(memory, { ...limits, hotBytesMax: 192 * MIB })).toEqual([
    expect.stringMatching(/`limits.hotBytesMax` is 192 MiB.*Lower it to \d+/),
  ]);
});
