/** Looks at this machine's Tomcat before and after the restart of `install` or `uninstall`. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { findLocalNodes } from "session-mesh/internal";
import { say } from "../../host/changes.js";
import { stoppedNote } from "../install/install.js";
import { unitOf } from "../local/processes.js";
import { type Application, applicationsOf } from "../local/application.js";
import { requireSubstitutes } from "./clearance.js";
import { awaitRecovery, type AppObservation } from "./recovery.js";
import { isError, OLD_PAGE_MS, pathOfPage } from "./page.js";
import { addsSlash, askPage, askAppStatus, type AppStatus } from "./probe.js";
import { WAIT_SECONDS } from "./war-replacement.js";
import { findRunningTomcat, processesOf } from "../local/running-tomcat.js";
import { followLog } from "../local/tomcat-log.js";

/** Every application reports to a restarted sidecar within this time. */
const REPORT_MS = 3_000;

type Verb = "tomcat install" | "tomcat uninstall";

interface WatchFlags {
  readonly restart?: boolean;
  readonly alone?: boolean;
  readonly wait?: number;
  /** A progress counter. The timeout restarts whenever it changes. */
  progress?(): number;
}

/** Runs the command, which returns Tomcat's CATALINA_BASE, and waits if it has restarted Tomcat. */
export async function watchingRestart(
  verb: Verb,
  flags: WatchFlags,
  command: (beforeStop: (base: string) => Promise<void>) => Promise<string>,
): Promise<void> {
  let untilBack: (() => Promise<void>) | undefined;
  const base = await command(async (running) => {
    // An uninstalled Tomcat reports nothing, so the second `uninstall` could not see the first.
    if (verb === "tomcat install" && !flags.alone) await requireSubstitutes(running, flags.wait);
    untilBack = await watchRestart(running, verb, flags);
  });
  if (untilBack) return untilBack();
  const stopped = stoppedNote(base);
  if (stopped) say(stopped);
  else if (flags.restart) say("Tomcat was not restarted, and whether it serves was not checked.");
}

/** Records what serves before the stop. Returns a function that waits for it to serve again. */
async function watchRestart(
  base: string,
  verb: Verb,
  { wait: seconds = WAIT_SECONDS, progress = () => 0 }: WatchFlags,
): Promise<() => Promise<void>> {
  const keepsRoute = verb === "tomcat install";
  try {
    const { tomcat, apps } = await findApplications(base, verb);
    // Without an HTTP Connector, the only source is the Manager's reports to the sidecar.
    const withoutHttp = new Set(keepsRoute ? apps.filter(lacksHttp).map(nameOf) : []);
    const observe = (
      app: Application,
      timeoutMs: number,
      sinceMs: number,
    ): Promise<AppObservation> =>
      withoutHttp.has(nameOf(app)) ? observeBySidecar(app, sinceMs) : observeByHttp(app, timeoutMs);
    const before = await byName(apps, (app) => observe(app, OLD_PAGE_MS, 0));
    for (const [name, { appStatus }] of before) {
      const isUnused = appStatus.state === "missing" || appStatus.findings?.includes("superseded");
      if (isUnused) before.delete(name);
    }
    if (before.size === 0) return cannotTell("no application was found");
    const unit = processesOf(base).map(unitOf).find(Boolean);
    const errors = followLog(tomcat, unit);
    const log = join(base, "logs") + (unit ? ` and \`journalctl -u ${unit}\`` : "");
    const stoppedAtMs = Date.now();
    const poll = async (names: readonly string[], timeoutMs: number) => {
      // A restart can change the Connectors. Finding them fails if Tomcat has ended.
      const now = await findRunningTomcat(base, verb).catch(() => undefined);
      const awaited = now && applicationsOf(now).filter((app) => names.includes(nameOf(app)));
      return awaited && byName(awaited, (app) => observe(app, timeoutMs, stoppedAtMs));
    };
    const nowMs = (): number => performance.now();
    const restarted = { poll, keepsRoute, log, errors, progress, say, sleep, nowMs };
    return () => awaitRecovery(restarted, before, seconds);
  } catch (error) {
    return cannotTell((error as Error).message);
  }
}

const cannotTell = (reason: string) => async (): Promise<void> =>
  say(`Cannot tell whether Tomcat serves again (${reason}). Try its pages before you go on.`);

const nameOf = ({ name, version }: Application): string => name + version;
const lacksHttp = ({ connectors }: Application): boolean => connectors.length === 0;

async function findApplications(base: string, verb: Verb) {
  let tomcat = await findRunningTomcat(base, verb);
  if (tomcat.facts.length === 0 && applicationsOf(tomcat).some(lacksHttp)) {
    await sleep(REPORT_MS);
    tomcat = await findRunningTomcat(base, verb);
  }
  // Without a report, nothing tells whether a later parallel version has failed.
  const apps = applicationsOf(tomcat).filter((app) => app.facts ?? !app.hasLaterVersion);
  return { tomcat, apps };
}

async function byName(
  apps: readonly Application[],
  observe: (app: Application) => Promise<AppObservation>,
): Promise<Map<string, AppObservation>> {
  return new Map(
    await Promise.all(apps.map(async (app) => [nameOf(app), await observe(app)] as const)),
  );
}

const withoutPage = (app: Application, appStatus: AppStatus): AppObservation => ({
  appStatus,
  isMapped: false,
  path: pathOfPage(app.path),
});

async function observeByHttp(app: Application, timeoutMs: number): Promise<AppObservation> {
  if (lacksHttp(app))
    return withoutPage(app, { state: "silent", reason: "no HTTP Connector is known" });
  const seen = withoutPage(app, await askAppStatus(app));
  const { state, status } = seen.appStatus;
  if (state !== "serving" && state !== "unknown") return seen;
  if (app.path !== "/") {
    // The page alone proves no start, because the root application may be the one that answers.
    const isMapped = await addsSlash(app);
    return { ...seen, isMapped, answer: await askPage(app, seen.path, timeoutMs) };
  }
  const answer = await askPage(app, seen.path, timeoutMs);
  // A plain Tomcat answers the route with 404, unless a valve answers all requests.
  const isOwnAnswer = state === "serving" || status === 404;
  const isMapped = isOwnAnswer && answer.status !== 404 && !isError(answer.status);
  return { ...seen, isMapped, answer };
}

/**
 * Reads an application's state from the sidecar. Ignores states from before `sinceMs`, because a
 * killed Tomcat leaves its last report behind.
 */
async function observeBySidecar(app: Application, sinceMs: number): Promise<AppObservation> {
  const { nodes } = await findLocalNodes().catch(() => ({ nodes: [] }));
  const states = nodes
    .flatMap(({ report }) => report.applications ?? [])
    .filter((each) => each.name === app.facts?.name && each.tomcat === app.facts.tomcat)
    .filter((each) => each.sinceMs >= sinceMs && each.supersededBy === undefined)
    .map(({ state }) => state);
  if (states.includes("serving"))
    return withoutPage(app, { state: "serving", status: 200, reason: "" });
  if (states.length > 0 && states.every((state) => state === "failed"))
    return withoutPage(app, { state: "failed", reason: "the application failed to start" });
  const reason = "it has no HTTP Connector, and does not report that it serves";
  return withoutPage(app, { state: "silent", reason });
}
