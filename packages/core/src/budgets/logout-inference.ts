/**
 * Decides whether a session was logged out, when its tombstone may have been collected.
 *
 * One node, the *holder*, has a session that another, the *witness*, lacks. That proves a logout
 * only if the witness once had the session, and has collected tombstones that the holder missed.
 * The witness had it if it was in sync with a process after that process wrote to the session.
 *
 * Example: B writes a session on Monday, syncs with A, and is switched off. The user logs out on A,
 * which later collects the tombstone. When B returns on Friday, A knows that it had the session and
 * no longer does, so it ends B's copy.
 */
import type { Limits } from "../config.js";
import { hlcToMillis, type Millis, type WriterId } from "../ids.js";
import { WARNING_FLAGS, type Envelope, type Horizons } from "../messages.js";
import { CUTOFF } from "../session/life/field-names.js";
import { GENERATION_FIELD_PREFIX, generationsIn } from "../session/life/generations.js";
import { baseWriterIdOf } from "../session/life/lives.js";
import { isPinned } from "../session/table/tombstones.js";

/**
 * Whether a session was logged out. `unproven`: it may have been, but is kept as that is uncertain.
 */
export type LogoutVerdict = "ended" | "unproven" | "lives";

/**
 * One of the two nodes: the one that has the session (holder), or the one that lacks it (witness).
 */
export interface NodeHistory {
  readonly writer: WriterId;
  readonly horizons: Horizons;
  /** When this node first started, or the oldest node that it was ever in sync with, if earlier. */
  readonly beganAtMs: Millis;
  readonly warningFlags: number;
  /** When this node was last in sync with the given process; 0 for never. */
  lastSyncWith(writer: WriterId): Millis;
}

export interface LogoutEvidence {
  readonly witness: NodeHistory;
  readonly holder: NodeHistory;
  /** When holder and witness were last in sync, directly or through other nodes; 0 for never. */
  readonly lastCommonSyncMs: Millis;
  readonly nowMs: Millis;
}

export function inferLogout(
  { createdAtMs, absoluteExpiresAtMs, idleMs, idleStamp, touchedAtMs, named }: Envelope,
  { witness, holder, lastCommonSyncMs, nowMs }: LogoutEvidence,
  { goneAfterMs }: Limits,
): LogoutVerdict {
  const generations = generationsIn(named);
  const [newest] = generations?.all ?? [];
  if ((generations && !newest) || named.has(CUTOFF)) return "lives";
  const { horizonMs, deletionHorizonMs } = witness.horizons;
  const isKey = generations !== undefined || isPinned(absoluteExpiresAtMs);
  const forgottenMs = Math.max(horizonMs, isKey ? deletionHorizonMs : 0);
  const beganMs = Math.max(createdAtMs, newest?.startMs ?? 0);
  if (Math.max(beganMs, lastCommonSyncMs) >= forgottenMs) return "lives";
  const lastSyncMs = witness.lastSyncWith(holder.writer);
  // If the two nodes were in sync recently, no logout was forgotten: the node that lacks the
  // session still keeps every tombstone that the other may have missed (tombstone-holds.ts).
  if (lastSyncMs > nowMs - goneAfterMs) return "lives";
  // The node that lacks the session may have dropped it as expired, because it was full or its
  // clock jumped.
  if (witness.warningFlags & (WARNING_FLAGS.dropped | WARNING_FLAGS.leap)) return "unproven";

  const endStamp = newest && named.get(GENERATION_FIELD_PREFIX + newest.createdHlc)?.stamp;
  const stamp = endStamp ?? idleStamp;
  const stampedAtMs = Math.max(beganMs, hlcToMillis(stamp.hlc));
  // One node may have renewed the session during a network partition, while it expired on the
  // other. That is no logout. Renewals carry no stamp, so the check below would miss it.
  const wasUsedInPartition = !endStamp && lastSyncMs > 0 && touchedAtMs > lastSyncMs;
  if (wasUsedInPartition && stampedAtMs + idleMs < nowMs) return "unproven";

  const isKnown = (writer: WriterId): boolean =>
    writer === witness.writer || witness.lastSyncWith(writer) > 0;
  const writer = baseWriterIdOf({ named }, stamp.writer, isKnown);
  if (writer === witness.writer) return "ended";
  // A session that is older than the cluster came from a backup or from an earlier version.
  const inheritedMs = lastCommonSyncMs > 0 ? Math.min(witness.beganAtMs, holder.beganAtMs) : 0;
  const hadUntilMs = Math.max(witness.lastSyncWith(writer), inheritedMs);
  return stampedAtMs < hadUntilMs ? "ended" : "unproven";
}
