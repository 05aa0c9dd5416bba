/**
 * Every tunable of a replica: meaning, unit, default, and what a larger or smaller value costs.
 */
import type { Bytes, Millis, NodeId, WriterId } from "./ids.js";

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const KIB = 1_024;
const MIB = 1_024 * KIB;

/** The bounds and periods that have defaults; see {@link DEFAULT_LIMITS} for the values. */
export interface Limits {
  /** How often a link with nothing else to say says that its node lives. */
  readonly heartbeatIntervalMs: Millis;
  /** Silence below this never suspects a peer, however regular it was before. */
  readonly suspectFloorMs: Millis;
  /** How long a suspect may take to be reached again before it is down. */
  readonly suspicionMs: Millis;
  /**
   * How long a member may be down before it is gone: no longer waited for by expiry and misses, and
   * its address no longer dialled. Larger survives longer partitions without a user losing the
   * session held on the other side; smaller settles sooner after a machine is removed.
   */
  readonly goneAfterMs: Millis;
  /** The longest pause between two attempts to reach a member that is down. */
  readonly redialDelayMsMax: Millis;
  /** How many members are remembered; a further one is refused. */
  readonly membersMax: number;
  /** How often a fingerprint is compared with one random peer. */
  readonly auditIntervalMs: Millis;
  /** Sessions changed this recently are left out of a periodic audit: their push is still in flight. */
  readonly auditGraceMs: Millis;
  /** How long an audit round may make no progress before it is given up. */
  readonly auditDeadlineMs: Millis;
  /** How large a batch of pushed updates grows before it is sent at once. */
  readonly pushBatchBytesMax: Bytes;
  /** How many pushed bytes may be unacknowledged on one link; the rest waits in the change log. */
  readonly pushWindowBytesMax: Bytes;
  /** How long a batch may wait for the acknowledgement of the one before it. */
  readonly pushDelayMs: Millis;
  /** Changes whose session is remembered, for peers that fell behind. Beyond it: audit. */
  readonly changeLogEntriesMax: number;
  /** Bytes of deltas kept for peers that fell behind. Beyond it they get whole sessions. */
  readonly changeLogBytesMax: Bytes;
  /** How long a response waits for the acknowledgements it asked for. */
  readonly ackDeadlineMs: Millis;
  /** How many responses may wait for acknowledgements at once; a further one is not awaited. */
  readonly ackWaitersMax: number;
  /** How long a miss waits for the answers of peers. */
  readonly pullDeadlineMs: Millis;
  /** How long it waits at most for a slow peer that may hold the session, unless that is set. */
  readonly slowPeerMsMax: Millis;
  /** How many sessions may be asked for at once; a further one is answered "unknown". */
  readonly pullsMax: number;
  /** How long a request waits for what its user has seen on another node (P5). */
  readonly tokenDeadlineMs: Millis;
  /** How many requests may wait so at once; a further one is served what is here, marked stale. */
  readonly tokenWaitersMax: number;
  /** Revisions remembered as waited for in vain; a forgotten one costs another wait. */
  readonly unreachedRevisionsMax: number;
  /** Largest frame sent or accepted. */
  readonly frameBytesMax: Bytes;
  /** How large any message of whole sessions grows before it is sent. */
  readonly syncChunkBytesMax: Bytes;
  /** How large a chunk of a join or a repair grows before it is sent; four are in flight per peer. */
  readonly rangeChunkBytesMax: Bytes;
  /** How long a donor may take over a slice before a joining node asks another for it too. */
  readonly rangeDeadlineMs: Millis;
  /** How far clocks may disagree before expiry is unsafe; a node further off is not ready. */
  readonly clockMarginMs: Millis;
  /** Updates stamped further ahead than this are refused, and their sender is not ready. */
  readonly clockAheadMsMax: Millis;
  /** How long after its last touch a session expires, unless it says otherwise. */
  readonly idleMs: Millis;
  /** How long after its creation a session expires whatever happens. Never infinite. */
  readonly absoluteMs: Millis;
  /** How long a request with a regenerated id is answered with an empty session and no cookie. */
  readonly regenerateGraceMs: Millis;
  /** Sessions held; creating a further one fails, merging never does. */
  readonly sessionsMax: number;
  /** Bytes of sessions held; creating fails at it, growing an eighth above it, merging never. */
  readonly sessionsBytesMax: Bytes;
  /** Memory for tombstones. Beyond it, the oldest are forgotten before their sessions' ends. */
  readonly tombstonesBytesMax: Bytes;
  /** The same budget as a count; the lower of the two applies. */
  readonly tombstonesMax: number;
  /** Size of one session's plain value; growing beyond it is refused, shrinking never. */
  readonly sessionBytesMax: Bytes;
  /** Memory for live documents, as estimated; the least recently used becomes bytes. */
  readonly hotBytesMax: Bytes;
  /** Sessions kept as live documents, however small they are. */
  readonly hotSessionsMax: number;
  /** Deltas appended to a cold session before it becomes a live document, however small they are. */
  readonly coldDeltasMax: number;
  /** Removals that a list keeps one by one before they become ranges; 0 keeps all. */
  readonly listRemovalsMax: number;
  /** Deleted attribute names that a session keeps however old. Beyond it, old ones are forgotten. */
  readonly deletedNamesMax: number;
  /** @deprecated It has no effect. */
  readonly rollbackVersionsMax: number;
  /** @deprecated It has no effect. */
  readonly rollbackWindowMs: Millis;
  /** How often expired sessions and tombstones are looked for. */
  readonly collectIntervalMs: Millis;
  /** How long changes gather before they are stored, if no acknowledgement waits for the disk. */
  readonly persistDelayMs: Millis;
  /** How large a batch grows before it is stored. One is under way at a time; the rest waits as names. */
  readonly persistBatchBytesMax: Bytes;
  /** How long after the disk failed it is tried again. */
  readonly persistRetryMs: Millis;
  /** How large the journal grows before a checkpoint. Larger writes less, and stops more slowly. */
  readonly journalBytesMax: Bytes;
}

