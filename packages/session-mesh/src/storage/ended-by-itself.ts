/**
 * Distinguishes a program that a signal restarts from one that ends by itself, such as a script or
 * a test suite. After the second kind, the next run must not find the old sessions.
 */
import { writeFileSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { ours } from "../servers/other-listeners.js";

/** nodemon restarts with SIGUSR2. */
const SIGNALS: readonly string[] = ["SIGTERM", "SIGINT", "SIGHUP", "SIGUSR2"];

/** A node that is closed and started again within one run keeps its sessions. */
const THIS_RUN = `${process.pid} ${Math.round(performance.timeOrigin)}`;

/** Whether an earlier run left the mark at `path`, which is removed. */
export async function takeEndMark(path: string): Promise<boolean> {
  const run = await readFile(path, "utf8").catch(() => THIS_RUN);
  await rm(path, { force: true });
  return run !== THIS_RUN;
}

/** Leaves a mark at `path` if the process exits, or the result is called, without a signal. */
export function markOwnEnd(path: string): () => void {
  const emitter: NodeJS.EventEmitter = process;
  let isSignalled = false;
  const onSignal = ours((signal: string): void => {
    isSignalled = true;
    if (emitter.listenerCount(signal) === 0) process.kill(process.pid, signal);
  });
  // A signal without a listener ends the process at once, and that is to stay so.
  const watch = (signal: string, listener: unknown): void => {
    if (!SIGNALS.includes(signal) || listener === onSignal) return;
    if (!emitter.listeners(signal).includes(onSignal))
      emitter.prependOnceListener(signal, onSignal);
  };
  const end = (code = 0): void => {
    emitter.off("newListener", watch).off("exit", end);
    for (const signal of SIGNALS) emitter.off(signal, onSignal);
    // `node --watch` starts a crashed program again when its file is saved.
    const isCrash = code !== 0 && process.env["WATCH_REPORT_DEPENDENCIES"] !== undefined;
    if (isSignalled || isCrash) return;
    try {
      writeFileSync(path, THIS_RUN);
    } catch {
      // The folder was deleted, and the sessions with it.
    }
  };
  for (const signal of SIGNALS) if (emitter.listenerCount(signal) > 0) watch(signal, undefined);
  emitter.on("newListener", watch).on("exit", end);
  return end;
}
