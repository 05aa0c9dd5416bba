/** What the benchmarks store, and how they keep a number of operations in flight. */
import { readFileSync } from "node:fs";

/** The unit of /proc/PID/stat. */
export const MICROS_PER_TICK = 10_000;

/** A node packs a changed session, and computes its digest, about a second later. */
export const SETTLE_MS = 1_300;

/** About 280 bytes of JSON, as a shop's session has. */
export function sampleSession(): Record<string, unknown> {
  return {
    user: { id: 12_345, name: "Ada Lovelace", roles: ["admin", "editor"] },
    cart: {
      items: [
        { sku: "A-1", qty: 2 },
        { sku: "B-2", qty: 1 },
      ],
      total: 59.9,
    },
    csrf: "d2f1c0ffee00aa55",
    theme: "dark",
    views: 17,
    returnTo: "/account/orders/2026",
    flash: [],
    lastSeen: "2026-11-22T10:00:00Z",
  };
}

/** Runs `operation` `count` times with `inFlight` at once; how many were done in a second. */
export async function flatOut(
  inFlight: number,
  count: number,
  operation: (index: number) => Promise<unknown>,
): Promise<number> {
  let index = 0;
  const startedAtMs = performance.now();
  const lane = async (): Promise<void> => {
    while (index < count) await operation(index++);
  };
  await Promise.all(Array.from({ length: inFlight }, lane));
  return (index * 1000) / (performance.now() - startedAtMs);
}

/** The processor time that these processes or threads have used so far. NaN outside Linux. */
export function cpuMicrosOf(pids: readonly (number | string)[]): number {
  if (process.platform !== "linux") return Number.NaN;
  let ticks = 0;
  for (const pid of pids) {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
    ticks += Number(fields[11]) + Number(fields[12]);
  }
  return ticks * MICROS_PER_TICK;
}

/** Measures two things in turn, several times, so that noise hits both. */
export async function interleave<T>(
  rounds: number,
  ours: () => Promise<T>,
  peer: () => Promise<T>,
): Promise<{ ours: T[]; peer: T[] }> {
  const values: { ours: T[]; peer: T[] } = { ours: [], peer: [] };
  for (let round = 0; round < rounds; round++) {
    values.ours.push(await ours());
    values.peer.push(await peer());
  }
  return values;
}
