/**
 * Every commit of a run: its writer, its base and its content, so that what a node shows can be
 * derived once more from exactly the commits that it holds.
 *
 * The model costs about as much as the replica, so each seed models only a share of its sessions.
 */
import {
  beyond,
  dominates,
  type Hlc,
  type Millis,
  type SessionId,
  type ShellFields,
  type VersionVector,
  type WriterId,
} from "@session-mesh/core";
import type { NodePort } from "../users/node-port.js";
import { type Fact, ModelSession, type ModelView } from "./merge-model.js";

export interface Committed {
  readonly writer: WriterId;
  /** The writer's commit number in this session, starting at 1. */
  readonly rev: number;
  readonly hlc: Hlc;
  /** The revisions that its node held, including this one. */
  readonly past: VersionVector;
  /** The idle time that it set. */
  readonly idleMs: Millis | undefined;
  /** The fields of the envelope that it wrote. */
  readonly fields: ShellFields | undefined;
  /** Its facts; empty if the session is not modelled. */
  readonly facts: readonly Fact[];
  /** Whether the commit leaves its clock in the session. A commit that writes nothing does not. */
  readonly isClocked: boolean;
  /** The clock from which its node showed the session then, if that was a provisional session. */
  readonly since?: Hlc | undefined;
  /** Set if it created the session. Times are those of its node. */
  readonly birth?: Birth | undefined;
}

/** A commit, and the highest clock that its author has left in the session by then. */
interface Known extends Committed {
  readonly clock: number;
}

/** When a session began, and when it is over at the latest. */
export interface Birth {
  readonly createdAtMs: Millis;
  readonly absoluteExpiresAtMs: Millis;
}

interface Copy {
  model: ModelSession;
  have: VersionVector;
}

/** The commits to one session. */
class SessionHistory {
  readonly session: SessionId;
  isModelled: boolean;
  readonly #commits = new Map<WriterId, Known[]>();
  readonly #idleChanges: Committed[] = [];
  readonly #fieldChanges: Committed[] = [];
  readonly #births: Committed[] = [];
  readonly #copies = new Map<NodePort, Copy>();

  constructor(session: SessionId, isModelled: boolean) {
    this.session = session;
    this.isModelled = isModelled;
  }

  /** How often it was created. A node that could not reach the holder creates it again. */
  get births(): number {
    return this.#births.length;
  }

  /** Of the births in `revisions`, the earliest beginning and the earliest end. */
  birth(revisions: VersionVector): Birth | undefined {
    const isIn = ({ writer, rev }: Committed): boolean =>
      beyond([writer, rev], revisions).length === 0;
    const births = this.#births.flatMap((commit) => (isIn(commit) ? (commit.birth ?? []) : []));
    if (births.length === 0) return undefined;
    return {
      createdAtMs: Math.min(...births.map((each) => each.createdAtMs)),
      absoluteExpiresAtMs: Math.min(...births.map((each) => each.absoluteExpiresAtMs)),
    };
  }

  /** Whether any commit wrote fields of the envelope. */
  get hasFields(): boolean {
    return this.#fieldChanges.length > 0;
  }

  /** Returns false if the writer's numbers start again, because its node dropped the session. */
  add(commit: Committed): boolean {
    const before = this.#commits.get(commit.writer);
    if (commit.rev !== (before?.length ?? 0) + 1) return false;
    const clock = commit.isClocked ? commit.hlc : (before?.at(-1)?.clock ?? 0);
    const known = { ...commit, clock };
    if (before) before.push(known);
    else this.#commits.set(commit.writer, [known]);
    if (commit.idleMs !== undefined) this.#idleChanges.push(commit);
    if (commit.fields !== undefined) this.#fieldChanges.push(commit);
    if (commit.birth !== undefined) this.#births.push(commit);
    return true;
  }

  /** A commit in `revisions` that depends on a commit outside of them. */
  unfounded(revisions: VersionVector): Committed | undefined {
    return this.#lastOf(revisions).find(({ past }) => !dominates(revisions, past));
  }

