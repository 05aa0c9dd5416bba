/**
 * MESH.*: what a server's own session module asks of the sidecar beyond Redis.
 *
 *   MESH.LOAD key [NOTOUCH] [ID id] [VERSION v] [TOKENS n name=value ...] [PEERS 0]
 *     → [status, ttlMs, [field, value, ...], stale, unshared, version, leftMs]
 *   MESH.SAVE key ttlMs create|update|restore|adopt [NOTOKEN] [VERSION v] [TOKENS n name=value ...]
 *             [SET n field value ...] [DEL n field ...] [BEFORE unixMs] [NOTOUCH] [RENEW 0]
 *     → [status, tokenName, tokenValue, acks, degraded, [further names and values], version]
 *   MESH.DESTROY key [REGENERATED]
 *     → [acks, degraded]
 *   MESH.CHANGES cursor
 *     → [cursor, [version, ...]]
 *   MESH.WATCH port LONG
 *     → [trustMs, number, ...], and later +CHANGED
 *   MESH.USED port key number ageMs [key number ageMs ...]
 *     → [leaseMs, ...]
 *   MESH.IDKEY
 *     → [key, unixMs]
 *   MESH.INFO
 *     → node, ready, peers
 *
 * With `LEASE port number previous`, the replies of LOAD and SAVE end with leaseMs.
 */
import { keyIdOf, RefusedWrite } from "../../../keyspace/key.js";
import type { LeaseRequest } from "../../../keyspace/leases.js";
import type { Loaded, Save, Saved } from "../../../keyspace/sessions.js";
import { type Command, command, type CommandContext } from "../command.js";
import {
  array,
  bulk,
  bulkName,
  type Deferred,
  error,
  integer,
  map,
  NULL_ARRAY,
  type Reply,
  SYNTAX_ERROR,
} from "../../reply.js";
import type { Connection } from "../connection.js";
import { parseInteger, parseNatural } from "./numbers.js";

const TTL_MS_MAX = 10 ** 13;

/** Other clients wait while the sessions of one MESH.USED are renewed. */
const USES_MAX = 500;

/** The optional sections that follow a command's fixed arguments. */
interface Sections {
  readonly versionCookies: ReadonlyMap<string, string>;
  readonly fields: ReadonlyMap<string, Uint8Array | undefined>;
  readonly version: string;
  readonly rawId: string | undefined;
  readonly beforeMs: number;
  readonly lease: LeaseRequest | undefined;
  /** Words that stand alone, or with a fixed argument. */
  readonly flags: ReadonlySet<string>;
}

function readSections(args: readonly Buffer[], from: number): Sections | undefined {
  const versionCookies = new Map<string, string>();
  const fields = new Map<string, Uint8Array | undefined>();
  const flags = new Set<string>();
  let version = "";
  let rawId: string | undefined;
  let lease: LeaseRequest | undefined;
  let beforeMs = Infinity;
  for (let at = from; at < args.length;) {
    const word = args[at]?.toString("latin1").toUpperCase();
    if (word === "NOTOUCH" || word === "NOTOKEN") {
      flags.add(word);
      at += 1;
      continue;
    }
    if (word === "VERSION") {
      version = args[at + 1]?.toString("latin1") ?? "";
      at += 2;
      continue;
    }
    if (word === "ID") {
      rawId = args[at + 1]?.toString("latin1") ?? "";
      at += 2;
      continue;
    }
    if (word === "LEASE") {
      const port = parseNatural(args[at + 1]);
      const number = parseNatural(args[at + 2]);
      const previous = parseNatural(args[at + 3]);
      if (port === undefined || number === undefined || previous === undefined) return undefined;
      lease = { port, number, previous };
      at += 4;
      continue;
    }
    const count = parseInteger(args[at + 1]);
    if (word === "BEFORE" && count !== undefined) {
      beforeMs = Number(count);
      at += 2;
      continue;
    }
    if ((word === "PEERS" || word === "RENEW") && count === 0n) {
      flags.add(word);
      at += 2;
      continue;
    }
    if (count === undefined || count < 0n || count > BigInt(args.length)) return undefined;
    const width = word === "SET" ? 2 : 1;
    const end = at + 2 + Number(count) * width;
    if (end > args.length) return undefined;
    for (at += 2; at < end; at += width) {
      const item = args[at] as Buffer;
      if (word === "SET") fields.set(item.toString("latin1"), args[at + 1] as Buffer);
      else if (word === "DEL") fields.set(item.toString("latin1"), undefined);
      else if (word !== "TOKENS") return undefined;
      else {
        const [name, value] = item.toString("latin1").split("=", 2);
        versionCookies.set(name as string, value ?? "");
      }
    }
  }
  return { versionCookies, fields, version, rawId, beforeMs, lease, flags };
}

