/**
 * Leaves Tomcat running, however a step ends. Before it stops anything, a step notes what
 * must follow. The step does that itself, and if it is killed, its unit's ExecStopPost does.
 */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { writeWhole } from "../../host/changes.js";
import { dependentsOf, startAgain } from "../../host/dependents.js";
import { query, run } from "../../host/system.js";
import { UNIT } from "../../host/unit.js";
import { NOTE, programOf } from "../stage.js";
import { isActive } from "./apache-route.js";
import { isConnected } from "./machine-facts.js";
import { endOverrides } from "./overrides.js";
import { installedTree } from "./package-tree.js";
import { installedProgram, installPackage, runCommand } from "./package.js";

const POLL_MS = 250;

const SAVE_MS = 120_000;

/** What a step has begun. */
export interface Change {
  /** What to complete for the Tomcats that are stopped. */
  readonly kind: "connect" | "upgrade" | "disconnect";
  readonly tomcats: readonly { base: string; unit: string; mustRun: boolean }[];
  /** A plain Tomcat saves its sessions, and ends by itself, while its unit is still active. */
  readonly isSaving?: boolean;
  /** The running units that systemd stops with these Tomcats. */
  readonly dependents?: readonly string[];
}

const readNote = (): Change => JSON.parse(readFileSync(NOTE, "utf8")) as Change;

const writeNote = (change: Change): void =>
  writeWhole(NOTE, JSON.stringify(change), { uid: 0, gid: 0, mode: 0o600 });

export async function guarded(change: Change, work: () => Promise<void>): Promise<void> {
  writeNote({ ...change, dependents: dependentsOf(change.tomcats.map(({ unit }) => unit)) });
  try {
    await work();
  } finally {
    writeNote({ ...readNote(), isSaving: false });
    await recover();
  }
}

export function noteSaving(): void {
  writeNote({ ...readNote(), isSaving: true });
}

export async function recover(): Promise<void> {
  if (!existsSync(NOTE)) return;
  const change = readNote();
  try {
    await complete(change);
  } finally {
    const started = change.tomcats.filter(({ mustRun }) => mustRun);
    // A Tomcat that fails to start is reported by the command, which waits for it.
    for (const { unit } of started) query("systemctl", "start", "--", unit);
    startAgain(change.dependents ?? []);
    endOverrides();
    rmSync(NOTE);
  }
}

/** A Tomcat that has saved its sessions would lose them if it started without the Manager. */
async function complete({ kind, tomcats, isSaving }: Change): Promise<void> {
  const untilMs = performance.now() + SAVE_MS;
  for (const { base, unit } of tomcats) {
    while (isSaving && !isConnected(base) && isActive(unit) && performance.now() < untilMs)
      await sleep(POLL_MS);
    const state = () => query("systemctl", "show", "--property=ActiveState", "--value", "--", unit);
    while (state() === "deactivating") await sleep(POLL_MS);
  }
  const stopped = tomcats.filter(({ unit }) => !isActive(unit));
  if (kind === "upgrade") {
    if (stopped.length < tomcats.length) return;
    await installPackage("next");
    // policy-rc.d can keep the package from restarting its service.
    if (runsOldProgram()) run("systemctl", "restart", UNIT);
  }
  const program = kind === "upgrade" ? installedProgram() : programOf("own");
  const words = kind === "disconnect" ? ["uninstall", "--discard-sessions"] : ["install"];
  for (const { base } of stopped) runCommand(program, ["tomcat", ...words, base]);
}

/** Also true if the sidecar does not run at all. */
export function runsOldProgram(): boolean {
  const pid = query("systemctl", "show", "--property=MainPID", "--value", UNIT);
  // The name of a replaced file ends with " (deleted)".
  return query("readlink", `/proc/${pid}/exe`) !== `${installedTree()}/runtime/node`;
}
