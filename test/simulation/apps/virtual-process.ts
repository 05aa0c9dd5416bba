/**
 * Lets code with promises run in virtual time. Promises settle in a fixed order, so a run stays a
 * function of its seed if they all settle before the next event, and if clocks and randomness come
 * from the simulator.
 */
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import type { Millis, Prng } from "@session-mesh/core";
import type { NodeRun, Simulator } from "@session-mesh/sim";

const realSetImmediate = setImmediate;

/** Replaces the clocks and the randomness of this thread until it is disposed of. */
export class VirtualProcesses implements Disposable {
  readonly #simulator: Simulator;
  readonly #restorers: (() => void)[] = [];
  /** The node whose code runs now. One event reaches one node. */
  #current: NodeRun | undefined;
  #hasEntered = false;

  constructor(simulator: Simulator) {
    this.#simulator = simulator;
    const random = simulator.fork();
    this.#replace(Date, "now", () => this.#run.wallMs());
    this.#replace(performance, "now", () => this.#run.elapsedMs());
    this.#replace(globalThis, "setImmediate", (action: () => void) => {
      this.after(this.#run, 0, action);
    });
    this.#replace(crypto, "randomBytes", (length: number) => fill(Buffer.alloc(length), random));
    this.#replace(crypto, "randomFillSync", (bytes: Uint8Array) => fill(bytes, random));
    this.#replace(crypto, "randomInt", (max: number) => random.range(0, max));
    syncBuiltinESMExports();
  }

  /** What follows in this event is code of `run`. */
  enter(run: NodeRun): void {
    this.#current = run;
    this.#hasEntered = true;
  }

  /** Runs an action in a process after a delay, or when a pause is over. A crash cancels it. */
  after(run: NodeRun, delayMs: Millis, action: () => void): void {
    this.#simulator.after(delayMs, () => {
      run.whenRunning(() => {
        this.enter(run);
        action();
      });
    });
  }

  /** Advances virtual time. `afterEvent` runs after each event, before its promises settle. */
  async runFor(durationMs: Millis, afterEvent: () => void): Promise<void> {
    const untilMs = this.#simulator.nowMs + durationMs;
    while (this.#simulator.step(untilMs)) {
      afterEvent();
      if (!this.#hasEntered) continue;
      await new Promise((resolve) => realSetImmediate(resolve));
      this.#hasEntered = false;
    }
  }

  [Symbol.dispose](): void {
    for (const restore of this.#restorers) restore();
    syncBuiltinESMExports();
  }

  get #run(): NodeRun {
    if (!this.#current) throw new Error("A clock was read outside of a simulated process.");
    return this.#current;
  }

  #replace(owner: object, name: string, replacement: unknown): void {
    const original: unknown = Reflect.get(owner, name);
    Reflect.set(owner, name, replacement);
    this.#restorers.push(() => Reflect.set(owner, name, original));
  }
}

function fill<Bytes extends Uint8Array>(bytes: Bytes, random: Prng): Bytes {
  for (let i = 0; i < bytes.length; i++) bytes[i] = random.uint32();
  return bytes;
}
