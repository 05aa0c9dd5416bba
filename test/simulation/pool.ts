/** Threads that run seeds side by side, on as many cores as there are. */
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { noEvidence, type Override, type Report, type SwarmOptions } from "@session-mesh/sim";
import type { Bundle } from "./bundle.js";

export interface Task {
  readonly seed: number;
  readonly override?: Override<SwarmOptions> | undefined;
}

/** What a thread answers. */
type Answer = { readonly report: Report } | { readonly error: string };

/** How long one run may take before it counts as endless; the longest take a few seconds. */
const RUN_MS_MAX = 180_000;

const LOOK_MS = 250;

/** The checker of runs that throw or do not end: the fault may be the simulator's own. */
const RUNS = "the run comes to an end";

export class Pool implements AsyncDisposable {
  readonly #url: string;
  readonly #runMsMax: number;
  readonly #idle: Worker[];
  readonly #all = new Set<Worker>();
  readonly #waiting: ((worker: Worker) => void)[] = [];

  /** As many threads as cores, unless `threads` says otherwise. */
  constructor({ url }: Pick<Bundle, "url">, options: { threads?: number; runMsMax?: number } = {}) {
    const { threads = availableParallelism(), runMsMax = RUN_MS_MAX } = options;
    this.#url = url;
    this.#runMsMax = runMsMax;
    this.#idle = Array.from({ length: threads }, () => this.#thread());
  }

  /** Runs one seed when a thread is free. An exception or a time-out is a failure too. */
  async run(task: Task): Promise<Report> {
    let worker = this.#idle.pop() ?? (await this.#nextIdle());
    let answer: Answer;
    try {
      answer = await this.#ask(worker, task);
    } catch (error) {
      answer = { error: error instanceof Error ? error.message : String(error) };
      this.#all.delete(worker);
      await worker.terminate();
      worker = this.#thread();
    }
    const next = this.#waiting.shift();
    if (next) next(worker);
    else this.#idle.push(worker);
    return "report" in answer ? answer.report : broken(task.seed, answer.error);
  }

  /** Runs seeds until none is left or `reported` returns false. */
  async runAll(tasks: Iterable<Task>, reported: (report: Report) => boolean): Promise<void> {
    let isEnough = false;
    const iterator = tasks[Symbol.iterator]();
    const work = async (): Promise<void> => {
      while (!isEnough) {
        const next = iterator.next();
        if (next.done === true) return;
        if (!reported(await this.run(next.value))) isEnough = true;
      }
    };
    await Promise.all([...this.#all].map(work));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#all].map((worker) => worker.terminate()));
  }

  #thread(): Worker {
    const file = new URL("seed-worker.js", import.meta.url);
    const workerData = { url: this.#url };
    const worker = new Worker(file, { workerData, execArgv: ["--enable-source-maps"] });
    this.#all.add(worker);
    return worker;
  }

  #nextIdle(): Promise<Worker> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /**
   * Rejects when a run has used up its time, by computing or with nothing to do. The clock would also
   * count the minutes for which a run of low priority waits for the processor.
   */
  async #overrun(worker: Worker, signal: AbortSignal): Promise<never> {
    const began = process.cpuUsage();
    let idleMs = 0;
    for (;;) {
      const before = worker.performance.eventLoopUtilization();
      await delay(LOOK_MS, undefined, { signal, ref: false });
      if (worker.performance.eventLoopUtilization(before).idle > LOOK_MS / 2) idleMs += LOOK_MS;
      const { user, system } = process.cpuUsage(began);
      const busyMs = (user + system) / 1_000 / (this.#all.size - this.#idle.length);
      if (Math.max(busyMs, idleMs) > this.#runMsMax) {
        throw new Error(`it did not within ${this.#runMsMax / 1_000} s`);
      }
    }
  }

  async #ask(worker: Worker, task: Task): Promise<Answer> {
    const over = new AbortController();
    const { signal } = over;
    const late = this.#overrun(worker, signal);
    late.catch(() => {
      // Aborted: the answer came in time.
    });
    const answered = once(worker, "message", { signal }) as Promise<[Answer]>;
    worker.postMessage(task);
    try {
      const [answer] = await Promise.race([answered, late]);
      return answer as Answer;
    } finally {
      over.abort();
      answered.catch(() => {
        // Aborted: the run has timed out.
      });
    }
  }
}

/** The report of a run of which nothing else is known. */
function broken(seed: number, detail: string): Report {
  const failure = { checker: RUNS, detail, atMs: 0 };
  const nothing = { virtualMs: 0, convergenceMs: undefined, hash: "", eventCount: 0, nodes: 0 };
  const counts = { faults: {}, network: {}, workload: {}, ledger: {}, checks: {}, events: {} };
  return { seed, failure, ...nothing, ...counts, evidence: noEvidence() } as unknown as Report;
}
