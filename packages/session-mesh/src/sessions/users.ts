/**
 * The users of sessions, for "log out everywhere" (P13): finds the user in a session's value, hashes
 * it, and passes the node's changes to core's `Revocations`.
 */
import { createHmac } from "node:crypto";
import {
  isOfAssignment,
  type EventBody,
  fieldKey,
  fieldsOfLogin,
  hasUserField,
  type Limits,
  type Login,
  loginIn,
  type MergeRules,
  type Millis,
  type Operation,
  type Replica,
  Revocations,
  type Revoked,
  SESSION_MARKER_KEY,
  type SessionId,
  type SessionState,
  type ShellFields,
  type UserIndex,
  type UserLogin,
  type UserName,
} from "@session-mesh/core";
import { logLine } from "../messages/log-lines.js";
import { errorText, meshError } from "../messages/mesh-error.js";
import type { SystemRuntime } from "../runtime/system-runtime.js";
import { dropsDraftOf } from "./drafts.js";

export type { Revoked };

/** The parts of the mesh that user tracking needs. */
export interface UsersParts {
  readonly runtime: SystemRuntime;
  readonly path: UserPath;
  readonly idKey: Uint8Array;
  readonly limits: Limits;
  readonly lifeMsMax: Millis;
  emit(event: EventBody): void;
  /** Logs a line, unless one with this `id` has been logged. */
  warnOnce(id: string, line: string): void;
}

/** A commit, as far as it concerns the session's user. */
interface UserCommit {
  readonly value: unknown;
  readonly createdAtMs: Millis;
  /** The envelope's fields as they were read. */
  readonly fields: SessionState["fields"] | undefined;
  readonly isRewritten: boolean;
  /** When a user that this commit sets has logged in, if not now. */
  readonly loginAtMs: Millis | undefined;
}

/** The time of a login that another store has recorded without one. Every cutoff ends it. */
export const UNKNOWN_LOGIN_MS: Millis = 0;

/** The fields that identify a user who is stored as an object. The first that has a value counts. */
const ID_FIELDS = ["id", "_id"];

/** Tracks logins and cutoffs, and ends the sessions that a cutoff covers. */
export class Users {
  readonly #parts: UsersParts;
  readonly #names: UserNames;
  readonly #revocations: Revocations;
  readonly #index: UserIndex;
  /** The keys of the user's attribute and of the objects around it, the outermost first. */
  readonly #keys: string[] = [];
  /** The keys of the `ID_FIELDS` in the user's attribute. */
  readonly #idKeys: readonly string[];
  /**
   * Recorded for a login whose value names nobody, so that every node's index can find those. No
   * user has an empty name. The alias stands for `userAttribute`, since another path may name a user.
   */
  readonly #unnamed: Login & { readonly aliases: readonly [UserName] };
  /** How long a session can live, and so how long a cutoff is kept. */
  #lifetimeMs: Millis;
  #replica: Pick<Replica, "isLoading"> | undefined;

