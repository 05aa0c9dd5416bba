/** Asks one node at a time for its verdict on the whole cluster. */
import type { Millis } from "@session-mesh/core";
import type { Verdict } from "../model/health.js";
import { type Access, ask } from "./event-stream.js";
import type { WatchedNode } from "./watched-node.js";

/** The node waits for its peers first. */
const VERDICT_MS: Millis = 6_000;

export class Verdicts {
  #latest: { readonly from: WatchedNode; readonly verdict: Verdict } | undefined;
  #isAsking = false;

  /** A verdict counts only while its node answers. */
  of(nodes: readonly WatchedNode[]): Verdict | undefined {
    const latest = this.#latest;
    return latest && nodes.filter(isAnswering).includes(latest.from) ? latest.verdict : undefined;
  }

  async refresh(nodes: readonly WatchedNode[], { token, signal }: Access): Promise<void> {
    const from = nodes.find(isAnswering);
    if (!from || this.#isAsking) return;
    this.#isAsking = true;
    try {
      const access = { token, signal: AbortSignal.any([signal, AbortSignal.timeout(VERDICT_MS)]) };
      const verdict = (await (await ask(new URL("verdict", from.admin), access)).json()) as Verdict;
      this.#latest = Array.isArray(verdict?.table) ? { from, verdict } : undefined;
    } catch {
      this.#latest = undefined;
    } finally {
      this.#isAsking = false;
    }
  }
}

function isAnswering({ status, observation }: WatchedNode): boolean {
  return status !== undefined && observation.failure === undefined;
}
