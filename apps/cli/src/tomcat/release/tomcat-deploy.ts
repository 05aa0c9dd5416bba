/** `tomcat deploy`: runs the preflight checks, and then the replacement. */
import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { placeOf } from "session-mesh/internal";
import { say } from "../../host/changes.js";
import { catchInterrupts } from "../../host/interrupts.js";
import { setupError } from "../../host/setup-error.js";
import type { Situation } from "../clearance/clearance.js";
import { deploysInPlace, situationOf } from "../clearance/servers.js";
import { changeOf } from "../install/instance-records.js";
import { appBasesOf, type Application, findApplication } from "../local/application.js";
import { check, type CheckFlags, report, whyUnchecked } from "./check.js";
import type { RestorableFile } from "./restorable-file.js";
import { backupSummary, layoutOf } from "./layout.js";
import { leaveFailingRelease } from "./leave.js";
import { type LocalTomcat, localTomcat } from "./local-tomcat.js";
import { lock } from "../local/lock.js";
import { requireDiskSpace } from "./extra-files.js";
import { isError, OLD_PAGE_MS, type Page, pathOfPage, works } from "./page.js";
import { askPage, askAppStatus, type AppStatus } from "./probe.js";
import { refuseImpossible, refuseRisky } from "./refusals.js";
import { fileAtRiskInOldVersion, type Layout, ReleaseFiles } from "./release-files.js";
import {
  WarReplacement,
  type ReplacementFlags,
  type Tomcat,
  WAIT_SECONDS,
} from "./war-replacement.js";
import { releaseNameOf } from "./release-name.js";
import { findRunningTomcat } from "../local/running-tomcat.js";
import type { CheckResult } from "./check-process.js";
import { askClusterState, mayTakeOut } from "./clearance.js";
import { appFlagOf, type Attempt, recordAttempt, releaseIn, sha256Of } from "./history.js";
import { Judge, type Sighting, sightingOf } from "./judge.js";
import { behindOf, errorCodeIn, lineOf, type Outcome } from "./outcome.js";
import { checksumOfWar, readWar, type War } from "./war.js";

/** Tomcat reports every two seconds, and its first report may come before its ports are bound. */
const REPORT_MS = 5_000;
const POLL_MS = 250;

type DeployFlags = CheckFlags & ReplacementFlags & { readonly alone?: boolean };

/** However it ends, its last line on stdout is its outcome as JSON. */
export async function deployToTomcat(file: string, flags: DeployFlags): Promise<void> {
  const outcome: Outcome = {};
  try {
    await deployAndRecord(file, flags, outcome);
  } catch (error) {
    outcome.error = errorCodeIn((error as Error).message);
    throw error;
  } finally {
    say(lineOf(outcome));
  }
}

async function deployAndRecord(file: string, flags: DeployFlags, outcome: Outcome): Promise<void> {
  const { signal } = catchInterrupts();
  const war = readWar(file);
  outcome.sha256 = sha256Of(war.bytes);
  const app = await awaitApplication(file, flags, signal);
  outcome.app = app.name;
  outcome.checkIntervalMs = app.facts?.checkIntervalMs;
  lock(app.tomcat.base);
  const layout = layoutOf(app);
  const before = releaseIn(app, app.current);
  const checksum = checksumOfWar(war.bytes);
  const isWayBack = [layout.war.previous, layout.war.old].includes(resolve(file));
  const judge = isWayBack || flags.force ? undefined : judgeOf(app, checksum, signal);
  const attempt: Attempt = { isWayBack, judge, hasReplaced: false, isDeployed: false };
  let tomcat: LocalTomcat | undefined;
  try {
    const appStatus = await requirePossible(app, war, layout, flags);
    tomcat = localTomcat(app);
    if (isWayBack && !flags.alone)
      await leaveFailingRelease(app, checksum, tomcat, flags.restart === true);
    await deploy({ app, appStatus, tomcat, war, layout }, flags, signal, attempt);
    attempt.isDeployed = true;
  } finally {
    tomcat?.close();
    outcome.failsUsers = judge?.hasRejected === true;
    Object.assign(outcome, recordAttempt(app, layout.war, before, attempt));
  }
  say(`SHA-256 of the WAR: ${outcome.sha256}`);
  const previous = keepPrevious(app, layout.war);
  // After a rollback, that is the release which was not wanted.
  if (!isWayBack) sayRollbackCommand(app, previous, flags);
  await judge?.afterDeploy().finally(() => (outcome.failsUsers = judge.hasRejected));
  const cluster = await askClusterState(app).catch(() => undefined);
  if (!cluster) return;
  const { state, place } = cluster;
  const others = state.rows.filter(
    (row) => row.name === place.name && placeOf(row) !== placeOf(place),
  );
  outcome.place = placeOf(place);
  outcome.behind = behindOf(others, { name: outcome.to ?? "", checksum });
}

