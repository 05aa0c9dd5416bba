/** Runs the machine's own tools, and finds its users with them. */
import { spawnSync, type SpawnSyncReturns } from "node:child_process";

/** Cron and `su` without a login leave these out of the path. */
const SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

/** A user, and its primary group. */
export interface Account {
  readonly uid: number;
  readonly gid: number;
}

/** Runs a program to its end. */
export function spawnProgram(program: string, args: readonly string[]): SpawnSyncReturns<string> {
  const env = {
    ...process.env,
    PATH: `${process.env["PATH"] ?? ""}:${SYSTEM_PATH}`.replace(/^:/, ""),
  };
  // Detached, so that Ctrl-C does not end it in the middle of a command that goes on.
  const options = { encoding: "utf8", env, detached: true } as const;
  return spawnSync(program, args, options);
}

/** Returns a program's output, or undefined if it fails. */
export function query(program: string, ...args: string[]): string | undefined {
  try {
    const { status, stdout } = spawnProgram(program, args);
    return status === 0 ? stdout.trim() : undefined;
  } catch {
    return undefined;
  }
}

/** Finds a user by name or by number. */
export function findAccount(user: string): Account | undefined {
  const [uid, gid] = ["-u", "-g"].map((flag) => query("id", flag, "--", user));
  return uid && gid ? { uid: Number(uid), gid: Number(gid) } : undefined;
}
