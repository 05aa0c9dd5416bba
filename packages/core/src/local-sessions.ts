/**
 * What an application does to sessions on its own node: read, commit, touch, destroy.
 *
 * A commit's clock is above the node's own and above every clock in that session, so that whoever
 * overwrites what he saw wins, even over a writer whose clock ran ahead.
 *
 * Not here: waiting for acknowledgements, asking peers.
 */
import { LIFE_MS_MAX, type ReplicaConfig } from "./config.js";
import type { EventBody, SessionDigest } from "./events.js";
import { type Hlc, hlcAfter } from "./hlc.js";
import type { Millis, SessionId } from "./ids.js";
import type { Envelope, Item, ShellFields, VersionVector } from "./session-state.js";
import {
  type Operation,
  readSnapshot,
  SessionDocument,
  type Snapshot,
} from "./session/document.js";
import {
  createEnvelope,
  expiresAtMs,
  type Lifetime,
  lifetimeAt,
  authorIn,
  beginningOf,
  counterWriterIn,
  NO_STAMP,
  shownSince,
  writerIn,
} from "./session/envelope.js";
import type { Session } from "./session/session.js";
import type { SessionTable } from "./session/table.js";
import type { View } from "./session/view.js";

/** What is held of a session. */
export type ReadResult =
  | (Snapshot & {
      readonly status: "found";
      readonly createdAtMs: Millis;
      readonly expiresAtMs: Millis;
      readonly absoluteExpiresAtMs: Millis;
      readonly idleMs: Millis;
      /** How many commits of each writer are in it. */
      readonly revisions: VersionVector;
      /** It stands in for one that may live where nobody could be asked (P9). */
      readonly isStandIn: boolean;
    })
  | { readonly status: "absent" | "expired" }
  | {
      readonly status: "destroyed";
      /** When it was regenerated under another id, else 0. */
      readonly regeneratedAtMs: Millis;
    };

/** What is known of a session without a look into its document. */
export interface SessionDescription {
  readonly lifetime: Lifetime;
  /** All of it in 64 bits: nodes that say the same hold the same. */
  readonly digest: SessionDigest;
  readonly createdAtMs: Millis;
  readonly expiresAtMs: Millis;
  readonly absoluteExpiresAtMs: Millis;
  readonly idleMs: Millis;
  /** How many commits of each writer are in it. */
  readonly revisions: VersionVector;
  /** Fields that core does not know: the shell's, and those of a newer version. From peers: untrusted. */
  readonly fields: Envelope["unknown"];
}

/** What is held of a session, by reference: nothing is copied, expired or not. */
export type LookResult =
  | (SessionDescription & {
      readonly status: "held";
      /** What shows; undefined for a session that holds nothing. Immutable, its bytes as well. */
      readonly root: View | undefined;
    })
  | { readonly status: "absent" }
  | { readonly status: "destroyed"; readonly regeneratedAtMs: Millis };

/** How a session that is not held is created. */
export interface Birth {
  readonly idleMs?: Millis;
  readonly absoluteMs?: Millis;
  /** When it ends, in mesh time; before `absoluteMs`. Equal on nodes that agree on it. */
  readonly absoluteExpiresAtMs?: Millis;
  /**
   * A member that could not be asked may hold a session of this id: the new one merges with it when
   * they meet. Until then nothing shows of what had expired here (P9).
   */
  readonly isStandIn?: boolean;
  /** The copy held here has ended for the shell, though by its envelope, which rounds up, it lives. */
  readonly hasEnded?: boolean;
}

/** How to destroy. */
export interface LocalDestroy {
  /** It lives on under another id (M13). */
  readonly regenerated?: boolean;
  /** How long copies elsewhere can live, where none is held here. Default: the limit, from now. */
  readonly absoluteExpiresAtMs?: Millis;
}

/** A local change. */
export interface LocalCommit {
  readonly operations: readonly Operation[];
  readonly idleMs?: Millis | undefined;
  /** Fields of the envelope that mean something to the shell alone. */
  readonly fields?: ShellFields | undefined;
  /** Create the session if it is not held; never over a tombstone. Lifetimes default to the limits. */
  readonly birth?: Birth | undefined;
  /** Nothing grows by this change: it is taken even at the limit of bytes (P14). */
  readonly isShrinking?: boolean;
  /** It must not fail for want of room: it is taken at any limit. */
  readonly isVital?: boolean;
}

/** What became of a local change. `gone`: destroyed or over, the change dies with it (M9). */
export type CommitResult =
  | { readonly status: "committed"; readonly seq: number; readonly rev: number }
  | { readonly status: "unchanged" | "gone" }
  | { readonly status: "full"; readonly limit: string };

