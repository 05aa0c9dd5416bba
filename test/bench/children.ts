/** Programs of this folder as processes that answer messages. */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";

/** It ends when its parent disconnects. */
export class Child {
  readonly #process: ChildProcess;

  constructor(script: string, ...args: readonly string[]) {
    this.#process = fork(fileURLToPath(new URL(`./${script}.ts`, import.meta.url)), args);
  }

  get pid(): number {
    return this.#process.pid as number;
  }

  /** Its next message. Rejects if it ends first. */
  said<T>(): Promise<T> {
    return new Promise((resolve, reject) => {
      const ended = (): void => reject(new Error(`${this.#process.spawnargs.join(" ")} has ended`));
      this.#process.once("exit", ended).once("message", (message) => {
        this.#process.off("exit", ended);
        resolve(message as T);
      });
    });
  }

  ask<T>(message: object | string | number): Promise<T> {
    this.#process.send(message);
    return this.said();
  }

  async stop(): Promise<void> {
    if (!this.#process.connected) return;
    const exit = once(this.#process, "exit");
    this.#process.disconnect();
    await exit;
  }
}
