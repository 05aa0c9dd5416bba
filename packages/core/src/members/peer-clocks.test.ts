/** The cluster's clock. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { NodeId } from "../ids.js";
import { ClockReadings, PeerClocks } from "./peer-clocks.js";

describe("peer clocks", () => {
  const LEAD = fc.oneof(
    fc.integer({ min: -3, max: 3 }),
    fc.double({ min: -1e6, max: 1e6, noNaN: true }),
  );

  test("the median and the slowest clock are computed from the current peers only", () => {
    const puts = fc.array(fc.tuple(fc.nat(12), fc.option(LEAD, { nil: undefined })));
    const property = fc.property(puts, LEAD, (changes, ownMs) => {
      const clocks = new PeerClocks("n5" as NodeId);
      const leads = new Map<number, number | undefined>();
      for (const [peer, leadMs] of changes) {
        clocks.put(`n${peer}` as NodeId, leadMs, false);
        leads.set(peer, leadMs);
      }
      const known = [...leads.values()].filter((leadMs) => leadMs !== undefined);
      const sorted = [0, ...known.map((leadMs) => leadMs - ownMs)].sort((a, b) => a - b);
      const [low, high] = [sorted.length - 1, sorted.length].map((twice) => sorted[twice >> 1]);
      expect([low, high].map((ms = 0) => Math.round(ms) + 0)).toContain(clocks.offsetMs(ownMs));
      expect(clocks.aheadMs(ownMs)).toBeCloseTo(-(sorted[0] ?? 0));
    });
    fc.assert(property, { numRuns: 1_000 });
  });

  test("two nodes both use the clock of the older one", () => {
    const elder = new PeerClocks("b" as NodeId);
    const younger = new PeerClocks("a" as NodeId);
    elder.put("a" as NodeId, 180_000, false);
    younger.put("b" as NodeId, -180_000, true);
    expect([elder.offsetMs(0), younger.offsetMs(0)]).toEqual([0, -180_000]);
    younger.put("b" as NodeId, undefined, true);
    expect(younger.offsetMs(0)).toBe(0);
  });

  test("four nodes whose clocks split evenly follow the side with the lowest name", () => {
    const leads = { a: 0, b: 180_000, c: 1, d: 180_001 };
    const times = Object.entries(leads).map(([self, ownMs]) => {
      const clocks = new PeerClocks(self as NodeId);
      for (const [peer, leadMs] of Object.entries(leads)) {
        if (peer !== self) clocks.put(peer as NodeId, leadMs, true);
      }
      return ownMs + clocks.offsetMs(ownMs);
    });
    expect(times).toEqual([1, 1, 1, 1]);
  });
});

describe("the readings of a peer's clock", () => {
  /** The estimates after heartbeats that were sent and that arrived at these times. */
  const estimates = (...beats: [sentMs: number, arrivedMs: number][]): number[] => {
    const readings = new ClockReadings(1_000);
    return beats.map(([sentMs, arrivedMs]) => readings.add(sentMs, arrivedMs));
  };

  test("heartbeats that a partition held back do not turn the time back", () => {
    const backlog = estimates([0, 0], [1_000, 5_000], [2_000, 5_001], [3_000, 5_020]);
    expect(backlog).toEqual([0, 0, 0, 0]);
  });

  test("a clock that was set back a little is followed from its second heartbeat on", () => {
    expect(estimates([0, 0], [400, 1_000], [1_400, 2_000])).toEqual([0, 0, -600]);
  });

  test("a clock that leaps is followed at once, in both directions", () => {
    expect(estimates([0, 0], [61_000, 1_000], [2_000, 2_000])).toEqual([0, 60_000, 0]);
  });
});