function judgeOf(app: Application, checksum: string, signal: AbortSignal): Judge {
  const look = async (): Promise<Sighting | undefined> => {
    const cluster = await askClusterState(app).catch(() => undefined);
    return cluster && sightingOf(cluster.state, cluster.place, checksum);
  };
  return new Judge(app.name, { look, say, sleep, signal, nowMs: () => performance.now() });
}

async function requirePossible(
  app: Application,
  war: War,
  layout: Layout,
  flags: DeployFlags,
): Promise<AppStatus> {
  if (!flags.force && changeOf(app.tomcat.base) === "leaving")
    throw setupError("SM_RELEASE_DURING_REMOVAL", {});
  const appStatus = await askAppStatus(app);
  refuseImpossible(app, appStatus, flags);
  requireDiskSpace(dirname(app.war), war.bytes.length + war.unpackedBytes);
  const fileAtRisk = flags.force ? undefined : fileAtRiskInOldVersion(app, layout.user);
  if (fileAtRisk) throw setupError("SM_RELEASE_OLD_VERSION", { file: JSON.stringify(fileAtRisk) });
  return appStatus;
}

/** What is deployed, and where. */
interface Target {
  readonly app: Application;
  readonly appStatus: AppStatus;
  readonly tomcat: Tomcat;
  readonly war: War;
  readonly layout: Layout;
}

async function deploy(
  { app, appStatus, tomcat, war, layout }: Target,
  flags: DeployFlags,
  signal: AbortSignal,
  attempt: Attempt,
): Promise<void> {
  // If an earlier deploy was killed, its backup WAR is the last good release.
  const isResumed =
    layout.war.hasBackup() && !(await servesItsWar(app, layout.war, appStatus, flags));
  const lastGood = isResumed ? layout.war.old : app.current;
  const checkResult = await tryCheck({ ...app, current: lastGood }, war, flags, signal);
  // The page may create a session, which the check must not count.
  const page = await choosePage(app, appStatus, flags);
  // Deploying a new parallel version does not stop the running one.
  const stopsApp = flags.restart === true || app.current === app.war;
  const turnsUsersAway = flags.restart === true || app.facts?.checkIntervalMs !== undefined;
  if (signal.aborted) throw setupError("SM_RELEASE_INTERRUPTED", {});
  refuseRisky({ page, checkResult }, flags);
  // Check the other Tomcats last, because one may have stopped during the session check.
  const needsClearance = stopsApp && !flags.alone;
  if (needsClearance) await requireClearance(app, page, flags, signal);

  const beforeChange = async (hasExtraFiles: boolean): Promise<void> => {
    // Copying uploads can take minutes, in which another deploy may have begun.
    if (needsClearance && hasExtraFiles && !flags.force)
      await requireClearance(app, page, flags, signal);
  };
  const onChange = (): void =>
    signal.addEventListener("abort", () => say("Going on until one release serves."));
  const holdsRequests = stopsApp && !turnsUsersAway;
  const lastStartMs = app.facts?.startMs;
  const askIsLast = async (): Promise<boolean> => {
    // A new application has no users yet.
    if (app.current === undefined) return false;
    // A sidecar that cannot be asked must not keep a forced deploy from repairing a site.
    const cluster = await askClusterState(app).catch(() => undefined);
    return cluster !== undefined && deploysInPlace(cluster.state, cluster.place);
  };
  // The load balancer has time to take this Tomcat out only if the application stops first.
  const isShielded = stopsApp && app.facts?.checkIntervalMs !== undefined;
  const isExposedToUsers = app.current !== undefined && !isShielded;
  const known = { app: app.name, page, flags, holdsRequests, isExposedToUsers, lastStartMs };
  const noticeMs = isShielded ? (app.facts?.noticeMs ?? 0) : 0;
  const earlierRelease = attempt.isWayBack ? releaseNameOf(war) : undefined;
  const plan = {
    ...known,
    earlierRelease,
    noticeMs,
    judge: attempt.judge,
    beforeChange,
    onChange,
    askIsLast,
  };
  // What this command unpacks gets the permissions that Tomcat would give it.
  process.umask(app.tomcat.launch.umask);
  const files = new ReleaseFiles(layout, war, isResumed);
  try {
    await new WarReplacement(tomcat, files, plan, say)
      .run()
      .finally(() => backupSummary(app).forEach((line) => say(line)));
  } finally {
    attempt.hasReplaced = files.hasReplaced();
    layout.war.unstage();
  }
}

