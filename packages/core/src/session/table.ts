/**
 * What the table of sessions is asked for and answers with, and what it needs.
 */
import type { Limits } from "../config.js";
import type { EventBody } from "../events.js";
import { type Bytes, type Millis, type SessionId, type WriterId, PARTITION_COUNT } from "../ids.js";
import { type Merge, type Operation, SessionDocument } from "./document.js";
import {
  type EnvelopeChange,
  envelopeOfBirth,
  fieldsOfTouch,
  joinEnvelopes,
  withChange,
  withRevision,
  withTouch,
  withVagueUse,
  hasExactUse,
  knewIdle,
  isSurelyOf,
  EMPTY_VECTOR,
  versionOf,
  type Lifetimes,
  lifetimeAt,
  usedAtMs,
} from "./envelope.js";
import { type Digest, SessionDigester, PartitionSums, type AuditElement } from "./digests.js";
import {
  type ApplyVerdict,
  Session,
  canRecord,
  changedAtIn,
  digestIn,
  lifetimesIn,
  NOT_RECORDED,
  readHeld,
  writeHeld,
} from "./session.js";
import { compareStamps, type Hlc, hlcToMillis } from "../hlc.js";
import type {
  DeltaItem,
  Envelope,
  Item,
  StateItem,
  Tombstone,
  TombstoneItem,
} from "../session-state.js";
import { Tombstones, RecordWriter, RecordMap, sessionOf, type RecordView } from "./records.js";
import { assert } from "../assert.js";

/** What the table needs of its replica. */
export interface TablePort {
  readonly limits: Limits;
  elapsedMs(): Millis;
  emit(event: EventBody): void;
}

/** A local change, stamped. */
export interface LocalChange extends EnvelopeChange {
  readonly operations: readonly Operation[];
  /** Under which writer it counts, if not its own. */
  readonly counterWriter?: WriterId;
}

/** What became of an item of a peer. */
export interface Merged {
  readonly verdict: ApplyVerdict;
  readonly merges: readonly Merge[];
  /** Of the session as it is now; where nothing was applied, perhaps none. */
  readonly digest?: Digest;
}

/** How much is held, and in which form. */
export interface TableCounts {
  readonly hot: number;
  /** About the memory that the hot ones take. */
  readonly hotBytes: Bytes;
  readonly cold: number;
  readonly tombstones: number;
  /** Bytes of all sessions, as they take when they are cold. */
  readonly bytes: Bytes;
}

/**
 * The sessions held here: found, committed to, merged, destroyed, evicted and collected.
 *
 * Memory holds every session; the least recently used are bytes. Invariants:
 * 1. A session is held or has a tombstone, never both (M9).
 * 2. Every change is told to `digestChanged`, so that sums kept elsewhere equal sums made afresh.
 * 3. Limits refuse local growth; merging is never refused (P14).
 */

/** The table of sessions. */
export class SessionTable {
  readonly #port: TablePort;
  readonly #held: HeldSessions;
  readonly #tombstones = new Tombstones();
  readonly #collector: Collector;
  #bytes: Bytes = 0;

  readonly #onChange: (session: SessionId) => void;
  readonly digester: SessionDigester;
  readonly sums: PartitionSums = new PartitionSums();

