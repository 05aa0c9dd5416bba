/** Checks a run's counts against the promises of docs/reference/PROMISES.md. */
import type { Report } from "./report.js";
import type { Tally } from "./tally.js";

/** The result for one promise. */
export interface Verdict {
  readonly promise: string;
  readonly isKept: boolean;
  readonly counted: string;
}

/** How large a run is. */
export interface Size {
  readonly users: number;
  /** The minimum duration of the traffic. It goes on until the storyline ends. */
  readonly seconds: number;
  /** Whether a server joins. */
  readonly hasJoins: boolean;
  /** Sticky users never change sides during a cut. */
  readonly isSticky?: boolean;
}

/** The minimum load for a valid run of 30 s with 100 users. Smaller runs are scaled. */
const LEAST = { seconds: 30, users: 100, writes: 2_000, logouts: 100, logoutsInFlight: 20 };

/** The minimum load of 100 users during a partition. It is scaled for fewer. */
const LEAST_APART = { users: 100, writtenOnBothSides: 20, crossings: 10 };

const amount = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** Whether both sides of the partition had enough traffic to test the heal. */
export function isEnoughApart(tally: Tally, { users, isSticky }: Size): boolean {
  if (isSticky === true) return true;
  const share = Math.min(1, users / LEAST_APART.users);
  return (
    tally.writtenOnBothSides >= Math.floor(LEAST_APART.writtenOnBothSides * share) &&
    tally.crossings >= Math.floor(LEAST_APART.crossings * share)
  );
}

/** Whether the run had enough traffic for a verdict. A busy machine needs longer for it. */
export function isEnoughDone(tally: Tally, size: Size): boolean {
  const least = leastOf(size);
  return (
    tally.acknowledgedWrites >= least.writes &&
    tally.logouts >= least.logouts &&
    tally.logoutsInFlight >= least.logoutsInFlight
  );
}

/** Checks the counts against the promises. */
export function verdicts(report: Report, tally: Tally, size: Size): Verdict[] {
  const { writesLost, acknowledgedWrites, resurrected, logouts, sessions, sessionsLost } = report;
  return [
    {
      promise: "P1 No acknowledged write is lost",
      isKept: writesLost === 0,
      counted: `${writesLost} of ${acknowledgedWrites} acknowledged writes were lost`,
    },
    {
      promise: "P2 Concurrent requests merge",
      isKept: tally.mergeFaults === 0,
      counted: `users had two tabs at a time; ${tally.mergeFaults} values were duplicated, unexpected or unequal`,
    },
    {
      promise: "P3 A logout is final",
      isKept: resurrected === 0,
      counted: `${resurrected} of ${logouts} logouts were undone; ${tally.logoutsInFlight} logouts overlapped another request`,
    },
    {
      promise: "P5 Users see what they have seen before",
      isKept: report.staleReads === 0,
      counted: `${report.staleReads} pages showed old data without saying so; ${report.staleDeclared} pages said that their data may be old`,
    },
    {
      promise: "P6 Any node can read and write alone",
      isKept: sessionsLost === 0,
      counted: `${sessionsLost} of ${sessions} sessions were lost; kill -9 ended ${amount(report.kills, "server")}`,
    },
    deployVerdict(report, tally),
    {
      promise: "P8 Partitions heal by themselves",
      isKept:
        report.partitions > 0 &&
        isEnoughApart(tally, size) &&
        sessionsLost + writesLost + tally.unequalAtEnd === 0,
      counted:
        `${amount(report.partitions, "partition")} healed; ${tally.writtenOnBothSides} sessions were written on both sides, and ` +
        `${tally.crossings} users changed sides; ${tally.unequalAtEnd} sessions differ now`,
    },
    ...(size.hasJoins
      ? [
          {
            promise: "A server joins under load",
            isKept: report.joins > 0,
            counted: `${amount(report.joins, "server")} joined while users shopped`,
          },
        ]
      : []),
    volumeVerdict(tally, size),
  ];
}

function deployVerdict(report: Report, tally: Tally): Verdict {
  const { requests, failedRequests, interrupted, deploys } = report;
  return {
    promise: "P7 A deploy loses nothing",
    isKept: failedRequests === 0 && tally.badExits === 0 && deploys > 0,
    counted:
      `${amount(deploys, "deploy")}, ${tally.badExits} of them unclean; ${failedRequests} of ${requests} ` +
      `requests failed, and ${interrupted} were interrupted by a kill -9`,
  };
}

function volumeVerdict(tally: Tally, size: Size): Verdict {
  const { writes, logouts, logoutsInFlight } = leastOf(size);
  return {
    promise: "The load was large enough",
    isKept: isEnoughDone(tally, size),
    counted: `a run needs ${writes} writes and ${logouts} logouts, of which ${logoutsInFlight} overlap another request`,
  };
}

function leastOf({ seconds, users }: Size): typeof LEAST {
  const share = Math.min(1, seconds / LEAST.seconds) * Math.min(1, users / LEAST.users);
  const least = (count: number): number => Math.floor(count * share);
  const { writes, logouts, logoutsInFlight } = LEAST;
  return {
    seconds,
    users,
    writes: least(writes),
    logouts: least(logouts),
    logoutsInFlight: least(logoutsInFlight),
  };
}
