import { expect, test } from "vitest";
import type { SessionId, WriterId } from "../../ids.js";
import { RecentWriters, PAIRS_MAX } from "./recent-writers.js";

const [A, B] = [1, 2] as [WriterId, WriterId];
const id = (name: string | number): SessionId => `session-${name}` as SessionId;

function arrivalsWithClock(): { recentWriters: RecentWriters; clock: { nowMs: number } } {
  const clock = { nowMs: 0 };
  return { recentWriters: new RecentWriters({ elapsedMs: () => clock.nowMs }), clock };
}

test("an author spreads in a session until its latest revision there has settled", () => {
  const { recentWriters, clock } = arrivalsWithClock();
  for (const name of ["again", "once"]) recentWriters.add(id(name), A);
  clock.nowMs = 10;
  recentWriters.add(id("again"), A);
  recentWriters.add(id("once"), B);
  recentWriters.settle(10);
  expect(recentWriters.mayBeUnsharedIn(id("once"), A)).toBe(false);
  expect(recentWriters.mayBeUnsharedIn(id("once"), B)).toBe(true);
  expect(recentWriters.mayBeUnsharedIn(id("again"), A)).toBe(true);
});

test("P5: all authors spread in all sessions until a revision that found no space has settled", () => {
  const { recentWriters, clock } = arrivalsWithClock();
  // Add extra pairs to be sure of an overflow, because a few of their hashes collide.
  for (let n = 0; n < PAIRS_MAX + 1_000; n++) recentWriters.add(id(n), A);
  clock.nowMs = 10;
  recentWriters.add(id("late"), B);
  recentWriters.settle(10);
  expect(recentWriters.mayBeUnsharedIn(id("late"), B)).toBe(true);
  expect(recentWriters.mayBeUnsharedIn(id("never written"), B)).toBe(true);
  recentWriters.settle(11);
  expect(recentWriters.mayBeUnsharedIn(id("late"), B)).toBe(false);
});
