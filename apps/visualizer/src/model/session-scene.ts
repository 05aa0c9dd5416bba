/**
 * Derives each node's copy of every session from events: fingerprints, writes and merges.
 *
 * Records are copied on their first change after a checkpoint, so a checkpoint costs only what
 * changes after it.
 */
import type { EventBody, Millis } from "@session-mesh/core";
import type { Compared, FoundCopies } from "./fact.js";
import {
  type Copy,
  fingerhashOf,
  isCopyKnown,
  isInTransit,
  isLive,
  type NodeViewModel,
  type ViewModel,
  type SessionViewModel,
} from "./view-model.js";

/** How many writes, and merges, a session shows; older ones are forgotten. */
const HISTORY_MAX = 24;

/** How long an ended session stays visible. Without a limit, they would outnumber live ones. */
const OVER_SHOWN_MS: Millis = 8_000;

/** The interval between sweeps for ended sessions. */
const SWEEP_MS: Millis = 5_000;

interface SessionRecord extends SessionViewModel {
  readonly copies: Map<string, Copy>;
  isDiverged: boolean;
  changedAtMs: Millis;
  writes: SessionViewModel["writes"];
  merges: SessionViewModel["merges"];
  /** The nodes that were asked for their copy, and had another one. */
  unequal?: readonly string[];
  /** After an expiry on one node, the others will follow. */
  end?: SessionViewModel["end"];
  isRecreated?: boolean;
  agreed?: NonNullable<SessionViewModel["agreed"]>;
  /** The checkpoint after which this copy of the record was made. */
  readonly epoch: object;
}

/** Whether a session must stay in the view model after its end. */
export type IsKept = (id: string) => boolean;

type Former = ReadonlyMap<string, Copy>;

/** A checkpoint of all sessions. */
export interface SavedSessions {
  readonly records: ReadonlyMap<string, SessionRecord>;
  readonly diverged: ReadonlyMap<string, Millis>;
  readonly former: ReadonlyMap<string, Former>;
  readonly guessed: ReadonlySet<string>;
}

export class SessionScene {
  #records = new Map<string, SessionRecord>();
  #diverged = new Map<string, Millis>();
  /** Unique, even among scenes that were restored from the same checkpoint. */
  #epoch: object = {};
  #sweptAtMs: Millis = 0;
  /** The copies of each stopped node, which its disk may restore. */
  #former = new Map<string, Former>();
  /** Nodes that loaded sessions from their disk, in that order. */
  #guessed = new Set<string>();
  /** The nodes that run. */
  #up: readonly NodeViewModel[] = [];

  get sessions(): ReadonlyMap<string, SessionViewModel> {
    return this.#records;
  }

  /** The sessions that differ between running nodes, and since when, oldest first. */
  get diverged(): ReadonlyMap<string, Millis> {
    return this.#diverged;
  }

