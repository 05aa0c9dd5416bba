/**
 * Registers resources with a separate process, which removes them when this one ends.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";

/** The compiled program, also if a benchmark or a test has loaded this file from the sources. */
const REAPER = fileURLToPath(new URL("../../dist/processes/reaper-process.js", import.meta.url));

/** The owner's end of the pipe. */
export class Reaper {
  readonly #child: ChildProcess;

  constructor() {
    // Detached, so that the terminal's signals do not reach it.
    this.#child = spawn(process.execPath, [REAPER], {
      detached: true,
      stdio: ["pipe", "ignore", "inherit"],
    });
    this.#child.stdin?.on("error", () => {});
  }

  /** Registers a process group to be killed. */
  adopt(pid: number): void {
    // A deploy that is interrupted takes Tomcat's end for its own doing, and starts the next one.
    if (this.#child.stdin?.writableEnded) process.kill(-pid, "SIGKILL");
    else this.#emit(`adopt ${pid}`);
  }

  /** Unregisters a process that has exited. */
  forget(pid: number): void {
    this.#emit(`forget ${pid}`);
  }

  namespace(name: string): void {
    this.#emit(`namespace ${name}`);
  }

  folder(path: string): void {
    this.#emit(`folder ${path}`);
  }

  /** Ends everything; resolves when it is gone. */
  async end(): Promise<void> {
    const { exitCode, signalCode } = this.#child;
    this.#child.stdin?.end();
    if (exitCode === null && signalCode === null) await once(this.#child, "exit");
  }

  #emit(line: string): void {
    this.#child.stdin?.write(`${line}\n`);
  }
}
