/** Finds out whether one server has all keys of a source, and where the others are. */
import type { Redis } from "ioredis";

export interface Source {
  /** False for a node of a Redis Cluster that owns no slots, such as a replica. */
  readonly hasKeys: boolean;
  /** The other masters of its Redis Cluster, as `host:port`. */
  readonly shards: readonly string[];
  /** Why keys may be missing even so, as a sentence for the report. */
  readonly warning?: string;
}

export async function inspectSource(server: Redis): Promise<Source> {
  if (/^cluster_enabled:1/m.test(await server.info("cluster"))) return inspectCluster(server);
  if (!/^master_link_status:down/m.test(await server.info("replication"))) {
    return { hasKeys: true, shards: [] };
  }
  const warning =
    "The source is a replica that is cut off from its master, and may lack keys. " +
    "Copy from the master, with --force.";
  return { hasKeys: true, shards: [], warning };
}

async function inspectCluster(server: Redis): Promise<Source> {
  const text = String(await server.cluster("NODES")).trim();
  // A line has: id, address@bus, flags, its master, three numbers, the state of its link, and its slots.
  const owners = text
    .split("\n")
    .map((line) => line.trim().split(" "))
    .filter((fields) => fields.length > 8);
  const others = owners.filter(([, , flags]) => !flags?.includes("myself"));
  // An IPv6 address comes without brackets.
  const shards = others.map(([, address = ""]) =>
    address.replace(/@.*/, "").replace(/^(.*:.*)(:\d+)$/, "[$1]$2"),
  );
  return { hasKeys: others.length < owners.length, shards };
}
