/**
 * `tomcat install` and `tomcat uninstall`. A running Tomcat redeploys every application when the
 * global `context.xml` changes, and loads jars only at its start, so it is changed only while stopped.
 */
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { RedisConfig } from "@session-mesh/sidecar";
import { placeJars, type TomcatRelease, TOMCATS } from "@session-mesh/tomcat";
import { accessOf, Changes, hasContent, say } from "../../host/changes.js";
import { catchInterrupts } from "../../host/interrupts.js";
import { CONFIG_FILE, TOMCAT_KEY_FILE } from "../../host/layout.js";
import { readMachineConfig } from "../../machine/machine.js";
import { setupError } from "../../host/setup-error.js";
import { query, requireRoot } from "../../host/system.js";
import {
  isMeshManager,
  managerLine,
  managersOf,
  withManager,
  withoutManager,
} from "../local/context-xml.js";
import { accessForTomcat, findBase, findVersion } from "../local/find.js";
import { warnBeforeStop } from "./countdown.js";
import { forgetInstance, recordInstance } from "./instance-records.js";
import { hasOwnKeys, KeyCopy, type KeyFile, keyFileOfTomcat } from "./key-copy.js";
import { resolveRootLinks } from "../local/links.js";
import { orderWarnings, removeOrder, writeOrder } from "./order.js";
import { findOverrides, type Override } from "../local/overrides.js";
import { runningTomcats, stopTomcat, type TomcatProcess } from "../local/processes.js";
import { adviceFor } from "./review.js";
import { isSameFile, SECRET_PATHS } from "./secret-paths.js";
import {
  hasMeshValve,
  hasRoute,
  withLateBinding,
  withMeshSignOn,
  withoutLateBinding,
  withoutMeshSignOn,
} from "../local/server-xml.js";
import { localSignOns, signOnWarnings } from "./sign-on.js";
import { findUnit } from "../local/units.js";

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

const EMPTY_CONTEXT = '<?xml version="1.0" encoding="UTF-8"?>\n<Context>\n</Context>\n';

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