  constructor(parts: UsersParts) {
    this.#parts = parts;
    this.#lifetimeMs = parts.lifeMsMax;
    this.#names = new UserNames(parts.idKey);
    this.#revocations = new Revocations({
      limits: parts.limits,
      wallMs: () => parts.runtime.clock.wallMs(),
      cutoffIdOf: (user, day, salt) => this.#names.cutoffIdOf(user, day, salt),
    });
    this.#index = this.#revocations.index;
    for (const name of parts.path) this.#keys.push(fieldKey(this.#keys.at(-1) ?? "", name));
    const key = this.#keys.at(-1) as string;
    this.#idKeys = ID_FIELDS.map((name) => fieldKey(key, name));
    const aliases = [this.#names.nameOfPath(key)] as const;
    this.#unnamed = { user: this.#names.nameOf(""), sinceMs: UNKNOWN_LOGIN_MS, aliases };
  }

  /** The top-level attribute that holds the user. */
  get attribute(): string | undefined {
    return this.#parts.path[0];
  }

  /** The user that a session's value names. */
  userIn(value: unknown): string | undefined {
    return userAt(value, this.#parts.path) || undefined;
  }

  /** The login in a session's envelope, if it names a user. */
  loginIn(fields: SessionState["fields"]): Login | undefined {
    const login = loginIn(fields, Infinity);
    return login?.user === this.#unnamed.user ? undefined : login;
  }

  /** Whether a commit assigns or deletes the user's attribute, or what includes it (M14 to M16). */
  isRewrittenBy(operations: readonly Operation[], rules?: MergeRules | "fields"): boolean {
    const groups = typeof rules === "object" ? rules.groups : [];
    const [outermost = ""] = this.#parts.path;
    const isGrouped = groups !== "all" && groups.some((group) => group.includes(outermost));
    return operations.some((operation) => {
      if (operation.kind === "repeat") return operation.key === SESSION_MARKER_KEY;
      // The draft may have held a login.
      if (dropsDraftOf(outermost, operation)) return true;
      const isAssigned = operation.kind === "set" && isOfAssignment(operation);
      const isWhole = isAssigned || isGrouped || operation.kind === "clear";
      return (
        isWhole && (this.#keys.includes(operation.key) || this.#idKeys.includes(operation.key))
      );
    });
  }

  /**
   * The envelope fields for a commit. A request that read the session before a concurrent login
   * undoes that login only if it writes the user's attribute again.
   */
  fieldsFor(
    session: SessionId,
    userRead: string | undefined,
    { value, createdAtMs, fields, isRewritten, loginAtMs }: UserCommit,
  ): ShellFields | undefined {
    const user = userAt(value, this.#parts.path);
    const read = fields && loginIn(fields, Infinity);
    if (user === UNNAMED) return this.#fieldsOfUnnamed(isRewritten ? undefined : read);
    if (user === userRead && !isRewritten) {
      if (user !== undefined) return this.#fieldsOfOld(session, user, createdAtMs, fields);
      if (read?.user !== this.#unnamed.user) return undefined;
    }
    if (user === undefined) return fieldsOfLogin(undefined);
    const name = this.#names.nameOf(user);
    if (user !== userRead && loginAtMs !== undefined)
      return fieldsOfLogin({ user: name, sinceMs: loginAtMs });
    if (user !== userRead) return fieldsOfLogin(this.#revocations.loginNow(name));
    // The login keeps its time, or it would escape a cutoff that this node has yet to hear of.
    return fieldsOfLogin(
      read?.user === name ? read : { user: name, sinceMs: Math.floor(createdAtMs) },
    );
  }

  /** Whether this is a session of ours that holds a cutoff. */
  isHolder(session: SessionId): boolean {
    return this.#index.isHolder(session);
  }

  /**
   * A session from before `userAttribute` ends only when it is read. A peer that asks for it may have
   * missed the cutoff, so its question counts as a read.
   */
  attach(replica: Replica): void {
    this.#replica = replica;
    replica.userKeys = this.#idKeys;
    replica.isRevoked = (session) => {
      if (this.#index.cutoffCount === 0) return false;
      const login = this.#revocations.loginOf(replica, session);
      if (login && login.user !== this.#unnamed.user) return false;
      const copy = replica.get(session, "value");
      if (copy.status !== "held") return false;
      const user = this.userIn(copy.snapshot().value);
      if (user === undefined) return false;
      return this.#index.isCutOff({ user: this.#names.nameOf(user), sinceMs: copy.createdAtMs });
    };
  }

  /** While the node reads its disk, the index lacks logins and cutoffs. */
  get isLoading(): boolean {
    return this.#replica?.isLoading === true;
  }

  /** Reads the stored cutoffs that could end a login ahead of the other records. They end its sessions. */
  loadCutoffs(login: Login): void {
    if (!this.isLoading) return;
    this.#parts.runtime.run((replica) => {
      for (const holder of this.#revocations.holdersOf(login, this.#lifetimeMs)) {
        replica.get(holder, "envelope");
      }
    });
  }

  /** Whether a cutoff covers a session that was just loaded, or written before `userAttribute`. */
  isCutOff(session: SessionId, value: object, createdAtMs: Millis): boolean {
    if (this.#index.cutoffCount === 0 && !this.isLoading) return false;
    const text = this.userIn(value);
    if (text === undefined) return false;
    const user = this.#names.nameOf(text);
    this.loadCutoffs({ user, sinceMs: createdAtMs });
    if (this.#index.cutoffOf(user) === undefined) return false;
    const marked = this.#parts.runtime.run((replica) =>
      this.#revocations.loginOf(replica, session),
    );
    const sinceMs = marked?.user === user ? marked.sinceMs : createdAtMs;
    return this.#index.isCutOff({ user, sinceMs });
  }

  /**
   * Throws a RangeError for a session that would outlive the cutoffs of its user, which
   * are kept as long as the mesh's own sessions can live.
   */
  checkLifetime(lifetimeMs: Millis | undefined): void {
    const { absoluteMs } = this.#parts.limits;
    if (lifetimeMs === undefined || lifetimeMs <= absoluteMs) return;
    throw new RangeError(errorText("SM_LIFETIME_ABOVE_MESH", { absoluteMs }));
  }

  /** For a server that gives its sessions their own lifetime, as the sidecar does. */
  allowLifetime(lifetimeMs: Millis): void {
    this.#lifetimeMs = Math.max(this.#parts.limits.absoluteMs, lifetimeMs);
  }

  /** The time that a login of this user would have now. */
  loginTimeOf(user: string): Millis {
    return this.#revocations.loginNow(this.#nameOf(user)).sinceMs;
  }

  /** A login as an envelope holds it. */
  hashed(user: string, aliases: readonly string[], sinceMs: Millis): Login {
    return {
      user: this.#nameOf(user),
      sinceMs,
      aliases: aliases.map((each) => this.#nameOf(each)),
    };
  }

  /** Whether a cutoff covers a login that is yet to be committed. */
  isEnded(login: Login): boolean {
    this.loadCutoffs(login);
    return this.#index.isCutOff(login);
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
  restored(sessions: readonly SessionId[]): void {
    for (const session of sessions) this.#onChange(session);
  }

  /** Ends all sessions that the user has started so far. Throws a MeshError for an invalid user. */
  revoke(user: unknown, keptMs: Millis = Infinity): Revoked {
    const name = this.#nameOf(user);
    this.#loadAll();
    const revoked = this.#parts.runtime.run((replica) =>
      this.#revocations.revoke(replica, name, Math.min(keptMs, this.#lifetimeMs)),
    );
    const { cutoffMs, destroyedCount } = revoked;
    this.#parts.emit({ type: "user-revoked", user: name, cutoffMs, destroyedCount });
    return revoked;
  }

  /** Throws a MeshError if a live session has a login that names nobody, and so may be anyone's. */
  requireNamedLogins(): void {
    const [name] = this.#unnamed.aliases;
    const found = this.#parts.runtime.run((replica) =>
      this.#revocations.loginsOf(replica, name, 1),
    );
    if (found.length > 0)
      throw meshError("SM_REVOKE_INCOMPLETE", { path: this.#parts.path.join(".") });
  }

  /** The user's live sessions that are held here, the latest login first. */
  loginsOf(user: unknown, countMax?: number): UserLogin[] {
    const name = this.#nameOf(user);
    this.#loadAll();
    return this.#parts.runtime.run((replica) =>
      this.#revocations.loginsOf(replica, name, countMax),
    );
  }

  /** This is an input of its own, because the index hears of the sessions only when it has ended. */
  #loadAll(): void {
    this.#parts.runtime.run((replica) => replica.loadAll());
  }

  #nameOf(user: unknown): UserName {
    const text = userTextOf(user);
    if (text) return this.#names.nameOf(text);
    throw meshError("SM_INVALID_USER", {});
  }

  #fieldsOfUnnamed(recorded: Login | undefined): ShellFields | undefined {
    if (recorded?.aliases?.[0] === this.#unnamed.aliases[0]) return undefined;
    const id = "SM_USER_UNNAMED";
    this.#parts.warnOnce(id, logLine(id, { path: this.#parts.path.join(".") }));
    return fieldsOfLogin(this.#unnamed);
  }

  /** Dates the login of an unmarked session to its creation. */
  #fieldsOfOld(
    session: SessionId,
    user: string,
    createdAtMs: Millis,
    read: UserCommit["fields"],
  ): ShellFields | undefined {
    const state = this.#parts.runtime.run((replica) => replica.get(session, "envelope"));
    if (state.status !== "held" || this.loginIn(state.fields)) return undefined;
    // A record of no user is from a logout since the read, or from a writer that missed this user.
    const wasMissed = read !== undefined && hasUserField(read) && !this.loginIn(read);
    if (hasUserField(state.fields) && !wasMissed) return undefined;
    const sinceMs = Math.floor(createdAtMs);
    return fieldsOfLogin({ user: this.#names.nameOf(user), sinceMs });
  }

  #onChange(session: SessionId): void {
    let news: EventBody | undefined;
    this.#parts.runtime.feed((replica) => {
      news = this.#revocations.changed(replica, session);
    });
    // Emitted after the input, because a listener may start another one.
    if (news) this.#parts.emit(news);
  }
}

const NAME_LENGTH = 22;

/** How many hashed names are cached. Hashing one again takes microseconds. */
const NAMES_MAX = 10_000;

/** Longer user ids are not cached, so that the cache's memory stays bounded. */
const TEXT_LENGTH_MAX = 128;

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
    // A used entry moves to the end, so the first entry is the least recently used.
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

  /** A name that stands for the key of `userAttribute`, and is that of no user. */
  nameOfPath(key: string): UserName {
    return this.#hash("path", key) as UserName;
  }

  /** The id of the session that holds a user's cutoffs of one day; `salt` gives another for the same. */
  cutoffIdOf(user: UserName, day: number, salt = ""): SessionId {
    return this.#hash("cutoff", `${user} ${day} ${salt}`) as SessionId;
  }

  #hash(what: string, text: string): string {
    // Hash as UTF-16, because UTF-8 would make users with different lone surrogates equal.
    const hash = createHmac("sha256", this.#key).update(`${what}\0`).update(text, "utf16le");
    return hash.digest("base64url").slice(0, NAME_LENGTH);
  }
}

/** The property names that lead to the user's attribute, outermost first. */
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

/** In place of a user's text: there is a value, such as `{ email }` or `true`, but it names nobody. */
const UNNAMED = "";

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
    // A getter or a proxy threw. The value cannot be stored either, and the commit reports that.
    return undefined;
  }
}

