/** Signals that operators and logrotate send out of habit, to make a daemon reload. */
import { logLine } from "session-mesh/internal";

/** By default SIGHUP ends the process without a drain, and SIGUSR1 opens Node's debugger. */
export function ignoreReloadSignals(log: (line: string) => void): void {
  for (const signal of ["SIGHUP", "SIGUSR1"] as const) {
    process.on(signal, () => log(`session-mesh: ${logLine("SM_SIGNAL_IGNORED", { signal })}`));
  }
}
