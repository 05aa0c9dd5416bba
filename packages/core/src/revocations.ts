/**
 * "Log out everywhere": ends all sessions of a user on all nodes.
 *
 * The commit that sets a session's user also records the user and the login time in its metadata. A
 * revoke writes a cutoff time into a session of its own. Both replicate like any other change, and
 * each node destroys the sessions whose login is not after the cutoff.
 *
 *   user       [name, sinceMs, ...aliases], or null without a user; the latest write wins
 *   cutoff     a time; the maximum wins
 *   cutoff-of  the user to which the cutoff applies
 *
 * The replica carries these fields without reading them. Malformed ones count as absent.
 *
 * Invariants:
 * 1. Between two inputs of the replica, no session has a login at or before its user's cutoff.
 * 2. A node that has seen a cutoff dates later logins after it, regardless of its clock.
 * 3. A cutoff is kept as long as any session that it could end can live.
 */
import type { Limits } from "./config.js";
import { assert } from "./errors.js";
import type { EventBody } from "./events.js";
import { isSessionId, type Millis, type SessionId } from "./ids.js";
import type { CommitResult, LocalCommit } from "./local/local-sessions.js";
import type { SessionDescription } from "./local/session-state.js";
import type { ShellFields } from "./messages.js";
import { CUTOFF, USER } from "./session/life/field-names.js";

/** A user's revocations within this period are stored in one session, which limits their number. */
const CUTOFF_PERIOD_MS: Millis = 86_400_000;

/** The most aliases (other names of the same user) that one login can have. */
export const ALIASES_MAX = 7;

/** The session metadata that revocations need. */
type SessionMetadata = Pick<
  SessionDescription,
  "lifetime" | "fields" | "createdAtMs" | "expiresAtMs"
>;

/** The part of `Replica` that `Revocations` uses. */
export interface RevokedSessions {
  readonly seq: number;
  get(
    session: SessionId,
    depth: "envelope",
  ): (SessionMetadata & { readonly status: "held" }) | { readonly status: "absent" | "destroyed" };
  commit(session: SessionId, change: LocalCommit): CommitResult;
  destroy(session: SessionId): unknown;
}

export interface RevocationParts {
  readonly limits: Limits;
  wallMs(): Millis;
  /**
   * The id of the session that stores a user's revocations of one day. A `salt` gives another id.
   */
  cutoffIdOf(user: UserName, day: number, salt?: string): SessionId;
}

/** A live session of a user, as this node knows it. */
export interface UserLogin extends Login {
  readonly session: SessionId;
  readonly createdAtMs: Millis;
  readonly expiresAtMs: Millis;
}

/** The local result of a revocation. */
export interface Revoked {
  /** The user's sessions from before this time are revoked. */
  readonly cutoffMs: Millis;
  /** How many sessions this node ended; other nodes may hold some that it did not know. */
  readonly destroyedCount: number;
  /** The number of the last local change that the revocation made. */
  readonly seq: number;
}

/** Tracks logins and revocation times (cutoffs), and destroys the sessions that are revoked. */
export class Revocations {
  readonly index: UserIndex = new UserIndex();
  readonly #parts: RevocationParts;

  constructor(parts: RevocationParts) {
    this.#parts = parts;
  }

