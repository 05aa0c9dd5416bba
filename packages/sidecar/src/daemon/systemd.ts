/** Tells systemd that the sidecar serves, so that `systemctl restart` returns only then. */
import { execFile } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import type { Mesh } from "session-mesh";
import { logLine } from "session-mesh/internal";

/** A node that is not ready still answers, and Tomcat's start waits for this unit. */
const READY_WAIT_MS = 20_000;
const LOOK_MS = 100;
/**
 * Before this version, `systemd-notify` may exit before systemd has found its unit, and the notice
 * is then lost. RHEL 8 has version 239. Repeating the notice is harmless.
 */
const RELIABLE_SINCE = 246;
const REPEATS = 50;

const run = promisify(execFile);

/** Whether this process is a unit of `Type=notify`. */
export const isSupervised = (): boolean => Boolean(process.env["NOTIFY_SOCKET"]);

/** Does nothing outside a unit of `Type=notify`. */
export async function notifyWhenReady(mesh: Mesh, log: (line: string) => void): Promise<void> {
  if (!isSupervised()) return;
  const untilMs = performance.now() + READY_WAIT_MS;
  while (!mesh.readiness().ready && performance.now() < untilMs) await delay(LOOK_MS);
  await notify().catch((error: Error) => {
    const reason = error.message.trim().replaceAll("\n", " ");
    log(`session-mesh: ${logLine("SM_NOTIFY_FAILED", { reason })}`);
  });
}

/** Node has no Unix datagram sockets, so a program of systemd sends the notice. */
async function notify(): Promise<void> {
  await run("systemd-notify", ["--ready"]);
  const { stdout } = await run("systemd-notify", ["--version"]);
  const repeats = Number(/\d+/.exec(stdout)?.[0]) < RELIABLE_SINCE ? REPEATS : 0;
  for (let count = 0; count < repeats; count += 1) {
    await delay(LOOK_MS, undefined, { ref: false });
    await run("systemd-notify", ["--ready"]);
  }
}
