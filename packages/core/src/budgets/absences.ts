/**
 * Decides which logouts and deletions must be kept for a member that has not seen them (P3).
 *
 * A tombstone or a deleted key is *owed* to a member that may still hold the live session. No
 * budget removes it for up to `goneAfterMs`. Only sessions that existed when the member was lost
 * can be owed, which bounds their number.
 */
import type { Context } from "../context.js";
import type { History } from "../members/history.js";
import type { Millis } from "../ids.js";
import { type Membership, silentForMsMax, TICK_MS } from "../members/membership.js";
import type { Audits } from "../replication/repair/audits.js";
import type { Pusher } from "../replication/pusher.js";
import type { Member } from "../members/roster.js";

/** What one member may have missed, in the cluster's time. */
export interface Absence {
  /** The member may hold the sessions that were created up to this time. */
  readonly holdsUntilMs: Millis;
  /** The member may lack the changes from this time on. */
  readonly lacksFromMs: Millis;
  /** Tombstones and deleted keys are kept for the member until this time. */
  readonly untilMs: Millis;
}

interface AbsencesParts {
  readonly membership: Membership;
  readonly history: History;
  readonly audits: Audits;
  readonly pusher: Pusher;
}

/** Until when a tombstone or a deleted key must be kept for these members; 0 if none needs it. */
export function owedUntilMs(
  absences: readonly Absence[],
  { createdAtMs, endedAtMs }: { createdAtMs: Millis; endedAtMs: Millis },
): Millis {
  let latestMs = 0;
  for (const { holdsUntilMs, lacksFromMs, untilMs } of absences) {
    if (createdAtMs <= holdsUntilMs && endedAtMs >= lacksFromMs)
      latestMs = Math.max(latestMs, untilMs);
  }
  return latestMs;
}

export class Absences {
  readonly #context: Context;
  readonly #parts: AbsencesParts;

  constructor(context: Context, parts: AbsencesParts) {
    this.#context = context;
    this.#parts = parts;
  }

  list(): Absence[] {
    const { membership, history, audits, pusher } = this.#parts;
    const { goneAfterMs } = this.#context.limits;
    const nowMs = membership.nowMs();
    // The roster of a node that started later knows nothing of the members that have left.
    const absences = history.vanished
      .list()
      .filter(({ hasLeft }) => hasLeft)
      .map(({ sinceMs, goneAtMs }) => ({
        holdsUntilMs: goneAtMs + TICK_MS,
        lacksFromMs: sinceMs,
        untilMs: Math.floor(goneAtMs + goneAfterMs),
      }));
    for (const member of membership.roster.members()) {
      const { node, state } = member.fact;
      if (state === "gone" || state === "left") continue;
      if (!audits.inStep.hasCompared(node)) absences.push(this.#absenceOf(member, nowMs));
      if (member.link === undefined) continue;
      // A link can be dead for seconds before this node notices, so even a linked member may lag.
      const behindMs = membership.silenceMs(node) + pusher.lagMs(node) + TICK_MS;
      const lacksFromMs = nowMs - Math.min(behindMs, goneAfterMs);
      absences.push({ holdsUntilMs: nowMs, lacksFromMs, untilMs: nowMs });
    }
    return absences.filter(({ untilMs }) => untilMs >= nowMs);
  }

  /** The absence of a member that is away, or has returned and has not been audited yet. */
  #absenceOf({ fact, sinceMs }: Member, nowMs: Millis): Absence {
    const { membership, history, pusher } = this.#parts;
    const { elapsedMs, limits } = this.#context;
    const atMs = membership.linkedAtMs(fact.node) ?? pusher.lostAtMs(fact.node) ?? sinceMs;
    const sinceThenMs = nowMs - (elapsedMs() - atMs);
    const lacksFromMs = history.contacts.of(fact.writer);
    // The cluster's time may have fallen back when the member's clock was lost.
    const holdsUntilMs = Math.max(sinceThenMs, lacksFromMs + silentForMsMax(limits)) + TICK_MS;
    return { holdsUntilMs, lacksFromMs, untilMs: Math.floor(sinceThenMs + limits.goneAfterMs) };
  }
}
