import { expect, test } from "vitest";
import { serviceMemoryBytes } from "./memory.js";

const MIB = 1_024 * 1_024;

test("doctor reads the memory of a stopped service from its unit", () => {
  const show = (max: string): string => `MainPID=0\nMemoryMin=0\nMemoryMax=${max}\nMemoryLow=0\n`;
  expect(serviceMemoryBytes(show(`${64 * MIB}`))).toBe(64 * MIB);
  expect(serviceMemoryBytes(`${show("infinity")}MemoryHigh=${32 * MIB}\n`)).toBe(32 * MIB);
  expect(serviceMemoryBytes(show("infinity"))).toBeGreaterThan(64 * MIB);
});
