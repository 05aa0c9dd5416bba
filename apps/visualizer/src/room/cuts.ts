/** The cuts in a room. Each node announces its own, and a path is cut if either end has cut it. */
import type { TraceEvent } from "@session-mesh/sim";

/** What a node has decided. */
export interface Decision {
  /** The node is cut off from all others, including future ones. */
  readonly isMuted: boolean;
  readonly cuts: readonly string[];
}

export class Paths {
  readonly #decisions = new Map<string, Decision>();
  #cut = new Set<string>();

  areCut(a: string, b: string): boolean {
    return this.#cuts(a, b) || this.#cuts(b, a);
  }

  /** Applies a node's decision, or its departure if undefined. Returns the paths that changed. */
  decide(node: string, decision: Decision | undefined): TraceEvent[] {
    if (decision) this.#decisions.set(node, decision);
    else this.#decisions.delete(node);
    const nodes = [...this.#decisions.keys()];
    const cut = new Set<string>();
    const told: TraceEvent[] = [];
    for (const from of nodes) {
      for (const to of nodes) {
        if (from === to || !this.areCut(from, to)) continue;
        const path = `${from} ${to}`;
        cut.add(path);
        if (!this.#cut.has(path)) told.push({ type: "path-cut", from, to });
      }
    }
    for (const path of this.#cut) {
      const [from = "", to = ""] = path.split(" ");
      if (!cut.has(path)) told.push({ type: "path-mended", from, to });
    }
    this.#cut = cut;
    return told;
  }

  #cuts(by: string, other: string): boolean {
    const decision = this.#decisions.get(by);
    return decision !== undefined && (decision.isMuted || decision.cuts.includes(other));
  }
}
