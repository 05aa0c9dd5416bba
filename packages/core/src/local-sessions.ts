/**
 * What an application does to sessions on its own node: read, commit, touch and destroy.
 *
 * A commit's clock is above the node's clock and every clock in the session. So a write always
 * supersedes the values that it has read, regardless of clock skew.
 */
import { LIFE_MS_MAX } from "./config.js";
import type { Context } from "./context.js";
import type { SessionDigest } from "./events.js";
import { type Hlc, hlcAfter, type Millis, type SessionId } from "./ids.js";
import type { Envelope, Item, ShellFields, VersionVector } from "./messages.js";
import type { Pusher } from "./replication.js";
import {
  type Operation,
  readSnapshot,
  SessionDocument,
  type Snapshot,
} from "./session/document.js";
import {
  authorIn,
  beginningOf,
  counterWriterIn,
  createEnvelope,
  expiresAtMs,
  type Lifetime,
  lifetimeAt,
  NO_STAMP,
  shownSince,
  writerIn,
} from "./session/envelope.js";
import type { Session } from "./session/session.js";
import type { SessionTable } from "./session/table.js";
import type { View } from "./session/view.js";
import type { Sessions } from "./sessions.js";
import type { Storage } from "./storage.js";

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
      /** It stands in for one that may live on an unreachable member (P9). */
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

export class LocalSessions {
  readonly #context: Context;
  readonly #sessions: Sessions;
  readonly #pusher: Pusher;
  readonly #storage: Storage;

  constructor(context: Context, sessions: Sessions, pusher: Pusher, storage: Storage) {
    this.#context = context;
    this.#sessions = sessions;
    this.#pusher = pusher;
    this.#storage = storage;
  }

  blank(): Snapshot {
    return SessionDocument.create().read();
  }

