/**
 * Lets `revoke` reach the sessions in the old store of a migration (P13).
 *
 * That store records no time of a login. But each server with a migration writes its logins to the
 * mesh too. So a login that only the old store has counts as older than every `revoke`.
 */
import type { Millis, SessionId } from "@session-mesh/core";
import { RecentMap } from "../sessions/recent-map.js";
import type { LoadResult } from "../sessions/session-handle.js";
import { UNKNOWN_LOGIN_MS, type Users } from "../sessions/users.js";

/** A server remembers at least half this many of its latest logins. About 250 bytes each. */
const LOGINS_MAX = 200_000;

interface Seen {
  readonly sid: string;
  readonly user: string | undefined;
  readonly sinceMs: Millis;
}

/** The users of the old store's sessions that this server has read or written. */
export class OldLogins {
  readonly #users: Users;
  readonly #seen = new RecentMap<SessionId, Seen>(LOGINS_MAX);

  constructor(users: Users) {
    this.#users = users;
  }

  /** The old store's id of a session in which this server has seen a user. */
  sidOf(name: SessionId): string | undefined {
    return this.#seen.get(name)?.sid;
  }

  /** When the user in `data` logged in, as far as this server knows. */
  timeOf(name: SessionId, data: unknown): Millis {
    const seen = this.#seen.get(name);
    return seen && seen.user === this.#users.userIn(data) ? seen.sinceMs : UNKNOWN_LOGIN_MS;
  }

  /** Call with each session that is read from the old store. */
  read(name: SessionId, sid: string, data: unknown): void {
    this.#note(name, sid, data, () => UNKNOWN_LOGIN_MS);
  }

  /** Call with each session that a request saves. A user that it has not read has just logged in. */
  saved(name: SessionId, sid: string, data: unknown): void {
    this.#note(name, sid, data, (user) => this.#users.loginTimeOf(user));
  }

  /** Whether `revoke` has ended the login in `data`. If the mesh has that login, its time decides. */
  isRevoked(name: SessionId, data: unknown, inMesh: LoadResult): boolean {
    const users = this.#users;
    const user = users.userIn(data);
    if (user === undefined) return false;
    if (inMesh.status === "found" && users.userIn(inMesh.session.value) === user) return false;
    return users.isEnded(users.hashed(user, [], this.timeOf(name, data)));
  }

  #note(name: SessionId, sid: string, data: unknown, timeOf: (user: string) => Millis): void {
    const user = this.#users.userIn(data);
    if (user === this.#seen.get(name)?.user) return;
    const sinceMs = user === undefined ? UNKNOWN_LOGIN_MS : timeOf(user);
    this.#seen.set(name, { sid, user, sinceMs });
  }
}
