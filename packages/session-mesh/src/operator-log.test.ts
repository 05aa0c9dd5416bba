/** The line of a node that found no peer. */
import type { NodeId } from "@session-mesh/core";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { OperatorLog } from "./operator-log.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

interface Course {
  readonly isLeaving?: boolean;
  readonly hasMet?: boolean;
}

function linesOf(
  { isLeaving = false, hasMet = false }: Course,
  failures: readonly (readonly [string, string])[],
): string[] {
  const lines: string[] = [];
  const log = new OperatorLog("a", (line) => lines.push(line));
  log.lookForPeers(1_000, () => isLeaving);
  for (const [address, detail] of failures) {
    log.dialFailed(address, { code: "unreachable", detail });
  }
  if (hasMet) log.hear({ type: "link-opened", peer: "b" as NodeId, address: "ws://10.0.0.8:7946" });
  vi.advanceTimersByTime(999);
  expect(lines).toEqual([]);
  vi.advanceTimersByTime(60_000);
  return lines;
}

test("the log reports each unreachable seed once, with the reason on one line", () => {
  const lines = linesOf({}, [
    ["ws://10.0.0.6:7946", "connect ECONNREFUSED"],
    ["ws://10.0.0.7:7946", `alert\nnumber 116\u001b[2J${"x".repeat(5_000)}\n`],
  ]);
  expect(lines).toHaveLength(1);
  expect(lines[0]).toMatch(
    /^\[session-mesh\] a: .*6:7946: connect ECONNREFUSED; .*: alert number 116 \[2Jx+\)\. This node/,
  );
  expect(lines[0]?.length).toBeLessThan(600);
});

test("a node is not logged as alone when it met a peer, is leaving, or has no seeds", () => {
  const failures = [["ws://10.0.0.6:7946", "connect ECONNREFUSED"]] as const;
  expect(linesOf({ hasMet: true }, failures)).toEqual([]);
  expect(linesOf({ isLeaving: true }, failures)).toEqual([]);
  expect(linesOf({}, [])).toEqual([]);
});
