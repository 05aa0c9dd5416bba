/**
 * Who is kept apart from whom in a room. Each node decides for itself, and tells the others; a path is
 * cut where either end has cut it.
 */
import type { Happening } from "@session-mesh/sim";

/** What a node has decided. */
export interface Decision {
  /** It speaks to nobody, whoever comes. */
  readonly isMuted: boolean;
  readonly cuts: readonly string[];
}

export class Paths {
  readonly #decisions = new Map<string, Decision>();
  #cut = new Set<string>();

  areCut(a: string, b: string): boolean {
    return this.#cuts(a, b) || this.#cuts(b, a);
  }

  /** A node decided, or left where there is no decision. Returns what is cut and mended by that. */
  decide(node: string, decision: Decision | undefined): Happening[] {
    if (decision) this.#decisions.set(node, decision);
    else this.#decisions.delete(node);
    const nodes = [...this.#decisions.keys()];
    const cut = new Set<string>();
    const told: Happening[] = [];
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