function refused(thrown: unknown): Reply {
  if (thrown instanceof RefusedWrite) return error(thrown.reply);
  throw thrown;
}

function deferred(reply: Promise<Reply>): Deferred {
  return { kind: "deferred", reply: reply.catch(refused) };
}

function load(args: readonly Buffer[], { db, keyspace }: CommandContext): Reply | Deferred {
  const sections = readSections(args, 2);
  if (!sections) return SYNTAX_ERROR;
  const { versionCookies, version, rawId, lease, flags } = sections;
  const [isTouch, trustsMiss] = [!flags.has("NOTOUCH"), flags.has("PEERS")];
  const options = { versionCookies, version, rawId, lease, isTouch, trustsMiss };
  try {
    const loaded = keyspace.sessions.load(keyIdOf(db, args[1] as Buffer), options);
    if (!(loaded instanceof Promise)) return loadedReply(loaded, sections);
    return deferred(loaded.then((result) => loadedReply(result, sections)));
  } catch (thrown) {
    return refused(thrown);
  }
}

function loadedReply(loaded: Loaded, { lease }: Sections): Reply {
  const pairs = loaded.fields?.flatMap(([name, value]) => [bulkName(name), bulk(value)]);
  return array([
    bulk(loaded.status),
    integer(loaded.ttlMs),
    pairs ? array(pairs) : NULL_ARRAY,
    integer(loaded.isStale ? 1 : 0),
    integer(loaded.isUnshared ? 1 : 0),
    bulk(loaded.version),
    integer(loaded.leftMs),
    ...(lease ? [integer(loaded.leaseMs)] : []),
  ]);
}

function isSaveMode(mode: string | undefined): mode is Save["mode"] {
  return mode === "create" || mode === "update" || mode === "restore" || mode === "adopt";
}

function save(args: readonly Buffer[], { db, keyspace }: CommandContext): Reply | Deferred {
  const sections = readSections(args, 4);
  const mode = args[3]?.toString("latin1").toLowerCase();
  if (!sections || !isSaveMode(mode)) return SYNTAX_ERROR;
  const ttlMs = parseInteger(args[2]);
  if (ttlMs === undefined || ttlMs < 0n || ttlMs > TTL_MS_MAX) {
    return error("ERR invalid expire time in 'mesh.save' command");
  }
  const saving = keyspace.sessions.save(keyIdOf(db, args[1] as Buffer), {
    ttlMs: Number(ttlMs),
    keepsTtl: sections.flags.has("NOTOUCH"),
    isNoUse: sections.flags.has("RENEW"),
    mode,
    lease: sections.lease,
    versionCookies: sections.versionCookies,
    fields: sections.fields,
    version: sections.version,
    beforeMs: sections.beforeMs,
    isCookieless: sections.flags.has("NOTOKEN"),
  });
  return deferred(saving.then((saved) => savedReply(saved, sections)));
}

function savedReply(saved: Saved, { lease }: Sections): Reply {
  const { status, cookies, acks, degraded, version } = saved;
  const [first, ...further] = cookies;
  return array([
    bulk(status),
    bulk(first?.name ?? ""),
    bulk(first?.value ?? ""),
    integer(acks),
    integer(degraded ? 1 : 0),
    array(further.flatMap(({ name, value }) => [bulk(name), bulk(value)])),
    bulk(version),
    ...(lease ? [integer(saved.leaseMs)] : []),
  ]);
}