  read(session: SessionId): ReadResult {
    const { table } = this.#sessions;
    const held = table.get(session);
    if (!held) return this.#missing(session);
    const { envelope } = held;
    if (lifetimeAt(envelope, this.#sessions.nowMs()) !== "live") return { status: "expired" };
    const { createdAtMs, absoluteExpiresAtMs, idleMs, revisions } = envelope;
    const lifetimes = { createdAtMs, absoluteExpiresAtMs, idleMs, revisions };
    const snapshot = readSnapshot(table.use(held).shown);
    const isStandIn = shownSince(envelope) !== undefined;
    const endsAtMs = expiresAtMs(envelope);
    return { status: "found", ...snapshot, ...lifetimes, expiresAtMs: endsAtMs, isStandIn };
  }

  describe(session: SessionId): SessionDescription | undefined {
    const held = this.#sessions.table.get(session);
    return held && describe(held, this.#sessions.nowMs());
  }

  look(session: SessionId): LookResult {
    const { table } = this.#sessions;
    const held = table.get(session);
    if (held) {
      const { envelope, digest } = held;
      const nowMs = this.#sessions.nowMs();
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
    const { table } = this.#sessions;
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
      this.#context.emit({ type: "limit-refused", limit, value: values[limit] });
      return { status: "full", limit };
    }
    const held = known ?? this.#create(session, change.birth ?? {});
    const hlc = hlcAfter(this.#context.wallMs(), this.#sessions.hlc, held.hlcMax);
    this.#sessions.sawClock(hlc);
    const life = isStandIn ? hlc : shownSince(held.envelope);
    const own = this.#context.config.writer;
    const isBlank = isStandIn && known === undefined;
    const author = isBlank ? writerIn(hlc, own) : authorIn(held.envelope, own);
    const item = table.commit(held, {
      operations: change.operations,
      counterWriter: counterWriterIn(life, { author, own }),
      idleMs: change.idleMs,
      fields: isStandIn ? this.#beginStandIn(change, hlc, { known, held }) : change.fields,
      nowMs: this.#sessions.nowMs(),
      stamp: { hlc, writer: author },
    });
    if (held.firstSeq === 0) held.firstSeq = this.#pusher.log.headSeq + 1;
    held.pushedSeq = this.#push(item);
    return { status: "committed", seq: held.pushedSeq, rev: item.commit?.rev ?? 0 };
  }

  touch(session: SessionId): CommitResult {
    const held = this.#sessions.table.get(session);
    if (!held || this.#isOver(held)) return { status: "gone" };
    const item = this.#sessions.table.touch(held, this.#sessions.nowMs());
    if (!item) return { status: "unchanged" };
    return { status: "committed", seq: this.#push(item), rev: 0 };
  }

  destroy(session: SessionId, options: LocalDestroy): CommitResult {
    const { table } = this.#sessions;
    const { config } = this.#context;
    const isRegenerated = options.regenerated === true;
    if (table.tombstone(session)) return { status: "gone" };
    const nowMs = this.#sessions.nowMs();
    const absoluteExpiresAtMs =
      table.get(session)?.envelope.absoluteExpiresAtMs ??
      options.absoluteExpiresAtMs ??
      nowMs + config.limits.absoluteMs;
    const tombstone = { absoluteExpiresAtMs, regeneratedAtMs: isRegenerated ? nowMs : 0 };
    table.destroy(session, tombstone);
    const law = isRegenerated ? "M13" : "M9";
    this.#context.emit({ type: "session-destroyed", session, origin: config.node, law });
    const seq = this.#push({ kind: "tombstone", session, ...tombstone });
    return { status: "committed", seq, rev: 0 };
  }

  #push(item: Item): number {
    const seq = this.#pusher.push(item);
    this.#storage.committed(item.session, seq);
    return seq;
  }

  #missing(session: SessionId): Extract<LookResult, { status: "absent" | "destroyed" }> {
    const tombstone = this.#sessions.table.tombstone(session);
    if (!tombstone) return { status: "absent" };
    return { status: "destroyed", regeneratedAtMs: tombstone.regeneratedAtMs };
  }

  /** Whether nothing that is held here of a session lives. */
  #hasEnded(known: Session | undefined, { hasEnded }: Birth): boolean {
    if (!known || hasEnded === true) return true;
    return lifetimeAt(known.envelope, this.#sessions.nowMs()) !== "live";
  }

  /** The fields to write, with those that begin a stand-in. */
  #beginStandIn(
    { fields, idleMs }: LocalCommit,
    since: Hlc,
    { known, held }: { known: Session | undefined; held: Session },
  ): ShellFields {
    const beginning = {
      since,
      nowMs: this.#sessions.nowMs(),
      idleMs: idleMs ?? held.envelope.idleMs,
    };
    return new Map([...beginningOf(beginning, known?.envelope), ...(fields ?? [])]);
  }

  #life({ idleMs }: LocalCommit): Millis {
    return lifeMs(idleMs, this.#context.config.limits.idleMs);
  }

  #isOver(held: Session): boolean {
    return lifetimeAt(held.envelope, this.#sessions.nowMs()) === "over";
  }

  #limitOn(
    known: Session | undefined,
    change: LocalCommit,
  ): ReturnType<SessionTable["limitReached"]> {
    if (change.isVital === true) return undefined;
    const limit = this.#sessions.table.limitReached();
    if (!known) return limit;
    const isGrowth = change.operations.length > 0 && change.isShrinking !== true;
    return isGrowth && limit === "sessionsBytesMax" ? limit : undefined;
  }

  #create(session: SessionId, birth: Birth): Session {
    const { limits, writer } = this.#context.config;
    const hlc = hlcAfter(this.#context.wallMs(), this.#sessions.hlc);
    this.#sessions.sawClock(hlc);
    const envelope = createEnvelope({
      nowMs: this.#sessions.nowMs(),
      idleMs: lifeMs(birth.idleMs, limits.idleMs),
      absoluteMs: lifeMs(birth.absoluteMs, limits.absoluteMs),
      // The idle time of the session that it stands in for counts when they meet.
      stamp: birth.isStandIn === true ? NO_STAMP : { hlc, writer },
    });
    const { absoluteExpiresAtMs = envelope.absoluteExpiresAtMs } = birth;
    return this.#sessions.table.create(session, { ...envelope, absoluteExpiresAtMs });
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
