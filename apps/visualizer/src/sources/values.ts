/** The values that the page has seen, by their fingerprints. They hold at any moment of a run. */
import type { Copy, SessionViewModel } from "../model/view-model.js";
import type { CopyLook } from "./source.js";

/** How many values are remembered; the one that was used longest ago goes first. */
const VALUES_MAX = 500;

export class Values {
  readonly #seen = new Map<string, CopyLook>();

  remember(session: SessionViewModel, looked: readonly CopyLook[]): void {
    for (const copy of looked) {
      // The source may be ahead of the view model.
      const fingerprint = copy.fingerprint ?? session.copies.get(copy.node);
      if (fingerprint && copy.status === "found") this.#keep(`${session.id} ${fingerprint}`, copy);
    }
  }

  /** The copy with a fingerprint, as a node's own. */
  of(id: string, node: string, copy: Copy): CopyLook {
    if (copy === undefined) return { node, status: "absent" };
    if (copy === "destroyed") return { node, status: "destroyed" };
    const key = `${id} ${copy}`;
    const seen = this.#seen.get(key);
    if (seen) this.#keep(key, seen);
    return { status: "unseen", ...seen, node };
  }

  copiesOf({ id, copies }: SessionViewModel): CopyLook[] {
    return [...copies].map(([node, copy]) => this.of(id, node, copy));
  }

  /** Whether the values of these nodes' copies were seen. */
  hasAll({ id, copies }: SessionViewModel, nodes: readonly string[]): boolean {
    return nodes.every((node) => this.of(id, node, copies.get(node)).status !== "unseen");
  }

  #keep(key: string, copy: CopyLook): void {
    this.#seen.delete(key);
    this.#seen.set(key, copy);
    const [oldest = ""] = this.#seen.keys();
    if (this.#seen.size > VALUES_MAX) this.#seen.delete(oldest);
  }
}
