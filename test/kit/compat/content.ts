/** What every release's fixture holds. The fixtures are never written again, so only add to it. */
import type { RespConnection } from "../sidecars/resp-connection.js";

export const CLUSTER = {
  cluster: "shop",
  secret: "the secret of the stored fixtures, which protects nothing",
  idKey: "the id key of the stored fixtures, which protects nothing",
};

export const TOMCAT_KEY = "the Tomcat key of the stored fixtures";

export const COOKIE_SECRET = "the cookie secret of the stored fixtures";

/** The session of the browser whose cookies a fixture has. */
export const BROWSER_SESSION = { user: "grace" };

/** Sessions of the library. Each is written, and after a restart it gets `views`. */
export const SESSIONS: Readonly<Record<string, object>> = {
  plain: { user: "ada" },
  nested: { user: { name: "Zoë 🛒", roles: ["admin"] }, cart: [{ item: "tea", count: 2 }] },
  scalars: { yes: true, no: false, nothing: null, fraction: -0.5, large: 2 ** 52, empty: "" },
  large: { text: "0123456789".repeat(4_000) },
};

/**
 * A session whose value depends on its notes. Two nodes change it at once: one deletes `user` while
 * the other changes its `role`, and both start `menu`. Without the notes, `user` would be back and
 * `menu` would be doubled.
 */
export const NOTED = {
  before: { user: { id: 1, role: "member" } },
  after: { menu: ["tea", "cake"] },
};

/** Commands for the Redis port, before and after that restart. */
export const WRITES = [
  [
    ...Array.from({ length: 20 }, (_, n) => [`SET reused ${n}`, "DEL reused"]).flat(),
    "SET once 1",
    "HSET hash old 1",
    "INCRBY counter 5",
    "SET deleted 1",
    "SET brief 1 EX 600",
    "MESH.SAVE in 1800000 create SET 1 user ada",
    "MESH.SAVE out 1800000 create SET 1 user bob",
  ],
  [
    "SET reused last",
    "DEL once",
    "HSET once f 1",
    "PEXPIREAT once 99999999999999",
    "DEL hash",
    "HSET hash new 2",
    "DEL counter",
    "INCRBY counter 2",
    "DEL deleted",
    "SET deleted 2",
    "DEL deleted",
    "MESH.DESTROY out",
  ],
] as const;

/** The replies after all writes. */
export const READS = {
  "MGET reused counter deleted brief": ["last", "2", null, "1"],
  "HGETALL once": ["f", "1"],
  "HGETALL hash": ["new", "2"],
  "HGETALL in": ["user", "ada"],
  "EXISTS out": 0,
};

/** A fixture's `about.json`. */
export interface About {
  readonly writtenAt: string;
  /** The id of each of `SESSIONS`. */
  readonly ids: Readonly<Record<string, string>>;
  readonly loggedOutId: string;
  /** The ids of `NOTED`, written before and after the restart. */
  readonly notedIds?: readonly string[];
  /** The `Cookie` header after a write through Express: a session cookie and a version cookie. */
  readonly cookies?: string;
  /** A sealed session with a login: its cookie, its key, and the key's fields. */
  readonly tomcat?: {
    readonly id: string;
    readonly key: string;
    readonly fields: Readonly<Record<string, string>>;
  };
}

/** The fields of a hash, with their bytes in base64. */
export async function fieldsOf(
  client: RespConnection,
  key: string,
): Promise<Record<string, string>> {
  const fields: Record<string, string> = {};
  for (const name of (await client.call("HKEYS", key)) as string[]) {
    fields[name] = btoa((await client.call("HGET", key, name)) as string);
  }
  return fields;
}
