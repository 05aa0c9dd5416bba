/** Installs a staged package on this host, and runs the commands of one. */
import { spawnSync } from "node:child_process";
import { say } from "../../host/changes.js";
import { SetupError, setupError } from "../../host/setup-error.js";
import { query, run } from "../../host/system.js";
import { debOf, programOf, type Staged, STEP_VARIABLE, TREE, treeOf } from "../stage.js";

export const INSTALLED = "/usr/bin/session-mesh";

/** Automatic updates may hold dpkg's lock. Ubuntu's needrestart would restart Tomcat unasked. */
const APT = ["DEBIAN_FRONTEND=noninteractive", "NEEDRESTART_SUSPEND=1", "apt-get", "-qq"];
const APT_OPTIONS = ["-y", "-o", "DPkg::Lock::Timeout=300", "-o", "Dpkg::Use-Pty=0"];
const INSTALL = ["install", "--reinstall", "--allow-downgrades", "--no-install-recommends"];

/** Undefined unless the installation is complete. */
export function installedVersion(): string | undefined {
  const state = query("dpkg-query", "-W", "-f", "${db:Status-Status} ${Version}", "session-mesh");
  return /^installed (.+)/.exec(state ?? "")?.[1];
}

/** Two builds can have one version, so this compares the files. */
export const isInstalled = (staged: Staged): boolean =>
  installedVersion() !== undefined && query("diff", "-rq", treeOf(staged), TREE) !== undefined;

export function requireInstallable(staged: Staged): void {
  try {
    run(programOf(staged), "--version");
    run("env", ...APT, ...APT_OPTIONS, ...INSTALL, "--no-remove", "--simulate", debOf(staged));
  } catch (error) {
    throw setupError("SM_SITE_PACKAGE_UNFIT", { reason: (error as Error).message });
  }
}

export function installPackage(staged: Staged): void {
  if (isInstalled(staged)) return;
  say("Installing the package");
  // After a power failure in dpkg, apt refuses to work until dpkg has run again.
  query("dpkg", "--configure", "session-mesh");
  run("env", ...APT, ...APT_OPTIONS, ...INSTALL, "--no-remove", debOf(staged));
}

export function removePackage(): void {
  if (query("dpkg-query", "-W", "session-mesh") === undefined) return;
  say("Removing the package");
  query("dpkg", "--configure", "session-mesh");
  run("env", ...APT, ...APT_OPTIONS, "purge", "session-mesh");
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
