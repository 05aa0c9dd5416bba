/** Which change a reply waits for, when several writes share one wait. */
import type { AckResult } from "session-mesh";
import type { SessionRecords } from "session-mesh/internal";
import { expect, test } from "vitest";
import { Acknowledgements } from "./acknowledgements.js";

const CONFIRMED: AckResult = { acks: 1, degraded: false };
const DEGRADED: AckResult = { acks: 0, degraded: true };

/** `settled` is what the node knows without a wait. `awaited` lists the changes that it waits for. */
function start(settled?: AckResult, isAlone = false) {
  const awaited: number[] = [];
  const records: Partial<SessionRecords> = {
    isAlone,
    settledAcks: () => settled,
    awaitAcks: async ({ seq }) => (awaited.push(seq), settled ?? CONFIRMED),
  };
  return { awaited, acknowledgements: new Acknowledgements(records as SessionRecords, 1) };
}

test("P1: the writes of one iteration wait for the latest, and a later write waits anew", async () => {
  const { awaited, acknowledgements } = start();
  const outcomes = await Promise.all([1, 3, 2].map(async (seq) => acknowledgements.of(seq)));
  expect(outcomes).toEqual([CONFIRMED, CONFIRMED, CONFIRMED]);
  await acknowledgements.of(4);
  expect(awaited).toEqual([3, 4]);
});

test.each([
  { when: "it is confirmed", settled: CONFIRMED, isAlone: false },
  { when: "the node has no peers", settled: DEGRADED, isAlone: true },
])("a write is answered in the same iteration if $when", ({ settled, isAlone }) => {
  expect(start(settled, isAlone).acknowledgements.of(1)).toBe(settled);
});

test("a write is sent to a late peer before it is answered as degraded", async () => {
  const { awaited, acknowledgements } = start(DEGRADED);
  expect([await acknowledgements.of(1), awaited]).toEqual([DEGRADED, [1]]);
});