  constructor(
    port: TablePort,
    digestKey: readonly [number, number],
    onChange: (session: SessionId) => void,
  ) {
    this.digester = new SessionDigester(digestKey);
    this.#onChange = onChange;
    this.#port = port;
    this.#held = new HeldSessions(port.limits, (held) => {
      // What was only read is on record already.
      if (!held.isOnRecord) this.#store(held);
      port.emit({ type: "session-evicted", session: held.id });
    });
    this.#collector = new Collector(port.limits, this.#held, this.#tombstones);
  }

  get counts(): TableCounts {
    const { count, hotCount: hot, hotBytes } = this.#held;
    const tombstones = this.#tombstones.count;
    return { hot, hotBytes, cold: count - hot, tombstones, bytes: this.#bytes };
  }

  has(session: SessionId): boolean {
    return this.#held.has(session);
  }

  /** A session held, for the time of one input only: a cold one is unpacked for every caller anew. */
  get(session: SessionId): Session | undefined {
    return this.#held.get(session);
  }

  tombstone(session: SessionId): Tombstone | undefined {
    return this.#tombstones.get(session);
  }

  /** The limit at which creating a session would fail now; first the one that binds growth too. */
  limitReached(): "sessionsMax" | "sessionsBytesMax" | "tombstonesMax" | undefined {
    const { sessionsMax, sessionsBytesMax, tombstonesMax } = this.#port.limits;
    if (this.#bytes >= sessionsBytesMax) return "sessionsBytesMax";
    if (this.#held.count >= sessionsMax) return "sessionsMax";
    if (this.#tombstones.count >= tombstonesMax) return "tombstonesMax";
    return undefined;
  }

  /** Marks a session as used now, so that others turn cold first. */
  use(held: Session): Session {
    this.#held.use(held);
    return held;
  }

  /** Creates a session; the caller has checked that it is neither held nor destroyed. */
  create(session: SessionId, envelope: Envelope): Session {
    const held = new Session(session, envelope);
    this.#held.begin(held);
    this.#changed(held, undefined);
    this.#port.emit({ type: "session-created", session, digest: held.digest });
    return held;
  }

  /** Makes a local commit and returns it as an item to push. */
  commit(held: Session, change: LocalChange): DeltaItem {
    const { stamp } = change;
    this.use(held);
    const rev = versionOf(held.envelope.revisions, stamp.writer) + 1;
    const update = held.commit(change.operations, stamp, rev, change.counterWriter);
    const { envelope, changed } = withChange(held.envelope, { ...change, rev });
    const isNew = rev === 1 && held.envelope.revisions.length === 0;
    held.envelope = withRevision(envelope, stamp.writer, rev);
    this.#changed(held, held.digest);
    this.#port.emit({
      type: "session-committed",
      session: held.id,
      digest: held.digest,
      stamp,
      rev,
      operationCount: change.operations.length,
      deltaBytes: update?.length ?? 0,
    });
    const { revisions: seen } = held.envelope;
    const commit = { author: stamp.writer, rev, seen, hlc: stamp.hlc, update };
    const told = withUntoldTouch(held, isNew ? withoutRevisions(held.envelope) : changed);
    return { kind: "delta", session: held.id, fields: told, commit };
  }

  /** Touches a session; an item to push where a quantum moved. */
  touch(held: Session, nowMs: Millis): DeltaItem | undefined {
    const envelope = withTouch(held.envelope, nowMs);
    if (envelope === held.envelope) return undefined;
    held.envelope = envelope;
    this.#changed(held, held.digest);
    const { touchedAtMs } = envelope;
    const { id: session, digest } = held;
    this.#port.emit({ type: "session-touched", session, digest, touchedAtMs });
    const fields = withUntoldTouch(held, fieldsOfTouch(envelope));
    return { kind: "delta", session: held.id, fields, commit: undefined };
  }

  /** Destroys for good (M9); says whether that was news. */
  destroy(session: SessionId, news: Tombstone): boolean {
    const held = this.#held.get(session);
    const known = this.#tombstones.get(session);
    // It must outlive this copy and those like it, whatever its maker knew of them.
    const absoluteExpiresAtMs = Math.max(
      news.absoluteExpiresAtMs,
      held?.envelope.absoluteExpiresAtMs ?? 0,
    );
    const tombstone = { absoluteExpiresAtMs, regeneratedAtMs: news.regeneratedAtMs };
    if (!this.#tombstones.add(session, tombstone)) return false;
    const joined = this.#tombstones.get(session) ?? tombstone;
    const digests = this.digester;
    const before = held?.digest ?? (known && digests.ofTombstone(session, known));
    if (held) this.#forget(held);
    this.#digestChanged(session, before, digests.ofTombstone(session, joined));
    return true;
  }

  /** Merges a change of another node; what had expired by `deadMs` is dead for everyone. */
  mergeDelta(item: DeltaItem, deadMs: Millis): Merged {
    if (this.#tombstones.get(item.session)) return { verdict: "known", merges: [] };
    const known = this.#held.get(item.session);
    const { clockMarginMs } = this.#port.limits;
    if (known && !isSurelyOf(known.envelope, item, { clockMarginMs, deadMs })) {
      return { verdict: "gap", merges: [] };
    }
    const held = known ?? birthFrom(item);
    if (!held) return { verdict: "gap", merges: [] };
    const [own, ownHlc] = [held.envelope, held.hlcMax];
    const { verdict, merges, envelope } = held.applyDelta(item);
    if (verdict === "applied") {
      const vague = hasExactUse(envelope.unknown) && [
        ...(own.idleStamp === envelope.idleStamp ? [] : [ownHlc]),
        ...(!item.commit || knewIdle(envelope, item.commit.seen) ? [] : [item.commit.hlc]),
      ];
      this.#integrated(held, this.#withVagueUses(envelope, vague, deadMs), !known);
    }
    return { verdict, merges, digest: held.digest };
  }

  /** Merges a whole copy of another node; what had expired by `deadMs` is dead for everyone. */
  mergeState(item: StateItem, deadMs: Millis = Number.NEGATIVE_INFINITY): Merged {
    if (this.#tombstones.get(item.session)) return { verdict: "known", merges: [] };
    const known = this.#held.get(item.session);
    const held = known ?? new Session(item.session, { ...item.envelope, revisions: EMPTY_VECTOR });
    const ownHlc = held.hlcMax;
    const result = held.applyState(item);
    if (result.verdict === "rejected" || result.verdict === "gap") return result;
    const envelope = joinEnvelopes(held.envelope, item.envelope);
    held.raiseHlc(item.hlcMax);
    const isNews = !known || result.verdict === "applied" || envelope !== held.envelope;
    if (!isNews) {
      this.#store(held);
      return result;
    }
    const vague = hasExactUse(envelope.unknown) && [
      ...(known && !isOfIdle(held.envelope, envelope) ? [ownHlc] : []),
      ...(isOfIdle(item.envelope, envelope) ? [] : [item.hlcMax]),
    ];
    this.#integrated(held, this.#withVagueUses(envelope, vague, deadMs), !known);
    return { verdict: "applied", merges: result.merges, digest: held.digest };
  }

  /** Counts commits of these clocks as uses; their authors' clocks may be off by the margin. */
  #withVagueUses(envelope: Envelope, clocks: readonly Hlc[] | false, deadMs: Millis): Envelope {
    if (!clocks || clocks.length === 0) return envelope;
    const { clockMarginMs } = this.#port.limits;
    const atMs = Math.max(...clocks.map(hlcToMillis)) + clockMarginMs;
    return withVagueUse(envelope, Math.min(atMs, deadMs + clockMarginMs));
  }

  /** Whether this node's change of that number is of the session that has its name now, if any has. */
  isCurrent(seq: number, change: Item): boolean {
    if (change.kind !== "delta" || this.#tombstones.get(change.session)) return true;
    if (!change.commit) return this.#held.has(change.session);
    const firstSeq = this.#held.get(change.session)?.firstSeq ?? 0;
    return firstSeq > 0 && seq >= firstSeq;
  }

  /** What to send of a session, dead or alive. */
  toItem(session: SessionId): StateItem | TombstoneItem | undefined {
    const tombstone = this.#tombstones.get(session);
    if (tombstone) return { kind: "tombstone", session, ...tombstone };
    const held = this.#held.get(session);
    if (!held) return undefined;
    const wasHot = held.isHot;
    const item = held.toState();
    const isFolded = !wasHot && held.isHot;
    if (isFolded) held.evict();
    // The next who asks is spared the work.
    if (isFolded || wasHot) this.#store(held);
    return item;
  }

  /** What to send of a session that is too large for one frame; nothing where it is not held. */
  toParts(session: SessionId, bytesMax: Bytes): StateItem[] {
    const held = this.#held.get(session);
    const wasHot = held?.isHot;
    const parts = held?.toParts(bytesMax) ?? [];
    if (wasHot === false) held?.evict();
    return parts;
  }

  /** The elements of one partition as they are now, tombstones included. */
  elementsOf(partition: number): AuditElement[] {
    const elements: AuditElement[] = this.#held.glances(partition);
    this.#tombstones.visit(partition, (session, tombstone) => {
      const digest = this.digester.ofTombstone(session, tombstone);
      elements.push({ session, digest, changedAtMs: Number.NEGATIVE_INFINITY });
    });
    return elements;
  }

  /** One of them; undefined where nothing is known of the session. */
  elementOf(session: SessionId): AuditElement | undefined {
    const tombstone = this.#tombstones.get(session);
    const held = tombstone ? undefined : this.#held.get(session);
    const digest = tombstone ? this.digester.ofTombstone(session, tombstone) : held?.digest;
    const changedAtMs = held?.changedAtMs ?? Number.NEGATIVE_INFINITY;
    return digest && { session, digest, changedAtMs };
  }

  /** The ids of all sessions held, or of those in one partition; tombstones not included. */
  *ids(only?: number): Iterable<SessionId> {
    for (let partition = only ?? 0; partition <= (only ?? PARTITION_COUNT - 1); partition++) {
      yield* this.#held.sessionsOf(partition);
    }
  }

  /** All sessions held, tombstones not included; cold ones are unpacked one by one. */
  *sessions(): Iterable<Session> {
    for (const session of this.ids()) {
      const held = this.#held.get(session);
      if (held) yield held;
    }
  }

  /** Drops what is over or, by `isSettled`, can be revived by no member (P4); a slice at each call. */
  collect(nowMs: Millis, isSettled: (glance: SessionSummary) => boolean): void {
    const { sessions, tombstones } = this.#collector.next(nowMs, isSettled);
    for (const { session, reason } of sessions) this.drop(session, reason);
    for (const session of tombstones) {
      const before = this.elementOf(session)?.digest;
      this.#tombstones.remove(session);
      this.#digestChanged(session, before, undefined);
    }
    if (tombstones.length === 0) return;
    this.#port.emit({ type: "tombstones-collected", count: tombstones.length });
  }

  /** Drops a session that is dead, and leaves no tombstone. */
  drop(session: SessionId, reason: "absolute" | "idle"): void {
    const held = this.#held.get(session);
    if (!held) return;
    this.#forget(held);
    this.#digestChanged(session, held.digest, undefined);
    this.#port.emit({ type: "session-collected", session, reason });
  }

  /** The sum over all sessions and tombstones: equal on equal nodes. */
  fingerprint(): string {
    return textOf(this.sums.root());
  }

  inspect(): Inspection {
    return inspect(this);
  }

  #digestChanged(session: SessionId, before: Digest | undefined, after: Digest | undefined): void {
    this.sums.change(session, before, after);
    this.#onChange(session);
  }

  #integrated(held: Session, envelope: Envelope, isNew: boolean): void {
    const isHeard = isNew || envelope.revisions !== held.envelope.revisions;
    if (isHeard) held.heardAtMs = Math.floor(this.#port.elapsedMs());
    held.envelope = envelope;
    this.#changed(held, isNew ? undefined : held.digest);
    // Not before it is on record: what is hot is stored no more.
    if (held.shouldTurnHot(this.#port.limits.coldDeltasMax)) this.use(held);
  }

  #changed(held: Session, before: Digest | undefined): void {
    held.changedAtMs = this.#port.elapsedMs();
    const { id, envelope, stateVector } = held;
    held.fieldsDigest = this.digester.ofFields(envelope.unknown, held.fieldsDigest);
    held.digest = this.digester.ofSession(id, stateVector, envelope, held.fieldsDigest);
    this.#digestChanged(held.id, before, held.digest);
    this.#store(held);
  }

  #store(held: Session): void {
    this.#bytes += held.takenBytes - held.countedBytes;
    held.countedBytes = held.takenBytes;
    this.#held.store(held);
  }

  #forget(held: Session): void {
    this.#held.forget(held.id);
    this.#bytes -= held.countedBytes;
  }
}

