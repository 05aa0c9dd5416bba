/**
 * CONFIG, for clients and test suites. A setting that is a real limit here is reported truthfully
 * and cannot be changed at runtime. A setting for something that does not exist here (encodings,
 * persistence, the slow log) is stored and reported, and has no effect.
 */
import { type Command, command, type CommandFlag, container } from "../command.js";
import { matchesGlob } from "../../../runtime/glob.js";
import { bulk, error, map, OK, type Reply, SYNTAX_ERROR } from "../../reply.js";
import type { Connection, RedisListener } from "../connection.js";

const FLAGS: readonly CommandFlag[] = ["admin", "noscript", "loading", "stale"];

/** CONFIG and its subcommands. */
export const configCommands: readonly Command<Connection>[] = [
  container("config", [
    command("config|get", -3, { flags: FLAGS, run: get }),
    command("config|set", -4, { flags: FLAGS, run: set }),
    command("config|resetstat", 2, { flags: FLAGS, run: resetStatistics }),
  ]),
];

/**
 * Settings without effect here, with the defaults of Redis 7.0. Test suites set them to try
 * encodings.
 */
const TUNING: Readonly<Record<string, string>> = {
  "hash-max-listpack-entries": "512",
  "hash-max-listpack-value": "64",
  "hash-max-ziplist-entries": "512",
  "hash-max-ziplist-value": "64",
  "list-max-listpack-size": "-2",
  "list-max-ziplist-size": "-2",
  "set-max-intset-entries": "512",
  "zset-max-listpack-entries": "128",
  "zset-max-listpack-value": "64",
  "zset-max-ziplist-entries": "128",
  "zset-max-ziplist-value": "64",
  "active-expire-effort": "1",
  "lazyfree-lazy-expire": "no",
  "lazyfree-lazy-server-del": "no",
  "lazyfree-lazy-user-del": "no",
  "lazyfree-lazy-user-flush": "no",
  "latency-tracking": "yes",
  "latency-monitor-threshold": "0",
  "slowlog-log-slower-than": "10000",
  "slowlog-max-len": "128",
  "busy-reply-threshold": "5000",
  "lua-time-limit": "5000",
  hz: "10",
  "dynamic-hz": "yes",
  loglevel: "notice",
  dbfilename: "dump.rdb",
};

/** The values that clients have given to those settings, for each port. They are not stored. */
const tuned = new WeakMap<RedisListener, Map<string, string>>();

function parameters(listener: RedisListener): Map<string, string> {
  const { settings } = listener;
  return new Map([
    ...Object.entries(TUNING),
    ...(tuned.get(listener) ?? []),
    ["appendonly", "no"],
    ["save", ""],
    ["databases", String(settings.databasesMax)],
    ["maxclients", String(settings.clientsMax)],
    ["maxmemory", "0"],
    ["maxmemory-policy", "noeviction"],
    ["maxmemory-clients", String(settings.clientsBytesMax)],
    ["notify-keyspace-events", ""],
    ["proto-max-bulk-len", String(settings.bulkBytesMax)],
    // Not in Redis. Tomcat's jar stops serializing a value at this size.
    ["session-bytes-max", String(listener.keyspace.mesh.limits.sessionBytesMax)],
    ["tcp-keepalive", "300"],
    ["timeout", "0"],
  ]);
}

function get(args: readonly Buffer[], { listener }: Connection): Reply {
  const known = parameters(listener);
  const found = args.slice(2).flatMap((asked) => {
    const pattern = asked.toString("latin1").toLowerCase();
    // A name without wildcards is returned in the client's own spelling.
    if (!/[[*?]/.test(pattern)) {
      const value = known.get(pattern);
      return value === undefined ? [] : [[asked.toString("latin1"), value] as const];
    }
    const bytes = Buffer.from(pattern, "latin1");
    return [...known].filter(([name]) => matchesGlob(bytes, Buffer.from(name)));
  });
  return map([...new Map(found)].flatMap(([name, value]) => [bulk(name), bulk(value)]));
}

function set(args: readonly Buffer[], { listener }: Connection): Reply {
  if (args.length % 2 !== 0) return SYNTAX_ERROR;
  const known = parameters(listener);
  const values = args.slice(2).map((text) => text.toString("latin1"));
  const changes = new Map(tuned.get(listener));
  for (let at = 0; at < values.length; at += 2) {
    const [name = "", value = ""] = [values[at]?.toLowerCase(), values[at + 1]];
    const current = known.get(name);
    if (current === undefined) {
      return error(
        `ERR Unknown option or number of arguments for CONFIG SET - '${values[at] ?? ""}'`,
      );
    }
    if (name in TUNING) changes.set(name, value);
    else if (value !== current) return immutable(name);
  }
  tuned.set(listener, changes);
  return OK;
}

function immutable(name: string): Reply {
  const why = "can't set immutable config";
  return error(`ERR CONFIG SET failed (possibly related to argument '${name}') - ${why}`);
}

function resetStatistics(_args: readonly Buffer[], { listener }: Connection): Reply {
  listener.forgetCounts();
  return OK;
}