  /** The highest clock that the commits in `revisions` have left. */
  hlcMax(revisions: VersionVector): number {
    return Math.max(0, ...this.#lastOf(revisions).map(({ clock }) => clock));
  }

  /** The idle time by the latest of the commits in `revisions` that set one (M10). */
  idleMs(revisions: VersionVector): Millis | undefined {
    let latest: Committed | undefined;
    for (const commit of this.#idleChanges) {
      const isIn = beyond([commit.writer, commit.rev], revisions).length === 0;
      if (isIn && isLater(commit, latest)) latest = commit;
    }
    return latest?.idleMs;
  }

  /** The value of a numeric field after the commits in `revisions`; undefined if none wrote it. */
  field(name: string, revisions: VersionVector): number | undefined {
    let winner: { readonly commit: Committed; readonly value: number } | undefined;
    for (const commit of this.#fieldChanges) {
      const field = commit.fields?.get(name);
      if (!field || typeof field.value !== "number") continue;
      if (beyond([commit.writer, commit.rev], revisions).length > 0) continue;
      const { value } = field;
      const order = {
        max: value - (winner?.value ?? value - 1),
        min: (winner?.value ?? value + 1) - value,
      };
      const isWinner =
        field.join === "max"
          ? order.max > 0
          : field.join === "min"
            ? order.min > 0
            : isLater(commit, winner?.commit);
      if (isWinner) winner = { commit, value };
    }
    return winner?.value;
  }

  /**
   * The view of a node that holds exactly the commits in `revisions`, counting only those from a
   * given clock on. Undefined if nothing is visible.
   */
  view(run: NodePort, revisions: VersionVector, since = 0): ModelView | undefined {
    return this.model(run, revisions).viewSince(since);
  }

  /** The facts of exactly these commits. The next call for this node changes the result. */
  model(run: NodePort, revisions: VersionVector): ModelSession {
    let copy = this.#copies.get(run);
    // A session that was dropped and fetched again may have fewer commits than before.
    if (!copy || !dominates(revisions, copy.have)) {
      copy = { model: new ModelSession(), have: [] };
      this.#copies.set(run, copy);
    }
    const news: Committed[] = [];
    for (let i = 0; i < revisions.length; i += 2) {
      const writer = revisions[i] as WriterId;
      const had = countOf(copy.have, writer);
      news.push(...(this.#commits.get(writer) ?? []).slice(had, revisions[i + 1]));
    }
    for (const { facts, hlc, writer, since: life = 0 } of news) {
      copy.model.add(facts, { hlc, writer, life });
    }
    copy.have = revisions;
    return copy.model;
  }

  #lastOf(revisions: VersionVector): Known[] {
    const last: Known[] = [];
    for (let i = 0; i < revisions.length; i += 2) {
      const commits = this.#commits.get(revisions[i] as WriterId);
      const commit = commits?.[(revisions[i + 1] as number) - 1];
      if (commit) last.push(commit);
    }
    return last;
  }
}

export class History {
  readonly #sessions = new Map<SessionId, SessionHistory>();

  /** A session is about to be created. */
  open(session: SessionId, isModelled: boolean): void {
    this.#sessions.set(session, new SessionHistory(session, isModelled));
  }

  of(session: SessionId): SessionHistory | undefined {
    return this.#sessions.get(session);
  }

  /** Records a commit. If its number was used before, the session is no longer modelled. */
  add(session: SessionId, commit: Committed): void {
    if (this.#sessions.get(session)?.add(commit) === false) this.drop(session);
  }

  /** Forgets a session. */
  drop(session: SessionId): void {
    this.#sessions.delete(session);
  }

  /** Forgets all sessions. */
  forget(): void {
    this.#sessions.clear();
  }
}

function isLater(commit: Committed, latest: Committed | undefined): boolean {
  if (!latest) return true;
  return commit.hlc > latest.hlc || (commit.hlc === latest.hlc && commit.writer > latest.writer);
}

function countOf(vector: VersionVector, writer: WriterId): number {
  for (let i = 0; i < vector.length; i += 2) {
    if (vector[i] === writer) return vector[i + 1] as number;
  }
  return 0;
}
