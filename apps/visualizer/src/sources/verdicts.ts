/** Asks one node at a time for its verdict on the whole cluster. */
import type { Millis } from "@session-mesh/core";
import type { Verdict } from "../model/health.js";
import { type Access, ask, Refused } from "./event-stream.js";
import type { WatchedNode } from "./watched-node.js";

/** The node waits for its peers first. */
const VERDICT_MS: Millis = 6_000;

export class Verdicts {
  /** Earlier versions have no verdict. */
  readonly #olderWriters = new WeakMap<WatchedNode, number | undefined>();
  #latest: { readonly from: WatchedNode; readonly verdict: Verdict } | undefined;
  #isAsking = false;

  /** A verdict counts only while its node answers. */
  of(nodes: readonly WatchedNode[]): Verdict | "none" | undefined {
    const answering = nodes.filter(isAnswering);
    if (this.#latest && answering.includes(this.#latest.from)) return this.#latest.verdict;
    return answering.length > 0 && answering.every((node) => this.#isOlder(node))
      ? "none"
      : undefined;
  }

  async refresh(nodes: readonly WatchedNode[], { token, signal }: Access): Promise<void> {
    const from = nodes.find((node) => isAnswering(node) && !this.#isOlder(node));
    if (!from || this.#isAsking) return;
    this.#isAsking = true;
    const { writer } = from;
    try {
      const access = { token, signal: AbortSignal.any([signal, AbortSignal.timeout(VERDICT_MS)]) };
      const verdict = (await (await ask(new URL("verdict", from.admin), access)).json()) as Verdict;
      // Mounted in an app, an older node leaves this path to the app, which may answer anything.
      if (Array.isArray(verdict?.table)) this.#latest = { from, verdict };
      else this.#olderWriters.set(from, writer);
    } catch (error) {
      this.#latest = undefined;
      const isOlder =
        error instanceof SyntaxError || (error instanceof Refused && error.status === 404);
      if (isOlder) this.#olderWriters.set(from, writer);
    } finally {
      this.#isAsking = false;
    }
  }

  #isOlder(node: WatchedNode): boolean {
    return this.#olderWriters.has(node) && this.#olderWriters.get(node) === node.writer;
  }
}

function isAnswering({ status, observation }: WatchedNode): boolean {
  return status !== undefined && observation.failure === undefined;
}
