/** How a command that goes through the hosts tells its progress, and how it ends early. */
import { constants } from "node:os";
import { isatty } from "node:tty";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;

/** Ends the command with exit code 1. The message continues "Stopped, because". */
export class Stop extends Error {}

export const isAtTerminal = (): boolean => isatty(2);

/** Node undoes what `nohup` has set up. Like `nohup`, survive a hang-up if no terminal is in use. */
export const survivesHangUp = (): boolean => !isatty(1) && !isatty(2);

export function warn(line: string): void {
  process.stderr.write(`${line}\n`);
}

/** Prints what a host, or ssh about a host, has written. Each line names the host. */
export function warnFrom(host: string, text: string): void {
  for (const line of text.split(/\r*\n/)) if (line !== "") warn(`${host}: ${line}`);
}

/** Prints only at a terminal, because cron mails whatever a job prints. */
export function tell(line: string): void {
  if (isAtTerminal()) warn(line);
}

/** Returns a function that tells a step at that host. */
export function stepsAt<Host extends { readonly name: string }>(
  host: Host,
  hosts: readonly Host[],
): (step: string) => void {
  return (step) => tell(`[${hosts.indexOf(host) + 1}/${hosts.length}] ${host.name}: ${step}`);
}

/** Runs `work`. If it stops or a signal ends this process, `sayState` tells what has changed. */
export async function reportingEnd(work: () => Promise<void>, sayState: () => void): Promise<void> {
  const onSignal = (signal: NodeJS.Signals): void => {
    if (signal === "SIGHUP" && survivesHangUp()) return;
    tell("");
    warn("Interrupted.");
    sayState();
    for (const each of SIGNALS) process.off(each, onSignal);
    // A calling shell stops too only if the signal ends this process.
    process.kill(process.pid, signal);
    // Linux drops that signal for the first process of a container.
    process.exit(128 + constants.signals[signal]);
  };
  for (const each of SIGNALS) process.on(each, onSignal);
  try {
    await work();
  } catch (error) {
    if (error instanceof Stop) warn(`Stopped, because ${error.message}`);
    sayState();
    if (!(error instanceof Stop)) throw error;
    process.exitCode = 1;
  }
}
