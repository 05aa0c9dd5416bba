import { DEFAULT_LIMITS } from "@session-mesh/core";
import { expect, test } from "vitest";
import { defaultLimitsFor, limitsTooHighFor } from "./process-memory.js";

const MIB = 1_024 * 1_024;
const LARGE = { heapBytes: 16_384 * MIB, totalBytes: 65_536 * MIB };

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

test.each([
  ["heap", { ...LARGE, heapBytes: 300 * MIB }],
  ["container", { ...LARGE, totalBytes: 600 * MIB }],
])("a small %s lets fewer requests wait", (_, memory) => {
  const { ackWaitersMax, pullsMax, tokenWaitersMax } = defaultLimitsFor(memory);
  expect([ackWaitersMax, pullsMax, tokenWaitersMax]).toEqual([2_400, 1_200, 1_200]);
});
