/**
 * When the absence of a session proves that it has ended (P3).
 *
 * One node, the *holder*, has a session that another, the *witness*, lacks. That proves its end only
 * if the witness has had the session, and may have forgotten an end that the holder missed. The
 * witness has had it if it was in sync with a process after that process wrote to the session.
 */
import type { Limits } from "../config.js";
import { hlcToMillis, type Millis, type WriterId } from "../ids.js";
import { DOUBTS, type Envelope, type Horizons } from "../messages.js";
import { CUTOFF } from "../session/life/field-names.js";
import { GENERATION, generationsIn } from "../session/life/generations.js";
import { processOf } from "../session/life/lives.js";
import { isPinned } from "../session/table/tombstones.js";

/** `unproven` means that the session may have ended, but is kept because that is not certain. */
export type Inference = "ended" | "unproven" | "lives";

/** The holder or the witness. */
export interface Party {
  readonly writer: WriterId;
  readonly horizons: Horizons;
  /** When this node first started, or the oldest node that it was ever in sync with, if earlier. */
  readonly beganAtMs: Millis;
  readonly doubts: number;
  /** When this node was last in sync with the given process; 0 for never. */
  contactWith(writer: WriterId): Millis;
}

export interface Meeting {
  readonly witness: Party;
  readonly holder: Party;
  /** When holder and witness were last in sync, directly or through other nodes; 0 for never. */
  readonly sharedMs: Millis;
  readonly nowMs: Millis;
}

export function infer(
  { createdAtMs, absoluteExpiresAtMs, idleMs, idleStamp, touchedAtMs, named }: Envelope,
  { witness, holder, sharedMs, nowMs }: Meeting,
  { goneAfterMs }: Limits,
): Inference {
  const generations = generationsIn(named);
  const [newest] = generations?.all ?? [];
  if ((generations && !newest) || named.has(CUTOFF)) return "lives";
  const { horizonMs, deletionHorizonMs } = witness.horizons;
  const isKey = generations !== undefined || isPinned(absoluteExpiresAtMs);
  const forgottenMs = Math.max(horizonMs, isKey ? deletionHorizonMs : 0);
  const beganMs = Math.max(createdAtMs, newest?.startMs ?? 0);
  if (Math.max(beganMs, sharedMs) >= forgottenMs) return "lives";
  const partedAtMs = witness.contactWith(holder.writer);
  // The witness met the holder recently, so it still has every tombstone that the holder may have
  // missed (tombstone-holds.ts).
  if (partedAtMs > nowMs - goneAfterMs) return "lives";
  // The witness may have dropped the session as expired, because it was full or its clock leapt.
  if (witness.doubts & (DOUBTS.dropped | DOUBTS.leap)) return "unproven";

  const endStamp = newest && named.get(GENERATION + newest.born)?.stamp;
  const stamp = endStamp ?? idleStamp;
  const stampedAtMs = Math.max(beganMs, hlcToMillis(stamp.hlc));
  // A touch has no stamp. It may have kept the session alive beyond a cut while it expired here (P4).
  const isUsedApart = !endStamp && partedAtMs > 0 && touchedAtMs > partedAtMs;
  if (isUsedApart && stampedAtMs + idleMs < nowMs) return "unproven";

  const isKnown = (writer: WriterId): boolean =>
    writer === witness.writer || witness.contactWith(writer) > 0;
  const writer = processOf({ named }, stamp.writer, isKnown);
  if (writer === witness.writer) return "ended";
  // A session that is older than the cluster came from a backup or from an earlier version.
  const inheritedMs = sharedMs > 0 ? Math.min(witness.beganAtMs, holder.beganAtMs) : 0;
  const hadUntilMs = Math.max(witness.contactWith(writer), inheritedMs);
  return stampedAtMs < hadUntilMs ? "ended" : "unproven";
}
