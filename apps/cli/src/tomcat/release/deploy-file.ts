/**
 * The control file through which `deploy` instructs Tomcat. The jar's `DeployFile` has the format.
 */
import { fchmodSync, fchownSync, openSync, readSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import type { User } from "../local/rights.js";

const POLL_MS = 20;
const READ_BYTES = 4_096;

/**
 * Appends a line each second to show Tomcat that the command is alive. It runs in a worker, because
 * copying files or `systemctl` can block the main thread for minutes.
 */
const HEARTBEAT = `
const { writeSync } = process.getBuiltinModule("node:fs");
const { workerData } = process.getBuiltinModule("node:worker_threads");
setInterval(() => writeSync(workerData, "\\n"), 1000);
`;

/** A moment at which Tomcat can wait for the command. */
export type Step = "stop" | "start";

/** Tomcat follows the file's instructions until it is closed or this process dies. */
export class DeployFile {
  readonly #path: string;
  readonly #file: number;
  readonly #heartbeat: Worker;
  readonly #timer: NodeJS.Timeout;
  readonly #work = new Map<string, () => void>();
  readonly #onError: (error: Error) => void;
  #readBytes = 0;

  constructor(appBase: string, { uid, gid }: User, onError: (error: Error) => void) {
    this.#path = join(appBase, ".session-mesh-deploy");
    this.#onError = onError;
    rmSync(this.#path, { force: true });
    this.#file = openSync(this.#path, "ax+", 0o600);
    fchmodSync(this.#file, 0o600);
    if (process.getuid?.() === 0) fchownSync(this.#file, uid, gid);
    this.#heartbeat = new Worker(HEARTBEAT, { eval: true, workerData: this.#file }).on(
      "error",
      onError,
    );
    this.#timer = setInterval(() => this.#answer(), POLL_MS);
  }

  write(instructions: Record<string, string>): void {
    writeSync(
      this.#file,
      Object.entries(instructions)
        .map(([name, value]) => `${name}=${value}\n`)
        .join(""),
    );
  }

  /** Makes Tomcat pause the next time it reaches `step`, while `work` runs. */
  at(step: Step, work: () => void): void {
    this.#work.set(step, work);
    this.write({ [step]: "wait" });
  }

  /** Runs the step's pending work now, if there is any, and lets Tomcat continue. */
  pass(step: string): void {
    const work = this.#work.get(step);
    this.#work.delete(step);
    for (const each of [work, () => this.write({ [step]: "go" })]) {
      try {
        each?.();
      } catch (error) {
        this.#onError(error as Error);
      }
    }
  }

  #answer(): void {
    const part = Buffer.alloc(READ_BYTES);
    readSync(this.#file, part, 0, part.length, this.#readBytes);
    const lines = part.toString("latin1", 0, part.lastIndexOf("\n") + 1);
    this.#readBytes += lines.length;
    for (const [step] of lines.matchAll(/^(stop|start)(?==reached$)/gm)) this.pass(step);
  }

  close(): void {
    clearInterval(this.#timer);
    void this.#heartbeat.terminate();
    rmSync(this.#path, { force: true });
  }
}
