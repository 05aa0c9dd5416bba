/** What an application has answered the requests that brought a live session, since its start. */
import type { Millis } from "@session-mesh/core";

/** Fewer failing sessions may be one visitor's doing. */
const FAILED_SESSIONS_MIN = 3;

/** A share of 500s up to this is no sign of a fault. */
export const TOLERATED_SHARE = 0.01;

/** `status` forgets a failure after this long. */
const LATELY_MS: Millis = 60_000;

/** How many answers there were, and how many of them had the status 500. */
export interface Tally {
  readonly count: number;
  readonly failed: number;
}

export interface Answers extends Tally {
  /** The last 1,000. */
  readonly recent: Tally;
  /** The last three sessions that got a 500. A session has the same tag on every Tomcat. */
  readonly failedSessions: readonly { readonly tag: number; readonly agoMs: Millis }[];
}

export const shareOf = ({ count, failed }: Tally): number => (count > 0 ? failed / count : 0);

/** Whether enough different sessions have failed on these Tomcats within the last `ms`. */
export function haveSessionsFailed(all: readonly Answers[], ms: Millis): boolean {
  const failed = all.flatMap(({ failedSessions }) => failedSessions);
  const tags = failed.flatMap(({ tag, agoMs }) => (agoMs <= ms ? tag : []));
  return new Set(tags).size >= FAILED_SESSIONS_MIN;
}

/** Whether these Tomcats of one application fail its users at present. */
export function areFailing(all: readonly Answers[]): boolean {
  return haveSessionsFailed(all.filter(isFailing), LATELY_MS);
}

export function isFailing({ recent, failedSessions }: Answers): boolean {
  return shareOf(recent) > TOLERATED_SHARE && failedSessions.some((it) => it.agoMs <= LATELY_MS);
}
