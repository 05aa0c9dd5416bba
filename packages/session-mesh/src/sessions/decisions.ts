/** Runs exclusive commands, such as locks. All commands for a key run on one node, its owner. */
import type { DecisionOutcome, SessionId } from "@session-mesh/core";
import type { SystemRuntime } from "../runtime/system-runtime.js";

const NO_ANSWER = new Uint8Array(0);

/** Runs a command on this node, and resolves with its answer. It must not reject. */
type Decide = (command: Uint8Array) => Promise<Uint8Array>;

export class Decisions {
  readonly #runtime: SystemRuntime;
  readonly #running = new Set<Promise<void>>();
  #decide: Decide | undefined;

  constructor(runtime: SystemRuntime) {
    this.#runtime = runtime;
  }

  /** Takes this node's share of the keys. */
  offer(decide: Decide): void {
    this.#decide = decide;
    this.#runtime.feed((replica) => replica.offerToDecide("offered"));
  }

  /** Leaves the keys to others. Resolves when the commands that peers have sent so far are done. */
  async withdraw(): Promise<void> {
    this.#runtime.feed((replica) => replica.offerToDecide("withdrawn"));
    await Promise.all(this.#running);
  }

  /** If this node may decide `key` at once, returns the function to call after the writes. */
  begin(key: SessionId): (() => void) | undefined {
    const id = this.#runtime.run((replica) => replica.beginDecision(key));
    return id === undefined ? undefined : () => this.#finish(id, NO_ANSWER);
  }

  /**
   * Passes a command to the owner of `key`, which runs it at most once. An optional one gives up
   * sooner.
   */
  request(key: SessionId, command: Uint8Array, isOptional = false): Promise<DecisionOutcome> {
    return this.#runtime.ask<DecisionOutcome>("decision", (replica, ticket) => {
      replica.requestDecision(ticket, key, command, isOptional);
    });
  }

  /** Called by the replica. The command runs after the replica's other outputs. */
  run(id: number, command: Uint8Array): void {
    const running: Promise<void> = Promise.resolve(command)
      .then(this.#decide)
      .then((answer) => {
        this.#running.delete(running);
        this.#finish(id, answer);
      });
    this.#running.add(running);
  }

  #finish(id: number, answer: Uint8Array): void {
    this.#runtime.feed((replica) => replica.finishDecision(id, answer));
  }
}
