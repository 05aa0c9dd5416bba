/**
 * Which app servers cannot reach one another at the moment, held by the gates before their meshes.
 */
import type { MeshGate } from "./mesh-gate.js";

/** A server and its gate, as far as a cut concerns them. */
interface Gated {
  readonly name: string;
  readonly gate: MeshGate | undefined;
}

/** Hears of a cut, or that it is over. */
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

  /** Ends the links between two, and refuses new ones; or lets them link again. */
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

  /** Cuts each group off from all others, and mends what is within. */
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

  /** Returns what ends the listening. */
  listen(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
