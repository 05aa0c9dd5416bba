/**
 * Comparing what a peer says it holds with what is held here: what it lacks, and what is lacking here.
 *
 * Unless the round is thorough, sessions changed a moment ago are not compared, and dead ones are not
 * sent to who lacks them, who may have dropped them.
 *
 * Not here: sending (sync-sender.ts), and what the peer says (audit-lists.ts).
 */
import type { NodeId, SessionId } from "../ids.js";
import type { DigestEntry, ListMessage } from "../wire/messages.js";
import type { AuditElement } from "../session/digests.js";
import type { ListPort } from "./audit-lists.js";

/** What comparing needs. */
export interface ComparisonPort extends ListPort {
  /** Whether a session is dead for all that is known here: whoever lacks it does not need it. */
  isExpired(session: SessionId): boolean;
  /** The peer holds the same copy of a session, or none. */
  foundSameOrNone(peer: NodeId, session: SessionId): void;
}

/** How a list differs from what is held here. */
export interface ListDifference {
  /** To be sent to the peer. */
  readonly surplus: readonly SessionId[];
  /** Those of them that it holds otherwise. */
  readonly wanted: readonly SessionId[];
  /** Held there, and not here. */
  readonly lacking: readonly SessionId[];
}

/** See the file's comment. */
export class ListComparison {
  readonly #port: ComparisonPort;

  constructor(port: ComparisonPort) {
    this.#port = port;
  }

  compare(peer: NodeId, list: ListMessage): ListDifference {
    const theirs = new Map(list.entries.map((entry) => [entry.session, entry]));
    const surplus: SessionId[] = [];
    const wanted: SessionId[] = [];
    const compare = (mine: AuditElement): void => {
      const entry = theirs.get(mine.session);
      theirs.delete(mine.session);
      if (!this.#isToBeSent(peer, { mine, entry, isThorough: list.isThorough })) return;
      surplus.push(mine.session);
      if (entry) wanted.push(mine.session);
    };
    for (const partition of new Set(list.partitions)) {
      for (const mine of this.#port.elementsOf(partition)) compare(mine);
    }
    for (const session of new Set([...theirs.keys(), ...list.lacking])) {
      const mine = this.#port.elementOf(session);
      if (mine) compare(mine);
    }
    const missing = [...theirs.values()].filter((entry) => {
      return !isInFlight(entry) && (list.isThorough || !this.#port.isUnreadable(entry.session));
    });
    return { surplus, wanted, lacking: missing.map((entry) => entry.session) };
  }

  /** The peer lacks a session; where that is dead for all that is known here, so be it. */
  isDoneWith(peer: NodeId, session: SessionId): boolean {
    if (!this.#port.isExpired(session)) return false;
    this.#port.foundSameOrNone(peer, session);
    return true;
  }

  #isToBeSent(
    peer: NodeId,
    {
      mine,
      entry,
      isThorough,
    }: { mine: AuditElement; entry: DigestEntry | undefined; isThorough: boolean },
  ): boolean {
    const { session, digest } = mine;
    if (entry && entry.a === digest.a && entry.b === digest.b) {
      if (this.#port.isExpired(session)) this.#port.foundSameOrNone(peer, session);
      return false;
    }
    if (isThorough) return true;
    if ((entry && isInFlight(entry)) || this.#port.isFresh(mine)) return false;
    return entry !== undefined || !this.isDoneWith(peer, session);
  }
}

function isInFlight({ a, b }: DigestEntry): boolean {
  return a === 0 && b === 0;
}
