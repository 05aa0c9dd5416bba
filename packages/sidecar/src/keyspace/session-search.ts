/** Finds mesh sessions by key, or by an application's session id without its key prefix. */
import { inSlices, type Steps } from "../runtime/slices.js";
import { keyIdOf, MEMCACHED_DB } from "./key.js";
import type { Keyspace } from "./keyspace.js";
import { MeshKey } from "./mesh-key.js";

type Session = MeshKey["session"];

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

/**
 * Tries the id with each common prefix. Absent keys of database 0 and of memcached are included,
 * because a peer may have them.
 */
export function sessionsOfId(keyspace: Keyspace, id: string): Session[] {
  return DATABASES.flatMap((db) =>
    PREFIXES.flatMap((prefix) => {
      const key = keyspace.key(keyIdOf(db, Buffer.from(prefix + id)));
      const isDefaultDb = db === 0 || db === MEMCACHED_DB;
      return key instanceof MeshKey && (key.isLive || isDefaultDb) ? [key.session] : [];
    }),
  );
}

/** Returns a function that looks up the key's current session, which changes over time. */
export function followKey(keyspace: Keyspace, session: Session): () => Session | undefined {
  const id = keyspace.keyIn(session);
  return () => {
    const key = id === undefined ? undefined : keyspace.key(id);
    return key instanceof MeshKey && key.isLive ? key.session : undefined;
  };
}

/** A database, then `PREFIX:APPLICATION:ID`, and perhaps a dot and the name of a Tomcat. */
const TOMCAT_KEY = /^.[^:]+:.+?:([^:.]{16,})(\..*)?$/s;

/** Finds Tomcat's sessions. It goes through all keys, because only Tomcat knows its applications. */
export function searchSessions(
  keyspace: Keyspace,
  ids: readonly string[],
): Session[] | Promise<Session[]> {
  return inSlices(search(keyspace, new Set(ids)));
}

function* search(keyspace: Keyspace, ids: ReadonlySet<string>): Steps<Session[]> {
  const found: Session[] = [];
  yield* keyspace.walk(0, (name) => {
    const id = TOMCAT_KEY.exec(name)?.[1];
    const key = id !== undefined && ids.has(id) ? keyspace.key(name) : undefined;
    if (key instanceof MeshKey) found.push(key.session);
  });
  return found;
}
