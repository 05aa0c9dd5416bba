/** A long-lived program on one of the machines, with its output in a log file. */
import { closeSync, fstatSync, openSync, readFileSync } from "node:fs";
import { inNamespace } from "../network/namespaces.js";
import { memoryOf, Program } from "./program.js";
import type { Reaper } from "./reaper.js";

/** How a program is started. */
export interface DaemonOptions {
  /** The name for messages. */
  readonly name: string;
  readonly command: readonly string[];
  /** The network namespace that it runs in, if any. */
  readonly namespace: string | undefined;
  /** Where its output is appended. */
  readonly logFile: string;
  readonly reaper: Reaper;
}

const LOG_TAIL_LINES = 15;

/** It leads a process group, which the reaper ends at the latest. */
export class Daemon extends Program {
  readonly name: string;
  readonly #logFile: string;
  /** Earlier processes have written the log up to this byte. */
  readonly #logOffset: number;

  constructor({ name, command, namespace, logFile, reaper }: DaemonOptions) {
    const [program = "", ...args] = inNamespace(namespace, command);
    const log = openSync(logFile, "a");
    const { size } = fstatSync(log);
    super(program, args, { detached: true, stdio: ["ignore", log, log] });
    closeSync(log);
    this.name = name;
    this.#logFile = logFile;
    this.#logOffset = size;
    const { pid } = this.child;
    if (pid === undefined) return;
    reaper.adopt(pid);
    void this.exited.then(() => reaper.forget(pid));
  }

  override get output(): string {
    return readFileSync(this.#logFile).toString("utf8", this.#logOffset) + this.stderr;
  }

  /** The end of its log, for failure reports. */
  logTail(): string {
    return this.output.trimEnd().split("\n").slice(-LOG_TAIL_LINES).join("\n");
  }

  /** Resident memory, in bytes; 0 once it has ended. */
  get memoryBytes(): number {
    return this.hasEnded ? 0 : memoryOf(this.child.pid ?? 0, "VmRSS");
  }
}
