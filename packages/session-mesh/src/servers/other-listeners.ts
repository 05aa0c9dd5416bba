/**
 * The signal listeners of the framework and of the app. Next, SvelteKit and NestJS close their
 * server as soon as they hear a signal, and most then end the process. So they hear it only after
 * the readiness delay, and their end of the process waits for the drain.
 */
import type { Millis } from "@session-mesh/core";
import { StartedWork } from "./started-work.js";

/** Marks our listeners for every copy of this package in the process. */
const OURS = Symbol.for("session-mesh.signal-listener");

/** Marks the wrapper that replaces another listener. */
const GATE = Symbol.for("session-mesh.signal-gate");

/** Programs that end because of a signal exit with this number plus the signal's. */
const SIGNAL_EXIT_BASE = 128;

const POLL_MS: Millis = 25;

type Listener = ((...args: unknown[]) => unknown) & { listener?: Listener };

/** Marks a signal listener that is never held back. */
export function ours<T extends object>(listener: T): T {
  return Object.assign(listener, { [OURS]: true });
}

/** Holds signals back from the other listeners, for the signals that we listen to. */
export class OtherListeners {
  /** The failure with which a listener wanted to exit, or 0. */
  exitCode = 0;
  readonly #signals: readonly string[];
  readonly #process: NodeJS.EventEmitter = process;
  #held: (() => unknown)[] | undefined;
  /** Resolves when the signalled listeners want the process to end. */
  #ended: Promise<void> | undefined;
  #hasEnded = false;
  readonly #work = new StartedWork();
  #restore = (): void => {};

  constructor(signals: readonly string[]) {
    this.#signals = signals;
    for (const signal of signals) this.#gate(signal);
    this.#process.on("newListener", this.#onNewListener);
  }

  /** Holds the signal back. Call it from the first listener. */
  hold(): void {
    this.#held = [];
  }

  /**
   * Passes the held signal to the other listeners. Resolves when their promises have settled, or
   * they exit.
   */
  async passOn(onError: (error: unknown) => void): Promise<void> {
    const held = this.#held?.splice(0) ?? [];
    if (held.length === 0) return;
    this.#ended = new Promise<void>((resolve) => this.#deferExit(resolve)).then(() => {
      this.#hasEnded = true;
    });
    const running = held
      .map(async (call) => this.#work.run(call))
      .map((result) => result.catch(onError));
    await Promise.race([Promise.all(running), this.#ended]);
  }

  /** Whether signalled listeners have work left, and have not asked to end the process. */
  get isWorking(): boolean {
    return !this.#hasEnded && this.#work.isPending;
  }

  /**
   * Whether a signalled listener may be in a delay of its own, as Terminus is while the app's health
   * route answers 503. Other work does not count, because it may close what requests need.
   */
  get isDelaying(): boolean {
    return this.isWorking && this.#work.hasTimer;
  }

  /**
   * Waits until signalled listeners end the process, or it has nothing left to do. After `graceMs`,
   * it waits only for work that they began. Returns false if some is left after `deadlineMs`.
   */
  async awaitWork(graceMs: Millis, deadlineMs: Millis): Promise<boolean> {
    if (!this.#ended) return true;
    const startedAtMs = performance.now();
    let timer: NodeJS.Timeout | undefined;
    const waited = new Promise<boolean>((resolve) => {
      process.once("beforeExit", () => resolve(true));
      timer = setInterval(() => {
        const waitedMs = performance.now() - startedAtMs;
        const { isPending } = this.#work;
        if (waitedMs >= deadlineMs || (waitedMs >= graceMs && !isPending)) resolve(!isPending);
      }, POLL_MS).unref();
    });
    const isFinished = await Promise.race([this.#ended.then(() => true), waited]);
    clearInterval(timer);
    return isFinished;
  }

  /** Stops holding back signals and the end of the process. */
  close(): void {
    this.#held = undefined;
    this.#process.off("newListener", this.#onNewListener);
    this.#restore();
    this.#work.stop();
  }

  /** The event comes before the listener is added. */
  readonly #onNewListener = (name: string): void => {
    if (this.#signals.includes(name)) queueMicrotask(() => this.#gate(name));
  };

  #gate(signal: string): void {
    for (const raw of this.#process.rawListeners(signal) as Listener[]) {
      const listener = raw.listener ?? raw;
      if (OURS in listener || GATE in raw) continue;
      const gate = (...args: unknown[]): void => {
        const call = (): unknown => raw.apply(process, args);
        if (raw !== listener) this.#process.off(signal, gate);
        if (this.#held) this.#held.push(call);
        else call();
      };
      // The wrapper has a `listener` property, as with `once`, so the owner's `process.off` still
      // finds it.
      this.#process.off(signal, raw);
      this.#process.on(signal, Object.assign(gate, { listener, [GATE]: true }));
    }
  }

  /** Calls `onExit` in place of `process.exit`, and of a signal that the process sends to itself. */
  #deferExit(onExit: () => void): void {
    const { exit, kill } = process;
    process.exit = ((code = 0) => {
      if (Number(code) < SIGNAL_EXIT_BASE) this.exitCode ||= Number(code);
      onExit();
    }) as typeof exit;
    process.kill = (pid, signal = "SIGTERM") => {
      if (pid !== process.pid || !this.#signals.includes(String(signal))) return kill(pid, signal);
      onExit();
      return true;
    };
    this.#restore = () => void Object.assign(process, { exit, kill });
  }
}
