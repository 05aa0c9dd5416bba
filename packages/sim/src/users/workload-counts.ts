/** What the users of one run did, for reports and vacuity checks. */

export interface WorkloadCounts {
  requests: number;
  commits: number;
  misses: number;
  logins: number;
  /** Users that joined another user's session in place of a login. */
  companions: number;
  logouts: number;
  regenerations: number;
  touches: number;
  views: number;
  gone: number;
  /** Commits that a limit of the node refused, and changes that grew too large. */
  full: number;
  refused: number;
  idleChanges: number;
  /** Two drafts of one session that were committed at once. */
  drafts: number;
  bursts: number;
  /** Sessions begun under an id that may live elsewhere. */
  provisionalSessions: number;
  /** Visits with the id of a session that has ended or never existed. */
  oldCookies: number;
  boundaries: number;
  absences: number;
  revokes: number;
  /** Responses that waited for all peers, since their user had too many version cookies. */
  cookieWaits: number;
}

/** All counts at zero. */
export function noCounts(): WorkloadCounts {
  return {
    requests: 0,
    commits: 0,
    misses: 0,
    logins: 0,
    companions: 0,
    logouts: 0,
    ...{
      regenerations: 0,
      touches: 0,
      views: 0,
      gone: 0,
      full: 0,
      refused: 0,
      idleChanges: 0,
      drafts: 0,
    },
    ...{
      bursts: 0,
      provisionalSessions: 0,
      oldCookies: 0,
      boundaries: 0,
      absences: 0,
      revokes: 0,
      cookieWaits: 0,
    },
  };
}