/** The defaults of {@link Limits}. */
export const DEFAULT_LIMITS: Limits = {
  heartbeatIntervalMs: 1 * SECOND,
  suspectFloorMs: 2 * SECOND,
  suspicionMs: 3 * SECOND,
  goneAfterMs: 10 * MINUTE,
  redialDelayMsMax: 5 * SECOND,
  membersMax: 256,
  auditIntervalMs: 10 * SECOND,
  auditGraceMs: 2 * SECOND,
  auditDeadlineMs: 5 * SECOND,
  pushBatchBytesMax: 16 * KIB,
  pushWindowBytesMax: 512 * KIB,
  pushDelayMs: 2,
  changeLogEntriesMax: 131_072,
  changeLogBytesMax: 8 * MIB,
  ackDeadlineMs: 100,
  ackWaitersMax: 100_000,
  pullDeadlineMs: 150,
  slowPeerMsMax: 5 * SECOND,
  pullsMax: 50_000,
  tokenDeadlineMs: 150,
  tokenWaitersMax: 10_000,
  unreachedRevisionsMax: 10_000,
  frameBytesMax: 16 * MIB,
  syncChunkBytesMax: 256 * KIB,
  rangeChunkBytesMax: 64 * KIB,
  rangeDeadlineMs: 1 * SECOND,
  clockMarginMs: 1 * MINUTE,
  clockAheadMsMax: 1 * DAY,
  idleMs: 1 * DAY,
  absoluteMs: 30 * DAY,
  regenerateGraceMs: 10 * SECOND,
  sessionsMax: 1_000_000,
  sessionsBytesMax: 1_024 * MIB,
  tombstonesBytesMax: 128 * MIB,
  tombstonesMax: 4_000_000,
  sessionBytesMax: 1 * MIB,
  hotBytesMax: 192 * MIB,
  hotSessionsMax: 50_000,
  coldDeltasMax: 64,
  listRemovalsMax: 2,
  deletedNamesMax: 64,
  rollbackVersionsMax: 1,
  rollbackWindowMs: 7 * DAY,
  collectIntervalMs: 5 * SECOND,
  persistDelayMs: 2,
  persistBatchBytesMax: 256 * KIB,
  persistRetryMs: 1 * SECOND,
  journalBytesMax: 16 * MIB,
};

/**
 * What an acknowledgement of this node says of its own copy. `none`: nothing is stored. `memory`: it
 * is held; the disk follows. `disk`: it is on the disk, so it survives a power cut of all nodes (P10).
 */
export type Durability = "none" | "memory" | "disk";

/** Keyed hashes by which two nodes compare a key without telling it. */
export interface KeyHashes {
  readonly exact: string;
  /** Without surrounding blanks, quotes and marks, and in small letters where it is hexadecimal. */
  readonly plain: string;
}

/** The deadlines that grow with the round trip to the peers, unless the user has set them. */
export const DEADLINE_NAMES = ["ackDeadlineMs", "pullDeadlineMs", "tokenDeadlineMs"] as const;

export type DeadlineName = (typeof DEADLINE_NAMES)[number];

/** What a replica is told at its birth. */
export interface ReplicaConfig {
  /** Nodes of another cluster are refused. 1 to 64 characters. */
  readonly cluster: string;
  readonly node: NodeId;
  /** Random, drawn anew by every process: reusing one after losing state diverges without a trace. */
  readonly writer: WriterId;
  /** Where peers can dial this node; empty when they cannot. */
  readonly address: string;
  /** Addresses dialled until a member answers there. */
  readonly seeds: readonly string[];
  /** Keys the fingerprints, so that outsiders cannot craft colliding sessions. */
  readonly digestKey: readonly [number, number];
  readonly limits: Limits;
  /** The deadlines that the user has set. One that differs from its default need not be listed. */
  readonly fixedDeadlines?: readonly DeadlineName[] | undefined;
  /** Nodes that can fail together have the same one. Without it, every peer counts as apart. */
  readonly zone?: string | undefined;
  /** Default: `none`. */
  readonly durability?: Durability;
  /** The storage keeps a journal, so a batch may have changes in place of whole records. */
  readonly hasJournal?: boolean;
  /** Where people can watch this node, told to every peer; nothing is dialled there. */
  readonly adminUrl?: string | undefined;
  /** A keyed hash of the key by which sessions are named, and one of the key without blanks and such. */
  readonly idKeyHashes?: KeyHashes | undefined;
  /** For how long filling this node may make no progress before it is ready all the same. */
  readonly joinGraceMs?: Millis | undefined;
  /** No member can know this node's address from an earlier run: its port was chosen just now. */
  readonly isAddressNew?: boolean | undefined;
  /** The storage was copied from another machine: the members in it are not this node's. */
  readonly isStorageCopy?: boolean | undefined;
}

/** No session is given a longer life than this, whatever is asked for: numbers stay exact on the wire. */
export const LIFE_MS_MAX: Millis = 36_500 * DAY;

/** Within this time after its start a node is dialled by the members that knew it. */
export const CALLERS_MS: Millis = 1_500;

/** The default of `joinGraceMs`. */
export const JOIN_GRACE_MS: Millis = 10 * SECOND;

/** Sets a key as the newest of a bounded map, and drops the oldest beyond `sizeMax`. */
export function setNewest<K, V>(map: Map<K, V>, key: K, value: V, sizeMax: number): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > sizeMax) map.delete(map.keys().next().value as K);
}
