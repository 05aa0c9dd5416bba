/**
 * Breaks promises on purpose, to show that the demo notices.
 *
 * These patches of the replica apply only in the demo's processes, and only with `--sabotage`.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Replica } from "@session-mesh/core";
import type { Mesh, MeshOptions } from "session-mesh";
import { blindAudits } from "./blind-audits.js";

/**
 * `early-ack` breaks P1: a write is acknowledged at once, and made five seconds later.
 * `no-tombstone` breaks P3: a logout drops the session here, and tells no peer.
 * `no-audit` breaks P8: nothing is remembered for unreachable peers, and no comparison of what two
 * nodes hold finds a difference.
 * `no-token` breaks P5: no response tells its user's next request what it has seen.
 */
export const SABOTAGES = ["no-tombstone", "early-ack", "no-audit", "no-token"] as const;

/** One of {@link SABOTAGES}. */
export type Sabotage = (typeof SABOTAGES)[number];

/** Long enough that an exiting process still has delayed writes, even on a slow machine. */
const WRITE_DELAY_MS = 5_000;

/** Whether `name` names a sabotage. */
export function isSabotage(name: string): name is Sabotage {
  return (SABOTAGES as readonly string[]).includes(name);
}

/** The limits that a sabotage needs. */
export function sabotagedLimits(
  sabotage: Sabotage | undefined,
): NonNullable<MeshOptions["limits"]> {
  return sabotage === "no-audit" ? { changeLogEntriesMax: 1, changeLogBytesMax: 1 } : {};
}

/** Patches this process. It cannot be undone. */
export function applySabotage(mesh: Mesh, sabotage: Sabotage): void {
  BREAK[sabotage](mesh);
}

const BREAK: Record<Sabotage, (mesh: Mesh) => void> = {
  "early-ack": acknowledgeEarly,
  "no-tombstone": keepLogoutsLocal,
  "no-audit": blindAudits,
  "no-token": withholdTokens,
};

function withholdTokens(): void {
  const { unshared } = Replica.prototype;
  Replica.prototype.unshared = function (...args) {
    return { ...unshared.apply(this, args), revisions: [] };
  };
}

function acknowledgeEarly(mesh: Mesh): void {
  const { commit } = Replica.prototype;
  const delayed = new WeakSet<object>();
  Replica.prototype.commit = function (session, change) {
    // A login is not delayed, or its user could not follow the redirect.
    if (change.birth || delayed.has(change)) return commit.call(this, session, change);
    delayed.add(change);
    sleep(WRITE_DELAY_MS)
      .then(() => mesh.records.commit(session, change))
      // The mesh has closed, and the write is lost.
      .catch(() => {});
    return { status: "unchanged" };
  };
}

function keepLogoutsLocal(): void {
  const { read } = Replica.prototype;
  const dropped = new Set<string>();
  Replica.prototype.destroy = (session) => {
    dropped.add(session);
    return { status: "unchanged" };
  };
  Replica.prototype.read = function (session) {
    return dropped.has(session)
      ? { status: "destroyed", regeneratedAtMs: 0 }
      : read.call(this, session);
  };
}
