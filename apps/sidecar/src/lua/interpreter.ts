/**
 * Runs Lua scripts, one at a time, in a thread that starts with the first script. A script that runs
 * too long or exhausts its memory loses the thread, and the next script gets a new one.
 */
import { existsSync } from "node:fs";
import { Worker } from "node:worker_threads";
import type { Millis } from "session-mesh";
import { errorMessage } from "session-mesh/records";
import { error, refusal, type Reply } from "../reply.js";
import type { Steps } from "../slices.js";
import { Channel, createEnds, type Job, type Report } from "./channel.js";

/** How long the node blocks for the thread in one step. */
const WAIT_MS: Millis = 1;
const START_DEADLINE_MS: Millis = 30_000;

/** The thread's program: beside this module if it is compiled, else in the build's output. */
const PROGRAMS = ["./lua-worker.js", "../../dist/lua/lua-worker.js"];

const WRITES_STAY = "what it has written stays";

/** Runs a command for a script. */
export type Call = (args: Buffer[]) => Steps<Reply>;

interface Thread {
  readonly worker: Worker;
  readonly channel: Channel<Job | Reply, Report>;
  readonly startedAtMs: Millis;
  isReady?: boolean;
  /** Why it has ended by itself. */
  failure?: Error;
}

export class Interpreter {
  readonly #deadlineMs: Millis;
  #thread: Thread | undefined;
  #isRunning = false;
  #isKilled = false;

  constructor(deadlineMs: Millis) {
    this.#deadlineMs = deadlineMs;
  }

  /** The caller ensures that no other script is running. */
  *run(job: Job, call: Call): Steps<Reply> {
    let isReusable = false;
    this.#isRunning = true;
    this.#isKilled = false;
    try {
      const thread = yield* this.started();
      const endMs = performance.now() + this.#deadlineMs;
      thread.channel.send(job);
      for (;;) {
        const report = yield* this.#receive(thread, endMs);
        if (report?.kind === "call") {
          thread.channel.send(yield* call(report.args.map((arg) => Buffer.from(arg, "latin1"))));
          yield;
        } else if (report?.kind === "done") {
          isReusable = true;
          return report.reply;
        } else return this.#stopped(report);
      }
    } finally {
      this.#isRunning = false;
      if (!isReusable) this.close();
    }
  }

  /** Stops the running script. Returns whether there is one. */
  kill(): boolean {
    this.#isKilled = true;
    return this.#isRunning;
  }

  close(): void {
    void this.#thread?.worker.terminate();
    this.#thread = undefined;
  }

  /** Waits until there is a thread that can run a script. */
  *started(): Steps<Thread> {
    for (;;) {
      const thread = (this.#thread ??= startThread());
      if (thread.isReady) return thread;
      const report = thread.channel.receive(WAIT_MS);
      thread.isReady = report?.kind === "ready";
      const isLate = !report && performance.now() - thread.startedAtMs > START_DEADLINE_MS;
      const crash = report?.kind === "crashed" ? report.reason : thread.failure?.message;
      if (crash !== undefined || isLate) {
        this.close();
        throw new Error(errorMessage("SM_LUA_START", { reason: crash ?? "it took too long" }));
      }
      yield;
    }
  }

  /** Undefined if the script has to stop. */
  *#receive(thread: Thread, endMs: Millis): Steps<Report | undefined> {
    while (!this.#isKilled) {
      if (thread.failure) return { kind: "crashed", reason: thread.failure.message };
      const report = thread.channel.receive(WAIT_MS);
      if (report?.kind !== "done" && performance.now() >= endMs) break;
      if (report) return report;
      yield;
    }
    return undefined;
  }

  #stopped(report: Report | undefined): Reply {
    if (report?.kind === "crashed") {
      return refusal(
        "ERR the script was stopped because it needs more than its 64 MiB of memory, or nests too " +
          `deeply (${report.reason.split(".")[0]}); ${WRITES_STAY}`,
      );
    }
    if (this.#isKilled) return error("ERR Script killed by user with SCRIPT KILL...");
    return refusal(
      `ERR the script was stopped at \`redis.scriptDeadlineMs\` of ${this.#deadlineMs}; ` +
        `${WRITES_STAY}. Do less in one script, or raise the bound`,
    );
  }
}

function startThread(): Thread {
  const program = PROGRAMS.map((path) => new URL(path, import.meta.url)).find(existsSync);
  if (!program) throw new Error(errorMessage("SM_LUA_START", { reason: "no lua-worker.js" }));
  const [near, far] = createEnds();
  // With `stderr`, what the interpreter prints as it crashes stays out of the node's log.
  const options = { workerData: far, transferList: [far.port], execArgv: [], stderr: true };
  const worker = new Worker(program, options);
  const thread: Thread = { worker, channel: new Channel(near), startedAtMs: performance.now() };
  worker.on("error", (failure) => (thread.failure = failure)).unref();
  return thread;
}
