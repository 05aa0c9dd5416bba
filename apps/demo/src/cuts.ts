/** The cuts between app servers, by their names. */
import type { Network } from "@session-mesh/rig";

/** Called when a link is cut or restored. */
type Listener = (a: string, b: string, isCut: boolean) => void;

export class Cuts {
  readonly #network: Network;
  readonly #slots: readonly { readonly name: string }[];
  readonly #listeners: Listener[] = [];

  /** `slots` are in the order of the network's nodes, and may grow. */
  constructor(network: Network, slots: readonly { readonly name: string }[]) {
    this.#network = network;
    this.#slots = slots;
  }

  isCut(a: string, b: string): boolean {
    return !this.#network.isWhole(this.#indexOf(a), this.#indexOf(b));
  }

  /** The pairs that are cut, each once. */
  get all(): readonly (readonly [string, string])[] {
    return this.#pairs.filter(([a, b]) => this.isCut(a, b));
  }

  /** Closes and blocks the links between two nodes, or allows them again. */
  set(a: string, b: string, isCut: boolean): void {
    if (a === b || this.isCut(a, b) === isCut) return;
    const [one, other] = [this.#indexOf(a), this.#indexOf(b)];
    if (isCut) void this.#network.cut([one], [other], { kind: "reset", isOneWay: false });
    else void this.#network.mend(one, other);
    for (const listener of this.#listeners) listener(a, b, isCut);
  }

  /** Cuts the links between groups, and restores those within each group. */
  part(groups: readonly (readonly string[])[]): void {
    const sideOf = new Map(groups.flatMap((group) => group.map((name) => [name, group] as const)));
    for (const [a, b] of this.#pairs) this.set(a, b, sideOf.get(a) !== sideOf.get(b));
  }

  heal(): void {
    this.part([]);
  }

  listen(listener: Listener): void {
    this.#listeners.push(listener);
  }

  get #pairs(): (readonly [string, string])[] {
    const names = this.#slots.map(({ name }) => name);
    return names.flatMap((a) => names.filter((b) => a < b).map((b) => [a, b] as const));
  }

  #indexOf(node: string): number {
    return this.#slots.findIndex(({ name }) => name === node);
  }
}
