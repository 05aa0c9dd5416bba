/**
 * Checks P5: on any node, users read what they wrote and never less than they read before, and their
 * writes follow both.
 */
import {
  beyond,
  type MemberState,
  type Millis,
  type SessionId,
  type VersionVector,
} from "@session-mesh/core";
import { type Jar, pairsOf } from "../users/jar.js";
import type { ClusterPort, Timeline, NodePort } from "../users/node-port.js";
import type { Excuses } from "./excuses.js";
import { meshMs } from "./expiry.js";

/** The outcomes of reads by users with earlier changes to wait for. */
export interface ReadYourWritesCounts {
  /** Everything was there. */
  whole: number;
  /** Something was missing, and the response was marked. */
  markedStale: number;
  /** How many requests waited for what their user had seen. */
  waits: number;
}

/** What a request found. */
export interface Visited {
  readonly run: NodePort;
  readonly session: SessionId;
  /** What the node holds now. */
  readonly held: VersionVector;
  /** The revisions in the request's version cookies. */
  readonly brought: VersionVector;
  /** What its user had seen when it was sent. */
  readonly seen: VersionVector;
  readonly hasSeenMore: boolean;
  readonly askedAtMs: Millis;
  readonly isMarked: boolean;
  readonly isNameShared: boolean;
  /** What the node found to be lost. */
  readonly lost: VersionVector;
}

/** Checks what users are shown. */
export class ReadYourWritesChecker {
  readonly counts: ReadYourWritesCounts = {
    whole: 0,
    markedStale: 0,
    waits: 0,
  };
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;
  readonly #excuses: Excuses;

  constructor(simulator: Timeline, cluster: ClusterPort, excuses: Excuses) {
    this.#simulator = simulator;
    this.#cluster = cluster;
    this.#excuses = excuses;
  }

  /** A user is shown a session. */
  read(jar: Jar, visited: Visited): void {
    if (visited.seen.length > 0) this.#simulator.checked("P5");
    const missing = beyond(visited.seen, visited.held);
    if (missing.length === 0) this.counts.whole += 1;
    else if (visited.isMarked) this.counts.markedStale += 1;
    else for (const [writer, rev] of pairsOf(missing)) this.#excuse(jar, visited, [writer, rev]);
  }

  /** A user's request commits on top of `held`, having read `read`. */
  write(
    jar: Jar,
    { run, session, held }: Pick<Visited, "run" | "session" | "held">,
    read: { readonly revisions: VersionVector; readonly expiresAtMs: Millis },
  ): void {
    const missing = beyond(read.revisions, held);
    if (missing.length === 0) return;
    const hasExpired = meshMs(run) >= read.expiresAtMs;
    if (this.#excuses.use("write: the copy that it read has expired since", hasExpired)) return;
    const isOwn = beyond(missing, jar.wrote).length < missing.length;
    const checker = isOwn ? "P5 monotonic writes" : "P5 writes follow reads";
    const detail = `${session}: a commit on top of ${held.join()} by who read ${missing.join()}`;
    this.#simulator.fail(checker, `on ${run.machine}: ${detail}`);
  }

  #excuse(jar: Jar, visited: Visited, [writer, rev]: ReturnType<typeof pairsOf>[number]): void {
    const { run, brought, lost, isNameShared, hasSeenMore, askedAtMs } = visited;
    const excuses = this.#excuses;
    const dot: VersionVector = [writer, rev];
    const has = (vector: VersionVector): boolean => beyond(dot, vector).length === 0;
    // A full jar names no revisions, so its user is not told when one of them is lost.
    const holders = hasSeenMore ? this.#holders(visited, dot) : undefined;
    const isOnNoMember = holders?.every((state) => state === "left" || state === "gone") === true;
    const isLost = has(lost) || has(jar.lost) || isOnNoMember;
    if (excuses.use("older read: no member has the write", isLost)) return;
    // That node can pass the write to a member just after the member has answered.
    const isGivenUp = holders?.includes("gone") === true;
    if (excuses.use("older read: a full jar, and a holder was given up", isGivenUp)) return;
    if (excuses.use("older read: two processes had one name", isNameShared)) return;
    if (has(brought)) this.#fail(jar, visited, `${writer}:${rev}, which was asked for`);
    if (jar.isReportedToHold(run, writer, rev)) {
      this.#fail(jar, visited, `${writer}:${rev}, which it was said to hold`);
    }
    const isNewcomer = jar.isShared(writer, rev);
    if (excuses.use("older read: the node was no member when the write was shared", isNewcomer))
      return;
    if (excuses.use("older read: a cookie has run out", jar.expiresAtMs <= askedAtMs)) return;
    this.#fail(jar, visited, `${writer}:${rev}, for which no cookie was set`);
  }

  /** The states in which the reading node sees the running processes that hold a revision. */
  #holders({ run, session }: Visited, dot: VersionVector): MemberState[] {
    const { members } = run.replica.status();
    return this.#cluster.runs().flatMap((other) => {
      const known = members.find(({ writer }) => writer === other.config.writer);
      if (other.isPaused) return [];
      const held = other.replica.describe(session)?.revisions ?? [];
      // A member is forgotten some time after it was given up.
      return beyond(dot, held).length === 0 ? [known?.state ?? "gone"] : [];
    });
  }

  #fail(jar: Jar, { run, session, held }: Visited, what: string): never {
    const isOwn = beyond(jar.wrote, held).length > 0;
    const checker = isOwn ? "P5 read your writes" : "P5 monotonic reads";
    return this.#simulator.fail(checker, `on ${run.machine}: ${session} lacks ${what}, unmarked`);
  }
}
