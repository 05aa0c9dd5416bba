/**
 * What users and checkers may ask of the simulator and its nodes.
 *
 * A callback of {@link Timeline.after}, of a ticket or of an event is one step. Nothing else happens
 * to the nodes that it reaches until it ends.
 */
import type {
  EventBody,
  Limits,
  Millis,
  NodeId,
  Outcome,
  Prng,
  Replica,
  ReplicaConfig,
  Ticket,
} from "@session-mesh/core";
import type { Subject } from "../trace/evidence.js";
import type { Comparison } from "../trace/trace-event.js";

/** The clock, randomness and failure of a run. */
export interface Timeline {
  /** True time since the start of the run, which no node can see. */
  readonly nowMs: Millis;
  /** A generator of its own for each part. */
  fork(): Prng;
  /** Runs a step later. */
  after(delayMs: Millis, run: () => void): void;
  /** Counts a check of a promise. */
  checked(subject: Subject): void;
  /** Ends the run: a promise was broken. */
  fail(checker: string, detail: string, values?: Comparison): never;
}

/** What is asked of a replica. */
export type ReplicaPort = Pick<
  Replica,
  | "ask"
  | "awaitAcks"
  | "awaitRevisions"
  | "blank"
  | "commit"
  | "describe"
  | "destroy"
  | "held"
  | "inspect"
  | "isStored"
  | "open"
  | "pull"
  | "read"
  | "status"
  | "touch"
  | "unshared"
>;

/** A run of a node. It stays the same object until it ends, and never comes back. */
export interface NodePort {
  readonly machine: string;
  readonly node: NodeId;
  readonly config: Pick<ReplicaConfig, "writer" | "limits" | "durability"> &
    Partial<Pick<ReplicaConfig, "address" | "seeds" | "zone">>;
  readonly replica: ReplicaPort;
  /** Its disk, if it has one. Disks are compared by identity. */
  readonly disk: object | undefined;
  /** It reads its disk while it serves. */
  readonly isReadingGradually?: boolean;
  readonly isAlive: boolean;
  readonly isPaused: boolean;
  readonly isDraining: boolean;
  /** Whether a balancer would send requests there. */
  readonly isServing: boolean;
  /** What its clock shows. */
  wallMs(): Millis;
  /** What its monotonic clock shows. */
  elapsedMs(): Millis;
  /** For how long the oldest unsettled ticket is past its deadline, where that is known. */
  readonly overdueMs?: Millis;
  /** Gives the replica an input. An exception fails the run. */
  input<T>(run: (replica: ReplicaPort) => T): T;
  /** A ticket whose outcome goes to `settled`, in a step of its own, unless this run ends before. */
  ticket(settled: (outcome: Outcome) => void): Ticket;
}

/** All machines and what runs on them. */
export interface ClusterPort {
  readonly names: readonly string[];
  /** The limits that all nodes have. */
  readonly limits: Limits;
  /** All running processes. */
  runs(): readonly NodePort[];
  /** The running process on a machine. */
  runOn(name: string): NodePort | undefined;
  /** Whether two processes have had its name at once. */
  isNameShared(run: NodePort): boolean;
  /** Subscribes to the events of all replicas, in the order in which they are emitted. */
  onEvent(listener: (run: NodePort, event: EventBody) => void): void;
  /** Calls the listener when a process has started from its disk. */
  onRestore(listener: (run: NodePort) => void): void;
}
