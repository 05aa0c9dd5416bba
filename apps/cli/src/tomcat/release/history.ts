/** What `tomcat deploy` has done on this machine, for the summary of a deploy and for `rollback`. */
import { createHash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { basename, dirname } from "node:path";
import { say } from "../../host/changes.js";
import { SetupError } from "../../host/setup-error.js";
import { type Application, applicationsOf } from "../local/application.js";
import { lock } from "../local/lock.js";
import { asUser } from "../local/rights.js";
import { findRunningTomcat } from "../local/running-tomcat.js";
import type { Judge } from "./judge.js";
import type { Outcome } from "./outcome.js";
import { releaseNameOf } from "./release-name.js";
import { RestorableFile } from "./restorable-file.js";
import { readWar } from "./war.js";

/** `session-mesh rollback` reads the JSON after this. */
export const HISTORY_LINE = "Releases: ";

/** A WAR on this machine. */
export interface Release {
  /** As `status` shows it. */
  readonly name: string;
  readonly sha256: string;
  readonly file: string;
}

/** An application that has a WAR. */
export interface History {
  /** Such as `/shop`. */
  readonly name: string;
  /** The value of `--app` that selects its newest version. */
  readonly app: string;
  readonly current: Release;
  /** The release before the last deploy, unless something else has replaced the WAR since. */
  readonly previous?: Release | undefined;
  /** The last deploy has failed or was rolled back, so `previous` is not the way back. */
  readonly isUndone: boolean;
  /** Only deploys that have failed came after the one that replaced `previous`. */
  readonly isPreviousEarlier?: boolean;
  /** 0 if `tomcat deploy` has never replaced it. */
  readonly changedAtMs: number;
}

export const sha256Of = (bytes: Buffer): string => createHash("sha256").update(bytes).digest("hex");

/** Reads with the rights of Tomcat's user. Undefined if the file is not a readable WAR. */
export function releaseIn(app: Application, file: string | undefined): Release | undefined {
  if (file === undefined) return undefined;
  try {
    const war = asUser(app.tomcat.launch, () => readWar(file));
    const version = /##(.+)\.war$/i.exec(basename(file))?.[1];
    return { name: version ?? releaseNameOf(war), sha256: sha256Of(war.bytes), file };
  } catch (error) {
    // fflate marks the errors of a damaged entry with a number.
    if (error instanceof SetupError || typeof (error as { code?: unknown }).code === "number")
      return undefined;
    throw error;
  }
}

/** How far a deploy has come. `isWayBack` means that its WAR is the copy of an earlier release. */
export interface Attempt {
  readonly isWayBack: boolean;
  readonly judge: Judge | undefined;
  hasReplaced: boolean;
  isDeployed: boolean;
}

/** Prints the old and the new release, and records whether there is a deploy to take back. */
export function recordAttempt(
  app: Application,
  war: RestorableFile,
  before: Release | undefined,
  { isWayBack, hasReplaced, isDeployed }: Attempt,
): Pick<Outcome, "from" | "to" | "isChanged"> {
  const now = hasReplaced ? releaseIn(app, existsSync(app.war) ? app.war : app.current) : before;
  const isSame = now?.sha256 === before?.sha256;
  const [from, to] = [before?.name ?? "none", now?.name ?? "none"];
  const change = { from, to, isChanged: isDeployed || !isSame };
  say(`Release: ${from} -> ${to}`);
  // A repeated deploy, a refusal and a rollback that fails leave the way back as it was.
  const hasChangedWayBack = isDeployed ? isWayBack || !isSame : hasReplaced && !isWayBack;
  if (!now || !hasChangedWayBack) return change;
  try {
    const last = asUser(app.tomcat.launch, () => war.readOutcome());
    const wasEarlier = last?.sha256 === now.sha256 && (!last.isUndone || last.isPreviousEarlier);
    war.noteOutcome({
      sha256: now.sha256,
      isUndone: isDeployed ? isWayBack : isSame,
      isPreviousEarlier: !isDeployed && wasEarlier,
    });
  } catch (error) {
    say(
      `Warning: \`session-mesh rollback\` will not know this deploy: ${(error as Error).message}`,
    );
  }
  return change;
}

/** The value of `--app` for that application. `given` is what the user has typed. */
export function appFlagOf(app: Application, given = ""): string {
  const host = app.name === app.path && !/^[^/]+\//.test(given) ? "" : app.host;
  return host + app.path + app.version;
}

/** `tomcat deploy --releases`. It refuses while a deploy is running, whose outcome is open. */
export async function printHistories(flags: { readonly tomcat?: string }): Promise<void> {
  const tomcat = await findRunningTomcat(flags.tomcat, "tomcat deploy");
  lock(tomcat.base);
  const newest = applicationsOf(tomcat).filter((app) => !app.hasLaterVersion);
  say(HISTORY_LINE + JSON.stringify(newest.flatMap((app) => historyOf(app) ?? [])));
}

function historyOf(app: Application): History | undefined {
  const war = new RestorableFile(app.war, dirname(app.war));
  const last = asUser(app.tomcat.launch, () => war.readOutcome());
  // After `--no-rollback` or a kill, the backup is the last good release.
  const isUnfinished = war.hasBackup() && war.isChanged();
  const isKnown = isUnfinished || last !== undefined || existsSync(war.previous);
  const current = releaseIn(app, app.war);
  if (!current) return undefined;
  const known = { name: app.name, app: appFlagOf(app), current };
  const changedAtMs = isKnown ? Math.max(statSync(app.war).mtimeMs, last?.atMs ?? 0) : 0;
  if (isUnfinished)
    return { ...known, previous: releaseIn(app, war.old), isUndone: false, changedAtMs };
  if (last && last.sha256 !== current.sha256) return { ...known, isUndone: false, changedAtMs };
  const previous = releaseIn(app, war.previous);
  const { isUndone = false, isPreviousEarlier = false } = last ?? {};
  return { ...known, previous, isUndone, isPreviousEarlier, changedAtMs };
}
