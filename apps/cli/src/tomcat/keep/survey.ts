/** `tomcat check` without a WAR: whether the live sessions of a plain Tomcat can be shared. */
import { say } from "../../host/changes.js";
import { catchInterrupts } from "../../host/interrupts.js";
import { SetupError, setupError } from "../../host/setup-error.js";
import { isMeshManager } from "../local/context-xml.js";
import { findVersion } from "../local/find.js";
import { readJar } from "../install/install.js";
import {
  applicationsOf,
  deployedManager,
  findApplication,
  isAdminPath,
} from "../local/application.js";
import { type CheckFlags, EXIT } from "../release/check.js";
import { lock } from "../local/lock.js";
import { WAIT_SECONDS } from "../release/war-replacement.js";
import { findRunningTomcat, type RunningTomcat } from "../local/running-tomcat.js";
import { namesWithOwnManager } from "./keep-sessions.js";
import { Keeper, MESH_MANAGER } from "./keeper.js";
import {
  linesOf,
  resultOf,
  type Surveyed,
  summaryOf,
  verdictOf,
  whySkipped,
} from "./survey-report.js";

const cannotSurvey = (reason: string): Error => setupError("SM_SURVEY_FAILED", { reason });

export async function surveyCommand(flags: CheckFlags & { json?: boolean }): Promise<void> {
  const { signal } = catchInterrupts();
  let applications: Surveyed[] = [];
  try {
    if (flags.all) process.stderr.write("--all has no effect without a WAR.\n");
    const tomcat = await findRunningTomcat(flags.tomcat, "tomcat check");
    applications = await survey(tomcat, flags, signal);
    if (!flags.json) for (const line of applications.flatMap(linesOf)) say(line);
    const verdict = verdictOf(applications);
    if (verdict === "unchecked") {
      const areConnected =
        applications.length > 0 && applications.every(({ manager }) => manager === MESH_MANAGER);
      throw setupError(areConnected ? "SM_SURVEY_CONNECTED" : "SM_SURVEY_NO_SESSIONS", {});
    }
    say(flags.json ? JSON.stringify({ verdict, applications }) : summaryOf(applications));
    process.exitCode = EXIT[verdict];
  } catch (error) {
    const { message } =
      error instanceof SetupError ? error : cannotSurvey((error as Error).message);
    if (flags.json) say(JSON.stringify({ verdict: "unchecked", error: message, applications }));
    else process.stderr.write(`session-mesh: ${message}\n`);
    process.exitCode = EXIT.unchecked;
  }
}

/** Prints nothing while the keeper is deployed, because a closed pipe could end the process. */
async function survey(
  tomcat: RunningTomcat,
  flags: CheckFlags & { json?: boolean },
  signal: AbortSignal,
): Promise<Surveyed[]> {
  const named = flags.app ? findApplication(tomcat, "", flags.app) : undefined;
  const isWanted = (name: string): boolean =>
    !named || [name, name.replace(/##.*/, "")].includes(named.name + named.version);
  const own = namesWithOwnManager(tomcat);
  const inFiles = applicationsOf(tomcat).filter(({ name, version, path }) =>
    named ? isWanted(name + version) : !(own.has(name) && isAdminPath(path)),
  );
  const areConnected = inFiles.every((app) => {
    const manager = deployedManager(app);
    return app.facts ?? (manager && isMeshManager(manager) && !own.has(app.name + app.version));
  });
  if (inFiles.length > 0 && areConnected) throw setupError("SM_SURVEY_CONNECTED", {});

  lock(tomcat.base);
  const jar = readJar(`session-mesh-tomcat${findVersion(tomcat.base).line}.jar`);
  const keeper = new Keeper(tomcat, cannotSurvey);
  if (!flags.json)
    say(`Waiting up to ${WAIT_SECONDS} s for the Tomcat in ${tomcat.base} to begin the survey`);
  try {
    const all = await keeper.deploy(jar, WAIT_SECONDS, signal);
    const wanted = all
      .filter(({ name }) => isWanted(name))
      .sort((a, b) => a.name.localeCompare(b.name));
    if (named && wanted.length === 0) {
      const names = all.map(({ name }) => name).join(", ");
      throw cannotSurvey(
        `${named.name}${named.version} is not among the running applications: ${names}`,
      );
    }
    const results: Surveyed[] = [];
    for (const app of wanted) {
      const lines = whySkipped(app) ? [] : await keeper.survey(app, signal);
      results.push(resultOf(app, own.has(app.name), lines));
    }
    return results;
  } finally {
    keeper.remove();
  }
}
