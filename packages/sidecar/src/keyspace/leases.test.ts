/** The leases of several servers on one sidecar: each hears of its own, and none is forgotten. */
import type { Mesh, SessionId } from "session-mesh";
import { beforeEach, expect, test, vi } from "vitest";
import type { KeySession } from "./key-session.js";
import { Leases } from "./leases.js";

const IDLE_MS = 1_800_000;
const LEASES_MAX = 65_536;

let nowMs = 0;

beforeEach(() => {
  nowMs = 1;
  // A spy would record hundreds of thousands of calls.
  vi.stubGlobal("performance", { now: () => nowMs });
});

const COPY = { status: "held", contentVersion: "1", idleMs: IDLE_MS, expiresAtMs: 2 * IDLE_MS };

/** A live session. A change of any of `others` ends its lease too. */
function keyOf(session: string, ...others: string[]): KeySession {
  const validity = { untilMs: Infinity, sessions: [session, ...others] };
  return { session, copy: COPY, validity, nowMs: 0 } as unknown as KeySession;
}

/** A sidecar with two servers. Each has its number as client id and as port. */
function start() {
  let report = (_session: SessionId): void => {};
  let copy: object = COPY;
  const leases = new Leases({
    limits: { ackDeadlineMs: 100, suspectFloorMs: 1_000 },
    records: { get: () => copy, changes: { listen: (each: typeof report) => (report = each) } },
  } as unknown as Mesh);
  const signalled: number[] = [];
  const ended = (port: number) => leases.watch(port, port, () => signalled.push(port));
  for (const port of [1, 2]) ended(port);
  const change = (session: string | undefined, to: object = { status: "destroyed" }): void => {
    copy = to;
    report(session as SessionId);
  };
  const grant = (port: number, number: number, key = keyOf("s")) =>
    leases.grant(key, { port, number, previous: 0 });
  return { leases, signalled, ended, change, grant };
}

test("P3: a logout is signalled to its lease's server after another client has left", () => {
  const { leases, signalled, ended, change, grant } = start();
  grant(1, 7);
  leases.unwatch(2);
  expect(signalled).toEqual([2]);
  change("s");
  expect(signalled).toEqual([2, 1]);
  expect(ended(1)).toEqual([7]);
});

test("a server whose connection has closed gets no lease", () => {
  const { leases, grant } = start();
  leases.unwatch(1);
  expect(grant(1, 7)).toBe(0);
  expect(leases.extend(keyOf("s"), { port: 1, number: 7 })).toBe(0);
});

test("P3: another client cannot take over a server's port, or its ended leases", () => {
  const { leases, signalled, ended, change, grant } = start();
  grant(1, 7);
  expect(leases.watch(2, 1, () => {})).toBeUndefined();
  change("s");
  expect(signalled).toEqual([1]);
  expect(ended(1)).toEqual([7]);
});

test.each([
  { previous: 7, reported: [] },
  { previous: 6, reported: [7] },
])("P3: a server that gives up lease $previous hears of $reported", ({ previous, reported }) => {
  const { leases, ended, change, grant } = start();
  grant(1, 7);
  leases.endPrevious("s" as SessionId, { port: 1, number: 8, previous });
  change("s");
  expect(ended(1)).toEqual(reported);
});

test.each([
  { event: "a renewal", session: "s", copy: COPY, reported: [] },
  { event: "a write", session: "s", copy: { ...COPY, contentVersion: "2" }, reported: [7] },
  { event: "a logout", session: "s", copy: { ...COPY, status: "destroyed" }, reported: [7] },
  { event: "an earlier end", session: "s", copy: { ...COPY, exactEndMs: 5 }, reported: [7] },
  { event: "any change of a session that it rests on", session: "t", copy: COPY, reported: [7] },
  { event: "a change of the members", session: undefined, copy: COPY, reported: [7] },
  { event: "a change of another session", session: "u", copy: COPY, reported: [] },
])("P3, P5: $event ends the leases $reported", ({ session, copy, reported }) => {
  const { ended, change, grant } = start();
  grant(1, 7, keyOf("s", "t"));
  change(session, copy);
  expect(ended(1)).toEqual(reported);
});

test("P3: a lease that is still running survives the removal of expired ones", () => {
  const { ended, change, grant } = start();
  const durationMs = grant(1, 7);
  nowMs += durationMs - 1;
  grant(1, 8, keyOf("t"));
  change("s");
  expect(ended(1)).toEqual([7]);
});

test("P3: a lease that has run out is not reported, and cannot be extended", () => {
  const { leases, ended, change, grant } = start();
  nowMs += grant(1, 7);
  expect(leases.extend(keyOf("s"), { port: 1, number: 7 })).toBe(0);
  change("s");
  expect(ended(1)).toEqual([]);
});

test("P3: an extended lease is reported for as long as it was extended", () => {
  const { leases, ended, change, grant } = start();
  const durationMs = grant(1, 7);
  nowMs += durationMs - 1;
  expect(leases.extend(keyOf("s"), { port: 1, number: 6 })).toBe(0);
  expect(leases.extend(keyOf("s"), { port: 1, number: 7 })).toBe(durationMs);
  nowMs += durationMs - 1;
  change("s");
  expect(ended(1)).toEqual([7]);
});

test.each(["copy", "validity"])("a session without a %s is neither leased nor extended", (part) => {
  const { leases, grant } = start();
  const key = { ...keyOf("s"), [part]: undefined } as KeySession;
  expect(grant(1, 6, key)).toBe(0);
  grant(1, 7);
  expect(leases.extend(key, { port: 1, number: 7 })).toBe(0);
});

test("a refused lease leaves the server's earlier one in place", () => {
  const { ended, grant } = start();
  grant(1, 7);
  const outdated = { ...keyOf("s"), validity: { untilMs: 0, sessions: ["s"] } };
  expect(grant(1, 8, outdated as unknown as KeySession)).toBe(0);
  expect(ended(1)).toEqual([]);
});

test("at the bound, only sessions that have a lease get one, until leases run out", () => {
  const { grant } = start();
  for (let n = 0; n < LEASES_MAX; n++) grant(1, n, keyOf(`s${n}`));
  expect(grant(2, 1)).toBe(0);
  nowMs += grant(1, LEASES_MAX, keyOf("s0"));
  expect(grant(2, 1)).toBeGreaterThan(0);
});

test("a server that never fetches its ended leases gets no more", () => {
  const { ended, grant } = start();
  for (let n = 0; n <= LEASES_MAX; n++) grant(1, n);
  expect(grant(1, 0)).toBe(0);
  expect(ended(1)).toHaveLength(LEASES_MAX);
  expect(grant(1, 0)).toBeGreaterThan(0);
});

test("P4: a lease may outlast a renewal that is due", () => {
  const { grant } = start();
  const due = { ...keyOf("s"), copy: { ...COPY, exactEndMs: IDLE_MS } } as unknown as KeySession;
  expect(grant(1, 7, due)).toBeGreaterThan(0);
});

test("a session without an expiry time keeps its lease through a renewal", () => {
  const { ended, change, grant } = start();
  expect(grant(1, 7)).toBe(300_000);
  change("s", { ...COPY, expiresAtMs: 3 * IDLE_MS });
  expect(ended(1)).toEqual([]);
});

test("P3: a server trusts its sidecar for half of the time that peers wait for it", () => {
  expect(start().leases.trustMs).toBe(50);
});
