/**
 * A session lasts as long as its cookie, unless the app has set `absoluteMs`.
 *
 * A session's absolute end is fixed when it is created, but a login can set `maxAge` later, as
 * "remember me" does. So every session with a cookie is created for the longest life. One whose
 * cookie has no lifetime, an *undated* session, still ends after `limits.absoluteMs`.
 */
import {
  type AttributeSelection,
  type Millis,
  PARTITION_COUNT,
  type Replica,
  type SessionId,
} from "@session-mesh/core";
import type { SessionContext } from "./session-context.js";

const DAY_MS: Millis = 86_400_000;

/** Browsers keep no cookie for longer (RFC 6265bis). */
export const COOKIE_LIFE_MS_MAX: Millis = 400 * DAY_MS;

/** A search reads the metadata of every session, so it is rare, and looks ahead. */
const SEARCH_INTERVAL_MS: Millis = 3_600_000;

/** How often the sessions that a search has found are checked. */
const CHECK_INTERVAL_MS: Millis = 30_000;

interface Lifetimes {
  readonly createdAtMs: Millis;
  readonly absoluteExpiresAtMs: Millis;
}

interface FoundSession {
  readonly context: SessionContext;
  readonly id: string;
  readonly lifetimes: Lifetimes;
}

/** When a session ends if it is undated. */
function undatedEndOf({ limits, lifeMsMax }: SessionContext, lifetimes: Lifetimes): Millis {
  const { createdAtMs, absoluteExpiresAtMs } = lifetimes;
  // Any other lifetime was chosen by the app that created the session.
  const isByDefault = Math.abs(absoluteExpiresAtMs - createdAtMs - COOKIE_LIFE_MS_MAX) < DAY_MS;
  const applies = isByDefault && lifeMsMax !== limits.absoluteMs;
  return applies ? createdAtMs + limits.absoluteMs : Infinity;
}

/** Unlike a logout, this reaches the listeners of `onExpire`. */
function expire(replica: Replica, name: SessionId): void {
  replica.commit(name, { operations: [], idleMs: 1 });
}

/** Expires a request's session if it is undated and too old. Returns whether it did. */
export function expireIfOverdue(
  { context, id, lifetimes }: FoundSession,
  hasCookieLifetime: () => boolean,
): boolean {
  const { runtime } = context;
  const endMs = undatedEndOf(context, lifetimes);
  if (runtime.clock.wallMs() < endMs || hasCookieLifetime()) return false;
  return runtime.run((replica) => {
    // Only the cluster's time may end a session: this node's clock can be wrong.
    if (replica.nowMs() < endMs) return false;
    expire(replica, context.nameOf(id));
    return true;
  });
}

/** How an adapter recognizes its undated sessions without a request. */
interface UndatedKind {
  /** The idle time that it gives them. With another, a session may belong to another adapter. */
  readonly idleMs: Millis;
  readonly selection: AttributeSelection;
  matches(selected: Readonly<Record<string, unknown>>): boolean;
}

/** Expires the undated sessions that no request reads, such as one that a socket keeps in use. */
export class UndatedSessions {
  readonly #context: SessionContext;
  readonly #kinds = new Map<string, UndatedKind>();
  /** The ends of the sessions that may be overdue before the next search has finished. */
  readonly #ending = new Map<SessionId, Millis>();
  #nextPartition = 0;
  #searchAtMs: Millis = -Infinity;
  #cancel: (() => void) | undefined;

  constructor(context: SessionContext) {
    this.#context = context;
  }

  /** Adapters with the same settings pass the same `key`. */
  watch(key: string, kind: UndatedKind): void {
    if (this.#context.lifeMsMax === this.#context.limits.absoluteMs) return;
    this.#kinds.set(key, kind);
    if (!this.#cancel) this.#schedule(CHECK_INTERVAL_MS);
  }

  stop(): void {
    this.#cancel?.();
  }

  #schedule(delayMs: Millis): void {
    const { runtime } = this.#context;
    this.#cancel = runtime.clock.after(delayMs, () =>
      runtime.feed((replica) => {
        const elapsedMs = runtime.clock.elapsedMs();
        const isStarting = this.#nextPartition === 0 && elapsedMs >= this.#searchAtMs;
        if (isStarting) this.#searchAtMs = elapsedMs + SEARCH_INTERVAL_MS;
        if (isStarting || this.#nextPartition > 0) this.#searchPartition(replica);
        const isSearching = this.#nextPartition > 0;
        if (!isSearching) this.#expireOverdue(replica);
        this.#schedule(isSearching ? 0 : CHECK_INTERVAL_MS);
      }),
    );
  }

  #searchPartition(replica: Replica): void {
    const untilMs = replica.nowMs() + 2 * SEARCH_INTERVAL_MS;
    for (const name of replica.held(this.#nextPartition)) {
      const endMs = this.#endBefore(untilMs, replica, name);
      if (endMs !== undefined) this.#ending.set(name, endMs);
    }
    this.#nextPartition = (this.#nextPartition + 1) % PARTITION_COUNT;
  }

  #expireOverdue(replica: Replica): void {
    const nowMs = replica.nowMs();
    for (const [name, endMs] of this.#ending) {
      if (endMs > nowMs) continue;
      this.#ending.delete(name);
      // A login may have given the cookie a lifetime since the search.
      if (this.#endBefore(nowMs, replica, name) !== undefined) expire(replica, name);
    }
  }

  /** The end of a live, undated session, unless it is after `untilMs`. */
  #endBefore(untilMs: Millis, replica: Replica, name: SessionId): Millis | undefined {
    const copy = replica.get(name, "envelope");
    if (copy.status !== "held") return undefined;
    const endMs = undatedEndOf(this.#context, copy);
    if (endMs > untilMs) return undefined;
    for (const kind of this.#kinds.values()) {
      const selected = kind.idleMs === copy.idleMs && replica.select(name, kind.selection);
      if (selected && kind.matches(selected)) return endMs;
    }
    return undefined;
  }
}
