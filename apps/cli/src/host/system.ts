/** The machine's own tools: users and systemd. */
import { accessSync, constants, existsSync } from "node:fs";
import { spawnProgram } from "@session-mesh/sidecar";
import { setupError } from "./setup-error.js";

export { type Account, findAccount, query } from "@session-mesh/sidecar";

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
  const { status, stdout, stderr, error } = spawnProgram(program, args);
  if (status === 0) return stdout.trim();
  const reason = error?.message ?? (stderr.trim() || `exit code ${status}`);
  throw setupError("SM_SETUP_COMMAND", { command: [program, ...args].join(" "), reason });
}
