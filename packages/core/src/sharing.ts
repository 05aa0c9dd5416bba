/**
 * Which revisions of a session some member may lack: what a user takes along as a token, for he may
 * land there next (P5).
 *
 * A member holds an own revision when it has acknowledged it, and everything that it wrote itself.
 * What other writers pushed to it cannot be seen from here; it counts as held once it was here for
 * some audits' time and the member was linked meanwhile, since every node audits in that time; the last
 * part of it does not count, since a link may be dead before it is known to be. What a process wrote
 * that is gone is held by all once every member that was away then is back or gone, too.
 *
 * Not here: waiting for what is lacking (antientropy/freshness.ts).
 */
import type { Limits } from "./config.js";
import type { Millis, NodeId, WriterId } from "./ids.js";
import type { VersionVector } from "./session-state.js";
import { silentForMsMax } from "./membership/silence.js";
import type { Session } from "./session/session.js";
import { authorIn, processOf } from "./session/envelope.js";

/** What every node has made up for after this many of its own periodic audits. */
const AUDITS_TO_SETTLE = 6;

/** What sharing needs of its replica. */
export interface SharingPort {
  readonly writer: WriterId;
  readonly limits: Limits;
  elapsedMs(): Millis;
  /** Members neither left nor gone; undefined while this node does not know them. */
  expectedMembers(): readonly NodeId[] | undefined;
  isTrusted(member: NodeId): boolean;
  writerOf(member: NodeId): WriterId | undefined;
  /** Whether any member, in whatever state, is the process of that writer. */
  hasMet(writer: WriterId): boolean;
  /** Whether `member` has confirmed this node's change of that number. */
  hasConfirmed(member: NodeId, seq: number): boolean;
}

/** What some member may lack. */
export interface Unshared {
  readonly revisions: VersionVector;
  /** The writer that this node is in that session. */
  readonly writer: WriterId;
  /** The last own change to the session, whose acknowledgement by all makes the own revision shared. */
  readonly seq: number;
  /** A member that may lack something is doubted or cannot be reached now. */
  readonly isCut: boolean;
}

interface LinkTime {
  readonly upAtMs: Millis;
  downAtMs: Millis | undefined;
}

/** Decides who may lack what. */
export class Sharing {
  readonly #port: SharingPort;
  readonly #links = new Map<NodeId, LinkTime>();
  /** Writers of processes that were replaced, and when: their last writes may be half spread. */
  readonly #formerWriters = new Map<WriterId, Millis>();
  readonly #startedAtMs: Millis;

  constructor(port: SharingPort) {
    this.#port = port;
    this.#startedAtMs = port.elapsedMs();
  }

  /** A link to `member` came up. */
  linked(member: NodeId): void {
    this.#links.set(member, { upAtMs: this.#port.elapsedMs(), downAtMs: undefined });
  }

  unlinked(member: NodeId): void {
    const times = this.#links.get(member);
    if (times) times.downAtMs = this.#port.elapsedMs();
  }

  /** The member is another process now, or is remembered no more. */
  replaced(member: NodeId, former: WriterId): void {
    this.#links.delete(member);
    this.#formerWriters.set(former, this.#port.elapsedMs());
    for (const [writer, atMs] of this.#formerWriters) {
      if (!this.#isHalfSpread(atMs)) this.#formerWriters.delete(writer);
    }
  }

  /** Which of `revisions` some member may lack; all of them as long as no member is known. */
  unshared(held: Session | undefined, revisions: VersionVector): Unshared {
    const writer = held ? authorIn(held.envelope, this.#port.writer) : this.#port.writer;
    const own = { writer, seq: held?.pushedSeq ?? 0 };
    if (!held) return { revisions: [], ...own, isCut: false };
    const members = this.#port.expectedMembers();
    if (!members) return { revisions, ...own, isCut: true };
    const lacking: number[] = [];
    let isCut = false;
    for (let i = 0; i < revisions.length; i += 2) {
      const writer = revisions[i] as WriterId;
      const lackers = this.#lackers(held, writer, members);
      if (lackers.length === 0) continue;
      lacking.push(writer, revisions[i + 1] as number);
      isCut ||= !lackers.every((member) => this.#port.isTrusted(member));
    }
    return { revisions: lacking, ...own, isCut };
  }

  get #settlingMs(): Millis {
    const { limits } = this.#port;
    return AUDITS_TO_SETTLE * limits.auditIntervalMs + silentForMsMax(limits);
  }

  /** Whether a member that is still expected may lack what a process wrote that ended at `endedAtMs`. */
  #isHalfSpread(endedAtMs: Millis): boolean {
    const spreadingMs = this.#port.limits.goneAfterMs + this.#settlingMs;
    return this.#port.elapsedMs() - endedAtMs <= spreadingMs;
  }

  #lackers(held: Session, by: WriterId, members: readonly NodeId[]): readonly NodeId[] {
    const writer = processOf(held.envelope, by, (each) => this.#isProcess(each));
    if (writer === this.#port.writer) {
      return members.filter((member) => {
        const isAcked = this.#port.hasConfirmed(member, held.pushedSeq);
        return !isAcked && !this.#isSettled(member, held.changedAtMs);
      });
    }
    const author = members.find((member) => this.#port.writerOf(member) === writer);
    // A writer that this process has never met may have ended the moment before it started.
    const endedAtMs = this.#formerWriters.get(writer) ?? this.#startedAtMs;
    const isRecent = this.#port.hasMet(writer) || this.#isHalfSpread(endedAtMs);
    if (author === undefined && !isRecent) return [];
    return members.filter((member) => {
      return member !== author && !this.#isSettled(member, held.heardAtMs);
    });
  }

  #isProcess(writer: WriterId): boolean {
    const { writer: own } = this.#port;
    return writer === own || this.#port.hasMet(writer) || this.#formerWriters.has(writer);
  }

  /** Whether `member` was linked for long enough since `sinceMs` to have made up for anything. */
  #isSettled(member: NodeId, sinceMs: Millis): boolean {
    const times = this.#links.get(member);
    if (!times) return false;
    const untilMs = times.downAtMs ?? this.#port.elapsedMs();
    return untilMs - Math.max(times.upAtMs, sinceMs) >= this.#settlingMs;
  }
}
