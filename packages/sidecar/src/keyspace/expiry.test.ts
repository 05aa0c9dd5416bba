import { describe, expect, test } from "vitest";
import { type Copy, expiryChange } from "./expiry.js";
import type { End } from "./key.js";

const TTL_MS = 100_000;
const STEP_MS = 5_000;
const WRITTEN_AT_MS = 1_000_000;

/** A copy that was told to end then. */
function copyUntil(exactEndMs: number, expiresAtMs = exactEndMs): Copy {
  return {
    lifetime: "live",
    absoluteExpiresAtMs: 1e12,
    idleMs: TTL_MS,
    exactEndMs,
    expiresAtMs,
  } as Copy;
}

function changeAt(
  nowMs: number,
  copy: Copy,
  { isWrite, isAtLeast = false }: { isWrite: boolean; isAtLeast?: boolean },
): number | undefined {
  const expiry: End = { atMs: nowMs + TTL_MS, ttlMs: TTL_MS, isRelative: true, isAtLeast };
  const change = expiryChange(copy, { expiry, isLive: true, isWrite, nowMs });
  return change?.fields?.get("x")?.value as number | undefined;
}

describe("P4: key expiry", () => {
  test("a write sets the exact expiry, and the next use extends it by a step", () => {
    const copy = copyUntil(WRITTEN_AT_MS + TTL_MS);
    expect(changeAt(WRITTEN_AT_MS + 1, copy, { isWrite: true })).toBe(WRITTEN_AT_MS + 1 + TTL_MS);
    const moved = changeAt(WRITTEN_AT_MS + 1, copy, { isWrite: false }) ?? 0;
    expect(moved).toBe(WRITTEN_AT_MS + 1 + TTL_MS + STEP_MS);
    expect(changeAt(WRITTEN_AT_MS + 2, copyUntil(moved), { isWrite: false })).toBeUndefined();
  });

  test.each([true, false])(
    "a use renews a key whose envelope would expire too early (%s)",
    (isAtLeast) => {
      const copy = copyUntil(WRITTEN_AT_MS + TTL_MS + STEP_MS, WRITTEN_AT_MS + TTL_MS + 10);
      expect(changeAt(WRITTEN_AT_MS + 10, copy, { isWrite: false, isAtLeast })).toBeUndefined();
      expect(changeAt(WRITTEN_AT_MS + 11, copy, { isWrite: false, isAtLeast })).toBeDefined();
    },
  );

  test("a minimum time to live leaves the end alone for a step, with or without a write", () => {
    const first = changeAt(WRITTEN_AT_MS, copyUntil(WRITTEN_AT_MS), {
      isWrite: true,
      isAtLeast: true,
    });
    expect(first).toBe(WRITTEN_AT_MS + TTL_MS + STEP_MS);
    const copy = copyUntil(first ?? 0);
    for (const isWrite of [true, false]) {
      const use = { isWrite, isAtLeast: true };
      expect(changeAt(WRITTEN_AT_MS + STEP_MS, copy, use)).toBeUndefined();
      expect(changeAt(WRITTEN_AT_MS + STEP_MS + 1, copy, use)).toBe(
        WRITTEN_AT_MS + 1 + TTL_MS + 2 * STEP_MS,
      );
    }
  });
});
