import { expect, test, vi } from "vitest";

const MIB = 1024 ** 2;

test.each([
  { heapMib: 4_096, totalMib: 16_384, size: 65_536 },
  { heapMib: 128, totalMib: 16_384, size: 8_192 },
  { heapMib: 4_096, totalMib: 512, size: 16_384 },
])("a cache has $size entries with $heapMib of $totalMib MiB", async (given) => {
  const memory = { heapBytes: given.heapMib * MIB, totalBytes: given.totalMib * MIB };
  vi.resetModules();
  vi.doMock("session-mesh/internal", () => ({ processMemory: () => memory }));
  const { cacheSize } = await import("./cache-sizes.js");
  expect(cacheSize(65_536)).toBe(given.size);
});