function isOfIdle({ idleStamp }: Envelope, joined: Envelope): boolean {
  return compareStamps(idleStamp, joined.idleStamp) === 0;
}

function withoutRevisions({ revisions: _, ...fields }: Envelope): DeltaItem["fields"] {
  return fields;
}

/** The session that a change begins; undefined where it builds on others. */
function birthFrom(item: DeltaItem): Session | undefined {
  const envelope = item.commit?.rev === 1 ? envelopeOfBirth(item.fields) : undefined;
  return envelope && new Session(item.session, envelope);
}

/**
 * The sessions held, each in one of three forms: a hot one is an object with a live document, a cold
 * one a record of bytes, and one that is large, or has fields that no record can keep, an object
 * without a live document.
 *
 * Whoever asks for a cold session gets an object made for him, which is forgotten unless it is stored
 * again or used; so nobody may keep one from one input of the replica to the next. Every session has a
 * record, by which it is listed: that of an object is out of date and not looked at.
 */

/** What can be told of a session without a look into its document. */
export interface SessionSummary extends Lifetimes {
  readonly session: SessionId;
  readonly digest: Digest;
  readonly changedAtMs: Millis;
}

/** Beyond this the bytes of an object are little beside the document's. */
const RECORD_BYTES_MAX = 8_192;

