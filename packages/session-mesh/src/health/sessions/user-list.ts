/**
 * Lists the users who are logged in. It groups the sessions by the hashed login in their metadata,
 * and unpacks one session for each listed user to read the name.
 */
import { setImmediate } from "node:timers/promises";
import {
  type Millis,
  PARTITION_COUNT,
  type SessionId,
  type SessionState,
} from "@session-mesh/core";
import type { FinderParts } from "./finder.js";
import type { NamedUser } from "./naming.js";
import { isLiveAt, lastUseOf } from "./times.js";

/** The work yields to requests after this long. */
const SLICE_MS: Millis = 4;

/** The bounds of one page. */
const USERS_MAX = 100;
const APPLICATIONS_MAX = 64;

/** One user of one application. */
export interface ListedUser extends NamedUser {
  /** Null in a Node app. */
  readonly application: string | null;
  readonly sessions: number;
  /** The last use that is stored. */
  readonly lastUsedAtMs: Millis;
}

/** The answer of `/users`. */
export interface UserList {
  readonly node: string;
  readonly nowMs: Millis;
  /** May exceed the number of users that are listed. */
  readonly count: number;
  /** The latest use first. */
  readonly users: readonly ListedUser[];
  /** How many live sessions have no known user, and their applications. */
  readonly unknown: { readonly sessions: number; readonly applications: readonly string[] };
  /** The applications that have live sessions, even if only one was asked for. */
  readonly applications: readonly string[];
  /** How many keys Redis and memcached clients have stored. Any of them may be a session. */
  readonly otherKeys: number;
  /** The nodes whose latest logins and logouts may be missing here. */
  readonly silent: readonly string[];
  readonly isComplete: boolean;
}

interface Group {
  readonly application: string | undefined;
  sessions: number;
  lastUsedAtMs: Millis;
  /** The session that was used last. */
  name: SessionId;
}

type Parts = Pick<FinderParts, "mesh" | "users" | "naming">;

/** Runs one count at a time, because each holds a table of all users. */
export class UserLister {
  readonly #parts: Parts;
  #running: { application: string | undefined; list: Promise<UserList> } | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Lists the users of all applications, or of one. Callers who ask the same share a count. */
  async list(application?: string): Promise<UserList> {
    while (this.#running && this.#running.application !== application)
      await this.#running.list.catch(() => {});
    this.#running ??= {
      application,
      list: countUsers(this.#parts, application).finally(() => (this.#running = undefined)),
    };
    return this.#running.list;
  }
}

async function countUsers(parts: Parts, application: string | undefined): Promise<UserList> {
  const steps = new UserTally(parts, application).steps();
  for (let endMs = performance.now() + SLICE_MS; ;) {
    const step = steps.next();
    if (step.done) return step.value;
    if (performance.now() < endMs) continue;
    await setImmediate();
    endMs = performance.now() + SLICE_MS;
  }
}

class UserTally {
  readonly #parts: Parts;
  readonly #application: string | undefined;
  /** It has at most one entry for each session. */
  readonly #groups = new Map<string, Group>();
  readonly #unknownIn = new Set<string>();
  readonly #applications = new Set<string>();
  #unknownCount = 0;
  #otherKeys = 0;

  constructor(parts: Parts, application: string | undefined) {
    this.#parts = parts;
    this.#application = application;
  }

  *steps(): Generator<undefined, UserList> {
    const { mesh, naming, users } = this.#parts;
    const { records } = mesh;
    for (let partition = 0; partition < PARTITION_COUNT; partition++) {
      const nowMs = records.nowMs();
      for (const name of records.held(partition)) {
        const copy = records.get(name, "envelope");
        if (copy.status === "held" && isLiveAt(copy, nowMs) && !users?.isHolder(name))
          this.#add(name, copy, nowMs);
        yield;
      }
    }
    const listed: ListedUser[] = [];
    for (const { name, application = null, sessions, lastUsedAtMs } of yield* this.#latest()) {
      listed.push({ ...naming().userIn(name), application, sessions, lastUsedAtMs });
      yield;
    }
    const silent = mesh.problems.missing();
    return {
      node: mesh.node,
      nowMs: records.nowMs(),
      count: this.#groups.size,
      users: listed,
      unknown: { sessions: this.#unknownCount, applications: [...this.#unknownIn].sort() },
      applications: [...this.#applications].sort(),
      otherKeys: this.#otherKeys,
      silent,
      isComplete: silent.length === 0 && !records.isBehind,
    };
  }

  #add(name: SessionId, copy: SessionState, nowMs: Millis): void {
    const origin = this.#parts.naming().originOf(name, copy);
    if (origin?.keeper === "key" && this.#application === undefined) this.#otherKeys += 1;
    if (!origin || origin.keeper === "key" || origin.keeper === "sign-on") return;
    const { application } = origin;
    if (application && this.#applications.size < APPLICATIONS_MAX)
      this.#applications.add(application);
    if (this.#application !== undefined && application !== this.#application) return;
    const login = this.#parts.users?.loginIn(copy.fields)?.user;
    const user = login ?? (origin.keeper === "tomcat" ? undefined : this.#unmarked(name, copy));
    if (user === undefined) {
      this.#unknownCount += 1;
      if (application && this.#unknownIn.size < APPLICATIONS_MAX) this.#unknownIn.add(application);
      return;
    }
    const [lastUsedAtMs] = lastUseOf(copy, nowMs);
    // Tomcat's hash of a user includes the application.
    const group = this.#groups.get(user);
    if (!group) this.#groups.set(user, { application, sessions: 1, lastUsedAtMs, name });
    else {
      group.sessions += 1;
      if (lastUsedAtMs > group.lastUsedAtMs) Object.assign(group, { lastUsedAtMs, name });
    }
  }

  /** The hashed user of a session that was last written without a record of its user. */
  #unmarked(name: SessionId, { createdAtMs }: SessionState): string | undefined {
    const { users, naming } = this.#parts;
    if (!users) return undefined;
    const { user } = naming().userIn(name);
    const login = user === null ? undefined : users.hashed(user, [], createdAtMs);
    return login && !users.isEnded(login) ? login.user : undefined;
  }

  /** Sorting all groups at once would hold up requests. */
  *#latest(): Generator<undefined, Group[]> {
    const trimmed = (groups: Group[]): Group[] =>
      groups.sort((a, b) => b.lastUsedAtMs - a.lastUsedAtMs).slice(0, USERS_MAX);
    let latest: Group[] = [];
    for (const group of this.#groups.values()) {
      if (latest.push(group) < 10 * USERS_MAX) continue;
      latest = trimmed(latest);
      yield;
    }
    return trimmed(latest);
  }
}
