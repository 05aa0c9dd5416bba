/**
 * Log out everywhere (P13).
 *
 * The commit that sets a session's user also records the user and the login time in the envelope. A
 * revoke writes a cutoff time into a session of its own. Both replicate like any other change, and
 * each node destroys the sessions whose login is not after the cutoff.
 *
 *   user       [name, sinceMs], or null after the user was removed; the latest write wins
 *   cutoff     a time; the maximum wins
 *   cutoff-of  the user to which the cutoff applies
 *
 * Core carries these fields without reading them. Malformed ones count as absent.
 *
 * Invariants:
 * 1. Between two inputs of the replica, no marked session is at or before its user's cutoff.
 * 2. A node that has seen a cutoff dates later logins after it, regardless of its clock.
 * 3. A cutoff is kept as long as any session that it could end can live.
 */
import { createHmac } from "node:crypto";
import {
  assert,
  atomic,
  type CommitResult,
  type EventBody,
  isSessionId,
  type Limits,
  type Millis,
  type Replica,
  type SessionDescription,
  type SessionId,
  type SessionState,
  type ShellFields,
} from "@session-mesh/core";
import { errorText, meshError } from "./mesh-error.js";
import type { SystemRuntime } from "./system-runtime.js";

/** A user's cutoffs of one day are one session, so that many revokes leave few sessions behind. */
const HOLDER_PERIOD_MS: Millis = 86_400_000;

/** The parts of the mesh that user tracking needs. */
export interface UsersParts {
  readonly runtime: SystemRuntime;
  readonly path: UserPath;
  readonly idKey: Uint8Array;
  readonly limits: Limits;
  emit(event: EventBody): void;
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
  /** The number of the last change among this node's own. */
  readonly seq: number;
}

/** Tracks logins and cutoffs, and ends the sessions that a cutoff covers. */
export class Users {
  readonly #parts: UsersParts;
  readonly #names: UserNames;
  readonly #index = new UserIndex();

  constructor(parts: UsersParts) {
    this.#parts = parts;
    this.#names = new UserNames(parts.idKey);
  }

