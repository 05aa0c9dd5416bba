/** Runs the built demo. */
import { fileURLToPath } from "node:url";
import { Program } from "@session-mesh/rig";

const MAIN = fileURLToPath(new URL("../../../apps/demo/dist/main.js", import.meta.url));
export const SLOW_MACHINE_MS = 600_000;
export const SHORT = ["--headless", "--seconds", "1", "--users", "20"];

/** Starts the demo as the leader of a process group, so that tests can see what it leaves behind. */
export function start(args: readonly string[]): Program {
  return new Program(process.execPath, [MAIN, ...args], { detached: true });
}
