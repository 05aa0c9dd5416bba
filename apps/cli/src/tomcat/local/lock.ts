/** One command at a time steers a Tomcat. */
import { spawnSync } from "node:child_process";
import { openSync } from "node:fs";
import { setupError } from "../../host/setup-error.js";

const held = new Set<string>();

/** The lock belongs to the open directory, so it lasts exactly as long as this process. */
export function lock(base: string): void {
  if (held.has(base)) return;
  const { status, error } = spawnSync("flock", ["-n", "0"], { stdio: [openSync(base, "r")] });
  if (error) throw error;
  if (status !== 0) throw setupError("SM_RELEASE_BUSY", { base });
  held.add(base);
}