/** See the file's comment. */
class HeldSessions {
  readonly #records = new RecordMap();
  readonly #hot: HotSessions;
  /** Those that are neither hot nor records. */
  readonly #objects = new Map<SessionId, Session>();
  readonly #writer = new RecordWriter();

  /** `evicted` hears of every session that turned cold to make room, and stores it. */
  constructor(limits: HotLimits, evicted: (held: Session) => void) {
    this.#hot = new HotSessions(limits, evicted);
  }

  get count(): number {
    return this.#records.count;
  }

  get hotCount(): number {
    return this.#hot.count;
  }

  /** About the memory that live documents take. */
  get hotBytes(): Bytes {
    return this.#hot.bytes;
  }

  /** All memory taken for records. */
  get recordBytes(): Bytes {
    return this.#records.totalBytes;
  }

  has(session: SessionId): boolean {
    return this.#records.has(session);
  }

  /** How many sessions one partition has. */
  countOf(partition: number): number {
    return this.#records.countOf(partition);
  }

  get(session: SessionId): Session | undefined {
    const object = this.#objectOf(session);
    if (object) return object;
    const record = this.#records.get(session);
    return record && Session.fromRecord(session, readHeld(record));
  }

  /** Takes a session in, or back after it changed. */
  store(held: Session): void {
    const { id, envelope, fieldsDigest } = held;
    held.isOnRecord = false;
    if (this.#hot.changed(held)) return;
    const isObject =
      held.storedBytes > RECORD_BYTES_MAX || !canRecord(envelope.unknown, fieldsDigest);
    if (isObject) this.#objects.set(id, held);
    else this.#objects.delete(id);
    this.#records.set(id, isObject ? NOT_RECORDED : writeHeld(this.#writer, held.toRecord()));
  }

  /** Takes a session in that is used from the first, so that nothing need be recorded of it yet. */
  begin(held: Session): void {
    this.#records.set(held.id, NOT_RECORDED);
    this.#hot.use(held);
  }

  /** Marks a session as used now, so that others turn cold first. */
  use(held: Session): void {
    if (this.#hot.use(held)) this.#objects.delete(held.id);
  }

  forget(session: SessionId): void {
    this.#hot.forget(session);
    this.#objects.delete(session);
    this.#records.remove(session);
  }

  /** The sessions of one partition, as they are now. */
  sessionsOf(partition: number): SessionId[] {
    return this.#records.sessionsOf(partition);
  }

  /** A glance at every session of one partition. */
  glances(partition: number): SessionSummary[] {
    const glances: SessionSummary[] = [];
    this.#records.visit(partition, (record) => glances.push(this.#glance(record)));
    return glances;
  }

  /** A glance at those of one partition that are not live at `nowMs`. */
  dead(partition: number, nowMs: Millis): SessionSummary[] {
    const dead: SessionSummary[] = [];
    this.#records.visit(partition, (record) => {
      // Most are live by their records, and those of objects are not if they are no records at all; if
      // they are out of date, then so that the session lives for longer, or is looked at again.
      if (lifetimeAt(lifetimesIn(record), nowMs) === "live") return;
      const glance = this.#glance(record);
      if (lifetimeAt(glance, nowMs) !== "live") dead.push(glance);
    });
    return dead;
  }

