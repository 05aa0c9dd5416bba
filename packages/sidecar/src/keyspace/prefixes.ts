/** Tells the operator which kinds of keys fill a node. */
import type { Mesh } from "session-mesh";
import { type Finding, finding, PARTITION_COUNT } from "session-mesh/internal";
import { nameOf } from "./key.js";
import type { MeshKeys } from "./mesh-keys.js";

/** The share of a limit above which the node warns. */
const NEAR_SHARE = 0.8;

/** Partitions are random samples. This many keys take a few milliseconds. */
const SAMPLE_SIZE = 400;
const SHOWN_MAX = 4;

/**
 * Matches a word and a separator. The rest of a name may be a session id, which must not be logged.
 */
const PREFIX = /^[:\d]{0,4}[A-Za-z][A-Za-z_-]{0,23}[:.|/]/;
const OTHERS = "other keys";

/** Reports the largest key prefixes while the node is nearly full. */
export function prefixProblems(mesh: Mesh, keys: MeshKeys): Finding[] {
  const { sessionsMax, sessionsBytesMax } = mesh.health().fill;
  if (Math.max(sessionsMax, sessionsBytesMax) <= NEAR_SHARE) return [];
  let prefixes = "";
  try {
    prefixes = largestPrefixes(keys, sessionsBytesMax > sessionsMax);
  } catch {
    // A node that has closed or failed reads no key, but still reports.
  }
  if (prefixes === "") return [];
  const about = { id: "limit-near", node: mesh.node, subject: "keys" } as const;
  return [finding(about, "SM_KEYS_FILL_NODE", { node: mesh.node, prefixes })];
}

function largestPrefixes({ records, names }: MeshKeys, byBytes: boolean): string {
  const weights = new Map<string, number>();
  let total = 0;
  for (let partition = 0, count = 0; partition < PARTITION_COUNT; partition++) {
    for (const session of records.held(partition).slice(0, SAMPLE_SIZE - count)) {
      count += 1;
      const copy = records.get(session, "envelope");
      const id = copy.status === "held" && !copy.isDeleted ? names.of(copy) : undefined;
      if (copy.status !== "held" || id === undefined) continue;
      const prefix = PREFIX.exec(nameOf(id).toString("latin1"))?.[0];
      const name = prefix === undefined ? OTHERS : `${prefix}*`;
      const weight = byBytes ? copy.bytes : 1;
      weights.set(name, (weights.get(name) ?? 0) + weight);
      total += weight;
    }
    if (count >= SAMPLE_SIZE) break;
  }
  return [...weights]
    .sort(([, a], [, b]) => b - a)
    .slice(0, SHOWN_MAX)
    .map(([name, weight]) => `${name} ${Math.round((100 * weight) / total)} %`)
    .join(", ");
}