function destroy(args: readonly Buffer[], { db, keyspace }: CommandContext): Reply | Deferred {
  const word = args[2]?.toString("latin1").toUpperCase();
  if (args.length > 3 || (word !== undefined && word !== "REGENERATED")) return SYNTAX_ERROR;
  const regenerated = word !== undefined;
  const destroying = keyspace.sessions.destroy(keyIdOf(db, args[1] as Buffer), { regenerated });
  return deferred(
    destroying.then(({ acks, degraded }) => array([integer(acks), integer(degraded ? 1 : 0)])),
  );
}

function used(args: readonly Buffer[], { db, keyspace }: CommandContext): Reply | Deferred {
  if (args.length > 2 + 3 * USES_MAX) {
    return error(`ERR MESH.USED takes at most ${USES_MAX} keys; send several commands`);
  }
  const port = parseNatural(args[1]);
  const uses = [];
  for (let at = 2; at < args.length; at += 3) {
    const number = parseNatural(args[at + 1]);
    const ageMs = parseNatural(args[at + 2]);
    if (port === undefined || number === undefined || ageMs === undefined) return SYNTAX_ERROR;
    uses.push({ id: keyIdOf(db, args[at] as Buffer), port, number, ageMs });
  }
  const extending = Promise.all(uses.map((use) => keyspace.sessions.used(use.id, use)));
  return deferred(extending.then((durations) => array(durations.map(integer))));
}

function changes(args: readonly Buffer[], { keyspace }: CommandContext): Reply {
  const { cursor, versions } = keyspace.sessions.changes.since(String(args[1]));
  return array([bulk(cursor), versions ? array(versions.map((each) => bulk(each))) : NULL_ARRAY]);
}

/** The key with which app servers create session ids, and the time to put into those ids. */
function idKey(_args: readonly Buffer[], { keyspace }: CommandContext): Reply {
  const { ids } = keyspace.mesh.records;
  return array([bulk(Buffer.from(ids.key).toString("base64url")), integer(keyspace.nowMs())]);
}

function info(_args: readonly Buffer[], { keyspace }: CommandContext): Reply {
  const { mesh } = keyspace;
  const peers = mesh.health().members.filter(({ isAnswering }) => isAnswering);
  return map([
    bulk("node"),
    bulk(mesh.node),
    bulk("ready"),
    integer(mesh.readiness().ready ? 1 : 0),
    bulk("peers"),
    integer(peers.length),
  ]);
}

export const meshCommands: readonly Command[] = [
  command("mesh.load", -2, { flags: ["readonly"], keys: [1, 1, 1], run: load }),
  command("mesh.save", -4, { flags: ["write", "denyoom"], keys: [1, 1, 1], run: save }),
  command("mesh.destroy", -2, { flags: ["write"], keys: [1, 1, 1], run: destroy }),
  command("mesh.used", -5, { flags: ["write"], keys: [2, -3, 3], run: used }),
  command("mesh.changes", 2, { flags: ["readonly"], run: changes }),
  command("mesh.idkey", 1, { flags: ["readonly", "fast"], run: idKey }),
  command("mesh.info", 1, { flags: ["readonly", "fast"], run: info }),
];

function watch(args: readonly Buffer[], connection: Connection): Reply {
  const port = parseNatural(args[1]);
  if (port === undefined || args.length > 3) return SYNTAX_ERROR;
  if (args[2]?.toString("latin1").toUpperCase() !== "LONG")
    return error("ERR send MESH.WATCH port LONG, and report the uses of leases with MESH.USED");
  const { leases } = connection.keyspace.sessions;
  const signal = (): void => connection.push("CHANGED");
  const ended = connection.isDirectFrom(port) && leases.watch(connection.clientId, port, signal);
  if (ended) return array([leases.trustMs, ...ended].map(integer));
  return error("ERR leases need a direct loopback connection on Linux; load without LEASE");
}

/** Unlike the other MESH.* commands, MESH.WATCH needs a real connection. */
export const watchCommand: Command<Connection> = command("mesh.watch", -2, {
  flags: ["fast"],
  run: watch,
});
