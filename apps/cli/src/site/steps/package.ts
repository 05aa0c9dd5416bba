/** Installs a staged package on this host, and runs the commands of one. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { say } from "../../host/changes.js";
import { SetupError, setupError } from "../../host/setup-error.js";
import { fileOf, type Form, type Staged, STEP_VARIABLE, treeOf } from "../stage.js";
import { isLocked, LOCK_SECONDS, managedPackage, MANAGERS } from "./package-managers.js";
import { copyTree, digestOfTree, findProgram, hasCommand, installedTree } from "./package-tree.js";
import { removeTree, versionOfTree, whyUnitStays } from "./package-tree.js";

const POLL_MS = 500;

export const installedProgram = (): string => findProgram() ?? "session-mesh";

/** Also that of an installation that was interrupted. */
export function knownVersion(): string | undefined {
  const tree = installedTree();
  return managedPackage()?.version ?? (tree && versionOfTree(tree));
}

/** Undefined unless the installation is complete. */
export const installedVersion = (): string | undefined =>
  managedPackage()?.isComplete === false ? undefined : knownVersion();

export function isInstalled(staged: Staged): boolean {
  const tree = installedVersion() !== undefined && hasCommand() && installedTree();
  return Boolean(tree) && digestOfTree(tree as string) === digestOfTree(treeOf(staged));
}

/** A host keeps the form that it has, so that no package manager loses track of its files. */
function formFor(staged: Staged): Form {
  const offered = (["deb", "rpm"] as const).find((form) => existsSync(fileOf(staged, form)));
  const managed = managedPackage()?.form;
  if (managed && managed !== offered) throw setupError("SM_SITE_PACKAGE_FORM", { form: managed });
  return managed ?? (installedTree() ? "tree" : (offered ?? "tree"));
}

export function requireInstallable(staged: Staged): void {
  if (isInstalled(staged)) return;
  const form = formFor(staged);
  const reason = form === "tree" && whyUnitStays();
  if (reason) throw setupError("SM_SITE_PACKAGE_UNFIT", { reason });
  try {
    if (form !== "tree") MANAGERS[form].install(fileOf(staged, form), true);
  } catch (error) {
    throw setupError("SM_SITE_PACKAGE_UNFIT", { reason: (error as Error).message });
  }
}

/** Throws if automatic updates do not end in time. */
export async function awaitPackageLock(staged: Staged): Promise<void> {
  if (!isInstalled(staged)) await awaitLock(formFor(staged));
}

async function awaitLock(form: Form): Promise<void> {
  const files = form === "tree" ? [] : MANAGERS[form].lockFiles();
  if (isLocked(files)) say(`Waiting up to ${LOCK_SECONDS} s for the package manager's lock`);
  const untilMs = performance.now() + LOCK_SECONDS * 1_000;
  for (; isLocked(files); await sleep(POLL_MS)) {
    const reason = "another program holds the package manager's lock";
    if (performance.now() > untilMs) throw setupError("SM_SITE_PACKAGE_UNFIT", { reason });
  }
}

export async function installPackage(staged: Staged): Promise<void> {
  if (isInstalled(staged)) return;
  const form = formFor(staged);
  await awaitLock(form);
  say("Installing the package");
  if (form === "tree") copyTree(treeOf(staged));
  else MANAGERS[form].install(fileOf(staged, form), false);
}

export async function removePackage(): Promise<void> {
  const form = managedPackage()?.form;
  if (!form && !installedTree()) return;
  await awaitLock(form ?? "tree");
  say("Removing the package");
  if (form) MANAGERS[form].remove();
  else removeTree();
}

/** Runs a command of session-mesh, and throws its own message if it fails. */
export function runCommand(
  program: string,
  words: readonly string[],
  { input = "" }: { input?: string } = {},
): void {
  const { status, stderr, error } = spawnSync(program, words, {
    input,
    encoding: "utf8",
    stdio: ["pipe", "ignore", "pipe"],
    env: { ...process.env, [STEP_VARIABLE]: undefined },
  });
  if (status === 0) return;
  const reason = error?.message ?? `exit code ${status}`;
  const said = stderr?.trim().replace(/^session-mesh: /gm, "");
  if (said) throw new SetupError(said);
  throw setupError("SM_SETUP_COMMAND", { command: `session-mesh ${words.join(" ")}`, reason });
}
