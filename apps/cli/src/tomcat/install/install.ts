/**
 * `tomcat install` and `tomcat uninstall`, which change a Tomcat while it is stopped. It loads jars,
 * and takes its Managers from `context.xml`, only at a start.
 */
import { realpathSync } from "node:fs";
import { join } from "node:path";
import { Changes, say } from "../../host/changes.js";
import { catchInterrupts } from "../../host/interrupts.js";
import { readMachineConfig } from "../../machine/machine.js";
import { setupError } from "../../host/setup-error.js";
import { query, requireRoot } from "../../host/system.js";
import { isMeshManager, managersOf } from "../local/context-xml.js";
import { accessForTomcat, findBase, findVersion } from "../local/find.js";
import { warnBeforeStop } from "./countdown.js";
import { forgetChange } from "./instance-records.js";
import type { KeyFile } from "./key-copy.js";
import { orderWarnings } from "./order.js";
import { findOverrides, type Override } from "../local/overrides.js";
import { filesOf, type InstallPlan, planInstall, planRemoval, readServer } from "./plans.js";
import { runningTomcats, stopTomcat, type TomcatProcess } from "../local/processes.js";
import { adviceFor } from "./review.js";
import { isSameFile, SECRET_PATHS } from "./secret-paths.js";
import { localSignOns, signOnWarnings } from "./sign-on.js";
import { findUnit } from "../local/units.js";

export { placeOf, readJar } from "./plans.js";

interface InstallFlags {
  readonly restart?: boolean;
  readonly user?: string;
  readonly shareLogins?: boolean;
  /** Runs while the Tomcat that is about to be restarted still serves. */
  beforeStop?(base: string): Promise<void>;
  /** Runs before a Tomcat without the Manager is changed, and may refuse that. */
  beforeFirst?(base: string, keyFile: KeyFile): Promise<void>;
  /** Runs before a Tomcat loses the Manager, and may refuse that. */
  beforeRemoval?(base: string): Promise<void>;
  readonly kept?: SessionKeeping | undefined;
}

/** Brings the sessions of a Tomcat without the Manager through its restart. */
export interface SessionKeeping {
  /** Calls `stop` once Tomcat is set to save. If either fails, Tomcat's settings are as before. */
  saveAt<T>(stop: () => Promise<T>, stopping: StopContext): Promise<T>;
  /** Runs while Tomcat is stopped, with the Manager installed. */
  watch(): void;
}

/** The Tomcat that is about to stop, the jar that it will get, and Ctrl-C. */
export interface StopContext {
  readonly base: string;
  readonly jar: Buffer;
  readonly signal: AbortSignal;
  /** Whether it has single sign-ons in its memory, which no Manager saves. */
  readonly hasSignOn: boolean;
  /** Requests the front pages. That can make sessions, so count the users first. */
  beforeStop(): Promise<void>;
}

/** Is given the function that stops Tomcat, and calls it unless it refuses. */
type AroundStop = (stop: () => Promise<() => void>, signal: AbortSignal) => Promise<() => void>;

const ADVICE: Readonly<Record<Override["kind"], string>> = {
  manager: "has a <Manager> of its own, so its sessions are not shared. Remove it to share them.",
  "mesh-manager":
    "has a MeshManager of its own. Remove it, or give it the same keyFile and passwordFile.",
  cluster: "has a <Cluster>. Remove it: the sidecars replicate the sessions now.",
  unreadable: "cannot be read. Check that it has no <Manager> of its own.",
};

const LOGOUT_WARNING =
  "Warning: with --discard-sessions, this restart usually logs out all users of this Tomcat. To keep them logged in, see docs/guides/TOMCAT-BY-HAND.md#keep-users-who-click";

const FAREWELL = [
  "Without the Manager, /META-INF/session-mesh/ready answers 404. A load balancer that checks this route needs its old health check back, or it drops this Tomcat. The configuration of `session-mesh apache` accepts the 404.",
  "Users will log in again, and the balancer must keep each on one Tomcat. See docs/guides/TOMCAT-BY-HAND.md#remove-session-mesh",
];

function readerOf({ mode, uid, gid }: ReturnType<typeof accessForTomcat>): string {
  return mode === 0o400 ? `user ${nameOf("passwd", uid)}` : `group ${nameOf("group", gid)}`;
}

/** Returns its CATALINA_BASE. */
export async function installTomcat(
  directory: string | undefined,
  flags: InstallFlags,
): Promise<string> {
  requireRoot("tomcat install");
  const { redis } = readMachineConfig();
  const base = findBase(directory);
  const secret = accessForTomcat(base, flags.user);
  say(`Tomcat ${findVersion(base).version} in ${base}, ${readerOf(secret)}`);

  const plan = planInstall(base, redis, secret);
  const { isFirst, jar, hasSignOn } = plan;
  if (isFirst) await flags.beforeFirst?.(base, plan.key.used);

  const kept = isFirst ? flags.kept : undefined;
  const beforeStop = async (): Promise<void> => flags.beforeStop?.(base);
  const around: AroundStop = async (stop, signal) => {
    if (kept) return kept.saveAt(stop, { base, jar, signal, hasSignOn, beforeStop });
    if (isFirst) await warnBeforeStop(LOGOUT_WARNING, signal);
    return stop();
  };

  const changes = new Changes();
  const edit = (): void => {
    plan.writeJar(changes);
    plan.writeSecrets(changes);
    plan.writeSettings(changes, flags.shareLogins);
    forgetChange(base);
    kept?.watch();
  };
  if (plan.isLoaded) edit();
  else await whileStopped(base, kept ? { restart: flags.restart === true } : flags, edit, around);
  changes.sayIfNone();
  sayAdvice(base, plan);
  return base;
}

