/** `tomcat check`: tests whether a release's classes can deserialize the live sessions. */
import { chmodSync, chownSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { say } from "../../host/changes.js";
import { catchInterrupts } from "../../host/interrupts.js";
import { SetupError, setupError } from "../../host/setup-error.js";
import { isMeshManager } from "../local/context-xml.js";
import { type Application, defaultName, findApplication, managerOf } from "../local/application.js";
import { asUser } from "../local/rights.js";
import { askClusterState } from "./clearance.js";
import { findRunningTomcat } from "../local/running-tomcat.js";
import { runCheckProcess, type CheckResult, type CheckLimits } from "./check-process.js";
import { readWar, unpackCode, type War } from "./war.js";

/** A sample of this size has a 99% chance to find a fault that affects one session in 1,000. */
const SAMPLE_SESSIONS = 5_000;

export const EXIT = { passed: 0, failed: 1, unchecked: 2 } as const;

/** The flags that `check` and `deploy` share. */
export interface CheckFlags extends CheckLimits {
  readonly tomcat?: string;
  readonly app?: string;
  readonly all?: boolean;
}

/** What the check has found. */
export interface CheckReport extends CheckResult {
  /** Attributes that are not replicated. Null if no sidecar could report them. */
  readonly localAttributes: readonly string[] | null;
}

const count = (number: number): string => number.toLocaleString("en-US");

export async function checkWarCommand(
  file: string,
  flags: CheckFlags & { json?: boolean },
): Promise<void> {
  const { signal } = catchInterrupts();
  try {
    const war = readWar(file);
    const app = findApplication(
      await findRunningTomcat(flags.tomcat, "tomcat check"),
      file,
      flags.app,
    );
    const checkResult = await check(app, war, flags, signal);
    const verdict = checkResult.affected === 0 ? "passed" : "failed";
    say(
      flags.json
        ? JSON.stringify({ verdict, application: app.name, ...checkResult })
        : report(app, checkResult),
    );
    process.exitCode = EXIT[verdict];
  } catch (error) {
    const message = whyUnchecked(error);
    if (flags.json) say(JSON.stringify({ verdict: "unchecked", error: message }));
    else process.stderr.write(`session-mesh: ${message}\n`);
    process.exitCode = EXIT.unchecked;
  }
}

/** The message for any error of `check`. */
export function whyUnchecked(error: unknown): string {
  const reason = (error as Error).message;
  return error instanceof SetupError
    ? reason
    : setupError("SM_RELEASE_UNCHECKED", { reason }).message;
}

/** Checks the live sessions against a WAR. Throws if the check cannot be completed. */
export async function check(
  app: Application,
  war: War,
  flags: CheckFlags,
  signal: AbortSignal,
): Promise<CheckReport> {
  const folder = mkdtempSync(join(tmpdir(), "session-mesh-check-"));
  try {
    if (process.getuid?.() === 0) {
      chownSync(folder, 0, app.tomcat.launch.gid);
      chmodSync(folder, 0o750);
    }
    const current = unpackCurrent(app, join(folder, "old"));
    const settings: Record<string, string> = {
      application: defaultName(app),
      ...(!flags.all && { sample: String(SAMPLE_SESSIONS) }),
      ...settingsOf(app, "new", unpackCode(war, join(folder, "new"))),
      ...(current !== undefined && settingsOf(app, "old", current)),
    };
    if (!("new" in settings)) throw setupError("SM_RELEASE_NO_MANAGER", { app: app.name });
    const onProgress = ({ tried, sessions }: CheckResult): void => {
      if (flags.all) process.stderr.write(`Tried ${count(tried)} of ${count(sessions)} sessions\n`);
    };
    const checkResult = await runCheckProcess(app.tomcat, settings, flags, { signal, onProgress });
    // A failure here is not fatal: the report then says that local attributes are unknown.
    const cluster = await askClusterState(app).catch(() => undefined);
    const local = cluster?.state.rows
      .filter(({ name }) => name === cluster.place.name)
      .flatMap((row) => row.localAttributes ?? []);
    return {
      ...checkResult,
      localAttributes: local ? [...new Set(local.map(({ name }) => name))] : null,
    };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Returns a folder with the deployed release's classes, or undefined if there is none to read. In
 * that case, every unreadable value is blamed on the new release.
 */
function unpackCurrent({ current, tomcat }: Application, folder: string): string | undefined {
  if (current === undefined || statSync(current).isDirectory()) return current;
  try {
    return unpackCode(
      asUser(tomcat.launch, () => readWar(current)),
      folder,
    );
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    process.stderr.write(`The deployed release is left out of the check. ${error.message}\n`);
    return undefined;
  }
}

/** A release's folder and Manager options, for the check's JVM. Empty if it has no MeshManager. */
function settingsOf(
  app: Application,
  release: "old" | "new",
  unpacked: string,
): Record<string, string> {
  const manager = managerOf(app, unpacked);
  if (!manager || !isMeshManager(manager)) return {};
  const options = Object.entries(manager.attributes).map(([name, value]) => [
    `${release}.${name}`,
    value,
  ]);
  return { [release]: unpacked, ...Object.fromEntries(options) };
}

/** Formats the result for the terminal. */
export function report(
  { name, current }: Pick<Application, "name" | "current">,
  checkResult: CheckReport,
): string {
  const { sessions, tried, affected, unreadable, alreadyUnreadable } = checkResult;
  const intro = current === undefined ? [`${name} is new to this Tomcat.`] : [];
  const local = (checkResult.localAttributes ?? []).map(
    (attribute) =>
      `${attribute}: stays in one Tomcat, so its users lose it in a deploy. Tomcat's log says why; usually its class is not Serializable.`,
  );
  if (tried === 0) return [...intro, `${name} has no sessions to try.`, ...local].join("\n");
  const share = (part: number): string => `${count(part)} of ${count(tried)} sessions`;
  return [
    ...intro,
    tried < sessions
      ? `Tried a random sample of ${count(tried)} of the ${count(sessions)} sessions of ${name}. --all tries them all.`
      : `Tried all ${count(tried)} sessions of ${name}.`,
    ...unreadable.flatMap((each) => [
      `${each.attribute}: ${share(each.sessions)} cannot be read: ${each.reason}`,
      `  ${each.remedy}.`,
    ]),
    ...alreadyUnreadable.map(
      (each) =>
        `${each.attribute}: ${share(each.sessions)} are not judged, because the deployed release cannot read them either in this check: ${each.reason}`,
    ),
    ...local,
    affected === 0 ? passedText(checkResult) : `${share(affected)} would lose data.`,
  ].join("\n");
}

/** The summary of a passed check, including what the check did not cover. */
function passedText({ tried, sessions, localAttributes, alreadyUnreadable }: CheckReport): string {
  const unjudged = [...new Set(alreadyUnreadable.map(({ attribute }) => attribute))];
  const caveats = [
    ...(unjudged.length > 0 ? [`Not judged: ${unjudged.join(", ")}.`] : []),
    ...(localAttributes === null ? ["No sidecar could tell whether others stay local."] : []),
  ];
  const lost = localAttributes?.length ? `, but users lose ${localAttributes.join(", ")}` : "";
  if (caveats.length > 0 || lost) {
    const judged = `The release loses none of the shared attributes that were judged${lost}.`;
    return [judged, ...caveats].join(" ");
  }
  return tried < sessions
    ? "No session of the sample would lose data."
    : "No session would lose data.";
}
