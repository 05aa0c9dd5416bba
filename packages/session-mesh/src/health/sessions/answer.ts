/**
 * Decides from the nodes' copies whether a session is live, or why it has ended. The command and
 * the live page both call it. It names no reason that the copies do not prove.
 */
import type { Millis } from "@session-mesh/core";
import type { Background, Keeper, Lookup, SessionCopy, Subject } from "./lookup.js";

/** The clocks of two nodes, or an id's time in whole seconds, can differ by this much. */
const SKEW_MS: Millis = 2_000;

/**
 * `ended`: logged out or given a new id, and the data does not say which. `lost`: the nodes would
 * still have the session if it had expired.
 */
export type Reason =
  | "live"
  | "logged-out"
  | "replaced"
  | "ended"
  | "expired"
  | "probably-expired"
  | "lost"
  | "never-issued"
  | "unknown";

/** What has become of one session. */
export interface Fate extends Omit<Subject, "names"> {
  readonly reason: Reason;
  /** The name under which the copies that prove it are stored. */
  readonly name?: string;
  /** The nodes on which it is live. One that has missed its end still counts. */
  readonly liveOn: readonly string[];
  /** When it ended, or will end. For a logout, this is the latest possible time. */
  readonly endMs?: Millis | undefined;
  /** For a logout that is known to have a wrong date: about the earliest possible time. */
  readonly earliestEndMs?: Millis;
  readonly idleMs?: Millis | undefined;
  readonly usedMs?: SessionCopy["usedMs"];
  readonly mark?: SessionCopy["mark"];
}

/** The answer to a search. */
export interface Answer {
  /** That of the first session. */
  readonly reason: Reason;
  readonly isComplete: boolean;
  /** The nodes that did not answer. */
  readonly silent: readonly string[];
  /** The live sessions first. It is never empty. */
  readonly fates: readonly Fate[];
}

type Located = SessionCopy & { readonly node: string };

/** Judges the evidence of all nodes. */
export function answerOf(lookup: Lookup): Answer {
  const { background, peers } = lookup;
  const silent = peers.filter(({ sessions }) => !sessions).map(({ node }) => node);
  const isComplete = silent.length === 0;
  const copies = locatedCopies(lookup);
  const described = background.subjects;
  const others = [...new Set(copies.map(({ name }) => name))]
    .filter((name) => !described.some(({ names }) => names.includes(name)))
    .map((name): Subject => ({ names: [name] }));
  const found = [...described, ...others].map(({ names, ...subject }): Fate => {
    const own = copies.filter(({ name }) => names.includes(name));
    if (own.length > 0) return { ...subject, ...fateOfCopies(own, subject, background) };
    const reason = isComplete ? whyMissing(subject, background) : "unknown";
    return { ...subject, reason, liveOn: [] };
  });
  const isForeign = isComplete && background.by === "cookie" && !background.mayBeUnsigned;
  const [first = { reason: isForeign ? "never-issued" : "unknown", liveOn: [] }, ...rest] = [
    ...found.filter(({ reason }) => reason === "live"),
    ...found.filter(({ reason }) => reason !== "live"),
  ];
  return { reason: first.reason, isComplete, silent, fates: [first, ...rest] };
}

/** A word for what one node has of a session. */
export function stateOn(lookup: Lookup, node: string, { name, keeper, isReplaced }: Fate): string {
  if (lookup.node !== node && !lookup.peers.find((peer) => peer.node === node)?.sessions)
    return "no answer";
  const copy = locatedCopies(lookup).find((each) => each.node === node && each.name === name);
  if (!copy) return "absent";
  if (copy.mark === "deleted") return "deleted";
  if (isReplaced && copy.status !== "destroyed") return "replaced";
  return copy.status === "destroyed" ? whyDestroyed(copy, keeper).replace("-", " ") : copy.status;
}

function locatedCopies(lookup: Lookup): Located[] {
  return [lookup, ...lookup.peers].flatMap(({ node, sessions = [] }) =>
    sessions.map((copy) => ({ ...copy, node })),
  );
}

function fateOfCopies(
  copies: readonly Located[],
  subject: Omit<Subject, "names">,
  background: Background,
): Fate {
  // A tombstone is final, so it outranks every copy of that name (P3).
  const tombstones = copies.filter(({ status }) => status === "destroyed");
  const [held] = copies
    .filter((copy) => !tombstones.some(({ name }) => name === copy.name))
    .sort((a, b) => rankOf(a) - rankOf(b) || (b.expiresAtMs ?? 0) - (a.expiresAtMs ?? 0));
  const liveOn = [
    ...new Set(copies.filter(({ status }) => status === "live").map(({ node }) => node)),
  ];
  if (held) {
    const { name, status, mark, expiresAtMs: endMs, idleMs, usedMs } = held;
    if (subject.isReplaced) return { reason: "replaced", name, liveOn: [] };
    if (mark === "deleted") return { reason: "ended", name, mark, liveOn };
    if (mark === "revoked") return { reason: "logged-out", name, mark, liveOn: [] };
    const reason = status === "live" ? "live" : "expired";
    return { reason, name, liveOn, endMs, idleMs, usedMs, mark };
  }
  // A later tombstone is from a request that came with the dead id, or was postdated.
  const dateOf = (copy: SessionCopy): Millis => copy.replacedAtMs ?? copy.datedMs ?? Infinity;
  const first = tombstones.reduce((a, b) => (dateOf(b) < dateOf(a) ? b : a));
  const fate = { reason: whyDestroyed(first, subject.keeper), name: first.name, liveOn };
  const dateMs = dateOf(first);
  if (dateMs === Infinity) return fate;
  const { nowMs, postdatedMs, beganAtMs } = background;
  if (first.replacedAtMs || dateMs <= nowMs + SKEW_MS) return { ...fate, endMs: dateMs };
  const bornMs = subject.mayBeOlder ? 0 : (subject.issuedAtMs ?? 0);
  const earliestEndMs = Math.min(nowMs, Math.max(beganAtMs, bornMs, dateMs - postdatedMs));
  return { ...fate, endMs: nowMs, earliestEndMs };
}

function rankOf({ status, mark }: SessionCopy): number {
  if (mark === "revoked") return -1;
  if (status === "live") return mark ? 1 : 0;
  return mark === "deleted" ? 3 : 2;
}

function whyDestroyed({ replacedAtMs, datedMs }: SessionCopy, keeper: Keeper | undefined): Reason {
  if (replacedAtMs) return "replaced";
  const marksNewIds = keeper === "tomcat" || keeper === "sign-on" || keeper === "adapter";
  return marksNewIds && datedMs !== undefined ? "logged-out" : "ended";
}

function whyMissing(
  { issuedAtMs, mayBeOlder }: Omit<Subject, "names">,
  background: Background,
): Reason {
  if (issuedAtMs === undefined) return "unknown";
  const { nowMs, expiredKeptMs, logoutsRememberedMs, applications } = background;
  // Without an application's name, a sidecar cannot find the tombstones of its sessions.
  if (applications?.length === 0) return "unknown";
  if (nowMs - issuedAtMs > logoutsRememberedMs) return "unknown";
  // A restart without storage loses the logouts too.
  if (isOlderThanData(issuedAtMs, background)) return "unknown";
  const isTooYoung = !mayBeOlder && nowMs - issuedAtMs < expiredKeptMs;
  return isTooYoung ? "lost" : "probably-expired";
}

/** Whether an id was issued before the earliest start that the nodes remember. */
export function isOlderThanData(issuedAtMs: Millis, { beganAtMs }: Background): boolean {
  return issuedAtMs + SKEW_MS < beganAtMs;
}