/** Throws if a link that does not belong to root leads to any of them. */
function filesOf(base: string) {
  const context = join(base, "conf/context.xml");
  const files = {
    context: resolveRootLinks(context),
    server: resolveRootLinks(join(base, "conf/server.xml")),
    backup: `${context}.before-session-mesh`,
    key: keyFileOfTomcat(base),
    password: join(base, SECRET_PATHS.passwordFile),
    jar: (release: TomcatRelease): string => join(base, `lib/session-mesh-tomcat${release}.jar`),
  };
  for (const file of [files.backup, files.key, files.password, ...TOMCATS.map(files.jar)]) {
    resolveRootLinks(file);
  }
  return files;
}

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
  const { version, release } = findVersion(base);
  const secret = accessForTomcat(base, flags.user);
  say(`Tomcat ${version} in ${base}, ${readerOf(secret)}`);

  const files = filesOf(base);
  const passwordFile =
    redis.password === undefined ? {} : { passwordFile: SECRET_PATHS.passwordFile };
  const wanted = { ...placeOf(redis), allow: "*", keyFile: SECRET_PATHS.keyFile, ...passwordFile };
  const hasContext = existsSync(files.context);
  const before = hasContext ? readFileSync(files.context, "latin1") : EMPTY_CONTEXT;
  const server = readServer(files.server);
  const { replaceable, obstacle } = localSignOns(base, server, files.server);
  const hasSignOn = replaceable.length > 0;
  const bound = withLateBinding(withMeshSignOn(server, replaceable), files.server);
  const route = hasRoute(server, files.server) && { rebindRoute: "true" };
  const manager = managerLine({ ...wanted, sealed: "true", ...route });
  const after = withManager(before, files.context, manager);
  const unit = findUnit(base);
  const jar = readJar(basename(files.jar(release)));
  const key = new KeyCopy(files.key);
  const password = redis.password === undefined ? undefined : `${redis.password}\n`;
  if (after !== before && obstacle) throw setupError("SM_SETUP_SIGN_ON", obstacle);
  if (after !== before) await flags.beforeFirst?.(base, key.used);

  const kept = after === before ? undefined : flags.kept;
  const beforeStop = async (): Promise<void> => flags.beforeStop?.(base);
  const around: AroundStop = async (stop, signal) => {
    if (kept) return kept.saveAt(stop, { base, jar, signal, hasSignOn, beforeStop });
    if (after !== before) await warnBeforeStop(LOGOUT_WARNING, signal);
    return stop();
  };

  const changes = new Changes();
  const edit = (): void => {
    const open = { uid: 0, gid: 0, mode: 0o644 };
    changes.folder(join(base, "lib"), { ...open, mode: 0o755 });
    changes.write(files.jar(release), jar, open);
    for (const other of TOMCATS) if (other !== release) changes.remove(files.jar(other));
    key.write(changes, secret);
    if (password) changes.write(files.password, password, secret);
    if (unit) writeOrder(unit, changes);
    rewrite(files.server, server, bound.text, changes);
    for (const port of bound.ports) say(`  The Connector on ${port} now has bindOnInit="false".`);
    if (hasSignOn) say("  The SingleSignOn valve is now MeshSingleSignOn.");
    recordInstance(base, flags.shareLogins);
    if (after === before) return;
    const access = hasContext ? accessOf(files.context) : open;
    if (hasContext) changes.write(files.backup, Buffer.from(before, "latin1"), access);
    changes.write(files.context, Buffer.from(after, "latin1"), access);
    kept?.watch();
  };
  const isLoaded =
    key.isUpToDate() &&
    hasContent(files.jar(release), jar) &&
    (!password || hasContent(files.password, password));
  if (after === before && bound.text === server && isLoaded) edit();
  else await whileStopped(base, kept ? { restart: flags.restart === true } : flags, edit, around);
  changes.sayIfNone();

  reviewManagers(base, before, files.context, wanted);
  for (const line of [...key.warnings(), ...remainingAdvice(base, unit)]) say(line);
  return base;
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
  const files = filesOf(base);
  const before = existsSync(files.context) ? readFileSync(files.context, "latin1") : EMPTY_CONTEXT;
  const backup = existsSync(files.backup) ? readFileSync(files.backup, "latin1") : undefined;
  const after = isAsInstalled(before, backup, files.context)
    ? backup
    : withoutManager(before, files.context);
  const server = readServer(files.server);
  // Tomcat would not start without the classes that these name.
  const users = findOverrides(base)
    .filter(({ kind }) => kind === "mesh-manager")
    .map(({ file }) => `${file} has a MeshManager of its own`);
  const restored = withoutLateBinding(withoutMeshSignOn(server));
  if (hasMeshValve(restored, files.server))
    users.push(`${files.server} has a valve of session-mesh`);
  // The next `install` would hand out the retired key.
  const keepsKey = existsSync(TOMCAT_KEY_FILE) && hasOwnKeys(files.key);
  const secrets = keepsKey ? [files.password] : [files.key, files.password];
  const added = users.length > 0 ? [] : [...TOMCATS.map(files.jar), ...secrets];
  const unbound = users.length > 0 ? server : restored;
  const unit = users.length > 0 ? undefined : findUnit(base);

  const changes = new Changes();
  const edit = (): void => {
    rewrite(files.context, before, after, changes);
    rewrite(files.server, server, unbound, changes);
    for (const file of added) changes.remove(file);
    if (after === backup) changes.remove(files.backup);
    forgetInstance(base);
  };
  if (after !== before) await flags.beforeRemoval?.(base);
  if (after !== before || unbound !== server || added.some(existsSync)) {
    for (const line of FAREWELL) say(line);
    await whileStopped(base, flags, edit);
  }
  if (unit) removeOrder(unit, changes);
  changes.sayIfNone();
  for (const user of users) say(`${user}, so the jar and the keys stay.`);
  if (keepsKey) say(`${files.key} stays, because its keys differ from ${TOMCAT_KEY_FILE}.`);
  return base;
}

const readServer = (file: string): string =>
  existsSync(file) ? readFileSync(file, "latin1") : "<Server/>";

function rewrite(file: string, before: string, after: string, changes: Changes): void {
  if (after !== before) changes.write(file, Buffer.from(after, "latin1"), accessOf(file));
}

/** Whether nothing but the Manager's line has changed since the backup. */
function isAsInstalled(text: string, backup: string | undefined, file: string): backup is string {
  const manager = managersOf(text, file).find(isMeshManager);
  if (!manager || backup === undefined) return false;
  return withManager(backup, file, text.slice(manager.start, manager.end)) === text;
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
  const { signal, release } = catchInterrupts();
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
    release();
  }
}

/** The attributes that lead to the sidecar, where they differ from the Manager's defaults. */
export function placeOf({ listen, user }: RedisConfig): Record<string, string> {
  const place = listen.find((each) => "port" in each);
  if (!place || place.port === 0 || user !== "default") {
    throw setupError("SM_SETUP_NO_REDIS_PORT", { file: CONFIG_FILE });
  }
  const isDefaultHost = ["127.0.0.1", "0.0.0.0", "::"].includes(place.host);
  return {
    ...(!isDefaultHost && { host: place.host }),
    ...(place.port !== 6_379 && { port: String(place.port) }),
  };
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

export function readJar(name: string): Buffer {
  const folder = mkdtempSync(join(tmpdir(), "session-mesh-jars-"));
  try {
    placeJars(folder);
    return readFileSync(join(folder, name));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function nameOf(database: "passwd" | "group", id: number): string {
  return query("getent", database, String(id))?.split(":")[0] ?? String(id);
}