  /** Creates a login, dated after the user's last revocation even if the local clock is behind. */
  loginNow(user: UserName): Login {
    const cutoffMs = this.index.cutoffOf(user) ?? -1;
    return { user, sinceMs: Math.max(this.#parts.wallMs(), cutoffMs + 1) };
  }

  loginOf(replica: RevokedSessions, session: SessionId): Login | undefined {
    const state = replica.get(session, "envelope");
    return state.status === "held" ? loginIn(state.fields, Infinity) : undefined;
  }

  /**
   * Call after each change to a session. Destroys the sessions that are now revoked, and returns an
   * event if the change brought a new revocation.
   */
  changed(replica: RevokedSessions, session: SessionId): EventBody | undefined {
    const state = replica.get(session, "envelope");
    if (state.status !== "held") return undefined;
    // Accept a login time in the future, so that a slow local clock cannot revoke a valid login.
    const login = loginIn(state.fields, Infinity);
    this.index.place(session, login);
    if (login && this.index.isCutOff(login)) replica.destroy(session);
    const cutoff = cutoffIn(state.fields, this.#latestMs());
    if (!cutoff) return undefined;
    this.index.hold(session, cutoff);
    return this.index.raise(cutoff) ? this.#destroyRevoked(replica, cutoff) : undefined;
  }

  /**
   * The ids of the sessions that may store a revocation of this login. Revocations are kept for
   * `keptMs`.
   */
  *holdersOf(login: Login, keptMs: Millis): Iterable<SessionId> {
    const fromMs = Math.max(login.sinceMs, this.#parts.wallMs() - keptMs - CUTOFF_PERIOD_MS);
    const last = Math.floor(this.#latestMs() / CUTOFF_PERIOD_MS);
    for (let period = Math.floor(fromMs / CUTOFF_PERIOD_MS); period <= last; period++) {
      for (const name of namesOf(login)) yield this.#parts.cutoffIdOf(name, period);
    }
  }

  /** Ends all sessions that the user has started so far. The revocation is kept for `keptMs`. */
  revoke(
    replica: RevokedSessions,
    user: UserName,
    keptMs: Millis = this.#parts.limits.absoluteMs,
  ): Revoked {
    const cutoffMs = Math.max(this.#parts.wallMs(), this.index.cutoffOf(user) ?? 0);
    const cutoff: Cutoff = { user, atMs: cutoffMs };
    this.index.raise(cutoff);
    // Destroy the known sessions first, so that peers get their tombstones before the revocation.
    const ended = this.index.sessionsOf(user);
    for (const [session] of ended) replica.destroy(session);
    const result = this.#commit(replica, cutoff, keptMs);
    assert(result.status === "committed", "a cutoff was not committed", result.status);
    return { cutoffMs, destroyedCount: ended.length, seq: result.seq };
  }

  /** The user's live sessions that are held here, the latest login first. */
  loginsOf(replica: RevokedSessions, user: UserName, countMax: number = Infinity): UserLogin[] {
    const logins: UserLogin[] = [];
    const indexed = this.index.sessionsOf(user).sort(([, a], [, b]) => b.sinceMs - a.sinceMs);
    for (const [session, login] of indexed) {
      if (logins.length >= countMax) break;
      const state = replica.get(session, "envelope");
      if (state.status !== "held" || state.lifetime !== "live") continue;
      const { createdAtMs, expiresAtMs } = state;
      logins.push({ session, ...login, createdAtMs, expiresAtMs });
    }
    return logins;
  }

  #destroyRevoked(replica: RevokedSessions, { user, atMs: cutoffMs }: Cutoff): EventBody {
    const logins = this.index.sessionsOf(user);
    const over = logins.filter(([, login]) => this.index.isCutOff(login));
    for (const [session] of over) replica.destroy(session);
    return { type: "user-revoked", user, cutoffMs, destroyedCount: over.length };
  }

  #commit(replica: RevokedSessions, cutoff: Cutoff, keptMs: Millis): CommitResult {
    const period = Math.floor(cutoff.atMs / CUTOFF_PERIOD_MS);
    const { clockMarginMs } = this.#parts.limits;
    const endsAtMs = (period + 1) * CUTOFF_PERIOD_MS + keptMs + 2 * clockMarginMs;
    const lifeMs = endsAtMs - this.#parts.wallMs();
    const change = {
      operations: [],
      fields: fieldsOfCutoff(cutoff),
      birth: { idleMs: lifeMs, absoluteMs: lifeMs },
      isVital: true,
    };
    const result = replica.commit(this.#parts.cutoffIdOf(cutoff.user, period), change);
    if (result.status !== "gone") return result;
    // The usual session for this revocation was destroyed, so store it under another id.
    const salt = String(replica.seq);
    return replica.commit(this.#parts.cutoffIdOf(cutoff.user, period, salt), change);
  }

  /** The latest time that a member's clock can show. */
  #latestMs(): Millis {
    return this.#parts.wallMs() + this.#parts.limits.clockAheadMsMax;
  }
}

/**
 * An in-memory index of each user's sessions and latest revocation time (cutoff). It takes about
 * 200 bytes for each session with a user.
 */
export class UserIndex {
  readonly #logins = new Map<SessionId, Login>();
  /** Each user's sessions. A single session, the usual case, is stored without a set. */
  readonly #sessions = new Map<UserName, SessionId | Set<SessionId>>();
  readonly #cutoffs = new Map<UserName, Millis>();
  /** The sessions that store a revocation instead of application data. */
  readonly #cutoffSessions = new Map<SessionId, Cutoff>();

  /** How many users have a revocation that can still end a session. */
  get cutoffCount(): number {
    return this.#cutoffs.size;
  }

  /** Whether a session stores a revocation instead of application data. */
  isHolder(session: SessionId): boolean {
    return this.#cutoffSessions.has(session);
  }

  /** The time of the user's latest revocation, if any. */
  cutoffOf(user: UserName): Millis | undefined {
    return this.#cutoffs.get(user);
  }

  /**
   * Whether a login is revoked: its user or one of its aliases was logged out everywhere at or
   * after the time of the login.
   */
  isCutOff(login: Login): boolean {
    const { sinceMs } = login;
    return namesOf(login).some((name) => {
      const cutoffMs = this.#cutoffs.get(name);
      return cutoffMs !== undefined && sinceMs <= cutoffMs;
    });
  }

  /** Records a revocation time. Returns whether it is later than the user's previous one. */
  raise(cutoff: Cutoff): boolean {
    const { user, atMs } = cutoff;
    if (atMs <= (this.#cutoffs.get(user) ?? -1)) return false;
    this.#cutoffs.set(user, atMs);
    return true;
  }

  /** Records which session stores a revocation. */
  hold(session: SessionId, cutoff: Cutoff): void {
    this.#cutoffSessions.set(session, cutoff);
  }

  /** Records the user of a session, or that it has none. */
  place(session: SessionId, login: Login | undefined): void {
    const known = this.#logins.get(session);
    const names = namesOf(login);
    for (const name of namesOf(known)) if (!names.includes(name)) this.#unlist(session, name);
    for (const name of names) this.#list(session, name);
    if (login) this.#logins.set(session, login);
    else if (known) this.#logins.delete(session);
  }

  /** Removes a destroyed or dropped session from the index. */
  forget(session: SessionId): void {
    this.place(session, undefined);
    const cutoff = this.#cutoffSessions.get(session);
    if (!cutoff) return;
    this.#cutoffSessions.delete(session);
    // The record of the user's latest revocation expires only after all sessions that it could end,
    // so the revocation can be forgotten with it.
    if (this.#cutoffs.get(cutoff.user) === cutoff.atMs) this.#cutoffs.delete(cutoff.user);
  }

  /** The sessions of a user with their logins, in the order in which they were recorded. */
  sessionsOf(user: UserName): [SessionId, Login][] {
    const sessions = this.#sessions.get(user) ?? [];
    const all = typeof sessions === "string" ? [sessions] : sessions;
    return Array.from(all, (session): [SessionId, Login] => [
      session,
      this.#logins.get(session) ?? { user, sinceMs: 0 },
    ]);
  }

  #list(session: SessionId, user: UserName): void {
    const sessions = this.#sessions.get(user);
    if (sessions === undefined) this.#sessions.set(user, session);
    else if (typeof sessions !== "string") sessions.add(session);
    else if (sessions !== session) this.#sessions.set(user, new Set([sessions, session]));
  }

  #unlist(session: SessionId, user: UserName): void {
    const sessions = this.#sessions.get(user);
    if (sessions === session) this.#sessions.delete(user);
    if (typeof sessions !== "object") return;
    sessions.delete(session);
    if (sessions.size === 0) this.#sessions.delete(user);
  }
}

type DescribedFields = SessionDescription["fields"];

const CUTOFF_OF = "cutoff-of";

/** The user of a session. */
export interface Login {
  readonly user: UserName;
  /** When the user logged in to this session. */
  readonly sinceMs: Millis;
  /** Other names under which the login can be found and revoked, such as an identity provider's. */
  readonly aliases?: readonly UserName[];
}

function namesOf(login: Login | undefined): UserName[] {
  return login ? [login.user, ...(login.aliases ?? [])] : [];
}

/** A revocation: it ends the sessions to which `user` logged in at or before `atMs`. */
export interface Cutoff {
  readonly user: UserName;
  readonly atMs: Millis;
}

/** The fields that set or remove the user of a session. */
export function fieldsOfLogin(login: Login | undefined): ShellFields {
  const value = login ? [login.user, login.sinceMs, ...(login.aliases ?? [])] : null;
  return new Map([[USER, { join: "last", value }]]);
}

/** The metadata fields of a session that stores a revocation. */
export function fieldsOfCutoff({ user, atMs }: Cutoff): ShellFields {
  return new Map([
    [CUTOFF_OF, { join: "last", value: user }],
    [CUTOFF, { join: "max", value: atMs }],
  ] as const);
}

/** Whether a user was ever recorded for the session. */
export function hasUserField(fields: DescribedFields): boolean {
  return fields.has(USER);
}

/** Reads a session's login. A time after `latestMs` counts as 0, so that any revocation ends it. */
export function loginIn(fields: DescribedFields, latestMs: Millis): Login | undefined {
  const value = fields.get(USER)?.value;
  if (!Array.isArray(value)) return undefined;
  const [user, sinceMs] = value as unknown[];
  if (!isUserName(user)) return undefined;
  const login = { user, sinceMs: isTime(sinceMs) && sinceMs <= latestMs ? sinceMs : 0 };
  const aliases = (value as unknown[]).slice(2, 2 + ALIASES_MAX).filter(isUserName);
  return aliases.length > 0 ? { ...login, aliases } : login;
}

/** The revocation that a session stores. One after `latestMs` is ignored as impossible. */
export function cutoffIn(fields: DescribedFields, latestMs: Millis): Cutoff | undefined {
  const atMs = fields.get(CUTOFF)?.value;
  const user = fields.get(CUTOFF_OF)?.value;
  if (!isTime(atMs) || atMs > latestMs || !isUserName(user)) return undefined;
  return { user, atMs };
}

function isTime(value: unknown): value is Millis {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

declare const brand: unique symbol;

/** The keyed hash of a user: 22 characters of base64url, 128 bits. */
export type UserName = string & { readonly [brand]: "UserName" };

/** Whether `value` has the form of a {@link UserName}. */
export function isUserName(value: unknown): value is UserName {
  return isSessionId(value);
}
