/** Gives a person the time to read a warning, and to cancel a restart that logs users out. */
import { setTimeout as sleep } from "node:timers/promises";
import { say } from "../../host/changes.js";
import { setupError } from "../../host/setup-error.js";

const COUNTDOWN_SECONDS = 10;

/** Waits only at a terminal, and reads no input. Throws if `signal` is aborted meanwhile. */
export async function warnBeforeStop(warning: string, signal: AbortSignal): Promise<void> {
  say(warning);
  const terminal = [process.stdout, process.stderr].find(({ isTTY }) => isTTY);
  if (!terminal) return;
  for (let left = COUNTDOWN_SECONDS; left > 0 && !signal.aborted; left--) {
    terminal.write(`\rGoing on in ${left} s. Press Ctrl-C to leave Tomcat as it is. `);
    await sleep(1_000);
  }
  terminal.write("\n");
  if (signal.aborted) throw setupError("SM_SETUP_INTERRUPTED", {});
}
