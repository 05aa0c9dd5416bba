/** Finds mesh sessions by key, or by an application's session id without its key prefix. */
import type { SessionId } from "session-mesh";
import {
  type Candidate,
  type NamedUser,
  type Naming,
  type Origin,
  PARTITION_COUNT,
  type Search,
  type SessionState,
} from "session-mesh/internal";
import { nameOfUser } from "../tomcat/user-names.js";
import { inSlices, type Steps } from "../runtime/slices.js";
import { Instances } from "./instances.js";
import { dbOf, type KeyId, keyIdOf, MEMCACHED_DB, nameOf, SealedNames } from "./key.js";
import type { Keyspace } from "./keyspace.js";
import { userOfSession } from "./logins.js";
import { MeshKey } from "./mesh-key.js";
import { originOfPrefix, parseTomcatKey, routeIn } from "./tomcat-key-names.js";

/** The defaults of common session libraries. */
const PREFIXES = [
  "",
  "sess:",
  "session:",
  "PHPREDIS_SESSION:",
  "memc.sess.key.",
  ":1:django.contrib.sessions.cache",
];

const DATABASES = [MEMCACHED_DB, ...Array(16).keys()];

/** These bound the keys that are tried for sessions of which only a tombstone may be left. */
const IDS_MAX = 8;
const PREFIXES_MAX = 128;
const ROUTES_MAX = 32;