/**
 * A user as text: 7, "7" and `{ id: 7 }` are the same. Undefined for what stands for no login, such
 * as `null`, `{}` and `{ id: null }`.
 */
function userTextOf(user: unknown): string | undefined {
  const stored = asStored(user);
  if (typeof stored !== "object" || stored === null) return idTextOf(stored);
  const fields = stored as Record<string, unknown>;
  const ids = ID_FIELDS.filter((name) => Object.hasOwn(fields, name) && fields[name] !== undefined);
  if (ids.length === 0)
    return Object.values(fields).some((it) => it !== undefined) ? UNNAMED : undefined;
  const texts = ids.map((name) => idTextOf(asStored(fields[name])));
  return texts.find(Boolean) ?? texts.find((text) => text === UNNAMED);
}

function idTextOf(stored: unknown): string | undefined {
  if (typeof stored === "number") return Number.isFinite(stored) ? String(stored) : undefined;
  if (!stored) return undefined;
  return typeof stored === "string" ? stored : UNNAMED;
}

/** The value as a session stores it: database ids become text. */
function asStored(part: unknown): unknown {
  if (typeof part !== "object" || part === null) return part;
  if (part instanceof String || part instanceof Number) return part.valueOf();
  const toJson: unknown = (part as { toJSON?: unknown }).toJSON;
  return typeof toJson === "function" ? toJson.call(part, "") : part;
}
