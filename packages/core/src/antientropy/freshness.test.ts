/** Waiting for what a reader has seen elsewhere: what ends a wait, and what does not. */
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS, type Limits } from "../config.js";
import type { SessionId, WriterId } from "../ids.js";
import type { FreshnessOutcome, Ticket } from "../runtime.js";
import type { VersionVector } from "../session-state.js";
import { versionOf } from "../session/envelope.js";
import { Freshness } from "./freshness.js";
import type { PullEnd } from "./puller.js";

const SESSION = "A".repeat(22) as SessionId;
const WRITER = 7 as WriterId;

/** Everyone linked has answered; a member that is not linked may hold it. */
const ANSWERED: PullEnd = { isComplete: true, isCertain: false };
const CERTAIN: PullEnd = { isComplete: true, isCertain: true };
const LATE: PullEnd = { isComplete: false, isCertain: false };

function bench(limits: Partial<Limits> = {}) {
  const settled = new Map<number, FreshnessOutcome>();
  const questions: ((end: PullEnd) => void)[] = [];
  const world = { heldRev: 0, mayReturn: false };
  const freshness = new Freshness({
    limits: { ...DEFAULT_LIMITS, ...limits },
    elapsedMs: () => 0,
    emit: () => {},
    settle: (ticket, outcome) => settled.set(ticket, outcome),
    scheduleDeadline: () => {},
    scheduleRetry: () => {},
    missing: (_session, wanted) => (versionOf(wanted, WRITER) > world.heldRev ? wanted : []),
    ask: (_session, ended) => questions.push(ended),
    askAgain: () => 0,
    mayReturn: () => world.mayReturn,
  });
  const wait = (ticket: number, rev: number): void => {
    const revisions: VersionVector = [WRITER, rev];
    freshness.wait(ticket as Ticket, SESSION, { revisions });
  };
  const arrive = (rev: number): void => {
    world.heldRev = rev;
    freshness.review(SESSION);
  };
  return { freshness, world, settled, questions, wait, arrive };
}

describe("P5: a wait for what was seen elsewhere", () => {
  test("ends when it is here, whatever brought it", () => {
    const { wait, arrive, settled } = bench();
    wait(1, 2);
    arrive(1);
    expect(settled.size).toBe(0);
    arrive(2);
    expect(settled.get(1)).toMatchObject({ status: "fresh", missing: [], lost: [] });
  });

  test("ends when everyone linked lacks it, and nobody else may be back in a moment", () => {
    const { wait, settled, questions } = bench();
    wait(1, 2);
    questions[0]?.(ANSWERED);
    expect(settled.get(1)).toMatchObject({ status: "stale", missing: [WRITER, 2], lost: [] });
  });

  test("goes on as long as somebody may be back in a moment, and asks him", () => {
    const { freshness, world, wait, arrive, settled, questions } = bench();
    world.mayReturn = true;
    wait(1, 2);
    questions[0]?.(ANSWERED);
    expect(settled.size).toBe(0);
    freshness.peerUp();
    expect(questions).toHaveLength(2);
    arrive(2);
    expect(settled.get(1)?.status).toBe("fresh");
  });

  test("goes on where somebody has not answered in time", () => {
    const { freshness, wait, settled, questions } = bench();
    wait(1, 2);
    questions[0]?.(LATE);
    expect(settled.size).toBe(0);
    freshness.fireDeadline(1 as Ticket);
    expect(settled.get(1)?.status).toBe("stale");
  });

  test("is not repeated for what every member lacks", () => {
    const { world, wait, settled, questions } = bench();
    world.mayReturn = true;
    wait(1, 2);
    questions[0]?.(CERTAIN);
    wait(2, 2);
    const lost = { lost: [WRITER, 2] };
    expect([settled.get(1), settled.get(2)]).toMatchObject([lost, { ...lost, status: "fresh" }]);
    expect(questions).toHaveLength(1);
  });

  test("shares a question that is under way with who wants no more, and with nobody else", () => {
    const { wait, settled, questions } = bench();
    wait(1, 2);
    wait(2, 1);
    expect(questions).toHaveLength(1);
    wait(3, 3);
    expect(questions).toHaveLength(2);
    questions[0]?.(ANSWERED);
    expect([...settled.keys()]).toEqual([1, 2]);
  });

  test("is refused beyond the limit, and the reader told what he misses", () => {
    const { wait, settled } = bench({ tokenWaitersMax: 1 });
    wait(1, 2);
    wait(2, 2);
    expect([...settled]).toMatchObject([[2, { status: "stale", missing: [WRITER, 2] }]]);
  });
});
