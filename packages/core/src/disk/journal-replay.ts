/**
 * Replays the journal after a crash, producing full records.
 *
 * Each record starts from its last full copy in the journal, or else from the stored one. The later
 * changes are applied in order. A checkpoint may already have stored some of them.
 */
import type { SessionId } from "../ids.js";
import type { StateItem } from "../messages.js";
import { SessionDigester } from "../session/table/digests.js";
import { joinEnvelopes } from "../session/life/envelope.js";
import { replaced } from "../session/life/named-fields.js";
import { HeldSession } from "../session/table/held-session.js";
import { dominates, EMPTY_VECTOR, versionOf, withVersion } from "../session/life/version-vector.js";
import type { Change } from "./disk-queue.js";
import { readJournal, type RecordWrite } from "./journal-format.js";
import { decodeRecord, encodeRecord, type RecordKey } from "./stored-records.js";

/** Reads a record from storage, ignoring the journal. */
type ReadRecord = (name: SessionId) => Uint8Array | undefined;

export class JournalReplay {
  readonly length: number;
  readonly isTorn: boolean;
  /**
   * Counts the unreadable parts of the journal, and the sessions whose changes did not all apply.
   */
  damagedCount: number;
  readonly #key: RecordKey;
  readonly #digester: SessionDigester;
  readonly #histories = new Map<SessionId, { whole?: RecordWrite; readonly changes: Change[] }>();

  constructor(file: Uint8Array, key: RecordKey) {
    const { writes, length, isTorn, damagedCount } = readJournal(file, key);
    this.length = length;
    this.isTorn = isTorn;
    this.damagedCount = damagedCount;
    this.#key = key;
    this.#digester = new SessionDigester(key);
    for (const write of writes) {
      const history = this.#histories.get(write.name);
      if ("record" in write) this.#histories.set(write.name, { whole: write, changes: [] });
      else if (history) history.changes.push(...write.changes);
      else this.#histories.set(write.name, { changes: [...write.changes] });
    }
  }

  get names(): Iterable<SessionId> {
    return this.#histories.keys();
  }

  has(name: SessionId): boolean {
    return this.#histories.has(name);
  }

  /** The records that replace stored ones. A stored record that cannot be read is left as it is. */
  *records(read: ReadRecord): Iterable<RecordWrite> {
    const key = this.#key;
    for (const [name, { whole, changes }] of this.#histories) {
      const record = whole ? whole.record : read(name);
      const base = record && changes.length > 0 && decodeRecord(record, { session: name, key });
      if (!record && changes.length > 0) this.damagedCount += 1;
      if (typeof base === "object" && base.kind === "state") {
        yield { name, record: encodeRecord(this.#withChanges(base, changes), key) };
      } else if (whole) {
        yield whole;
      }
    }
  }

  #withChanges(base: StateItem, changes: readonly Change[]): StateItem {
    const empty = replaced(base.envelope, { revisions: EMPTY_VECTOR });
    const session = new HeldSession(base.session, empty, this.#digester);
    const { verdict } = session.applyState(base);
    if (verdict === "gap" || verdict === "rejected") return base;
    session.advance(base.envelope);
    // Unpack only if there are commits. Most changes are renewals, which affect only the metadata.
    if (changes.some(({ commit }) => commit)) session.open();
    if (!changes.every((change) => apply(session, change))) this.damagedCount += 1;
    return session.toState();
  }
}

/** Returns false if the change builds on an earlier one that was lost to damage. */
function apply(session: HeldSession, { envelope, commit }: Change): boolean {
  // The change is for a later session with the same id. Either the stored session includes it
  // already, or the later session's first record was lost to damage.
  if (envelope.createdAtMs > session.createdAtMs) return true;
  const { revisions } = session;
  const isNew = commit !== undefined && commit.rev > versionOf(revisions, commit.author);
  const reached = isNew ? withVersion(revisions, commit.author, commit.rev) : revisions;
  if (!dominates(reached, envelope.revisions)) return false;
  if (isNew && session.applyCommit(commit, true).verdict !== "applied") return false;
  session.advance(joinEnvelopes(session, envelope));
  session.markChanged(0);
  return true;
}
