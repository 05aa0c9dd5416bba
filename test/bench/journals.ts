/** The journals of a site's sidecars, as their files show them. */
import { statSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { DEFAULT_LIMITS } from "@session-mesh/core";
import { until } from "@session-mesh/rig";
import { commandText, Lines } from "./lines.js";
import { AUTH } from "./set-ups.js";

const { journalBytesMax } = DEFAULT_LIMITS;
const SAMPLE_MS = 100;
const CHECKPOINT_MS_MAX = 300_000;

/** A larger value would bypass the journal. */
const FILLER_BYTES = 16_000;

/** Each figure is the average of the sidecars. */
export interface Checkpoints {
  /** Those that ran for some or all of the time. */
  readonly count: number;
  /** How many the journal's growth in that time would cause in the long run. */
  readonly usualCount: number;
  readonly seconds: number;
}

export class Journals {
  readonly #paths: readonly string[];
  readonly #port: number;

  /** `pids` are sidecars with the settings `AS_INIT`, and `port` is the Redis port of one. */
  constructor(pids: readonly number[], port: number) {
    this.#paths = pids.map((pid) => `/proc/${pid}/cwd/data/sessions.journal`);
    this.#port = port;
  }

  /** Has each sidecar finish a checkpoint, so that their journals then grow in step. */
  async align(): Promise<void> {
    const due = new Set(this.#paths);
    await this.#fill(() => {
      for (const path of due) if (isFull(sizeOf(path))) due.delete(path);
      return due.size === 0;
    });
    await this.#untilNoCheckpoint();
  }

  /** Leaves less than one step of a file's growth, which is 256 KiB, until the next checkpoint. */
  async fillNearly(): Promise<void> {
    await this.#untilNoCheckpoint();
    await this.#fill(() => this.#paths.some((path) => sizeOf(path) >= journalBytesMax));
  }

  /** The checkpoints until `work` has ended. */
  async watch(work: Promise<unknown>): Promise<Checkpoints> {
    const sums = { count: 0, usualCount: 0, seconds: 0 };
    const ended = work.then(
      () => true,
      () => true,
    );
    let [sizes, sampledAtMs] = [this.#paths.map(sizeOf), performance.now()];
    for (let isEnded = false; !isEnded;) {
      isEnded = await Promise.race([ended, pause(SAMPLE_MS, false)]);
      const [before, passedMs] = [sizes, performance.now() - sampledAtMs];
      [sizes, sampledAtMs] = [this.#paths.map(sizeOf), performance.now()];
      for (const [at, size] of sizes.entries()) {
        // The file is removed at the end of a checkpoint, and a new one begins with a whole step.
        if (size < before[at]! || (isEnded && isFull(size))) sums.count += 1;
        if (before[at]! > 0) sums.usualCount += Math.max(0, size - before[at]!) / journalBytesMax;
        if (isFull(size)) sums.seconds += passedMs / 1_000;
      }
    }
    const { length } = this.#paths;
    return {
      count: sums.count / length,
      usualCount: sums.usualCount / length,
      seconds: sums.seconds / length,
    };
  }

  async #untilNoCheckpoint(): Promise<void> {
    const isOver = (): boolean => !this.#paths.map(sizeOf).some(isFull);
    await until("the checkpoints have ended", isOver, CHECKPOINT_MS_MAX);
  }

  /** Writes one key that no user has. */
  async #fill(isDone: () => boolean): Promise<void> {
    const lines = await Lines.open(this.#port, 1, AUTH);
    try {
      for (let count = 0; !isDone(); count++) {
        if (count * FILLER_BYTES > 4 * journalBytesMax) throw new Error("the journals do not fill");
        const text = commandText("SET", "filler", String(count).padEnd(FILLER_BYTES));
        await lines.send(1, () => ({ text, reply: /^\+OK\r\n$/ }));
      }
    } finally {
      lines.close();
    }
  }
}

const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;

/** A file is always longer than its entries, so this holds from the start of a checkpoint. */
const isFull = (size: number): boolean => size > journalBytesMax;
