/** `tomcat deploy`: every reason to refuse a release comes first, and then the rollout. */
import { spawnSync } from "node:child_process";
import { existsSync, openSync, statfsSync } from "node:fs";
import { dirname } from "node:path";
import { servesOnlyHere } from "session-mesh/internal";
import { accessOf, say } from "../../host/changes.js";
import { setupError } from "../../host/setup-error.js";
import { type Application, findApplication, managerOf } from "./application.js";
import { check, type CheckFlags, report, whyUnchecked } from "./check.js";
import { catchInterrupts } from "./interrupts.js";
import { KeptFile } from "./kept-file.js";
import { askStanding, type Standing } from "./probe.js";
import { Rollout, type RolloutFlags } from "./rollout.js";
import { findRunningTomcat } from "./running-tomcat.js";
import { readWar, type War } from "./war.js";

type Flags = CheckFlags & RolloutFlags & { readonly force?: boolean };

export async function deployVerb(file: string, flags: Flags): Promise<void> {
  const signal = catchInterrupts();
  const war = readWar(file);
  const app = findApplication(findRunningTomcat(flags.tomcat, "tomcat deploy"), file, flags.app);
  lock(app.tomcat.base);
  const standing = await askStanding(app);
  refuseImpossible(app, war, standing, flags);

  const files = { war: new KeptFile(app.war), context: new KeptFile(app.contextFile) };
  // A run that was killed has left the last good release there.
  const isResumed = files.war.isKept() && standing.state !== "serving";
  const lastGood = isResumed ? files.war.old : app.current;
  const objection = await objectionOfCheck({ ...app, current: lastGood }, war, flags, signal);
  if (!flags.force) await refuseLastMachine(app, flags);
  if (signal.aborted) throw setupError("SM_RELEASE_INTERRUPTED", {});
  if (objection && !flags.force) throw setupError("SM_RELEASE_REFUSED", { reason: objection });

  signal.addEventListener("abort", () => say("Going on until one release serves."));
  try {
    const { uid, gid } = app.tomcat.launch;
    files.war.stage(war.bytes, existsSync(app.war) ? accessOf(app.war) : { uid, gid, mode: 0o640 });
    if (!isResumed) for (const each of Object.values(files)) each.keep();
    await new Rollout(app, files, flags).run();
  } finally {
    files.war.unstage();
  }
}

/** The lock belongs to the open directory, so it lasts exactly as long as this process. */
function lock(base: string): void {
  const { status, error } = spawnSync("flock", ["-n", "0"], { stdio: [openSync(base, "r")] });
  if (error) throw error;
  if (status !== 0) throw setupError("SM_RELEASE_BUSY", { base });
}

/** What `--force` does not override, because there would be no way back. */
function refuseImpossible(
  app: Application,
  war: War,
  standing: Standing,
  { restart }: Flags,
): void {
  const directory = app.war.slice(0, -".war".length);
  if (!existsSync(app.war) && existsSync(directory))
    throw setupError("SM_RELEASE_DIRECTORY", { directory });
  // A Tomcat in which no application has started may have no route yet.
  if (standing.state === "unknown" && standing.status !== 404) {
    throw setupError("SM_RELEASE_NO_ROUTE", { app: app.name, reason: standing.reason });
  }
  if (!restart && (!app.isWatched || ["silent", "starting"].includes(standing.state))) {
    const reason = app.isWatched ? standing.reason : "autoDeploy does not apply to it";
    throw setupError("SM_RELEASE_NEEDS_RESTART", { reason });
  }
  const { bavail, bsize } = statfsSync(dirname(app.war));
  const neededBytes = war.bytes.length + war.unpackedBytes;
  if (bavail * bsize < neededBytes) {
    throw setupError("SM_RELEASE_DISK", {
      folder: dirname(app.war),
      size: Math.ceil(neededBytes / 1e6),
    });
  }
}

/** It asks after the check, during which another machine may have stopped. */
async function refuseLastMachine(app: Application, { restart }: Flags): Promise<void> {
  // A new parallel version stops nothing.
  if (!restart && app.current !== app.war) return;
  const unpacked = (app.current ?? app.war).replace(/\.war$/i, "");
  const name = managerOf(app, unpacked)?.attributes["application"] || app.name;
  if (await servesOnlyHere(name)) throw setupError("SM_RELEASE_LAST_MACHINE", { app: name });
}

async function objectionOfCheck(
  app: Application,
  war: War,
  flags: Flags,
  signal: AbortSignal,
): Promise<string | undefined> {
  try {
    const trial = await check(app, war, flags, signal);
    say(report(app, trial));
    return trial.affected === 0 ? undefined : "users would lose data";
  } catch (error) {
    if (!signal.aborted) say(whyUnchecked(error));
    return "it could not be checked";
  }
}
