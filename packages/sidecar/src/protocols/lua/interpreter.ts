/**
 * Runs Lua scripts, one at a time, in a thread that starts with the first script. A script that is
 * stopped loses the thread, and the next script gets a new one.
 */
import { existsSync } from "node:fs";
import { Worker } from "node:worker_threads";
import type { Millis } from "session-mesh";
import { errorMessage } from "../../errors.js";
import { bulk, error, refusal, type Reply } from "../reply.js";
import type { Steps } from "../../runtime/slices.js";
import { readCall, readResult, writeInput, writeReply } from "./conversions.js";
import { type Kind, Mailbox, MESSAGE_BYTES_MAX } from "./mailbox.js";
import type { Script } from "./script-cache.js";

/** How long the node blocks for the thread in one step. */
const WAIT_MS: Millis = 1;
const START_DEADLINE_MS: Millis = 30_000;

/** Most scripts end within this time, and are spared the system calls that measure a script. */
const UNMEASURED_MS: Millis = 2;

/** Including its commands and all waiting, a script may take this many times its deadline. */
const DEADLINES_MAX = 12;

const BUILT = "dist/protocols/lua/lua-worker.js";

/**
 * The thread's program lies beside this module if it is compiled. From the source, or from a bundle
 * in the command's node_modules/.cache, it is taken from the build's output.
 */
const PROGRAMS = ["./lua-worker.js", `../../../${BUILT}`, `../@session-mesh/sidecar/${BUILT}`];

const WRITES_STAY = "what it has written stays";

/** Runs a command for a script. */
export type ScriptCall = (args: Buffer[]) => Steps<Reply>;

export interface LuaInput {
  readonly keys: readonly Buffer[];
  readonly args: readonly Buffer[];
}

interface Thread {
  readonly worker: Worker;
  readonly mailbox: Mailbox;
  readonly startedAtMs: Millis;
  isReady?: boolean;
  /** The error with which the thread ended, if it did. */
  failure?: Error;
}

/** The time that a script has left. */
interface Budget {
  processorMs: Millis;
  readonly measuredFromMs: Millis;
  readonly endMs: Millis;
}

export class Interpreter {
  readonly #deadlineMs: Millis;
  #thread: Thread | undefined;
  #isRunning = false;
  #isKilled = false;

  constructor(deadlineMs: Millis) {
    this.#deadlineMs = deadlineMs;
  }

  /**
   * Without `input`, the script is only compiled, and the reply is its SHA-1. The caller ensures that
   * no other script is running.
   */
  *run({ sha, body }: Script, input: LuaInput | undefined, call: ScriptCall): Steps<Reply> {
    let isReusable = false;
    this.#isRunning = true;
    this.#isKilled = false;
    try {
      const thread = yield* this.started();
      const { mailbox } = thread;
      const nowMs = performance.now();
      const budget = {
        processorMs: this.#deadlineMs,
        measuredFromMs: nowMs + UNMEASURED_MS,
        endMs: nowMs + DEADLINES_MAX * this.#deadlineMs,
      };
      const { keys = [], args = [] } = input ?? {};
      const strings = [...keys, ...args, body, input ? "run" : "compile"];
      let length = writeInput(mailbox.space, keys.length, strings);
      while (length <= MESSAGE_BYTES_MAX) {
        mailbox.send("input", length);
        const report = yield* this.#awaitReport(thread, budget);
        if (typeof report !== "string") return report;
        if (report === "done") {
          isReusable = true;
          const reply = readResult(mailbox.message, sha);
          return input || reply.kind === "error" ? reply : bulk(sha);
        }
        const reply = yield* call(readCall(mailbox.message));
        // Pause before replying, so that the thread does not compute while its time is not
        // measured.
        yield;
        length = writeReply(mailbox.space, reply, report === "call-resp3" ? 3 : 2);
      }
      return outOfMemory(`it was given ${length} bytes at once`);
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
      const report = thread.mailbox.awaitReport(WAIT_MS);
      thread.isReady = report === "ready";
      const isLate = !thread.isReady && performance.now() - thread.startedAtMs > START_DEADLINE_MS;
      const crash = crashOf(thread, report);
      if (crash !== undefined || isLate) {
        this.close();
        throw new Error(errorMessage("SM_LUA_START", { reason: crash ?? "it took too long" }));
      }
      yield;
    }
  }

  /**
   * Returns an error if the script has to stop. Node 20 cannot tell the processor time of a thread,
   * so this counts the time that the whole process uses while its main thread is blocked.
   */
  *#awaitReport(thread: Thread, budget: Budget): Steps<Kind | Reply> {
    while (!this.#isKilled) {
      const before = performance.now() >= budget.measuredFromMs && process.cpuUsage();
      const report = thread.mailbox.awaitReport(WAIT_MS);
      if (before) {
        const { user, system } = process.cpuUsage(before);
        budget.processorMs -= (user + system) / 1_000;
      }
      if (report === "done") return report;
      const crash = crashOf(thread, report);
      if (crash !== undefined) return outOfMemory(crash.split(".")[0] as string);
      if (budget.processorMs <= 0) return this.#tooLong("at");
      if (performance.now() >= budget.endMs) return this.#tooLong(`after ${DEADLINES_MAX} times`);
      if (report !== "input") return report;
      yield;
    }
    return error("ERR Script killed by user with SCRIPT KILL...");
  }

  #tooLong(when: string): Reply {
    return refusal(
      `ERR the script was stopped ${when} \`redis.scriptDeadlineMs\` of ${this.#deadlineMs}; ` +
        `${WRITES_STAY}. Do less in one script, or raise the bound`,
    );
  }
}

function outOfMemory(reason: string): Reply {
  return refusal(
    "ERR the script was stopped because it needs more than its 64 MiB of memory, or nests too " +
      `deeply (${reason}); ${WRITES_STAY}`,
  );
}

function crashOf({ mailbox, failure }: Thread, report: Kind): string | undefined {
  return report === "crashed" ? mailbox.message.toString() : failure?.message;
}

function startThread(): Thread {
  const program = PROGRAMS.map((path) => new URL(path, import.meta.url)).find(existsSync);
  if (!program) throw new Error(errorMessage("SM_LUA_START", { reason: "no lua-worker.js" }));
  const mailbox = new Mailbox();
  // With `stderr`, what the interpreter prints as it crashes stays out of the node's log.
  const worker = new Worker(program, { workerData: mailbox.shared, execArgv: [], stderr: true });
  const thread: Thread = { worker, mailbox, startedAtMs: performance.now() };
  worker.on("error", (failure) => (thread.failure = failure)).unref();
  return thread;
}
