/**
 * Checks that nodes converge (P8): they have the same members, fingerprints and data, equal digests
 * mean equal sessions, and an idle cluster that has converged repairs nothing.
 */
import type {
  EventBody,
  InspectedCopy,
  JsonValue,
  NodeId,
  ReadResult,
  ReplicaStatus,
  SessionId,
} from "@session-mesh/core";
import type { ClusterPort, Timeline, NodePort } from "../users/node-port.js";

/** The part of a replica that is compared. */
export interface ComparedReplica {
  status(): Pick<ReplicaStatus, "members" | "seq" | "fingerprint">;
  read(session: SessionId): ReadResult;
}

/** A node in this process, or a snapshot of a remote one. */
export interface ComparedNode {
  readonly machine: string;
  readonly node: string;
  readonly replica: Pick<ComparedReplica, "status">;
  input<T>(run: (replica: ComparedReplica) => T): T;
}

export interface Comparison {
  /** Nodes drop expired sessions at different times, and their fingerprints differ meanwhile. */
  readonly areFingerprintsCompared?: boolean;
}

/** Describes a difference between two of the nodes; undefined if all agree. */
export function difference(
  runs: readonly ComparedNode[],
  sessions: Iterable<SessionId>,
  { areFingerprintsCompared = true }: Comparison = {},
): string | undefined {
  return (
    differenceOfMembers(runs) ??
    (areFingerprintsCompared ? differenceOfFingerprints(runs) : undefined) ??
    differenceOfValues(runs, sessions)
  );
}

function differenceOfMembers(runs: readonly ComparedNode[]): string | undefined {
  for (const run of runs) {
    const { members, seq } = run.replica.status();
    for (const other of runs) {
      if (other === run) continue;
      const seen = members.find((member) => member.node === other.node);
      if (seen?.state !== "alive" || !seen.isLinked) {
        return `${run.machine} sees ${other.node} as ${seen?.state ?? "nobody"}`;
      }
      if (seen.ackedSeq !== seq) return `${other.machine} has not confirmed ${run.machine}`;
    }
  }
  return undefined;
}

function differenceOfFingerprints(runs: readonly ComparedNode[]): string | undefined {
  const prints = runs.map((run) => `${run.machine}=${run.replica.status().fingerprint}`);
  const distinct = new Set(prints.map((print) => print.slice(print.indexOf("="))));
  return distinct.size > 1 ? `fingerprints differ: ${prints.join(" ")}` : undefined;
}

function differenceOfValues(
  runs: readonly ComparedNode[],
  sessions: Iterable<SessionId>,
): string | undefined {
  for (const session of sessions) {
    const seen = runs.map((run) => {
      const result = run.input((replica) => replica.read(session));
      if (result.status === "found") return `${canonical(result.value)} ${surroundings(result)}`;
      // Each node drops expired sessions at its own time, so expired counts as absent.
      return result.status === "expired" ? "absent" : result.status;
    });
    if (new Set(seen).size === 1) continue;
    return `${session} differs: ${runs.map((run, i) => `${run.machine}=${seen[i]}`).join(" ")}`;
  }
  return undefined;
}

/** The state beside the value: lifetimes and revisions. */
function surroundings(found: Extract<ReadResult, { status: "found" }>): string {
  const { revisions, idleMs, expiresAtMs, absoluteExpiresAtMs } = found;
  return `${revisions.join()} until ${expiresAtMs} idle ${idleMs} at most ${absoluteExpiresAtMs}`;
}

/** A text that is equal for equal values. */
export function canonical(value: JsonValue): string {
  if (value instanceof Uint8Array) return `bytes(${value.join()})`;
  if (Array.isArray(value)) return `[${value.map(canonical).join(",")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map(([key, inner]) => `${JSON.stringify(key)}:${canonical(inner)}`).join(",")}}`;
}

/** How far the nodes' copies differ. */
export interface Difference {
  /** Sessions and tombstones that are not the same everywhere. */
  readonly sessions: number;
  /** Bytes of the largest copy of each. */
  readonly bytes: number;
}