  #glance(record: RecordView): SessionSummary {
    const session = sessionOf(record);
    const object = this.#objectOf(session);
    if (!object) {
      const changedAtMs = changedAtIn(record);
      return { session, digest: digestIn(record), changedAtMs, ...lifetimesIn(record) };
    }
    const { digest, changedAtMs, envelope } = object;
    const { absoluteExpiresAtMs, idleMs } = envelope;
    const touchedAtMs = usedAtMs(envelope);
    return { session, digest, changedAtMs, absoluteExpiresAtMs, idleMs, touchedAtMs };
  }

  #objectOf(session: SessionId): Session | undefined {
    return this.#hot.get(session) ?? this.#objects.get(session);
  }
}

/**
 * Which sessions are live documents: the last used ones, up to a limit of memory and one of number; the
 * least recently used turns into bytes.
 *
 * They stand in a ring that is linked by hand: a `Map` that gives and takes at both ends looks through
 * all that it has lost since it last grew, for every one that is evicted.
 */

/** The bounds of what is hot. */
export type HotLimits = Pick<Limits, "hotBytesMax" | "hotSessionsMax">;

/** A hot session between the ones that were used just before and just after it. */
interface Slot {
  readonly held: Session;
  older: Slot;
  newer: Slot;
  /** What it was last counted for. */
  bytes: Bytes;
}

