import { expect, test } from "vitest";
import type { SessionId, WriterId } from "../../ids.js";
import { Arrivals, PAIRS_MAX } from "./arrivals.js";

const [A, B] = [1, 2] as [WriterId, WriterId];
const id = (name: string | number): SessionId => `session-${name}` as SessionId;

function arrivalsWithClock(): { arrivals: Arrivals; clock: { nowMs: number } } {
  const clock = { nowMs: 0 };
  return { arrivals: new Arrivals({ elapsedMs: () => clock.nowMs }), clock };
}

test("an author spreads in a session until its latest revision there has settled", () => {
  const { arrivals, clock } = arrivalsWithClock();
  for (const name of ["again", "once"]) arrivals.add(id(name), A);
  clock.nowMs = 10;
  arrivals.add(id("again"), A);
  arrivals.add(id("once"), B);
  arrivals.settle(10);
  expect(arrivals.isSpreadingIn(id("once"), A)).toBe(false);
  expect(arrivals.isSpreadingIn(id("once"), B)).toBe(true);
  expect(arrivals.isSpreadingIn(id("again"), A)).toBe(true);
});

test("P5: all authors spread in all sessions until a revision that found no space has settled", () => {
  const { arrivals, clock } = arrivalsWithClock();
  // Add extra pairs to be sure of an overflow, because a few of their hashes collide.
  for (let n = 0; n < PAIRS_MAX + 1_000; n++) arrivals.add(id(n), A);
  clock.nowMs = 10;
  arrivals.add(id("late"), B);
  arrivals.settle(10);
  expect(arrivals.isSpreadingIn(id("late"), B)).toBe(true);
  expect(arrivals.isSpreadingIn(id("never written"), B)).toBe(true);
  arrivals.settle(11);
  expect(arrivals.isSpreadingIn(id("late"), B)).toBe(false);
});
