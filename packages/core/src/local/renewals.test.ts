/** Which renewals are deferred, for how long, and which later changes override them. */
import { expect, test } from "vitest";
import type { Hlc } from "../ids.js";
import { sessionId } from "../model/node.suite.js";
import { isSuperseded, Renewals } from "./renewals.js";

const IDLE_MS = 400_000;
const ENDING = { idleMs: IDLE_MS, expiresAtMs: IDLE_MS, exactEndMs: IDLE_MS, endClock: 5 as Hlc };
const TOUCH = { usedAtMs: 0, end: undefined };

test.each([
  { since: "nothing", now: {}, expected: false },
  { since: "a peer's renewal of the same end", now: { exactEndMs: IDLE_MS + 1 }, expected: false },
  { since: "another idle time", now: { idleMs: IDLE_MS + 1 }, expected: true },
  { since: "an earlier end", now: { exactEndMs: IDLE_MS - 1 }, expected: true },
  { since: "an end that was set after the use", now: { endClock: 7 as Hlc }, expected: true },
])("M10: $since supersedes a waiting renewal: $expected", ({ now, expected }) => {
  const end = {
    idleMs: IDLE_MS,
    fromMs: IDLE_MS,
    toMs: IDLE_MS + 20_000,
    fields: new Map(),
    rank: 6 as Hlc,
  };
  expect(isSuperseded({ usedAtMs: 0, end }, { ...ENDING, ...now })).toBe(expected);
  expect(isSuperseded(TOUCH, { ...ENDING, ...now })).toBe(false);
});

test("P4: the renewal of a short idle time never waits", () => {
  const short = { ...ENDING, idleMs: 40_000 };
  expect(new Renewals().add(sessionId(0), TOUCH, short, 0)).toBe(false);
});

test.each([
  { usedAtMs: 18_000, waits: true },
  { usedAtMs: 18_001, waits: false },
])("P4: a renewal that is $usedAtMs ms overdue waits: $waits", ({ usedAtMs, waits }) => {
  const renewals = new Renewals();
  expect(renewals.add(sessionId(0), { ...TOUCH, usedAtMs }, ENDING, 0)).toBe(waits);
  expect([renewals.take(sessionId(0)) !== undefined, renewals.ids()]).toEqual([waits, []]);
});

test("P4: renewals are due after the first has waited, however many follow it", () => {
  const renewals = new Renewals();
  renewals.add(sessionId(0), TOUCH, ENDING, 10_000);
  renewals.add(sessionId(1), TOUCH, ENDING, 10_700);
  expect([10_700, 10_750].map((elapsedMs) => renewals.isDue(elapsedMs))).toEqual([false, true]);
});

test("at most 500 renewals wait", () => {
  const renewals = new Renewals();
  for (let n = 0; n < 1_000 && !renewals.isFull; n++) renewals.add(sessionId(n), TOUCH, ENDING, 0);
  expect(renewals.ids()).toHaveLength(500);
});
