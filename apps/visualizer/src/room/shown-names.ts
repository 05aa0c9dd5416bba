/** Display names for tabs. The random suffix is shown only if two names would be equal without it. */

export class ShownNames {
  /** Maps node names to display names, and back. */
  readonly #shown = new Map<string, string>();
  readonly #nodes = new Map<string, string>();

  /** A node's display name, which is stable until the node is forgotten. */
  of(node: string): string {
    const known = this.#shown.get(node);
    if (known !== undefined) return known;
    const short = shortOf(node);
    const shown = this.#nodes.has(short) ? node : short;
    this.#shown.set(node, shown);
    this.#nodes.set(shown, node);
    return shown;
  }

  forget(node: string): void {
    this.#nodes.delete(this.#shown.get(node) ?? "");
    this.#shown.delete(node);
  }

  /** The node with this display name. */
  nodeOf(shown: string): string {
    return this.#nodes.get(shown) ?? shown;
  }

  /** Copies a fact or an action with its node names translated. */
  renamed<T extends object>(told: T, rename: (name: string) => string): T {
    const names = Object.entries(told).filter(
      ([key, value]) => ENDS.has(key) && typeof value === "string" && value !== "-",
    );
    return {
      ...told,
      ...Object.fromEntries(names.map(([key, name]) => [key, rename(name as string)])),
    };
  }
}

/** The display name if it is unambiguous. This tab's node always uses it. */
export function shortOf(node: string): string {
  return node.split("-")[0] ?? node;
}

/** The fields of facts and actions that contain node names. */
const ENDS: ReadonlySet<string> = new Set(["node", "from", "to", "a", "b"]);