/**
 * Finds the application. Waits for Tomcat's report if its files do not show Hosts or Connectors.
 */
async function awaitApplication(
  file: string,
  flags: DeployFlags,
  signal: AbortSignal,
): Promise<Application> {
  for (const untilMs = performance.now() + REPORT_MS; ; await sleep(POLL_MS)) {
    if (signal.aborted) throw setupError("SM_RELEASE_INTERRUPTED", {});
    const isLastPoll = performance.now() >= untilMs;
    const tomcat = await findRunningTomcat(flags.tomcat, "tomcat deploy");
    if (appBasesOf(tomcat).length === 0 && !isLastPoll) continue;
    const app = findApplication(tomcat, file, flags.app);
    if (app.connectors.length > 0 || isLastPoll) return app;
  }
}

/** Waits for the other Tomcats. Unless forced, throws if users would be left without a server. */
async function requireClearance(
  app: Application,
  page: Page,
  flags: DeployFlags,
  signal: AbortSignal,
): Promise<void> {
  // If the page gives a server error already, a wait or a refusal protects no user.
  if (((page.before?.target ?? page.before)?.status ?? 0) >= 500) return;
  const holdsRequests = !flags.restart && app.facts?.checkIntervalMs === undefined;
  const look = async (): Promise<Situation | undefined> => {
    const cluster = await askClusterState(app);
    const canWorkInPlace = !flags.restart;
    return (
      cluster && { ...situationOf(cluster.state, cluster.place), holdsRequests, canWorkInPlace }
    );
  };
  const seconds = flags.wait ?? WAIT_SECONDS;
  const isFree = await mayTakeOut(look, { seconds, signal, isForced: flags.force === true });
  if (signal.aborted) throw setupError("SM_RELEASE_INTERRUPTED", {});
  if (!isFree) throw setupError("SM_RELEASE_LAST_MACHINE", { app: app.name });
}

async function choosePage(
  app: Application,
  { state }: AppStatus,
  flags: DeployFlags,
): Promise<Page> {
  const path = pathOfPage(app.path, flags.path);
  const hasOtherVersion = app.current !== undefined && app.current !== app.war;
  // Otherwise the root application would answer.
  const isServed = state === "serving" || hasOtherVersion || (state === "unknown" && app.current);
  const before = isServed ? await askPage(app, path, OLD_PAGE_MS) : undefined;
  return { path, isNamed: flags.path !== undefined, before };
}

async function servesItsWar(
  app: Application,
  war: RestorableFile,
  appStatus: AppStatus,
  flags: DeployFlags,
): Promise<boolean> {
  if (appStatus.findings?.includes("other-files")) return false;
  const { before, isNamed } = await choosePage(app, appStatus, flags);
  return war.hasWorked() && !isNamed ? works(before) : !isError(before?.status);
}

/** Undefined if the release could not be checked. */
async function tryCheck(
  app: Application,
  war: War,
  flags: DeployFlags,
  signal: AbortSignal,
): Promise<CheckResult | undefined> {
  try {
    const result = await check(app, war, flags, signal);
    say(report(app, result));
    return result;
  } catch (error) {
    if (!signal.aborted) say(whyUnchecked(error));
    return undefined;
  }
}

/**
 * Keeps the replaced WAR for a manual rollback, and returns its path. An older parallel version
 * needs a backup too, because Tomcat may delete it later.
 */
function keepPrevious({ current }: Application, war: RestorableFile): string | undefined {
  if (current === war.path) return war.previous;
  const isBeside = current?.endsWith(".war") && dirname(current) === dirname(war.path);
  if (!current || !isBeside || !existsSync(current)) return current;
  try {
    war.keepAsPrevious(basename(current));
    return war.previous;
  } catch (error) {
    say(`No copy of ${current} was kept: ${(error as Error).message}`);
    return current;
  }
}

function sayRollbackCommand(
  app: Application,
  previous: string | undefined,
  flags: DeployFlags,
): void {
  if (!previous || !/\.war(\.previous)?$/i.test(previous) || !existsSync(previous)) return;
  const words = [previous, "--app", appFlagOf(app, flags.app)];
  if (flags.tomcat !== undefined) words.push("--tomcat", app.tomcat.base);
  if (flags.restart) words.push("--restart");
  say(`To go back: session-mesh tomcat deploy ${words.map(forShell).join(" ")}`);
}

export const forShell = (word: string): string =>
  /^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