  /** The user that a session's value names. */
  userIn(value: unknown): string | undefined {
    return userAt(value, this.#parts.path);
  }

  /**
   * The envelope fields for a commit. Only a change from `userRead` counts: a request that read the
   * session before a concurrent login must not undo that login.
   */
  fieldsFor(
    session: SessionId,
    userRead: string | undefined,
    { value, createdAtMs }: { readonly value: unknown; readonly createdAtMs: Millis },
  ): ShellFields | undefined {
    const user = this.userIn(value);
    if (user !== userRead)
      return fieldsOfLogin(user === undefined ? undefined : this.#loginNow(user));
    return user === undefined ? undefined : this.#fieldsOfOld(session, user, createdAtMs);
  }

  /** Whether this is a session of ours that holds a cutoff. */
  isHolder(session: SessionId): boolean {
    return this.#index.isHolder(session);
  }

  /** Whether a cutoff covers a session that was written before `userAttribute` was set. */
  isCutOff(session: SessionId, value: object, createdAtMs: Millis): boolean {
    if (this.#index.cutoffCount === 0) return false;
    const text = userAt(value, this.#parts.path);
    if (text === undefined) return false;
    const user = this.#names.nameOf(text);
    if (this.#index.cutoffOf(user) === undefined) return false;
    const marked = this.#parts.runtime.run((replica) => this.#loginOf(replica, session));
    const sinceMs = marked?.user === user ? marked.sinceMs : createdAtMs;
    return this.#index.isCutOff({ user, sinceMs });
  }

  /**
   * Throws a RangeError for a session that would outlive the cutoffs of its user (invariant 3), which
   * are kept as long as the mesh's own sessions can live.
   */
  checkLifetime(lifetimeMs: Millis | undefined): void {
    const { absoluteMs } = this.#parts.limits;
    if (lifetimeMs === undefined || lifetimeMs <= absoluteMs) return;
    throw new RangeError(errorText("SM_LIFETIME_ABOVE_MESH", { absoluteMs }));
  }

  /** Must see every event before the application's listeners do. */
  observe(event: EventBody): void {
    switch (event.type) {
      case "session-committed":
      case "session-integrated":
        return this.#onChange(event.session);
      case "session-destroyed":
      case "session-collected":
        return this.#index.forget(event.session);
      default:
        return undefined;
    }
  }

  /** Indexes the sessions that were loaded from storage, which emit no events. */
  restored(): void {
    for (const session of this.#parts.runtime.run((replica) => replica.held())) {
      this.#onChange(session);
    }
  }

  /** Ends all sessions that the user has started so far. Throws a MeshError for an invalid user. */
  revoke(user: unknown): Revoked {
    const name = this.#nameOf(user);
    const cutoffMs = Math.max(this.#parts.runtime.clock.wallMs(), this.#index.cutoffOf(name) ?? 0);
    const cutoff: Cutoff = { user: name, atMs: cutoffMs };
    this.#index.raise(cutoff);
    const { result, destroyedCount } = this.#parts.runtime.run((replica) => {
      // First, so that peers hear of all that is known here before they look for the rest.
      const ended = this.#index.sessionsOf(name);
      for (const [session] of ended) replica.destroy(session);
      return { result: this.#commit(replica, cutoff), destroyedCount: ended.length };
    });
    assert(result.status === "committed", `a cutoff was not committed: ${result.status}`);
    this.#parts.emit({ type: "user-revoked", user: name, cutoffMs, destroyedCount });
    return { cutoffMs, destroyedCount, seq: result.seq };
  }

  /** The user's live sessions that are held here, the latest login first. */
  loginsOf(user: unknown): UserLogin[] {
    const logins = this.#index.sessionsOf(this.#nameOf(user));
    const described = this.#parts.runtime.run((replica) =>
      logins.flatMap(([session, login]): UserLogin[] => {
        const state = replica.get(session, "envelope");
        if (state.status !== "held" || state.lifetime !== "live") return [];
        const { createdAtMs, expiresAtMs } = state;
        return [{ session, ...login, createdAtMs, expiresAtMs }];
      }),
    );
    return described.sort((a, b) => b.sinceMs - a.sinceMs);
  }

  #nameOf(user: unknown): UserName {
    const text = userTextOf(user);
    if (text !== undefined) return this.#names.nameOf(text);
    throw meshError("SM_INVALID_USER", {});
  }

  #loginNow(user: string): Login {
    const name = this.#names.nameOf(user);
    const cutoffMs = this.#index.cutoffOf(name) ?? -1;
    return { user: name, sinceMs: Math.max(this.#parts.runtime.clock.wallMs(), cutoffMs + 1) };
  }

  /** Dates the login of an unmarked session to its creation. */
  #fieldsOfOld(session: SessionId, user: string, createdAtMs: Millis): ShellFields | undefined {
    const { runtime } = this.#parts;
    const fields = runtime.run((replica) => fieldsOf(replica, session));
    if (!fields || isMarked(fields)) return undefined;
    const sinceMs = Math.floor(createdAtMs);
    return fieldsOfLogin({ user: this.#names.nameOf(user), sinceMs });
  }

  #loginOf(replica: Replica, session: SessionId): Login | undefined {
    const fields = fieldsOf(replica, session);
    return fields && loginIn(fields, this.#latestMs());
  }

  #onChange(session: SessionId): void {
    let news: EventBody | undefined;
    this.#parts.runtime.feed((replica) => {
      news = this.#note(replica, session);
    });
    // Emitted after the input, because a listener may start another one.
    if (news) this.#parts.emit(news);
  }

  #note(replica: Replica, session: SessionId): EventBody | undefined {
    const fields = fieldsOf(replica, session);
    if (!fields) return undefined;
    const login = loginIn(fields, this.#latestMs());
    this.#index.place(session, login);
    if (login && this.#index.isCutOff(login)) replica.destroy(session);
    const cutoff = cutoffIn(fields, this.#latestMs());
    if (!cutoff) return undefined;
    this.#index.hold(session, cutoff);
    return this.#index.raise(cutoff) ? this.#endAll(replica, cutoff) : undefined;
  }

  #endAll(replica: Replica, { user, atMs: cutoffMs }: Cutoff): EventBody {
    const logins = this.#index.sessionsOf(user);
    const over = logins.filter(([, login]) => this.#index.isCutOff(login));
    for (const [session] of over) replica.destroy(session);
    return { type: "user-revoked", user, cutoffMs, destroyedCount: over.length };
  }

  #commit(replica: Replica, cutoff: Cutoff): CommitResult {
    const period = Math.floor(cutoff.atMs / HOLDER_PERIOD_MS);
    const { absoluteMs, clockMarginMs } = this.#parts.limits;
    const endsAtMs = (period + 1) * HOLDER_PERIOD_MS + absoluteMs + 2 * clockMarginMs;
    const lifeMs = endsAtMs - this.#parts.runtime.clock.wallMs();
    const change = {
      operations: [],
      fields: fieldsOfCutoff(cutoff),
      birth: { idleMs: lifeMs, absoluteMs: lifeMs },
      isVital: true,
    };
    const result = replica.commit(this.#names.cutoffIdOf(cutoff.user, period), change);
    if (result.status !== "gone") return result;
    // The session that holds the cutoff was destroyed. The revoke must still work.
    const salt = String(replica.seq);
    return replica.commit(this.#names.cutoffIdOf(cutoff.user, period, salt), change);
  }

  /** Later times cannot come from a member's clock. */
  #latestMs(): Millis {
    return this.#parts.runtime.clock.wallMs() + this.#parts.limits.clockAheadMsMax;
  }
}

/** Sessions by user, and cutoffs. In memory only: about 200 bytes for each session with a user. */
export class UserIndex {
  readonly #logins = new Map<SessionId, Login>();
  /** Most users have one session, which needs no set. */
  readonly #sessions = new Map<UserName, SessionId | Set<SessionId>>();
  readonly #cutoffs = new Map<UserName, Millis>();
  /** The sessions that hold cutoffs. */
  readonly #holders = new Map<SessionId, Cutoff>();

  /** How many users were logged out everywhere, as far as that still matters. */
  get cutoffCount(): number {
    return this.#cutoffs.size;
  }

  /** Whether a session stores a cutoff instead of application data. */
  isHolder(session: SessionId): boolean {
    return this.#holders.has(session);
  }

  /** The time of the user's latest revocation, if any. */
  cutoffOf(user: UserName): Millis | undefined {
    return this.#cutoffs.get(user);
  }

  /** Whether a login is at or before its user's cutoff. */
  isCutOff({ user, sinceMs }: Login): boolean {
    const cutoffMs = this.#cutoffs.get(user);
    return cutoffMs !== undefined && sinceMs <= cutoffMs;
  }

  /** Notes a cutoff, and says whether it is above the one that was known. */
  raise(cutoff: Cutoff): boolean {
    const { user, atMs } = cutoff;
    if (atMs <= (this.#cutoffs.get(user) ?? -1)) return false;
    this.#cutoffs.set(user, atMs);
    return true;
  }

  /** Notes which session holds a cutoff. */
  hold(session: SessionId, cutoff: Cutoff): void {
    this.#holders.set(session, cutoff);
  }

  /** Records the user of a session, or that it has none. */
  place(session: SessionId, login: Login | undefined): void {
    const known = this.#logins.get(session);
    if (known?.user !== login?.user) {
      if (known) this.#unlist(session, known.user);
      if (login) this.#list(session, login.user);
    }
    if (login) this.#logins.set(session, login);
    else if (known) this.#logins.delete(session);
  }

  /** A session is not held any more. */
  forget(session: SessionId): void {
    this.place(session, undefined);
    const cutoff = this.#holders.get(session);
    if (!cutoff) return;
    this.#holders.delete(session);
    // Whatever an earlier cutoff could end was over before this one's holder.
    if (this.#cutoffs.get(cutoff.user) === cutoff.atMs) this.#cutoffs.delete(cutoff.user);
  }

  /** The sessions of a user, with their logins, the one placed first at the front. */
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

type Fields = SessionDescription["fields"];

const USER = "user";
const CUTOFF = "cutoff";
const CUTOFF_OF = "cutoff-of";

/** The user of a session. */
export interface Login {
  readonly user: UserName;
  /** When the session was given that user. */
  readonly sinceMs: Millis;
}

/** Ends the logins of `user` up to `atMs`. */
export interface Cutoff {
  readonly user: UserName;
  readonly atMs: Millis;
}

/** The fields that set or remove the user of a session. */
export function fieldsOfLogin(login: Login | undefined): ShellFields {
  const value = login ? [login.user, login.sinceMs] : null;
  return new Map([[USER, { join: "last", value }]]);
}

/** The fields of a session that holds a cutoff. */
export function fieldsOfCutoff({ user, atMs }: Cutoff): ShellFields {
  return new Map([
    [CUTOFF_OF, { join: "last", value: user }],
    [CUTOFF, { join: "max", value: atMs }],
  ] as const);
}

/** Whether a user was ever recorded for the session. */
export function isMarked(fields: Fields): boolean {
  return fields.has(USER);
}

/**
 * The login of a session. One dated after `latestMs` counts as the oldest: every cutoff ends it.
 */
export function loginIn(fields: Fields, latestMs: Millis): Login | undefined {
  const value = fields.get(USER)?.value;
  if (!Array.isArray(value)) return undefined;
  const [user, sinceMs] = value as unknown[];
  if (!isUserName(user)) return undefined;
  return { user, sinceMs: isTime(sinceMs) && sinceMs <= latestMs ? sinceMs : 0 };
}

/** The cutoff in a session; none if it is later than `latestMs`: no clock said that. */
export function cutoffIn(fields: Fields, latestMs: Millis): Cutoff | undefined {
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

const NAME_LENGTH = 22;

/** Names remembered; the one longest unused is then hashed again, which takes microseconds. */
const NAMES_MAX = 10_000;

/** Longer users are hashed anew each time, for texts of any length must not pile up here. */
const TEXT_LENGTH_MAX = 128;

/** Whether `value` has the form of a {@link UserName}. */
export function isUserName(value: unknown): value is UserName {
  return isSessionId(value);
}

/** Hashes users under a key of their own, so that no cookie can address a cutoff (P12). */
export class UserNames {
  readonly #key: Uint8Array;
  readonly #known = new Map<string, UserName>();

  /** `idKey` is the key of session ids, from which another one is derived. */
  constructor(idKey: Uint8Array) {
    this.#key = createHmac("sha256", idKey).update("session-mesh user key v1").digest();
  }

  /** How many names are remembered, of {@link NAMES_MAX} at most. */
  get knownCount(): number {
    return this.#known.size;
  }

  /** The name of a user. */
  nameOf(user: string): UserName {
    const known = this.#known.get(user);
    // Used again: it goes to the end, and what is first there was not used for longest.
    if (known !== undefined) this.#known.delete(user);
    const name = known ?? (this.#hash("user", user) as UserName);
    if (user.length > TEXT_LENGTH_MAX) return name;
    this.#known.set(user, name);
    if (this.#known.size > NAMES_MAX) {
      const [oldest] = this.#known.keys();
      if (oldest !== undefined) this.#known.delete(oldest);
    }
    return name;
  }

  /** The id of the session that holds a user's cutoffs of one day; `salt` gives another for the same. */
  cutoffIdOf(user: UserName, day: number, salt = ""): SessionId {
    return this.#hash("cutoff", `${user} ${day} ${salt}`) as SessionId;
  }

  #hash(what: string, text: string): string {
    // UTF-16 tells lone surrogates apart, where UTF-8 would make one user of many.
    const hash = createHmac("sha256", this.#key).update(`${what}\0`).update(text, "utf16le");
    return hash.digest("base64url").slice(0, NAME_LENGTH);
  }
}

/** Names of properties, from the session's own inwards. */
export type UserPath = readonly string[];

/** How deep the attribute may lie; a session cannot nest deeper. */
const PATH_LENGTH_MAX = 100;

/** Returns the problem with `userAttribute`, or undefined if it is valid. */
export function userAttributeProblem(value: unknown): string | undefined {
  const path = typeof value === "string" ? value.split(".") : value;
  const isPath =
    Array.isArray(path) &&
    path.length > 0 &&
    path.length <= PATH_LENGTH_MAX &&
    path.every((name) => typeof name === "string" && name !== "");
  return isPath
    ? undefined
    : 'must be the path of the user in a session, such as "user.id" or ["passport", "user"]';
}

/** The path that a checked `userAttribute` means. */
export function userPathOf(attribute: string | UserPath): UserPath {
  return typeof attribute === "string" ? attribute.split(".") : [...attribute];
}

/** The user that a session's value names; never throws, whatever an application put there. */
function userAt(value: unknown, path: UserPath): string | undefined {
  try {
    let part = value;
    for (const name of path) {
      const container = asStored(part);
      if (typeof container !== "object" || container === null) return undefined;
      if (!Object.hasOwn(container, name)) return undefined;
      part = (container as Record<string, unknown>)[name];
    }
    return userTextOf(part);
  } catch {
    // A getter or a proxy threw: it cannot be stored either, and storing it is what says so.
    return undefined;
  }
}

/** A user as text: 7 and "7" are the same. Undefined for values that cannot name a user. */
function userTextOf(user: unknown): string | undefined {
  const stored = asStored(user);
  if (typeof stored === "string") return stored === "" ? undefined : stored;
  return typeof stored === "number" && Number.isFinite(stored) ? String(stored) : undefined;
}

const ATOMIC: unknown = Object.getPrototypeOf(atomic(null));

/** The value as a session stores it: `atomic` is unwrapped, and database ids become text. */
function asStored(part: unknown): unknown {
  if (typeof part !== "object" || part === null) return part;
  if (Object.getPrototypeOf(part) === ATOMIC) return asStored((part as { value: unknown }).value);
  if (part instanceof String || part instanceof Number) return part.valueOf();
  const toJson: unknown = (part as { toJSON?: unknown }).toJSON;
  return typeof toJson === "function" ? toJson.call(part, "") : part;
}

function fieldsOf(replica: Replica, session: SessionId): SessionState["fields"] | undefined {
  const state = replica.get(session, "envelope");
  return state.status === "held" ? state.fields : undefined;
}
