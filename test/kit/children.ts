/** Programs in processes of their own. */
import { type ChildProcess, fork, type ForkOptions } from "node:child_process";
import { once } from "node:events";

/**
 * Starts a Node program with `settings` as JSON in its first argument. It gets none of the test
 * runner's flags, so it imports what was built. `env` is added to this process' environment.
 */
export function startChild(
  program: string | URL,
  settings: unknown,
  options: ForkOptions = {},
): ChildProcess {
  return fork(program, [JSON.stringify(settings)], {
    execArgv: [],
    stdio: ["ignore", 2, 2, "ipc"],
    ...options,
    env: { ...process.env, ...options.env },
  });
}

/** The next message of a child. Rejects if the child ends first. */
export function nextMessage<Message>(child: ChildProcess): Promise<Message> {
  return new Promise((resolve, reject) => {
    const onClose = (code: number | null, signal: string | null): void => {
      reject(
        new Error(`${child.spawnargs.join(" ")} ended with ${code ?? signal} and no message.`),
      );
    };
    child.once("close", onClose).once("message", (message) => {
      child.off("close", onClose);
      resolve(message as Message);
    });
  });
}

/** Waits for the end of a child. Null if a signal ended it. */
export async function exitCodeOf(child: ChildProcess): Promise<number | null> {
  if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
  return child.exitCode;
}

/** Sends a signal, and waits for the end. */
export function stopChild(
  child: ChildProcess,
  signal: NodeJS.Signals = "SIGKILL",
): Promise<number | null> {
  child.kill(signal);
  return exitCodeOf(child);
}
