/** Any program as a process: its output, the wait for its start, and its end. */
import { type ChildProcess, spawn, type SpawnOptions } from "node:child_process";
import { readFileSync } from "node:fs";
import { type Look, until } from "../until.js";

/** Only this much of the latest output is kept, so that a long benchmark cannot fill the memory. */
const OUTPUT_LENGTH_MAX = 262_144;
const REPORTED_LENGTH_MAX = 4_000;

/** A framework that is compiled at its start can take half a minute on a busy machine. */
const START_MS = 120_000;

export class Program {
  readonly child: ChildProcess;
  /** The exit code, once all output has been read. Null if a signal ended the program. */
  readonly exited: Promise<number | null>;
  stdout = "";
  stderr = "";
  readonly #isGroupLeader: boolean;
  #hasEnded = false;

  /** With `detached`, the program leads a process group, and `stop` signals the whole group. */
  constructor(command: string, args: readonly string[], options: SpawnOptions = {}) {
    this.child = spawn(command, args, options);
    this.#isGroupLeader = options.detached === true;
    for (const name of ["stdout", "stderr"] as const) {
      this.child[name]?.setEncoding("utf8").on("data", (text: string) => {
        this[name] = (this[name] + text).slice(-OUTPUT_LENGTH_MAX);
      });
    }
    this.child.on("error", (error) => (this.stderr += error.message));
    this.exited = new Promise((resolve) => {
      this.child.once("close", (code) => {
        this.#hasEnded = true;
        resolve(code);
      });
    });
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  get output(): string {
    return this.stdout + this.stderr;
  }

  /** Like `until`, but gives up when the program ends. A failure kills it and shows its output. */
  async until<T>(what: string, look: Look<T>, timeoutMs?: number): Promise<T> {
    const { child } = this;
    const lookWhileRunning: Look<T> = async () => {
      const hadEnded = this.#hasEnded;
      const result = await look();
      if (result || !hadEnded) return result;
      throw new Error(
        `Ended with ${child.exitCode ?? child.signalCode} while waiting until ${what}.`,
      );
    };
    try {
      return await until(what, lookWhileRunning, timeoutMs);
    } catch (cause) {
      this.#signal("SIGKILL");
      const details = [child.spawnargs.join(" "), this.output.slice(-REPORTED_LENGTH_MAX)];
      throw new Error([(cause as Error).message, ...details].join("\n"), { cause });
    }
  }

  /** Waits for a match in the standard output, and returns its first group or else all of it. */
  async untilPrinted(pattern: RegExp, timeoutMs?: number): Promise<string> {
    const match = await this.until(
      `it prints ${pattern}`,
      () => pattern.exec(this.stdout),
      timeoutMs,
    );
    return match[1] ?? match[0];
  }

  /** Waits for an HTTP response with this status, or with any. */
  async untilAnswers(url: string, status?: number): Promise<void> {
    const answers = async () => {
      const response = await fetch(url).catch(() => undefined);
      await response?.text();
      return response && (status === undefined || response.status === status);
    };
    await this.until(`${url} answers`, answers, START_MS);
  }

  /** Sends a signal, and returns the exit code. */
  stop(signal: NodeJS.Signals = "SIGKILL"): Promise<number | null> {
    this.#signal(signal);
    return this.exited;
  }

  #signal(signal: NodeJS.Signals): void {
    const { pid } = this.child;
    if (this.#hasEnded || pid === undefined) return;
    if (!this.#isGroupLeader) return void this.child.kill(signal);
    try {
      process.kill(-pid, signal);
    } catch {
      // The whole group has just ended.
    }
  }
}

/** The resident bytes of a process: now (`VmRSS`), or at their highest (`VmHWM`). NaN outside Linux. */
export function memoryOf(pid: number, field: "VmRSS" | "VmHWM"): number {
  if (process.platform !== "linux") return Number.NaN;
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number.parseInt(status.split(`${field}:`)[1] ?? "", 10) * 1_024;
}
