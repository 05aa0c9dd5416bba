/**
 * INFO and TIME: how the server is, in the words of Redis, for clients that read them.
 *
 * Only what is true here is told: there is no replication, no persistence of Redis' kind and no
 * memory limit. The mesh's own figures are metrics (listener-metrics.ts and session-mesh/admin).
 */
import { inSlices, type Steps } from "../../../runtime/slices.js";
import { type Command, command } from "../command.js";
import { array, bulk, type Reply } from "../../reply.js";
import type { Connection } from "../connection.js";
import { REDIS_VERSION } from "./connection-commands.js";

/** INFO and TIME. */
export const infoCommands: readonly Command<Connection>[] = [
  command("info", -1, { flags: ["loading", "stale"], run: (...given) => inSlices(info(...given)) }),
  command("time", 1, { flags: ["loading", "stale", "fast"], run: time }),
];

type Fields = Readonly<Record<string, string | number>>;

const SECTIONS: Readonly<Record<string, (context: Connection) => Fields>> = {
  Server: serverFields,
  Clients: clientFields,
  Memory: memoryFields,
  Persistence: () => ({ loading: 0, async_loading: 0, aof_enabled: 0 }),
  Stats: statisticsFields,
  Replication: () => ({ role: "master", connected_slaves: 0 }),
  CPU: processorFields,
  Modules: () => ({}),
  Errorstats: () => ({}),
  Cluster: () => ({ cluster_enabled: 0 }),
};

const EVERYTHING = /^(all|default|everything)$/i;

function* info(args: readonly Buffer[], context: Connection): Steps<Reply> {
  const asked = args.slice(1).map((name) => name.toString("latin1").toLowerCase());
  const isAll = asked.length === 0 || asked.some((name) => EVERYTHING.test(name));
  const sections = Object.entries(SECTIONS)
    .filter(([name]) => isAll || asked.includes(name.toLowerCase()))
    .map(([name, fieldsOf]) => sectionText(name, fieldsOf(context)));
  const isNamed = asked.includes("keyspace");
  if (isAll || isNamed)
    sections.push(sectionText("Keyspace", yield* keyspaceFields(context, isNamed)));
  return { kind: "verbatim", text: sections.join("\r\n") };
}

function sectionText(name: string, fields: Fields): string {
  const lines = Object.entries(fields).map(([field, value]) => `${field}:${value}\r\n`);
  return `# ${name}\r\n${lines.join("")}`;
}

function serverFields({ listener }: Connection): Fields {
  const upSeconds = Math.floor((Date.now() - listener.startedAt) / 1_000);
  return {
    redis_version: REDIS_VERSION,
    redis_mode: "standalone",
    server_name: "session-mesh",
    mesh_node: listener.node,
    os: `${process.platform} ${process.arch}`,
    arch_bits: 64,
    process_id: process.pid,
    tcp_port: listener.port,
    server_time_usec: Date.now() * 1_000,
    uptime_in_seconds: upSeconds,
    uptime_in_days: Math.floor(upSeconds / 86_400),
  };
}

function clientFields({ listener }: Connection): Fields {
  return {
    connected_clients: listener.clients.size,
    cluster_connections: 0,
    maxclients: listener.settings.clientsMax,
    blocked_clients: 0,
  };
}

function memoryFields({ listener }: Connection): Fields {
  const { heapUsed, external, rss } = process.memoryUsage();
  return {
    used_memory: heapUsed + external,
    used_memory_rss: rss,
    number_of_cached_scripts: listener.scripts.size,
    maxmemory: 0,
    maxmemory_policy: "noeviction",
  };
}

function statisticsFields({ listener }: Connection): Fields {
  const { connectionCount, commandCount, errorReplyCount, closedByBound } = listener.recentCounts();
  return {
    total_connections_received: connectionCount,
    total_commands_processed: commandCount,
    rejected_connections: closedByBound.clientsMax,
    evicted_keys: listener.keyspace.counts.evictedCount,
    total_error_replies: errorReplyCount,
  };
}

function processorFields(): Fields {
  const { user, system } = process.cpuUsage();
  return { used_cpu_sys: (system / 1e6).toFixed(6), used_cpu_user: (user / 1e6).toFixed(6) };
}

function* keyspaceFields({ listener }: Connection, isExact: boolean): Steps<Fields> {
  const { keyCounter } = listener.keyspace;
  const counts = [...(yield* isExact ? keyCounter.exact() : keyCounter.estimate())];
  const fields: Record<string, string> = {};
  for (const [db, { keys, expiring, ttlSumMs }] of counts.sort(([a], [b]) => a - b)) {
    const [all, some, ttlMs] = [keys, expiring, ttlSumMs / (expiring || 1)].map(Math.round);
    fields[`db${db}`] = `keys=${all},expires=${some},avg_ttl=${ttlMs}`;
  }
  return fields;
}

function time(): Reply {
  const micros = Math.round((performance.timeOrigin + performance.now()) * 1_000);
  return array([bulk(String(Math.floor(micros / 1e6))), bulk(String(micros % 1e6))]);
}