  /** Sets the running nodes. Only their copies are compared. */
  compareOn(atMs: Millis, up: readonly NodeViewModel[]): void {
    this.#up = up;
    for (const { id } of this.#records.values()) this.#compare(id, atMs);
  }

  /** A new process starts empty. */
  empty(atMs: Millis, node: string): void {
    const held = new Map<string, Copy>();
    for (const { id, copies } of this.#records.values()) {
      const copy = copies.get(node);
      if (copy === undefined) continue;
      held.set(id, copy);
      this.#own(id)?.copies.delete(node);
      this.#compare(id, atMs);
    }
    this.#former.set(node, held);
    this.#guessed.delete(node);
  }

  /** Forgets a node that will not return. */
  forget(node: string): void {
    this.#former.delete(node);
    this.#guessed.delete(node);
    for (const { id, copies } of this.#records.values()) {
      if (copies.has(node)) this.#own(id)?.copies.delete(node);
    }
  }

  /** An audit found two nodes equal, so the known node's copies apply to the other. */
  equal(atMs: Millis, one: string, other: string): void {
    // The node that loaded its disk first has reported more since.
    const guessed = [...this.#guessed].findLast((node) => node === one || node === other);
    if (guessed === undefined) return;
    const known = guessed === one ? other : one;
    this.#guessed.delete(guessed);
    for (const { id, copies } of this.#records.values()) {
      if (copies.get(guessed) === copies.get(known)) continue;
      this.#own(id)?.copies.set(guessed, copies.get(known));
      this.#compare(id, atMs);
    }
  }

  /** Takes the copies that the page has not heard of. Those of a silent node become unknown. */
  compared(fact: Compared & { readonly atMs: Millis }, nodes: ViewModel["nodes"]): void {
    const { atMs, node, peers, sessions } = fact;
    const unread = [...nodes.values()].flatMap(({ name, known }) => (known === "none" ? name : []));
    for (const silent of unread.filter((name) => !peers.includes(name))) this.empty(atMs, silent);
    for (const { id, own, theirs, unequal } of sessions) {
      const record = this.#own(id) ?? this.#begin(id, atMs);
      // The node's own events are newer, if there were any.
      const isUntold = (name: string) => !record.copies.has(name) && record.end !== "expiry";
      if (isUntold(node)) record.copies.set(node, own);
      for (const [index, peer] of peers.entries()) {
        if (unread.includes(peer)) record.copies.set(peer, theirs[index]);
        else if (nodes.get(peer)?.known === "changed" && isUntold(peer)) {
          // A peer that has dropped an expired session a moment earlier counts as equal.
          record.copies.set(peer, unequal.includes(peer) ? theirs[index] : own);
        }
      }
      record.unequal = unequal;
      this.#compare(id, atMs);
    }
  }

  /** Takes the copies that the page has not heard of. A node's own events are newer. */
  found({ atMs, id, copies }: FoundCopies & { readonly atMs: Millis }): void {
    const record = this.#own(id) ?? this.#begin(id, atMs);
    if (record.end === "expiry") return;
    for (const [name, copy] of copies) {
      const isRead = this.#up.some((node) => node.name === name && node.known !== "none");
      if (isRead && !record.copies.has(name)) record.copies.set(name, copy);
    }
    this.#compare(id, atMs);
  }

  /** The sessions that differ now. Later changes leave the result as it is. */
  divergedNow(): ReadonlyMap<string, SessionViewModel> {
    this.#epoch = {};
    return new Map([...this.#records].filter(([, { isDiverged }]) => isDiverged));
  }

  /** Applies a node's event, if it concerns sessions. */
  receive(atMs: Millis, node: string, event: EventBody): void {
    if (event.type === "restored") return this.#restore(atMs, node);
    if (!("session" in event)) return;
    switch (event.type) {
      case "session-created":
      case "session-touched":
      case "session-integrated":
      case "session-committed":
        return this.#holds(atMs, node, event);
      case "merged": {
        const { law, winner, loser } = event;
        const record = this.#begin(event.session, atMs);
        record.merges = [
          ...record.merges.slice(1 - HISTORY_MAX),
          { atMs, node, law, winner, loser },
        ];
        return;
      }
      case "session-destroyed": {
        const record = this.#begin(event.session, atMs);
        record.end ??= "logout";
        record.copies.set(node, "destroyed");
        return this.#compare(event.session, atMs);
      }
      case "session-collected": {
        const record = this.#begin(event.session, atMs);
        record.end = "expiry";
        record.copies.delete(node);
        return this.#compare(event.session, atMs);
      }
    }
  }

  /** Forgets sessions that have been over everywhere for a while. */
  sweep(nowMs: Millis, isKept?: IsKept): void {
    if (nowMs - this.#sweptAtMs < SWEEP_MS) return;
    this.#sweptAtMs = nowMs;
    for (const { id, changedAtMs, copies } of this.#records.values()) {
      if (nowMs - changedAtMs < OVER_SHOWN_MS || isKept?.(id)) continue;
      if (this.#up.every(({ name }) => !isLive(copies.get(name)))) this.#records.delete(id);
    }
  }

  save(): SavedSessions {
    this.#epoch = {};
    const records = new Map(this.#records);
    return {
      records,
      diverged: new Map(this.#diverged),
      former: new Map(this.#former),
      guessed: new Set(this.#guessed),
    };
  }

  restore(saved: SavedSessions, up: readonly NodeViewModel[]): void {
    const { records, diverged, former, guessed } = saved;
    // Checkpoints stay unchanged, because each record is copied before a change.
    this.#epoch = {};
    this.#records = new Map(records);
    this.#diverged = new Map(diverged);
    this.#former = new Map(former);
    this.#guessed = new Set(guessed);
    this.#sweptAtMs = 0;
    this.#up = up;
  }

  #holds(atMs: Millis, node: string, event: Extract<EventBody, { digest: unknown }>): void {
    const record = this.#begin(event.session, atMs);
    const isGone = (): boolean => this.#up.every(({ name }) => !isLive(record.copies.get(name)));
    const isNew = event.type === "session-created" && record.writes.length > 0;
    if (isNew && isGone() && !record.end) record.isRecreated = true;
    if (record.end === "expiry") record.end = undefined;
    record.copies.set(node, fingerhashOf(event.digest));
    if (event.type === "session-committed") {
      const { stamp, rev, operationCount: operations } = event;
      const write = { atMs, node, stamp, rev, operations };
      record.writes = [...record.writes.slice(1 - HISTORY_MAX), write];
    }
    this.#compare(event.session, atMs);
  }

  #restore(atMs: Millis, node: string): void {
    for (const [id, copy] of this.#former.get(node) ?? []) {
      this.#own(id)?.copies.set(node, copy);
      this.#compare(id, atMs);
    }
    this.#former.delete(node);
    this.#guessed.add(node);
  }

  /** The record of a session that changes now. */
  #begin(id: string, atMs: Millis): SessionRecord {
    const known = this.#own(id);
    if (known) {
      known.changedAtMs = atMs;
      return known;
    }
    const record: SessionRecord = {
      id,
      copies: new Map(),
      writes: [],
      merges: [],
      epoch: this.#epoch,
      changedAtMs: atMs,
      isDiverged: false,
    };
    this.#records.set(id, record);
    return record;
  }

  /** Returns a session's record for writing. It is copied first if a checkpoint has it. */
  #own(id: string): SessionRecord | undefined {
    const record = this.#records.get(id);
    if (!record || record.epoch === this.#epoch) return record;
    const copy = { ...record, copies: new Map(record.copies), epoch: this.#epoch };
    this.#records.set(id, copy);
    return copy;
  }

  /** Whether all running nodes have the same copy. Missing and ended count as equal. */
  #compare(id: string, atMs: Millis): void {
    const record = this.#records.get(id);
    if (!record) return;
    const isDiverged = record.end !== "expiry" && differ(record, this.#up);
    if (!isDiverged) this.#noteAgreement(record, atMs);
    if (isDiverged === record.isDiverged) return;
    if (isDiverged) this.#diverged.set(id, atMs);
    else this.#diverged.delete(id);
    const own = this.#own(id);
    if (own) own.isDiverged = isDiverged;
  }

  #noteAgreement({ id, copies, agreed }: SessionRecord, atMs: Millis): void {
    const holder = this.#up.find((node) => !isInTransit(node) && isLive(copies.get(node.name)));
    const copy = holder && copies.get(holder.name);
    if (copy === undefined || copy === agreed?.copy) return;
    const own = this.#own(id);
    if (own) own.agreed = { copy, atMs };
  }
}

/** The first session that some node holds. */
export function firstHeld({ sessions, nodes }: Pick<ViewModel, "sessions" | "nodes">) {
  const isHeld = ({ copies }: SessionViewModel): boolean =>
    [...copies].some(([node, copy]) => isLive(copy) && nodes.get(node)?.state !== "down");
  return [...sessions.values()].find(isHeld)?.id;
}

/**
 * A missing session and a tombstone look the same to a reader. A copy that is unknown, or on a node
 * that starts or stops, differs from none.
 */
function differ({ copies, unequal }: SessionRecord, nodes: readonly NodeViewModel[]): boolean {
  let first: Copy;
  for (const node of nodes) {
    const copy = copies.get(node.name);
    if (!isCopyKnown(node, copy) || isInTransit(node)) continue;
    // A copy that was asked for is older than the others, so the result of that moment counts.
    if (node.known === "none" && unequal) {
      if (unequal.includes(node.name)) return true;
      continue;
    }
    first ??= copy ?? "destroyed";
    if (first !== (copy ?? "destroyed")) return true;
  }
  return false;
}
