/** A node without a disk waits for the process that replaces it, if no other has its sessions. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Millis } from "@session-mesh/core";
import { logLine } from "../messages/log-lines.js";
import type { Mesh } from "../node/mesh.js";

const POLL_MS: Millis = 50;

/** Whether a linked peer has not begun to drain. */
export function hasLivePeers(mesh: Mesh): boolean {
  if (!mesh.isAlive) return false;
  return mesh.health().members.some(({ isSelf, isLinked, state, isDraining }) => {
    return !isSelf && isLinked && state === "alive" && !isDraining;
  });
}

/** The waits of one shutdown. Each lasts while its `leftMs` is positive. */
export class Successor {
  readonly #mesh: Mesh;
  readonly #say: (line: string) => void;
  #hasWaited = false;

  constructor(mesh: Mesh, say: (line: string) => void) {
    this.#mesh = mesh;
    this.#say = say;
  }

  get isNeeded(): boolean {
    const { hot, cold } = this.#mesh.health().sessions;
    return this.#mesh.isAlive && hot + cold > 0 && !hasLivePeers(this.#mesh);
  }

  async awaitLink(leftMs: () => Millis): Promise<void> {
    while (this.isNeeded && leftMs() > 0) {
      if (!this.#hasWaited) this.#say(logLine("SM_AWAITING_SUCCESSOR", {}));
      this.#hasWaited = true;
      await sleep(POLL_MS);
    }
  }

  /** Nodes that stop together take each other for live until they drain. */
  async drainUntilCopied(leftMs: () => Millis): Promise<void> {
    while (leftMs() > 0) {
      // `close` drains again, and reports a failure.
      const outcome = await this.#mesh.drain({ deadlineMs: leftMs() }).catch(() => undefined);
      if (!outcome?.soleHeldCount) return;
      await sleep(POLL_MS);
      await this.awaitLink(leftMs);
    }
  }
}
