/** Programs of this folder as processes that answer messages. */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { nextMessage } from "@session-mesh/rig";

/** It ends when its parent disconnects. */
export class Child {
  readonly #process: ChildProcess;

  constructor(script: string, args: readonly string[], nodeFlags: readonly string[] = []) {
    const execArgv = [...process.execArgv, ...nodeFlags];
    this.#process = fork(new URL(`./${script}.ts`, import.meta.url), args, { execArgv });
  }

  get pid(): number {
    return this.#process.pid as number;
  }

  /** Its next message. Rejects if it ends first. */
  said<T>(): Promise<T> {
    return nextMessage(this.#process);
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
