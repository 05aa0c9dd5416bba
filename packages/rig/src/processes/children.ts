/** Programs in processes of their own. */
import { type ChildProcess, fork, type ForkOptions } from "node:child_process";
import { once } from "node:events";

const OUTPUT_LENGTH_MAX = 20_000;

let output = "";

/**
 * Starts a Node program with `settings` as JSON in its first argument. It gets none of the test
 * runner's flags, so it imports what was built. `env` is added to this process' environment.
 */
export function startChild(
  program: string | URL,
  settings: unknown,
  options: ForkOptions = {},
): ChildProcess {
  const isInTest = process.env["VITEST"] !== undefined;
  const child = fork(program, [JSON.stringify(settings)], {
    execArgv: [],
    stdio: isInTest ? ["ignore", "pipe", "pipe", "ipc"] : ["ignore", 2, 2, "ipc"],
    ...options,
    env: { ...process.env, ...options.env },
  });
  if (!options.stdio) keepOutputOf(child);
  return child;
}

/** Collects what a child prints, to be shown if the test fails. */
function keepOutputOf({ stdout, stderr }: ChildProcess): void {
  for (const stream of [stdout, stderr]) {
    stream?.on("data", (chunk) => (output = `${output}${chunk}`.slice(-OUTPUT_LENGTH_MAX)));
  }
}

/** Passes on each line that a child prints. */
export function onLines({ stdout, stderr }: ChildProcess, log: (line: string) => void): void {
  for (const stream of [stdout, stderr]) {
    stream?.on("data", (chunk) =>
      String(chunk)
        .trimEnd()
        .split("\n")
        .forEach((line) => log(line)),
    );
  }
}

/** Returns the end of what children have printed since the last call. */
export function takeChildOutput(): string {
  const taken = output;
  output = "";
  return taken;
}

/** The next message of a child, other than the "joining" of a `Network`. Rejects if it ends first. */
export function nextMessage<Message>(child: ChildProcess): Promise<Message> {
  return new Promise((resolve, reject) => {
    const onClose = (code: number | null, signal: string | null): void => {
      reject(
        new Error(`${child.spawnargs.join(" ")} ended with ${code ?? signal} and no message.`),
      );
    };
    const onMessage = (message: unknown): void => {
      if (message === "joining") return;
      child.off("close", onClose).off("message", onMessage);
      resolve(message as Message);
    };
    child.once("close", onClose).on("message", onMessage);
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

/** A node in a child process. Each rig extends it with what its program can be asked. */
export class ChildNode {
  protected readonly child: ChildProcess;

  constructor(child: ChildProcess) {
    this.child = child;
  }

  signal(name: NodeJS.Signals): void {
    this.child.kill(name);
  }

  /** Waits for its end. Null if a signal ended it. */
  exitCode(): Promise<number | null> {
    return exitCodeOf(this.child);
  }

  /** Ends it at once, as a power cut would. */
  async kill(): Promise<void> {
    await stopChild(this.child);
  }
}
