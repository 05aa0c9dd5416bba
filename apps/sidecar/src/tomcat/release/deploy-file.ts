/** The command's side of the file by which it steers Tomcat. The jar's `DeployFile` has the format. */
import { fchmodSync, fchownSync, openSync, readSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import type { User } from "../local/rights.js";

const LOOK_MS = 20;
const READ_BYTES = 4_096;

/** It has its own thread, because a copy or `systemctl` can block the main one for minutes. */
const HEARTBEAT = `
const { writeSync } = process.getBuiltinModule("node:fs");
const { workerData } = process.getBuiltinModule("node:worker_threads");
setInterval(() => writeSync(workerData, "\\n"), 1000);
`;

/** A moment at which Tomcat can wait for the command. */
export type Step = "stop" | "start";

/** Its orders hold until it is closed, or this process dies. */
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
    this.#timer = setInterval(() => this.#answer(), LOOK_MS);
  }

  write(orders: Record<string, string>): void {
    writeSync(
      this.#file,
      Object.entries(orders)
        .map(([name, value]) => `${name}=${value}\n`)
        .join(""),
    );
  }

  /** Has Tomcat wait at the next such step, while `work` runs. */
  at(step: Step, work: () => void): void {
    this.#work.set(step, work);
    this.write({ [step]: "wait" });
  }

  /** Does the work of that step now, unless it is done, and lets Tomcat pass. */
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