/** What is left for the administrator after an installation. */
export function sayAdvice(base: string, plan: InstallPlan): void {
  reviewManagers(base, plan.before, plan.files.context, plan.wanted);
  for (const line of [...plan.key.warnings(), ...remainingAdvice(base, plan.unit)]) say(line);
}

/** Throws if the first `install` would refuse this Tomcat's files. It needs no sidecar. */
export function refuseFirstInstall(base: string): void {
  const files = filesOf(base);
  const { obstacle } = localSignOns(base, readServer(files.server), files.server);
  if (obstacle) throw setupError("SM_SETUP_SIGN_ON", obstacle);
}

export function hasLocalSignOn(base: string): boolean {
  const { server } = filesOf(base);
  return localSignOns(base, readServer(server), server).replaceable.length > 0;
}

function remainingAdvice(base: string, unit: string | undefined): string[] {
  const server = join(base, "conf/server.xml");
  const warnings = [
    ...signOnWarnings(base, readServer(server), server),
    ...(unit ? orderWarnings(unit) : []),
  ];
  return [
    ...adviceFor(base, unit),
    ...warnings.map((line) => `Warning: ${line}`),
    ...findOverrides(base).map(({ kind, file }) => `${file} ${ADVICE[kind]}`),
  ];
}

/** Returns its CATALINA_BASE. */
export async function uninstallTomcat(
  directory: string | undefined,
  flags: InstallFlags,
): Promise<string> {
  requireRoot("tomcat uninstall");
  const base = findBase(directory);
  const plan = planRemoval(base);
  const changes = new Changes();
  const edit = (): void => {
    plan.restoreSettings(changes);
    plan.removeFiles(changes);
  };
  if (plan.hasManager) await flags.beforeRemoval?.(base);
  if (plan.hasWork) {
    for (const line of FAREWELL) say(line);
    await whileStopped(base, flags, edit);
  }
  plan.finish(changes);
  changes.sayIfNone();
  for (const line of plan.notes) say(line);
  return base;
}

const runningIn = (base: string): TomcatProcess[] =>
  runningTomcats().filter((each) => realpathSync(each.base) === base);

/** Undefined if it runs. Its administrator may have stopped it on purpose, so nothing starts it. */
export function stoppedNote(base: string): string | undefined {
  if (runningIn(base).length > 0) return undefined;
  const unit = findUnit(base);
  const how = unit ? `with \`systemctl start ${unit}\`` : "as you usually do";
  return `Tomcat is stopped, and this command has not started it. Start it ${how}.`;
}

async function whileStopped(
  base: string,
  flags: InstallFlags,
  edit: () => void,
  around: AroundStop = (stop) => stop(),
): Promise<void> {
  const running = runningIn(base);
  const [first] = running;
  if (!first) return edit();
  if (!flags.restart) throw setupError("SM_SETUP_TOMCAT_RUNS", { pid: first.pid });
  await flags.beforeStop?.(base);
  const { signal, restore } = catchInterrupts();
  const start = await around(() => {
    signal.addEventListener("abort", () => say("Going on until Tomcat has been started again."));
    return stopTomcat(running);
  }, signal);
  say("Stopped Tomcat");
  try {
    // Check again, because Tomcat could have created links until it stopped.
    filesOf(base);
    edit();
  } finally {
    start();
    say("Started Tomcat");
    restore();
  }
}

function reviewManagers(
  base: string,
  text: string,
  file: string,
  wanted: Record<string, string>,
): void {
  const managers = managersOf(text, file);
  const own = managers.find(isMeshManager);
  if (!own && managers.length > 0) say(`The earlier <Manager> in ${file} is now a comment.`);
  if (own && own.attributes["sealed"]?.toLowerCase() !== "true") {
    say(`Logins need no signature until the MeshManager in ${file} has sealed="true".`);
  }
  const differing = Object.entries(wanted)
    .filter(([name, value]) => own && name !== "allow" && own.attributes[name] !== value)
    .filter(
      ([name, value]) => !(name in SECRET_PATHS && isSameFile(base, own?.attributes[name], value)),
    )
    .map(([name, value]) => `${name}="${value}"`);
  if (differing.length === 0) return;
  say(`The MeshManager in ${file} stays as it is. It needs ${differing.join(" ")}.`);
}

function nameOf(database: "passwd" | "group", id: number): string {
  return query("getent", database, String(id))?.split(":")[0] ?? String(id);
}
