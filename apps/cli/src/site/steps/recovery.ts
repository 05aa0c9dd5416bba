/**
 * Leaves Tomcat and Apache running, however a step ends. Before it stops anything, a step notes what
 * must follow. The step does that itself, and if it is killed, its unit's ExecStopPost does.
 */
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { say, writeWhole } from "../../host/changes.js";
import { dependentsOf, startAgain } from "../../host/dependents.js";
import { query, run } from "../../host/system.js";
import { UNIT } from "../../host/unit.js";
import { currentTomcat } from "../../tomcat/local/running-tomcat.js";
import { programOf } from "../stage.js";
import { endTrial } from "./apache-probe.js";
import { APACHE, connectorsOf, isActive } from "./apache-route.js";
import { isConnected } from "./machine-facts.js";
import { endOverrides, keepStopped } from "./overrides.js";
import { installedTree } from "./package-tree.js";
import { installedProgram, installPackage, runCommand } from "./package.js";

/** After a boot, systemd has started everything, and the note is gone. */
const NOTE = "/run/session-mesh-step.json";

const POLL_MS = 250;

/** How long Apache's running requests may take. A WebSocket never ends by itself. */
const REQUESTS_SECONDS = 30;

const SAVE_MS = 120_000;

/** HAProxy holds requests for five minutes. */
const START_MS = 240_000;

/** What a step has begun. */
export interface Change {
  /** What to complete for the Tomcats that are stopped. */
  readonly kind: "connect" | "upgrade" | "disconnect";
  readonly tomcats: readonly { base: string; unit: string; mustRun: boolean }[];
  readonly hasStoppedApache?: boolean;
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

/**
 * Closes Apache's ports at once, which makes HAProxy hold, and lets running requests finish. It cuts
 * none off, because HAProxy would repeat it. Tomcat's stop ends the slower ones with an error.
 */
export async function stopApache(): Promise<void> {
  say("Stopping Apache");
  writeNote({ ...readNote(), hasStoppedApache: true });
  keepStopped(APACHE);
  // The unit's own stop would cut those requests off.
  run("apache2ctl", "graceful-stop");
  const untilMs = performance.now() + REQUESTS_SECONDS * 1_000;
  while (isActive(APACHE) && performance.now() < untilMs) await sleep(POLL_MS);
  if (isActive(APACHE)) say(`Going on, although requests still run after ${REQUESTS_SECONDS} s`);
}

export async function recover(): Promise<void> {
  if (!existsSync(NOTE)) return endTrial();
  const change = readNote();
  try {
    await complete(change);
  } finally {
    const started = change.tomcats.filter(({ mustRun }) => mustRun);
    // A Tomcat that fails to start is reported by the command, which waits for it.
    for (const { unit } of started) query("systemctl", "start", "--", unit);
    startAgain(change.dependents ?? []);
    if (change.hasStoppedApache) await startApache(started);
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

/** Apache would answer the held requests with 503 until Tomcat has opened its port. */
async function startApache(tomcats: Change["tomcats"]): Promise<void> {
  const untilMs = performance.now() + START_MS;
  for (const { base, unit } of tomcats) {
    const ports = await currentTomcat(base, "setup").then(connectorsOf, () => []);
    const areOpen = async () => (await Promise.all(ports.map(isOpen))).every(Boolean);
    while (isActive(unit) && !(await areOpen()) && performance.now() < untilMs)
      await sleep(POLL_MS);
  }
  // Its unit is still active while a graceful stop waits for requests.
  run("systemctl", "restart", APACHE);
  say("Started Apache");
}

async function isOpen(place: { host: string; port: number }): Promise<boolean> {
  const socket = connect(place);
  const hasConnected = await once(socket, "connect").then(Boolean, () => false);
  socket.destroy();
  return hasConnected;
}
