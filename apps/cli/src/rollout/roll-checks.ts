/** Judges a host after a roll's command, by comparing its answer with those before. No I/O. */
import type { HostState } from "./web-probe.js";

const IF_FAILED = "Run session-mesh status to see which, and read Tomcat's log there.";

/** What the roll knew when it ran the command on a host. */
export interface Before {
  readonly own: HostState;
  /** The hosts that the loop has yet to reach. */
  readonly ahead: readonly HostState[];
  /** The servlets that had failed on any host before the command ran there. */
  readonly hadFailed: ReadonlySet<string>;
  /** Whether the page names the main application. */
  readonly namesApplication: boolean;
}

/**
 * A `fault` always stops the roll, a `risk` does unless it is forced, and a `warning` never does.
 */
export interface Finding {
  readonly weight: "fault" | "risk" | "warning";
  /** The roll warns once for each id. */
  readonly id: string;
  readonly text: string;
}

const workingOn = ({ all }: HostState): string[] => [
  ...all.applications.serving,
  ...all.servlets.loaded,
];

const servletsOf = ({ servlets }: HostState["all"]): string[] => Object.values(servlets).flat();

const overlap = (some: readonly string[], others: readonly string[]): boolean =>
  some.some((each) => others.includes(each));

/** The readiness route can pass while an application starts, or awaits changed files. */
export function isStarting({ own }: Before, now: HostState): boolean {
  return overlap(now.all.applications.starting, workingOn(own));
}

/** Only an application that the page names makes the readiness route fail. */
export function isDownByFailure({ namesApplication }: Before, { main }: HostState): boolean {
  const { failed, starting } = main.applications;
  return namesApplication && failed.length > 0 && starting.length === 0;
}

/** Says what worked on the host before the command, and has failed now. */
export function whatBroke({ own }: Before, { host, all }: HostState): string | undefined {
  if (overlap(all.applications.failed, workingOn(own)))
    return `an application that served on ${host} has failed after the command. ${IF_FAILED}`;
  if (overlap(all.servlets.unloaded, workingOn(own)))
    return `a servlet that ran on ${host} has failed to start after the command. ${IF_FAILED}`;
  return undefined;
}

/** The findings at the end of the wait for a host, the gravest first. */
export function findingsAfter(before: Before, now: HostState): Finding[] {
  const { host, main, all } = now;
  const fault = whatBroke(before, now) ?? whyDown(before, now);
  if (fault) return [{ weight: "fault", id: host, text: fault }];
  const findings: Finding[] = [];
  const id = `failed:${host}`;
  if (isStarting(before, now)) {
    const text = `an application is still starting on ${host}. Raise wait if it only starts slowly.`;
    findings.push({ weight: "risk", id: `starting:${host}`, text });
  }
  if (hasNewFailedServlet(before, now)) {
    const text = `a servlet has failed to start on ${host} after the command. ${IF_FAILED}`;
    findings.push({ weight: "risk", id, text });
  }
  // This also covers a second run of a command that has broken the first host.
  const wouldSpread = ({ applications, servlets }: HostState["all"]): boolean =>
    overlap([...applications.failed, ...servlets.unloaded], before.ahead.flatMap(workingOn));
  if (wouldSpread(all)) {
    const text = `an application or a servlet has failed on ${host}, and the command may break it on the hosts where it still works. ${IF_FAILED}`;
    findings.push({ weight: wouldSpread(main) ? "risk" : "warning", id, text });
  }
  return findings;
}

function whyDown(before: Before, now: HostState): string | undefined {
  const { host, verdict, seen, remedy, status = 0 } = now;
  if (verdict === "serves") return undefined;
  if (isDownByFailure(before, now))
    return `the application has failed to start on ${host}. Read Tomcat's log there.`;
  // The host has not redirected before, so a redirect leads to its proxy's error page.
  const isMisdirected = verdict === "unclear" && (status < 300 || status >= 400);
  const advice = isMisdirected ? remedy : "Raise wait if it only starts slowly.";
  return `${host} does not serve after the command: ${seen}. ${advice}`;
}

/** Whether a servlet has failed that is new, or that had started late. */
function hasNewFailedServlet(before: Before, { main, all }: HostState): boolean {
  // A Tomcat that the command connects for the first time has not named its servlets before.
  if (servletsOf(before.own.all).length === 0) return false;
  if (all.servlets.unloaded.some((each) => !before.hadFailed.has(each))) return true;
  // In a repeated roll, a new servlet has failed before. The hosts with the old release lack it.
  const namedAhead = before.ahead.flatMap((each) => servletsOf(each.main));
  if (!before.namesApplication || namedAhead.length === 0) return false;
  return main.servlets.unloaded.some((each) => !namedAhead.includes(each));
}
