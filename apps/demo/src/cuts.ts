/** Tracks which app servers are cut off from each other, and configures their gates. */
import type { MeshGate } from "./mesh-gate.js";

/** The parts of a slot that a cut needs. */
interface Gated {
  readonly name: string;
  readonly gate: MeshGate | undefined;
}

/** Called when a link is cut or restored. */
type Listener = (a: string, b: string, isCut: boolean) => void;

export class Cuts {
  readonly #slots: readonly Gated[];
  /** For each node, the nodes that it cannot reach. */
  readonly #cutOff = new Map<string, Set<string>>();
  readonly #listeners = new Set<Listener>();

  /** `slots` may grow. */
  constructor(slots: readonly Gated[]) {
    this.#slots = slots;
  }

  isCut(a: string, b: string): boolean {
    return this.#cutOff.get(a)?.has(b) === true;
  }

  /** The pairs that are cut, each once. */
  get all(): readonly (readonly [string, string])[] {
    return [...this.#cutOff].flatMap(([a, others]) =>
      [...others].filter((b) => a < b).map((b) => [a, b] as const),
    );
  }

  /** Closes and blocks the links between two nodes, or allows them again. */
  set(a: string, b: string, isCut: boolean): void {
    if (a === b || this.isCut(a, b) === isCut) return;
    for (const [name, other] of [
      [a, b],
      [b, a],
    ] as const) {
      const others = this.#cutOff.get(name) ?? new Set();
      if (isCut) others.add(other);
      else others.delete(other);
      this.#cutOff.set(name, others);
      this.apply(name);
    }
    for (const listener of this.#listeners) listener(a, b, isCut);
  }

  /** Cuts the links between groups, and restores those within each group. */
  part(groups: readonly (readonly string[])[]): void {
    const sideOf = new Map(groups.flatMap((group) => group.map((name) => [name, group] as const)));
    for (const { name: a } of this.#slots) {
      for (const { name: b } of this.#slots) {
        if (a < b) this.set(a, b, sideOf.get(a) !== sideOf.get(b));
      }
    }
  }

  heal(): void {
    for (const [a, b] of this.all) this.set(a, b, false);
  }

  /** Tells a gate which nodes to block. */
  apply(name: string): void {
    this.#slots.find((slot) => slot.name === name)?.gate?.cut(this.#cutOff.get(name) ?? new Set());
  }

  /** Returns a function that removes the listener. */
  listen(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
