/** A run is a function of its seed, with or without a trace. */
import { runSeed } from "@session-mesh/sim";
import { expect, test } from "vitest";

test("the same seed gives the same trace, another seed another", () => {
  const hashes = new Set<string>();
  for (let seed = 1; seed <= 8; seed++) {
    const [first, second] = [runSeed(seed), runSeed(seed)];
    expect(first.eventCount).toBeGreaterThan(100);
    expect(second).toEqual(first);
    hashes.add(first.hash);
  }
  expect(hashes.size).toBe(8);
});

test("reading the trace, or recording the run, changes nothing", () => {
  const lines: string[] = [];
  let recordedCount = 0;
  const log = (line: string): void => void lines.push(line);
  const read = runSeed(4, { log, record: () => (recordedCount += 1) });
  expect(lines.length).toBe(read.eventCount);
  expect(recordedCount).toBeGreaterThan(500);
  expect(read).toEqual(runSeed(4));
});