/** The hot sessions. */
class HotSessions {
  readonly #limits: HotLimits;
  readonly #evicted: (held: Session) => void;
  readonly #slots = new Map<SessionId, Slot>();
  /** The one used last; the next newer one is the oldest. */
  #newest: Slot | undefined;
  #bytes: Bytes = 0;

  /** `evicted` hears of every session that turned cold to make room. */
  constructor(limits: HotLimits, evicted: (held: Session) => void) {
    this.#limits = limits;
    this.#evicted = evicted;
  }

  get count(): number {
    return this.#slots.size;
  }

  /** About the memory that they take together. */
  get bytes(): Bytes {
    return this.#bytes;
  }

  get(session: SessionId): Session | undefined {
    return this.#slots.get(session)?.held;
  }

  /** Marks a session as used now, so that others turn cold first; whether it was cold. */
  use(held: Session): boolean {
    const known = this.#slotOf(held);
    if (known) {
      this.#putLast(known);
      return false;
    }
    const slot = { held, bytes: 0 } as Slot;
    slot.older = slot.newer = slot;
    this.#slots.set(held.id, slot);
    this.#putLast(slot);
    this.#weigh(slot);
    return true;
  }

  /** Whether a session that has changed is hot: then others may have to make room for it. */
  changed(held: Session): boolean {
    const slot = this.#slotOf(held);
    if (slot) this.#weigh(slot);
    return slot !== undefined;
  }

