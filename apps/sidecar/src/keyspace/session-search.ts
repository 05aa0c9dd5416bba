/** Finds the sessions behind a key, or behind an id to which a client adds its prefix. */
import { keyIdOf, MEMCACHED_DB } from "./key.js";
import type { Keyspace } from "./keyspace.js";
import { MeshKey } from "./mesh-keys.js";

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

/** Includes absent keys of the two usual databases, because a peer may have them. */
export function sessionsOfId(keyspace: Keyspace, id: string): MeshKey["session"][] {
  return DATABASES.flatMap((db) =>
    PREFIXES.flatMap((prefix) => {
      const key = keyspace.key(keyIdOf(db, Buffer.from(prefix + id)));
      const isUsual = db === 0 || db === MEMCACHED_DB;
      return key instanceof MeshKey && (key.isLive || isUsual) ? [key.session] : [];
    }),
  );
}
