/** Sends this Tomcat's users to the others, earlier than its own stop would. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Millis } from "session-mesh";
import { areFailing, isFailing, placeOf, shareOf } from "session-mesh/internal";
import { say } from "../../host/changes.js";
import { type ClusterState, deploysInPlace, type Place } from "../clearance/servers.js";
import { slowNoticeMs } from "../clearance/traffic.js";
import { type Application, applicationsOf } from "../local/application.js";
import { findRunningTomcat } from "../local/running-tomcat.js";
import { askClusterState } from "./clearance.js";
import { type LocalTomcat, localTomcat } from "./local-tomcat.js";

/** The Tomcat that has judged the release reports within this time that it is ready again. */
const REPORT_MS: Millis = 3_000;
const POLL_MS: Millis = 200;

/** Without health checks, all users would wait for a fault that only a few of them meet. */
const HELD_SHARE_MIN = 0.1;

/** With any other notice, the administrator has chosen it. */
const DEFAULT_NOTICE_MS: Millis = 7_000;

/**
 * Whether the release here fails its users, while a Tomcat that runs the WAR with this checksum can
 * take them. One that is `returning` was out a moment ago, and one that is `out` still is.
 */
export function refugeOf(
  state: ClusterState,
  place: Place,
  checksum: string,
): "ready" | "returning" | "out" | undefined {
  const serving = state.rows.filter((row) => row.name === place.name && row.state === "serving");
  const own = serving.find((row) => placeOf(row) === placeOf(place));
  if (!own?.answers || own.checksum === checksum || !areFailing([own.answers])) return undefined;
  const good = serving.filter(
    (row) => row.checksum === checksum && !(row.answers && isFailing(row.answers)),
  );
  const settled = good.filter((row) => !row.isDeploying);
  if (!deploysInPlace({ ...state, rows: [own, ...settled] }, place)) return "ready";
  // HAProxy goes on to say that this Tomcat is alone until the other one has risen.
  const rows = [{ ...own, balancer: undefined }, ...good.filter((row) => row.isDeploying)];
  if (!deploysInPlace({ ...state, rows }, place)) return "returning";
  return good.some((row) => row.isDeploying && !row.hasDeployed) ? "out" : undefined;
}

/** Keeps users from a bad release during the checks of its rollback, which take long. */
export async function leaveFailingRelease(
  app: Application,
  checksum: string,
  tomcat: LocalTomcat,
  restarts: boolean,
): Promise<void> {
  const intervalMs = app.facts?.checkIntervalMs;
  if (app.current !== app.war) return;
  if (intervalMs === undefined) return restarts ? undefined : holdUsers(app, tomcat);
  for (const untilMs = performance.now() + REPORT_MS; ; await sleep(POLL_MS)) {
    const cluster = await askClusterState(app).catch(() => undefined);
    const refuge = cluster && refugeOf(cluster.state, cluster.place, checksum);
    if (refuge === "out" && performance.now() < untilMs) continue;
    if (refuge === undefined || refuge === "out") return;
    // The other Tomcat needs a lead of one check, or the balancer may have neither for a moment.
    // It became ready before this process started.
    if (refuge === "returning") await sleep(Math.max(0, intervalMs - performance.now()));
    const { startId } = await tomcat.appStatus();
    if (tomcat.failHealthChecks(startId) && tomcat.leave())
      say(`${app.name} fails its users here, so the load balancer now moves them away.`);
    return;
  }
}

/** Without health checks, nothing tells the balancer, so the users wait for the good release. */
async function holdUsers({ name, facts }: Application, tomcat: LocalTomcat): Promise<void> {
  const answers = facts?.answers;
  if (!answers || !areFailing([answers]) || shareOf(answers.recent) < HELD_SHARE_MIN) return;
  if (!tomcat.failHealthChecks((await tomcat.appStatus()).startId)) return;
  tomcat.holdRequests();
  // Tomcat reads the instructions at each probe.
  await tomcat.appStatus();
  say(`${name} fails its users here, so their requests now wait for the earlier release.`);
}

/**
 * A jar of 0.21 does not lengthen its notice for slow health checks, so this does it before a stop.
 * Call the result after the stop.
 */
export async function awaitSlowBalancer(base: string): Promise<() => void> {
  const running = await findRunningTomcat(base, "upgrade").catch(() => undefined);
  const app = running && applicationsOf(running).find((it) => it.facts && !it.hasLaterVersion);
  const { checkIntervalMs, noticeMs, idleMs } = app?.facts ?? {};
  const waitMs = slowNoticeMs(checkIntervalMs);
  if (!app || waitMs === 0 || idleMs !== undefined || noticeMs !== DEFAULT_NOTICE_MS)
    return () => {};
  const tomcat = localTomcat(app);
  if (tomcat.failHealthChecks(undefined) && tomcat.leave()) {
    say(`Waiting ${Math.round(waitMs / 1_000)} s for the load balancer to move the users away.`);
    await sleep(waitMs);
  }
  return () => tomcat.close();
}