  forget(session: SessionId): void {
    const slot = this.#slots.get(session);
    if (!slot) return;
    this.#slots.delete(session);
    this.#bytes -= slot.bytes;
    this.#takeOut(slot);
  }

  #slotOf(held: Session): Slot | undefined {
    const slot = this.#slots.get(held.id);
    assert(!slot || slot.held === held, "a session is hot, and another copy is used", held.id);
    return slot;
  }

  #weigh(slot: Slot): void {
    const { held } = slot;
    const bytes = held.document().overheadBytes + held.takenBytes;
    this.#bytes += bytes - slot.bytes;
    slot.bytes = bytes;
    if (!this.#isOver) return;
    // The one in use must not turn cold under its user's hands.
    this.#putLast(slot);
    while (this.#isOver && slot.newer !== slot) this.#evict(slot.newer.held);
  }

  get #isOver(): boolean {
    const { hotBytesMax, hotSessionsMax } = this.#limits;
    return this.#bytes > hotBytesMax || this.#slots.size > hotSessionsMax;
  }

  #evict(held: Session): void {
    this.forget(held.id);
    held.evict();
    this.#evicted(held);
  }

  #putLast(slot: Slot): void {
    const newest = this.#newest;
    if (slot === newest) return;
    this.#takeOut(slot);
    if (newest) {
      slot.older = newest;
      slot.newer = newest.newer;
      newest.newer.older = slot;
      newest.newer = slot;
    }
    this.#newest = slot;
  }

  /** Closes the ring where `slot` stood, which is a ring of its own then. */
  #takeOut(slot: Slot): void {
    if (slot === this.#newest) this.#newest = slot.older === slot ? undefined : slot.older;
    slot.older.newer = slot.newer;
    slot.newer.older = slot.older;
    slot.older = slot.newer = slot;
  }
}

/**
 * Looks for what is over, a slice of the partitions at a time, so that no firing takes long however
 * many sessions there are.
 */

/** Looking at so many takes some milliseconds; with more, the rest waits for the next firing. */
const LOOKED_AT_MAX = 20_000;

/** What of a slice may go. */
export interface Collectable {
  readonly sessions: readonly {
    readonly session: SessionId;
    readonly reason: "absolute" | "idle";
  }[];
  readonly tombstones: readonly SessionId[];
}

/** Goes round the partitions. */
class Collector {
  readonly #limits: Limits;
  readonly #held: HeldSessions;
  readonly #tombstones: Tombstones;
  #partition = 0;

  constructor(limits: Limits, held: HeldSessions, tombstones: Tombstones) {
    this.#limits = limits;
    this.#held = held;
    this.#tombstones = tombstones;
  }

