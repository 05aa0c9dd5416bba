/** What an operator reads of peers that sessions do not reach. */
import type { EventBody, MemberState, NodeId, SessionId } from "@session-mesh/core";
import { expect, test } from "vitest";
import { PeerTroubleLog } from "./operator-log.js";

const peer = "b" as NodeId;
const MINUTE = 60_000;

function bench(): {
  lines: string[];
  hear: (event: EventBody) => void;
  wait: (ms: number) => void;
} {
  const lines: string[] = [];
  let nowMs = 0;
  const log = new PeerTroubleLog(
    (line) => lines.push(line),
    () => nowMs,
  );
  return { lines, hear: (event) => log.hear(event), wait: (ms) => void (nowMs += ms) };
}

const became = (to: MemberState): EventBody => ({
  type: "member-changed",
  member: peer,
  to,
  from: "alive",
  incarnation: 1,
  draining: false,
  reason: "",
});

test("an unresponsive peer is logged once, and so is its return", () => {
  const { lines, hear } = bench();
  for (const state of ["suspect", "down", "down", "alive", "alive"] as const) hear(became(state));
  expect(lines).toEqual([
    "b does not respond. Start it again or check the network. It gets all changes when it is back. " +
      "(SM_NODE_DOWN)",
    "b is back.",
  ]);
});

test("a peer that leaves is not logged as a problem", () => {
  const { lines, hear } = bench();
  for (const state of ["left", "gone", "alive"] as const) hear(became(state));
  expect(lines).toEqual([]);
});

test("a flapping link is logged again after ten minutes", () => {
  const { lines, hear, wait } = bench();
  for (let minute = 0; minute < 11; minute++, wait(MINUTE)) {
    hear(became("down"));
    hear(became("alive"));
  }
  expect(lines.filter((line) => line.includes("does not respond"))).toHaveLength(2);
  expect(lines.filter((line) => line === "b is back.")).toHaveLength(2);
});

test("other failures to replicate to a peer are logged with their remedy", () => {
  const { lines, hear } = bench();
  hear({ type: "peer-behind", peer, isBehind: true, changes: 12 });
  hear({ type: "peer-behind", peer, isBehind: false, changes: 0 });
  hear({ type: "frame-rejected", peer, reason: "x".repeat(500) });
  hear({ type: "update-refused", peer, session: "s" as SessionId, reason: "no envelope" });
  expect(lines).toHaveLength(4);
  expect(lines[0]).toMatch(/none of 12 changes.*Check its log, its load and the network/);
  expect(lines[1]).toBe("b accepts changes again.");
  expect(lines[2]).toMatch(/\(x{120}\).*run the same version on both nodes/);
  expect(lines[3]).toMatch(/\(no envelope\).*Run the same version on all nodes/);
});
