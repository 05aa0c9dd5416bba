/** Which revisions some member may lack: what a user has to take along as a token (P5). */
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS } from "./config.js";
import type { Millis, NodeId, WriterId } from "./ids.js";
import { silentForMsMax } from "./membership/silence.js";
import { SessionDigester } from "./session/digests.js";
import { Session } from "./session/session.js";
import { createEnvelope, beginningOf, writerIn } from "./session/envelope.js";
import { type Hlc, HLC_ZERO } from "./hlc.js";
import { sessionId } from "./session/model/table.suite.js";
import { Sharing } from "./sharing.js";

const OWN = 1 as WriterId;
const B = 2 as WriterId;
const [b, c] = ["b", "c"] as NodeId[] as [NodeId, NodeId];

/** Six audits, and what a dead link may go unnoticed for. */
const SETTLED_MS: Millis = 6 * DEFAULT_LIMITS.auditIntervalMs + silentForMsMax(DEFAULT_LIMITS);

/** This node, and two members that are linked. */
function bench() {
  const world = { nowMs: 0, members: [b, c] as NodeId[] | undefined };
  const writers = new Map([[b, B]]);
  const met = new Set([B]);
  const acked = new Map<NodeId, number>();
  const trusted = new Set([b, c]);
  const sharing = new Sharing({
    writer: OWN,
    limits: DEFAULT_LIMITS,
    elapsedMs: () => world.nowMs,
    expectedMembers: () => world.members,
    isTrusted: (member) => trusted.has(member),
    writerOf: (member) => writers.get(member),
    hasMet: (writer) => met.has(writer),
    hasConfirmed: (member, seq) => (acked.get(member) ?? 0) >= seq,
  });
  sharing.linked(b);
  sharing.linked(c);
  const stamp = { hlc: HLC_ZERO, writer: OWN };
  const lives = { nowMs: 0, idleMs: 1_000, absoluteMs: 1_000 };
  const held = new Session(
    sessionId(1),
    createEnvelope({ ...lives, stamp }),
    new SessionDigester([7, 9]),
  );
  const unshared = (writer: WriterId) => sharing.unshared(held, [writer, 1]);
  return { world, writers, met, acked, trusted, sharing, held, unshared };
}

describe("P5: a token names", () => {
  test("an own revision until every member has confirmed it", () => {
    const { acked, held, unshared } = bench();
    held.pushedSeq = 5;
    acked.set(b, 5).set(c, 4);
    expect(unshared(OWN)).toEqual({ revisions: [OWN, 1], writer: OWN, seq: 5, isCut: false });
    acked.set(c, 5);
    expect(unshared(OWN).revisions).toEqual([]);
  });

  test("an own revision of a stand-in in the same way, which has a writer of its own", () => {
    const { acked, held, sharing } = bench();
    const since = 77 as Hlc;
    const author = writerIn(since, OWN);
    const lives = beginningOf({ since, nowMs: 0, idleMs: 1_000 }, undefined);
    held.advance({ ...held.envelope, unknown: lives, revisions: [author, 1] });
    held.pushedSeq = 5;
    acked.set(b, 5).set(c, 4);
    const named = { revisions: [author, 1], writer: author, seq: 5, isCut: false };
    expect(sharing.unshared(held, [author, 1])).toEqual(named);
    acked.set(c, 5);
    expect(sharing.unshared(held, [author, 1]).revisions).toEqual([]);
  });

  test("another's revision until audits have had time for it since it came, however old the links", () => {
    const { world, held, unshared } = bench();
    world.nowMs = SETTLED_MS * 10;
    held.heardAtMs = world.nowMs;
    expect(unshared(B).revisions).toEqual([B, 1]);
    world.nowMs += SETTLED_MS - 1;
    expect(unshared(B).revisions).toEqual([B, 1]);
    world.nowMs += 1;
    expect(unshared(B).revisions).toEqual([]);
  });

  test("it for longer where a member that may lack it was away, which is a cut", () => {
    const { world, trusted, sharing, unshared } = bench();
    sharing.unlinked(c);
    trusted.delete(c);
    world.nowMs = SETTLED_MS * 2;
    expect(unshared(B)).toMatchObject({ revisions: [B, 1], isCut: true });
    sharing.linked(c);
    trusted.add(c);
    expect(unshared(B)).toMatchObject({ revisions: [B, 1], isCut: false });
    world.nowMs += SETTLED_MS;
    expect(unshared(B).revisions).toEqual([]);
  });

  test("what a process wrote that was replaced, as long as members may be away since then", () => {
    const { world, writers, met, sharing, unshared } = bench();
    world.nowMs = DEFAULT_LIMITS.goneAfterMs * 2;
    writers.delete(b);
    met.delete(B);
    sharing.replaced(b, B);
    sharing.linked(b);
    sharing.unlinked(c);
    sharing.linked(c);
    expect(unshared(B).revisions).toEqual([B, 1]);
    world.nowMs += DEFAULT_LIMITS.goneAfterMs + SETTLED_MS + 1;
    sharing.linked(c);
    expect(unshared(B).revisions).toEqual([]);
  });

  test("everything as long as this node knows no members", () => {
    const { world, unshared } = bench();
    world.members = undefined;
    expect(unshared(B)).toMatchObject({ revisions: [B, 1], isCut: true });
  });
});