  /**
   * What may go of the next partitions: of all of them, as long as they hold no more than
   * `LOOKED_AT_MAX`. An idle-expired session may where `isSettled` says so.
   */
  next(nowMs: Millis, isSettled: (glance: SessionSummary) => boolean): Collectable {
    const sessions: Collectable["sessions"][number][] = [];
    const tombstones: SessionId[] = [];
    const { clockMarginMs } = this.#limits;
    let seen = 0;
    for (let i = 0; i < PARTITION_COUNT && seen < LOOKED_AT_MAX; i++) {
      const partition = this.#partition;
      this.#partition = (partition + 1) % PARTITION_COUNT;
      seen += this.#held.countOf(partition) + this.#tombstones.countOf(partition);
      for (const glance of this.#held.dead(partition, nowMs - clockMarginMs)) {
        const isOver = lifetimeAt(glance, nowMs - clockMarginMs) === "over";
        if (!isOver && !isSettled(glance)) continue;
        sessions.push({ session: glance.session, reason: isOver ? "absolute" : "idle" });
      }
      tombstones.push(...this.#tombstones.forgettable(partition, nowMs, clockMarginMs));
    }
    return { sessions, tombstones };
  }
}

/**
 * Which touch of a session this node has told to all others itself.
 *
 * Every commit is a touch, and whoever holds the commit must hold the touch (P4). Where another node
 * has marked the quantum already, nothing moves here; but that node may not have reached all those
 * whom this one reaches, so the touch goes along once, and anew after the session was cold.
 */

/** The fields to send, with the touch where it is not known to have been told from here. */
export function withUntoldTouch(held: Session, fields: DeltaItem["fields"]): DeltaItem["fields"] {
  const { touchedAtMs } = held.envelope;
  if (held.toldTouchMs === touchedAtMs) return fields;
  held.toldTouchMs = touchedAtMs;
  const touch = fieldsOfTouch(held.envelope);
  const unknown = touch.unknown && new Map([...touch.unknown, ...(fields.unknown ?? [])]);
  return unknown ? { ...fields, touchedAtMs, unknown } : { ...fields, touchedAtMs };
}

/**
 * What a replica keeps incrementally, compared with what it is afresh: for simulations and tests.
 *
 * Linear in everything held, and every session is encoded for it, so nothing that production runs
 * calls this. Nothing changes, but that deltas which waited on a cold session are folded.
 */

/** One copy of a session, or its tombstone. */
export interface InspectedCopy {
  /** Equal for equal copies. */
  readonly digest: string;
  /** What its document takes when it is sent; 0 for a tombstone. */
  readonly bytes: Bytes;
}

/** What an inspection found. */
export interface Inspection {
  /** Everything held, tombstones included. */
  readonly copies: ReadonlyMap<SessionId, InspectedCopy>;
  /** What is not as it would be if it were made afresh, a line each. */
  readonly faults: readonly string[];
}

/** Looks at everything held. */
function inspect(table: SessionTable): Inspection {
  const { digester, sums } = table;
  const fresh = new PartitionSums();
  const copies = new Map<SessionId, InspectedCopy>();
  const faults: string[] = [];
  for (let partition = 0; partition < PARTITION_COUNT; partition++) {
    for (const { session, digest } of table.elementsOf(partition)) {
      const item = table.toItem(session);
      const anew = item?.kind === "state" ? digestAfresh(digester, item) : digest;
      fresh.change(session, undefined, anew);
      const bytes = item?.kind === "state" ? item.update.length : 0;
      copies.set(session, { digest: textOf(digest), bytes });
      if (textOf(anew) !== textOf(digest)) faults.push(`the digest of ${session}`);
    }
  }
  const differing = fresh.differing(sums.toArray());
  if (differing.length > 0) faults.push(`the sums of partitions ${differing.join()}`);
  if (fresh.cells.differing(sums.cells.first(1))?.size !== 0) faults.push("the coded cells");
  if (fresh.count !== sums.count) faults.push(`the count, ${sums.count} for ${fresh.count}`);
  const counted = [...table.sessions()].reduce((bytes, held) => bytes + held.countedBytes, 0);
  if (counted !== table.counts.bytes) {
    faults.push(`the bytes, ${table.counts.bytes} for ${counted}`);
  }
  return { copies, faults };
}

/** The digest of a session by what it would be sent as. */
function digestAfresh(digester: SessionDigester, { session, update, envelope }: StateItem): Digest {
  const document = SessionDocument.hydrate(update);
  return digester.ofSession(session, document.stateVector, envelope);
}

function textOf({ a, b }: Digest): string {
  return a.toString(16).padStart(8, "0") + b.toString(16).padStart(8, "0");
}