/** What local work needs of its replica. */
export interface LocalPort {
  readonly config: ReplicaConfig;
  readonly table: SessionTable;
  wallMs(): Millis;
  /** The cluster's idea of the time. */
  meshMs(): Millis;
  hlc(): Hlc;
  sawClock(hlc: Hlc): void;
  /** The number of the last change that was pushed. */
  headSeq(): number;
  push(item: Item): number;
  emit(event: EventBody): void;
}

/** The sessions as the application sees them. */
export class LocalSessions {
  readonly #port: LocalPort;

  constructor(port: LocalPort) {
    this.#port = port;
  }

  /** The cluster's idea of the time, in which sessions expire. */
  nowMs(): Millis {
    return this.#port.meshMs();
  }

  blank(): Snapshot {
    return SessionDocument.create().read();
  }

  read(session: SessionId): ReadResult {
    const { table } = this.#port;
    const held = table.get(session);
    if (!held) return this.#missing(session);
    const { envelope } = held;
    if (lifetimeAt(envelope, this.#port.meshMs()) !== "live") return { status: "expired" };
    const { createdAtMs, absoluteExpiresAtMs, idleMs, revisions } = envelope;
    const lifetimes = { createdAtMs, absoluteExpiresAtMs, idleMs, revisions };
    const snapshot = readSnapshot(table.use(held).shown);
    const isStandIn = shownSince(envelope) !== undefined;
    const endsAtMs = expiresAtMs(envelope);
    return { status: "found", ...snapshot, ...lifetimes, expiresAtMs: endsAtMs, isStandIn };
  }

  describe(session: SessionId): SessionDescription | undefined {
    const held = this.#port.table.get(session);
    return held && describe(held, this.#port.meshMs());
  }

  look(session: SessionId): LookResult {
    const { table } = this.#port;
    const held = table.get(session);
    if (held) {
      const { envelope, digest } = held;
      const nowMs = this.#port.meshMs();
      // As `describe`, but without making an object for another: this is the most called of all.
      return {
        status: "held",
        root: table.use(held).shown,
        lifetime: lifetimeAt(envelope, nowMs),
        digest,
        createdAtMs: envelope.createdAtMs,
        expiresAtMs: expiresAtMs(envelope),
        absoluteExpiresAtMs: envelope.absoluteExpiresAtMs,
        idleMs: envelope.idleMs,
        revisions: envelope.revisions,
        fields: envelope.unknown,
      };
    }
    return this.#missing(session);
  }

  commit(session: SessionId, wanted: LocalCommit): CommitResult {
    const { table } = this.#port;
    const change = wanted.idleMs === undefined ? wanted : { ...wanted, idleMs: this.#life(wanted) };
    const known = table.get(session);
    const canBegin = change.birth !== undefined && !table.tombstone(session);
    if (!known && !canBegin) return { status: "gone" };
    if (known && this.#isOver(known)) return { status: "gone" };
    const isIdleChange = change.idleMs !== undefined && change.idleMs !== known?.envelope.idleMs;
    const isChange = change.operations.length > 0 || isIdleChange || change.fields !== undefined;
    const isStandIn = change.birth?.isStandIn === true && this.#hasEnded(known, change.birth);
    if (known && !isChange && !isStandIn) return this.touch(session);
    const limit = this.#limitOn(known, change);
    if (limit !== undefined) {
      const { hot, cold, tombstones, bytes } = table.counts;
      const values = {
        sessionsMax: hot + cold,
        sessionsBytesMax: bytes,
        tombstonesMax: tombstones,
      };
      this.#port.emit({ type: "limit-refused", limit, value: values[limit] });
      return { status: "full", limit };
    }
    const held = known ?? this.#create(session, change.birth ?? {});
    const hlc = hlcAfter(this.#port.wallMs(), this.#port.hlc(), held.hlcMax);
    this.#port.sawClock(hlc);
    const life = isStandIn ? hlc : shownSince(held.envelope);
    const own = this.#port.config.writer;
    const isBlank = isStandIn && known === undefined;
    const author = isBlank ? writerIn(hlc, own) : authorIn(held.envelope, own);
    const item = table.commit(held, {
      operations: change.operations,
      counterWriter: counterWriterIn(life, { author, own }),
      idleMs: change.idleMs,
      fields: isStandIn ? this.#beginStandIn(change, hlc, { known, held }) : change.fields,
      nowMs: this.#port.meshMs(),
      stamp: { hlc, writer: author },
    });
    if (held.firstSeq === 0) held.firstSeq = this.#port.headSeq() + 1;
    held.pushedSeq = this.#port.push(item);
    return { status: "committed", seq: held.pushedSeq, rev: item.commit?.rev ?? 0 };
  }

  touch(session: SessionId): CommitResult {
    const held = this.#port.table.get(session);
    if (!held || this.#isOver(held)) return { status: "gone" };
    const item = this.#port.table.touch(held, this.#port.meshMs());
    if (!item) return { status: "unchanged" };
    return { status: "committed", seq: this.#port.push(item), rev: 0 };
  }

  destroy(session: SessionId, options: LocalDestroy): CommitResult {
    const { table, config } = this.#port;
    const isRegenerated = options.regenerated === true;
    if (table.tombstone(session)) return { status: "gone" };
    const nowMs = this.#port.meshMs();
    const absoluteExpiresAtMs =
      table.get(session)?.envelope.absoluteExpiresAtMs ??
      options.absoluteExpiresAtMs ??
      nowMs + config.limits.absoluteMs;
    const tombstone = { absoluteExpiresAtMs, regeneratedAtMs: isRegenerated ? nowMs : 0 };
    table.destroy(session, tombstone);
    const law = isRegenerated ? "M13" : "M9";
    this.#port.emit({ type: "session-destroyed", session, origin: config.node, law });
    const seq = this.#port.push({ kind: "tombstone", session, ...tombstone });
    return { status: "committed", seq, rev: 0 };
  }

  #missing(session: SessionId): Extract<LookResult, { status: "absent" | "destroyed" }> {
    const tombstone = this.#port.table.tombstone(session);
    if (!tombstone) return { status: "absent" };
    return { status: "destroyed", regeneratedAtMs: tombstone.regeneratedAtMs };
  }

  /** Whether nothing that is held here of a session lives. */
  #hasEnded(known: Session | undefined, { hasEnded }: Birth): boolean {
    if (!known || hasEnded === true) return true;
    return lifetimeAt(known.envelope, this.#port.meshMs()) !== "live";
  }

  /** The fields to write, with those that begin a stand-in. */
  #beginStandIn(
    { fields, idleMs }: LocalCommit,
    since: Hlc,
    { known, held }: { known: Session | undefined; held: Session },
  ): ShellFields {
    const beginning = { since, nowMs: this.#port.meshMs(), idleMs: idleMs ?? held.envelope.idleMs };
    return new Map([...beginningOf(beginning, known?.envelope), ...(fields ?? [])]);
  }

  #life({ idleMs }: LocalCommit): Millis {
    return lifeMs(idleMs, this.#port.config.limits.idleMs);
  }

  #isOver(held: Session): boolean {
    return lifetimeAt(held.envelope, this.#port.meshMs()) === "over";
  }

  #limitOn(
    known: Session | undefined,
    change: LocalCommit,
  ): ReturnType<SessionTable["limitReached"]> {
    if (change.isVital === true) return undefined;
    const limit = this.#port.table.limitReached();
    if (!known) return limit;
    const isGrowth = change.operations.length > 0 && change.isShrinking !== true;
    return isGrowth && limit === "sessionsBytesMax" ? limit : undefined;
  }

  #create(session: SessionId, birth: Birth): Session {
    const { limits, writer } = this.#port.config;
    const hlc = hlcAfter(this.#port.wallMs(), this.#port.hlc());
    this.#port.sawClock(hlc);
    const envelope = createEnvelope({
      nowMs: this.#port.meshMs(),
      idleMs: lifeMs(birth.idleMs, limits.idleMs),
      absoluteMs: lifeMs(birth.absoluteMs, limits.absoluteMs),
      // The idle time of the session that it stands in for counts when they meet.
      stamp: birth.isStandIn === true ? NO_STAMP : { hlc, writer },
    });
    const { absoluteExpiresAtMs = envelope.absoluteExpiresAtMs } = birth;
    return this.#port.table.create(session, { ...envelope, absoluteExpiresAtMs });
  }
}

/** A lifetime that every peer takes; what is no number means the default. */
function lifeMs(wantedMs: Millis | undefined, defaultMs: Millis): Millis {
  const isNumber = wantedMs !== undefined && !Number.isNaN(wantedMs);
  return Math.min(Math.max(isNumber ? wantedMs : defaultMs, 1), LIFE_MS_MAX);
}

function describe({ envelope, digest }: Session, nowMs: Millis): SessionDescription {
  const { createdAtMs, absoluteExpiresAtMs, idleMs, revisions, unknown: fields } = envelope;
  const times = { createdAtMs, expiresAtMs: expiresAtMs(envelope), absoluteExpiresAtMs, idleMs };
  return { lifetime: lifetimeAt(envelope, nowMs), digest, ...times, revisions, fields };
}
