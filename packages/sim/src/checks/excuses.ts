/**
 * Every condition under which a checker accepts what would otherwise fail. Each use is counted in
 * the report. Each excuse names a canary that the same check still catches.
 */

/** The canary of each excuse. */
export const EXCUSES = {
  "readiness: no ready peer could be reached": "early-ready",
  "readiness: the peer inherited the session after the start": "early-ready",
  "absent: the id is old enough to prove it, and a holder was given up": "expired-proof",
  "absent: no reachable peer had heard of the holder": "hasty-verdict",
  "absent: the holder had left": "forgotten-leaver",
  "absent: the holder was silent for goneAfterMs": "expired-proof",
  "unknown: the holder had fallen silent, and was not waited for": "impatient-pull",
  "dropped: a node that was given up holds the session": "hasty-collection",
  "dropped: a full node could not reach a holder": "hasty-collection",
  "dropped: the write is on the disk of a node that left": "hasty-collection",
  "full: only cutoffs take the node above sessionsMax": "false-cutoffs",
  "full: an empty session was a day old, and nobody had come back for it": "unnoticed-return",
  "acknowledged: the session may have ended": "early-ack",
  "older read: no member has the write": "forgotten-readers",
  "older read: a full jar, and a holder was given up": "forgotten-readers",
  "older read: two processes had one name": "forgotten-readers",
  "older read: the node was no member when the write was shared": "forgotten-readers",
  "older read: a cookie has run out": "forgotten-readers",
  "fingerprints: expired copies are kept for a missing member": "no-audit",
  "fingerprints: expired copies are kept while a clock is unconfirmed": "no-audit",
  "write: the copy that it read has expired since": "forgotten-readers",
  "logout: a session is missing after its user tried to end it": "no-pull",
  "replaced id: it was used and ended again after its first end could be forgotten":
    "plain-regeneration",
  "collected: a node has dropped the session as expired": "hasty-collection",
  "provisional: it shows an expired write, and a clock was beyond the margin": "shown-past",
  "one name: a drain is not checked": "impatient-drain",
  "one name: readiness is not checked": "early-ready",
  "one name: the other process may have answered for a holder": "hasty-verdict",
  "one name: a member of the last run is not remembered": "forgotten-members",
  "one name: a node of another zone has not confirmed": "sibling-acks",
  "one name: the process that lost it is missing, so no session is absent": "never-absent",
  "repair: a restarted node read its disk after the heal, or was sent what that had":
    "wasted-repair",
  "repair: an equal copy was requested while it differed": "wasted-repair",
  "quiet: sessions were still on their way when all nodes were equal": "restless-repair",
  "wait: a deadline that is not set grew with the round trip": "grown-wait",
  "wait: a pull went on for a slow peer": "endless-pull",
  "key: a DEL came less than the network's delay before a write": "destroying-del",
  "key: a DEL came less than the network's delay after a creation": "short-del",
} as const;

export type Excuse = keyof typeof EXCUSES;

/** Counts the excuses of one run. */
export class Excuses {
  readonly counts: Record<string, number> = {};

  /** Returns `applies`, and counts the excuse if it does. */
  use(excuse: Excuse, applies: boolean): boolean {
    const name = `excused ${excuse}`;
    if (applies) this.counts[name] = (this.counts[name] ?? 0) + 1;
    return applies;
  }
}
