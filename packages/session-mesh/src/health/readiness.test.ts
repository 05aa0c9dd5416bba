/** Tests each fact that readiness depends on. */
import type { ReplicaStatus } from "@session-mesh/core";
import { expect, test } from "vitest";
import { judgeReadiness, type ReadinessFacts } from "./readiness.js";

const SEED = "ws://10.0.0.6:7946";
const status = {
  hasJoined: false,
  members: [],
  refusals: [],
  isClockSafe: true,
  clockOffsetMs: 0,
  isDraining: false,
  filling: { isFilled: true, share: 1, graceLeftMs: 0 },
};
const peer = { isLinked: true } as ReplicaStatus["members"][number];
const fillingTo = (share: number, graceLeftMs: number) => ({
  ...status,
  filling: { isFilled: false, share, graceLeftMs },
});
const facts: ReadinessFacts = {
  isAlive: true,
  isLeaving: false,
  seeds: [SEED],
  requirePeers: false,
};
const refused = {
  address: SEED,
  code: "proof",
  detail: "it does not know the secret",
  byPeer: true,
} as const;

test("a node is ready once it has loaded its peers' sessions", () => {
  expect(judgeReadiness(status, facts)).toEqual({
    ready: true,
    reasons: [],
    filled: 1,
  });
});

test("a node that has met no peer is not ready, and reports for how long", () => {
  const reasons = ["no other node was reached yet; ready alone in 1 s at the latest"];
  expect(judgeReadiness(fillingTo(0, 999), facts)).toEqual({
    ready: false,
    reasons,
    message: expect.stringMatching(/^Not ready: no other node .* check `seeds`/),
    filled: 0,
  });
});

test("a node that is loading sessions is not ready, and reports its progress", () => {
  const judged = judgeReadiness({ ...fillingTo(0.456, 9_500), members: [peer] }, facts);
  expect(judged).toEqual({
    ready: false,
    filled: 0.456,
    message: expect.stringContaining("Wait for the transfer"),
    reasons: [
      "45 % of the sessions that the other nodes hold are here; " +
        "ready without the rest if none arrives for 10 s",
    ],
  });
});

test("a node that requires peers stays unready until it has one", () => {
  expect(judgeReadiness(status, { ...facts, requirePeers: true }).ready).toBe(false);
  const linked = { ...status, members: [peer] };
  expect(judgeReadiness(linked, { ...facts, requirePeers: true }).ready).toBe(true);
});

test("a seed that refuses keeps a node unready beyond the grace, and the reason says why", () => {
  const judged = judgeReadiness({ ...status, refusals: [refused] }, facts);
  expect(judged.message).toMatch(/Set the same `\w+` on all nodes/);
  expect(judged.reasons).toEqual([
    `seed ${SEED} refuses this node (proof): it does not know the secret`,
  ]);
});

test("a refusal from a non-seed, or after joining, does not affect readiness", () => {
  const elsewhere = { ...refused, address: "ws://10.0.0.7:1" };
  expect(judgeReadiness({ ...status, refusals: [elsewhere] }, facts).ready).toBe(true);
  expect(judgeReadiness({ ...status, hasJoined: true, refusals: [refused] }, facts).ready).toBe(
    true,
  );
});

test("leaving, an unsafe clock and a bug each make a node unready, and all are reported", () => {
  const judged = judgeReadiness(
    { ...status, hasJoined: true, isClockSafe: false, clockOffsetMs: -70_000.4 },
    { ...facts, isAlive: false, isLeaving: true },
  );
  expect(judged.reasons).toEqual([
    "the mesh met a bug of its own and stopped",
    "the node is leaving",
    "the clock is 70000 ms off the other nodes'",
  ]);
});
