/**
 * The users of app servers' sessions, for "log out everywhere" (P13).
 *
 * A server saves the login as one field of the session, so it follows a new id and ends with the
 * session. The sidecar repeats it in the session's envelope, from which each node builds its index.
 *
 *   mesh:user   SINCE_MS NAME [NAME ...]
 *
 * Each name finds the session. Tomcat gives one for the user of its application, one for that user
 * of any application, and those by which an OpenID provider knows the login.
 */
import type { Millis } from "session-mesh";
import {
  ALIASES_MAX,
  type Login,
  type NamedUser,
  unconfirmedMembers,
  type Users,
} from "session-mesh/internal";
import { isSealed, USER_HASH_LENGTH, userInField } from "../tomcat/user-names.js";
import type { Steps } from "../runtime/slices.js";
import { type Field, type Key, NO_VALUE, RefusedWrite } from "./key.js";
import type { MeshKey } from "./mesh-key.js";
import type { MeshKeys } from "./mesh-keys.js";

const LOGIN_FIELD = "mesh:user";
const LOGIN = new RegExp(`^\\d{1,15}( [\\w-]{1,${USER_HASH_LENGTH}}){1,${1 + ALIASES_MAX}}$`);

/** Where the field lies in a key's document. A node tracks users only if it is given a path. */
export const LOGIN_PATH: readonly string[] = ["h", LOGIN_FIELD];

/** The most sessions listed for a user, to stay within Tomcat's timeout. Logouts are unlimited. */
const LISTED_MAX = 10_000;

/** How much of a session is searched for its user's name. */
const SEARCHED_BYTES_MAX = 24 * 1_024;

/** The container's login as text and as an object, and Spring Security's. */
const USUAL_FIELDS = ["p", "q", "a:SPRING_SECURITY_CONTEXT"];

/** The user who has logged in to a Tomcat's session, or else the fields that may hide the name. */
export function userOfSession(keyName: string, key: Key): NamedUser {
  // The first two names are those of the user who logged in, even after a switch to another.
  const hashes = textOf(key.field(LOGIN_FIELD) ?? NO_VALUE)
    .split(" ")
    .slice(1, 3);
  const rankOf = ([name, value]: Field): number => (USUAL_FIELDS.includes(name) ? 0 : value.length);
  const fields = [...key.fields()]
    .filter(([name]) => USUAL_FIELDS.includes(name) || name.startsWith("a:"))
    .sort((a, b) => rankOf(a) - rankOf(b));
  const sealed: [string, string][] = [];
  let roomBytes = SEARCHED_BYTES_MAX;
  for (const [name, bytes] of fields) {
    if (name.length + bytes.length > roomBytes) continue;
    roomBytes -= name.length + bytes.length;
    const value = Buffer.from(bytes);
    const user = isSealed(value) ? undefined : userInField(name, value, hashes);
    if (user !== undefined) return { user };
    if (isSealed(value))
      sealed.push([Buffer.from(name, "latin1").toString(), value.toString("base64")]);
  }
  return {
    user: null,
    ...(sealed.length > 0 && { sealed: { key: keyName, hashes, fields: sealed } }),
  };
}

export class Logins {
  readonly #keys: MeshKeys;

  constructor(keys: MeshKeys) {
    this.#keys = keys;
    keys.mesh.users?.allowLifetime(2 * keys.lifetimeMs);
  }

  /** The timestamp for a new login: later than every logout of these names so far. */
  timeNow(names: readonly string[]): Millis {
    if (!this.#keys.mesh.users) return this.#keys.nowMs();
    return names.reduce((latest, name) => Math.max(latest, this.#users.loginTimeOf(name)), 0);
  }

  /**
   * The timestamp for an existing login that gains these names. It stays `sinceMs`, unless a past
   * logout of one of the names would then end the session.
   */
  timeKept(names: readonly string[], sinceMs: Millis): Millis {
    const { users } = this.#keys.mesh;
    const isEnded = names.some((name) => users?.isEnded(users.hashed(name, [], sinceMs)));
    return isEnded ? this.timeNow(names) : sinceMs;
  }

  /** Whether a save brings a login that a logout of its user has ended already. */
  isRevoked(fields: ReadonlyMap<string, Uint8Array | undefined>): boolean {
    const login = this.#parse(fields.get(LOGIN_FIELD));
    return login !== undefined && this.#users.isEnded(login);
  }

  /** Indexes a session after a save of these fields. */
  saved(key: MeshKey, fields: ReadonlyMap<string, Uint8Array | undefined>): void {
    if (fields.has(LOGIN_FIELD)) key.markLogin(this.#parse(fields.get(LOGIN_FIELD)));
  }

  /**
   * Indexes a login that was imported, or stored without an index. The session ends if its user
   * has since been logged out.
   */
  indexIfMissing(key: MeshKey): void {
    const field = key.field(LOGIN_FIELD);
    if (!field || Number.parseInt(textOf(field), 10) === key.login?.sinceMs) return;
    const login = this.#parse(field);
    if (login) key.markLogin(login);
  }

  /** The keys of a user's live sessions, the latest login first. */
  *list(name: string, db: number): Steps<{ keys: string[]; isComplete: boolean }> {
    const logins = this.#users.loginsOf(name, LISTED_MAX + 1);
    const { records, problems } = this.#keys.mesh;
    const isComplete =
      logins.length <= LISTED_MAX && records.isCaughtUp && problems.missing().length === 0;
    const keys: string[] = [];
    for (const { session } of logins.slice(0, LISTED_MAX)) {
      const id = this.#keys.keyIn(session, db);
      if (id !== undefined) keys.push(id.slice(1));
      yield;
    }
    return { keys, isComplete };
  }

  /** Ends a user's sessions. For `keptMs`, older logins that arrive later are ended too. */
  async revoke(name: string, keptMs?: Millis): Promise<{ ended: number; isConfirmed: boolean }> {
    const { destroyedCount } = this.#users.revoke(name, keptMs);
    const unconfirmed = await unconfirmedMembers(this.#keys.mesh);
    return { ended: destroyedCount, isConfirmed: unconfirmed.length === 0 };
  }

  /** Returns undefined for a malformed field, such as one that is stored encrypted. */
  #parse(field: Uint8Array | undefined): Login | undefined {
    const text = field ? textOf(field) : "";
    if (!LOGIN.test(text)) return undefined;
    const [since, user = "", ...aliases] = text.split(" ");
    return this.#keys.mesh.users?.hashed(user, aliases, Number(since));
  }

  get #users(): Users {
    const { users } = this.#keys.mesh;
    if (users) return users;
    throw new RefusedWrite("ERR this node was created without `userAttribute`");
  }
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
}
