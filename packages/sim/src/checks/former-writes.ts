/**
 * Writes that a session need not show, since they are of a life that had ended before the present one:
 * under a name that is used again, and under an id with which a stand-in began (P4, P9).
 *
 * Derived from what users were told, and from nothing that a node says of lives.
 */
import { beyond, type Millis, type VersionVector } from "@session-mesh/core";
import type { SessionRecord, StandIn, Times, Write } from "./session-record.js";

/** Of a session as a node shows it. */
interface Shown {
  readonly createdAtMs: Millis;
  readonly revisions: VersionVector;
}

/**
 * Those of `writes`, which a node holds, that it need not show. A life may end `slackMs` before its
 * touches say.
 */
export function formerWrites(
  { times, standIns }: SessionRecord,
  writes: readonly Write[],
  { createdAtMs, revisions }: Shown,
  slackMs: Millis,
): ReadonlySet<Write> {
  const former = endedBefore(times, writes, createdAtMs);
  const known = standIns.filter(({ began }) => beyond(began, revisions).length === 0);
  return new Set([...former, ...hiddenBy(known, times, writes, slackMs)]);
}

/** The writes before a moment, where they leave a session that had ended by then. */
export function endedBefore(
  times: Times,
  writes: readonly Write[],
  atMs: Millis,
): readonly Write[] {
  const former = writes.filter(({ markedMs }) => markedMs < atMs);
  return endOf(times, former) <= atMs ? former : [];
}

/** What the latest life hides: all that is before it and the lives that overlap with it. */
function hiddenBy(
  standIns: readonly StandIn[],
  times: Times,
  writes: readonly Write[],
  slackMs: Millis,
): readonly Write[] {
  const [latest, ...earlier] = [...standIns].sort((a, b) => b.since - a.since);
  if (!latest) return [];
  let first: StandIn | undefined = latest;
  for (const life of [...earlier, undefined]) {
    const touches = writes.filter((write) => lifeOf(write) === life);
    if (first && endOf(times, touches) - slackMs > first.atMs) first = life;
  }
  const since = first?.since ?? 0;
  return writes.filter((write) => (lifeOf(write)?.since ?? 0) < since);
}

/** A touch is of the latest life that its node knew. */
function lifeOf({ follows }: Write): StandIn | undefined {
  return follows.reduce<StandIn | undefined>(
    (latest, standIn) => (latest && latest.since > standIn.since ? latest : standIn),
    undefined,
  );
}

function endOf(times: Times, writes: readonly Write[]): Millis {
  const touchedAtMs = Math.max(...writes.map(({ markedMs }) => markedMs));
  return Math.min(touchedAtMs + times.idleMsMin, times.createdAtMsMin + times.absoluteMs);
}