const BARE_ID = /^[^\s:.~=;"]{16,}$/;

/** What Tomcat's own generator makes. */
const PLAIN_TOMCAT_ID = /^[\dA-F]{32}$/;

/** What a walk through all keys has seen. */
interface Seen {
  readonly prefixes: Set<string>;
  readonly routes: Set<string>;
  /** The keys that contain one of the ids. */
  readonly matches: Map<string, Omit<Candidate, "names">>;
  /** The lengths of the searched ids that the cluster has not signed. */
  readonly unsignedLengths: ReadonlySet<number>;
  /** A Tomcat's session has such an id, from a generator of its own or from before session-mesh. */
  hasSimilarId: boolean;
  hasOtherKeys: boolean;
}

/** Lets the operator's commands find sessions as the sidecar names them. */
export function useNamesOf(keyspace: Keyspace): void {
  const { inspector } = keyspace.mesh;
  inspector.naming = new KeyNaming(keyspace);
  inspector.behind = (name) => followKey(keyspace, name);
  inspector.userOf = nameOfUser;
}

class KeyNaming implements Naming {
  readonly #keyspace: Keyspace;
  readonly #names: SealedNames;
  /** The key prefixes that Tomcats have reported, as of the last search. */
  #reported: ReadonlySet<string> = new Set();

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
    this.#names = new SealedNames(keyspace.mesh.records);
  }

  /**
   * A tombstone does not contain its key. So the keys are derived from each application and route
   * that a Tomcat has reported to any node, or that another stored session has.
   */
  async search(ids: readonly string[]): Promise<Search> {
    const { members } = await this.#keyspace.mesh.inspector.cluster();
    const reports = members.flatMap(({ report }) => report?.applications ?? []);
    this.#reported = new Set(reports.flatMap(({ keyPrefix }) => keyPrefix ?? []));
    const seen: Seen = {
      prefixes: new Set(this.#reported),
      routes: new Set(["", ...reports.flatMap(({ route }) => (route ? `.${route}` : []))]),
      matches: new Map(),
      unsignedLengths: new Set(ids.filter((id) => !this.#isOwn(id)).map(({ length }) => length)),
      hasSimilarId: false,
      hasOtherKeys: false,
    };
    return inSlices(this.#search(ids, seen));
  }

  originOf(name: SessionId, copy?: SessionState): Origin | undefined {
    const held = copy ?? this.#keyspace.mesh.records.get(name, "envelope");
    // A tombstone has lost its key. The other clients delete their keys, which leaves none.
    if (held.status === "destroyed") return { keeper: "tomcat" };
    if (held.status !== "held") return undefined;
    const parts = parseTomcatKey(this.#keyOf(held));
    if (parts) return this.#originOf(parts.prefix, held);
    return { keeper: held.hasGenerations ? "key" : "tomcat" };
  }

  userIn(name: SessionId): NamedUser {
    const id = this.#keyspace.keyIn(name);
    if (id === undefined) return { user: null };
    return userOfSession(nameOf(id).toString(), this.#keyspace.key(id));
  }

  *#search(ids: readonly string[], seen: Seen): Steps<Search> {
    yield* this.#walk(new Set(ids), seen);
    const bare = this.#likeliest(ids);
    const applications: string[] = [];
    for (const prefix of seen.prefixes) {
      const origin = originOfPrefix(prefix, true) as Origin;
      if (origin.application !== undefined) applications.push(origin.application);
      for (const id of bare) {
        const own = routeIn(ids, id);
        for (const route of own ? [own, ...seen.routes] : seen.routes)
          seen.matches.set(prefix + id + route, { id, ...origin });
      }
    }
    const candidates: Candidate[] = [];
    for (const [key, match] of seen.matches) {
      candidates.push({ ...match, names: this.#namesOf(keyIdOf(0, Buffer.from(key))) });
      yield;
    }
    for (const id of ids) {
      candidates.push(...this.#plainKeysOf(id, seen));
      yield;
    }
    const isOfTomcat = ids.some((id) => PLAIN_TOMCAT_ID.test(id));
    return {
      candidates,
      applications: applications.sort(),
      mayBeUnsigned:
        seen.hasSimilarId || (!isOfTomcat && (seen.hasOtherKeys || applications.length === 0)),
      logoutsRememberedMs: this.#keyspace.windows.lengthMs,
    };
  }

  *#walk(ids: ReadonlySet<string>, seen: Seen): Steps<void> {
    const { records, users } = this.#keyspace.mesh;
    for (let partition = 0; partition < PARTITION_COUNT; partition++) {
      for (const name of records.held(partition)) {
        const copy = records.get(name, "envelope");
        if (copy.status === "held" && !users?.isHolder(name)) this.#see(copy, ids, seen);
        yield;
      }
    }
  }

  #see(copy: SessionState, ids: ReadonlySet<string>, seen: Seen): void {
    const key = this.#keyOf(copy);
    const parts = parseTomcatKey(key);
    const origin = parts ? this.#originOf(parts.prefix, copy) : { keeper: "key" as const };
    if (origin?.keeper === "key") seen.hasOtherKeys = true;
    if (!parts || !origin) return;
    if (ids.has(parts.id)) seen.matches.set(key, { id: parts.id, ...origin });
    if (origin.keeper === "key") return;
    if (origin.keeper === "tomcat" && seen.unsignedLengths.has(parts.id.length))
      seen.hasSimilarId ||= !this.#isOwn(parts.id);
    if (seen.prefixes.size < PREFIXES_MAX) seen.prefixes.add(parts.prefix);
    if (seen.routes.size < ROUTES_MAX) seen.routes.add(parts.route);
  }

  #isOwn(id: string): boolean {
    return this.#keyspace.mesh.records.ids.isOwn(id);
  }

  /** Only MESH.SAVE writes a key without generations. */
  #originOf(prefix: string, copy: SessionState): Origin | undefined {
    return originOfPrefix(prefix, !copy.hasGenerations || this.#reported.has(prefix));
  }

  /** The name of a copy's key, if it is in database 0. */
  #keyOf(copy: SessionState): string {
    const id = this.#names.of(copy);
    return id !== undefined && dbOf(id) === 0 ? nameOf(id).toString() : "";
  }

  /** A whole header has many other values, so the ids that look like Tomcat's come first. */
  #likeliest(ids: readonly string[]): string[] {
    const rankOf = (id: string): number => (this.#isOwn(id) ? 0 : PLAIN_TOMCAT_ID.test(id) ? 1 : 2);
    const bare = ids.filter((id) => BARE_ID.test(id));
    return bare.sort((a, b) => rankOf(a) - rankOf(b)).slice(0, IDS_MAX);
  }

  /**
   * Tries the id with each common prefix. Absent keys of database 0 and of memcached are included,
   * because a peer may have them.
   */
  #plainKeysOf(id: string, { prefixes }: Seen): Candidate[] {
    return DATABASES.flatMap((db) =>
      PREFIXES.flatMap((prefix) => {
        const keyId = keyIdOf(db, Buffer.from(prefix + id));
        const key = this.#keyspace.key(keyId);
        if (!(key instanceof MeshKey)) return [];
        if (db !== 0 && db !== MEMCACHED_DB && !key.record && !key.wasDestroyed) return [];
        const whole = parseTomcatKey(prefix + id)?.prefix ?? "";
        const origin = originOfPrefix(whole, prefixes.has(whole)) ?? { keeper: "key" };
        return { id, ...origin, names: this.#namesOf(keyId) };
      }),
    );
  }

  /** In each window: the key's first session, and the last two. */
  #namesOf(id: KeyId): SessionId[] {
    const instances = new Instances(id, this.#keyspace.mesh.records);
    return this.#keyspace.windows.numbers.flatMap((window) => {
      const { n, session } = instances.current(window);
      const earlier = n === 0 ? [] : [...new Set([0, n - 1])];
      return [...earlier.map((each) => instances.sessionOf(window, each)), session];
    });
  }
}

/** Returns a function that looks up the key's current session, which changes over time. */
function followKey(keyspace: Keyspace, session: SessionId): () => SessionId | undefined {
  const id = keyspace.keyIn(session);
  return () => {
    const key = id === undefined ? undefined : keyspace.key(id);
    return key instanceof MeshKey && key.isLive ? key.session : undefined;
  };
}
