/** The machine's own tools: users and systemd. */
import { spawnSync } from "node:child_process";
import { accessSync, constants, existsSync } from "node:fs";
import { setupError } from "./setup-error.js";

/** Cron and `su` without a login leave these out of the path. */
const SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

/** A user, and its primary group. */
export interface Account {
  readonly uid: number;
  readonly gid: number;
}

export function requireRoot(verb: string): void {
  if (process.platform !== "linux") throw setupError("SM_SETUP_LINUX", { verb });
  if (process.getuid?.() !== 0) throw setupError("SM_SETUP_ROOT", { verb });
}

export function isReadable(file: string): boolean {
  try {
    accessSync(file, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

/** The test of sd_booted(3). */
export const hasSystemd = (): boolean => existsSync("/run/systemd/system");

/** Runs a program, and returns its output. Throws if it fails. */
export function run(program: string, ...args: string[]): string {
  const env = {
    ...process.env,
    PATH: `${process.env["PATH"] ?? ""}:${SYSTEM_PATH}`.replace(/^:/, ""),
  };
  // Detached, so that Ctrl-C does not end it in the middle of a command that goes on.
  const options = { encoding: "utf8", env, detached: true } as const;
  const { status, stdout, stderr, error } = spawnSync(program, args, options);
  if (status === 0) return stdout.trim();
  const reason = error?.message ?? (stderr.trim() || `exit code ${status}`);
  throw setupError("SM_SETUP_COMMAND", { command: [program, ...args].join(" "), reason });
}

/** Like `run`, but returns undefined if the program fails. */
export function query(program: string, ...args: string[]): string | undefined {
  try {
    return run(program, ...args);
  } catch {
    return undefined;
  }
}

/** Finds a user by name or by number. */
export function findAccount(user: string): Account | undefined {
  const [uid, gid] = ["-u", "-g"].map((flag) => query("id", flag, "--", user));
  return uid && gid ? { uid: Number(uid), gid: Number(gid) } : undefined;
}
