/** Runs the built demo. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";

const MAIN = fileURLToPath(new URL("../../apps/demo/dist/main.js", import.meta.url));
export const SLOW_MACHINE_MS = 240_000;
export const SHORT = ["--headless", "--seconds", "1", "--users", "20"];

interface Ended {
  readonly code: number | null;
  readonly printed: string;
}

/** Starts the demo as the leader of a process group, so that what it leaves behind can be seen. */
export function start(args: readonly string[]): ChildProcess {
  return spawn(process.execPath, [MAIN, ...args], { detached: true, stdio: "pipe" });
}

export async function run(args: readonly string[]): Promise<Ended> {
  const demo = start(args);
  const printed = textOf(demo);
  const [code] = (await once(demo, "close")) as [number | null];
  return { code, printed: printed() };
}

export function textOf(demo: ChildProcess): () => string {
  let text = "";
  for (const stream of [demo.stdout, demo.stderr]) {
    stream?.setEncoding("utf8");
    stream?.on("data", (chunk: string) => (text += chunk));
  }
  return () => text;
}
