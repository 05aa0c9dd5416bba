/** Changed facts that have not been sent yet, and the peers that already know them. */
import type { LinkId, NodeId } from "../ids.js";
import type { MemberFact } from "../messages.js";
import { isSame } from "./facts.js";

interface Untold {
  readonly fact: MemberFact;
  /** One bit for each link whose peer knows the fact, 32 to a number. */
  readonly knownBy: number[];
}

export class UntoldFacts {
  readonly #untold = new Map<NodeId, Untold>();
  /** The bit of each link. Reset whenever all facts have been sent. */
  #bits = new Map<LinkId, number>();

  put(fact: MemberFact): void {
    this.#untold.set(fact.node, { fact, knownBy: [] });
  }

  /** Records that the peer on `link` knows these facts, because it sent them. */
  heard(link: LinkId, facts: readonly MemberFact[]): void {
    if (this.#untold.size === 0) return;
    const bit = this.#bitOf(link);
    for (const fact of facts) {
      const untold = this.#untold.get(fact.node);
      if (untold && isSame(untold.fact, fact)) mark(untold, bit);
    }
  }

  /** The peer on `link` knows all facts. */
  heardAll(link: LinkId): void {
    if (this.#untold.size === 0) return;
    const bit = this.#bitOf(link);
    for (const untold of this.#untold.values()) mark(untold, bit);
  }

  /** Removes and returns all facts, or the one about `node`. */
  take(node?: NodeId): News {
    const isAll = node === undefined;
    const taken = isAll ? [...this.#untold.values()] : [this.#untold.get(node)];
    const news = new News(
      // `gone` is this node's own verdict, and is never sent.
      taken.filter((each) => each !== undefined && each.fact.state !== "gone") as Untold[],
      this.#bits,
    );
    if (isAll) this.#untold.clear();
    else this.#untold.delete(node);
    if (this.#untold.size === 0) this.#bits = new Map();
    return news;
  }

  #bitOf(link: LinkId): number {
    const bit = this.#bits.get(link) ?? this.#bits.size;
    this.#bits.set(link, bit);
    return bit;
  }
}

export class News {
  readonly facts: readonly MemberFact[];
  readonly #untold: readonly Untold[];
  readonly #bits: ReadonlyMap<LinkId, number>;

  constructor(untold: readonly Untold[], bits: ReadonlyMap<LinkId, number>) {
    this.#untold = untold;
    this.#bits = bits;
    this.facts = untold.map(({ fact }) => fact);
  }

  /** The facts that the peer on `link` may lack. Returns `facts` itself if it may lack all. */
  for(link: LinkId): readonly MemberFact[] {
    const bit = this.#bits.get(link);
    if (bit === undefined) return this.facts;
    const [word, mask] = [bit >>> 5, 1 << (bit & 31)];
    const unknown = this.#untold.filter(({ knownBy }) => ((knownBy[word] ?? 0) & mask) === 0);
    return unknown.length === this.facts.length ? this.facts : unknown.map(({ fact }) => fact);
  }
}

function mark({ knownBy }: Untold, bit: number): void {
  const word = bit >>> 5;
  while (knownBy.length <= word) knownBy.push(0);
  knownBy[word] = (knownBy[word] as number) | (1 << (bit & 31));
}