/**
 * Compares the copies of sessions on all nodes. Digests that are kept incrementally must equal
 * recomputed ones, and equal digests must mean equal sessions, on any node and at any time. This
 * encodes every session, so each seed draws how often it runs.
 */
export class Copies {
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;
  /** What was seen under each digest of each session. */
  readonly #seen = new Map<string, string>();
  #count = 0;

  constructor(simulator: Timeline, cluster: ClusterPort) {
    this.#simulator = simulator;
    this.#cluster = cluster;
  }

  /** How many copies were inspected. */
  get count(): number {
    return this.#count;
  }

  /** Inspects all nodes, and returns how much they differ. */
  inspect(): Difference {
    const runs = this.#cluster.runs();
    const held = runs.map((run) => this.#inspectOne(run));
    const sessions = new Set(held.flatMap((copies) => [...copies.keys()]));
    let count = 0;
    let bytes = 0;
    for (const session of sessions) {
      const copies = held.map((each) => each.get(session));
      if (new Set(copies.map((copy) => copy?.digest)).size === 1) continue;
      count += 1;
      bytes += Math.max(...copies.map((copy) => copy?.bytes ?? 0));
    }
    return { sessions: count, bytes };
  }

  #inspectOne(run: NodePort): ReadonlyMap<SessionId, InspectedCopy> {
    const { copies, faults } = run.input((replica) => replica.inspect());
    this.#count += copies.size;
    if (faults.length > 0) {
      const detail = `on ${run.machine}: differs from a fresh computation: ${faults.join("; ")}`;
      this.#simulator.fail("kept sums", detail);
    }
    for (const [session, copy] of copies) this.#compare(run, session, copy);
    return copies;
  }

  #compare(run: NodePort, session: SessionId, { digest, expiresAtMs }: InspectedCopy): void {
    const described = run.input((replica) => replica.describe(session));
    if (!described) return;
    const result = run.input((replica) => replica.read(session));
    if (result.status !== "found") return;
    const { createdAtMs, absoluteExpiresAtMs, idleMs, revisions, fields } = described;
    const sorted = [...fields].sort(([a], [b]) => (a < b ? -1 : 1));
    // The replica of an earlier version states none, and has no renewal that waits.
    const times = [createdAtMs, expiresAtMs ?? described.expiresAtMs, absoluteExpiresAtMs, idleMs];
    const text = `${canonical(result.value)} ${times.join()} ${revisions.join()} ${JSON.stringify(sorted)}`;
    const key = `${session} ${digest}`;
    const before = this.#seen.get(key);
    this.#seen.set(key, text);
    if (before === undefined || before === text) return;
    const cut = (whole: string): string => whole.slice(0, 400);
    const detail = `on ${run.machine}: ${session} under one digest: ${cut(text)} and ${cut(before)}`;
    this.#simulator.fail("equal digests", detail, { expected: before, seen: text });
  }
}

/**
 * Describes an event that an idle, converged cluster must not emit; undefined for others. Nodes
 * notice a removed machine at different times, so only events about `living` members count.
 */
export function unexpectedActivity(
  event: EventBody,
  living: ReadonlySet<NodeId>,
): string | undefined {
  switch (event.type) {
    case "session-integrated":
      return `took in ${event.session} by ${event.path}`;
    case "audit-finished":
      return event.outcome !== "equal" && living.has(event.peer)
        ? `ends an audit of ${event.peer} as ${event.outcome}`
        : undefined;
    case "member-changed":
      return living.has(event.member)
        ? `holds ${event.member} for ${event.to}: ${event.reason}`
        : undefined;
    case "link-opened":
    case "link-closed":
      return living.has(event.peer) ? `tells ${JSON.stringify(event)}` : undefined;
    case "frame-rejected":
    case "peer-refused":
    case "gap-found":
    case "update-refused":
    case "catch-up-started":
    case "join-started":
    case "limit-refused":
      return `tells ${JSON.stringify(event)}`;
    default:
      return undefined;
  }
}
