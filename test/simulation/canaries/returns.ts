/** Defects that lose or revive a session when a machine or a clock returns. */
import type { Override } from "@session-mesh/sim";
import type { AppsOptions } from "../apps/draw.js";
import type { Canary } from "./patch.js";

const RETURNS_ONLY: Override<AppsOptions> = { returns: "only" };

const LOST = "nothing ends on a guess";
const REVIVED = "what ended stays ended";
const UNMARKED = "a session is read after its logout";

const CORE = "packages/core/src";

function canary(
  name: string,
  says: string,
  checker: string,
  [file, find, replace]: [file: string, find: string, replace: string],
): Canary {
  const run = { seedsMax: 150, isInApps: true, override: RETURNS_ONLY };
  return { name, says, checkers: [checker], ...run, file, find, replace };
}

export const RETURN_CANARIES: readonly Canary[] = [
  canary("believed-old-disk", "a node believes a session whose logout it has forgotten", REVIVED, [
    `${CORE}/budgets/logout-inference.ts`,
    "generations && !newest",
    "true",
  ]),
  canary("guessed-logout", "absence proves the end of a session that a node never had", LOST, [
    `${CORE}/budgets/logout-inference.ts`,
    '"ended" : "unproven"',
    '"ended" : "ended"',
  ]),
  canary("unowed-proofs", "a budget takes the proofs that an absent member needs", REVIVED, [
    `${CORE}/budgets/tombstone-holds.ts`,
    "createdAtMs <= holdsUntilMs",
    "false",
  ]),
  canary("unowed-leaver", "nothing is kept for a member that has left with a disk", REVIVED, [
    `${CORE}/members/history.ts`,
    '=== "left" && hasDisk',
    '=== "left" && false',
  ]),
  canary("short-proof", "a deletion is kept only for the shortened lifetime", REVIVED, [
    "packages/sidecar/src/keyspace/key-session.ts",
    "isHere && record.hasFirstExpiry",
    "isHere",
  ]),
  canary("believed-leap", "a node acts on a clock that has leapt", LOST, [
    `${CORE}/members/wall-clock.ts`,
    "isBack ? undefined :",
    "true ? undefined :",
  ]),
  canary("unnoticed-suspend", "a suspended machine misses no logout", UNMARKED, [
    `${CORE}/reads/missed-changes.ts`,
    " || wallClock.hasJumped",
    "",
  ]),
  canary("late-renewal", "a renewal ranks as of its commit", "M10", [
    `${CORE}/local/local-sessions.ts`,
    ", end.rank);",
    ", undefined);",
  ]),
  canary("unseen-touch", "an earlier touch outlasts a shorter idle time", "M10", [
    `${CORE}/session/life/envelope.ts`,
    "idleMs >= envelope.idleMs ||",
    "true ||",
  ]),
  canary("fixed-end", "a use that knows only the former idle time decides the end", "M10", [
    `${CORE}/session/life/exact-end.ts`,
    "return isOfEnd ?",
    "return false ?",
  ]),
  canary("empty-voucher", "a node vouches before it is up to date", UNMARKED, [
    `${CORE}/reads/missed-changes.ts`,
    "(member.warningFlags & WARNING_FLAGS.missed) === 0",
    "true",
  ]),
];
