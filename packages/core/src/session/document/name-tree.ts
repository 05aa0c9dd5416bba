/**
 * An immutable map that is sorted by name: a B-tree in which a change copies only the nodes on its
 * path. Nodes are split when they are full, and removed when they are empty.
 */

const WIDTH_MAX = 64;

/** An aggregate over all values, such as their size. Each tree node caches its subtree's result. */
export interface Summary<Value, Result> {
  of(name: string, value: Value): Result;
  join(a: Result, b: Result): Result;
}

/** The index of the first of the sorted `names` that is not before `name`. */
export function searchName(names: readonly string[], name: string): number {
  let low = 0;
  let high = names.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const other = names[middle] as string;
    if (other === name) return middle;
    if (other < name) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** A non-empty B-tree. Copies share cached aggregates, so they must all use the same `Summary`. */
export class NameTree<Value, Result> {
  /** The names of the values, or the first name in each child. */
  readonly #names: readonly string[];
  readonly #children: readonly (Value | NameTree<Value, Result>)[];
  readonly #isLeaf: boolean;
  #result: Result | undefined;

  private constructor(
    names: readonly string[],
    children: readonly (Value | NameTree<Value, Result>)[],
    isLeaf: boolean,
  ) {
    this.#names = names;
    this.#children = children;
    this.#isLeaf = isLeaf;
  }

  /** `names` must be sorted, and not empty. */
  static of<Value, Result>(
    names: readonly string[],
    values: readonly Value[],
  ): NameTree<Value, Result> {
    return NameTree.#rootOf(NameTree.#nodesOf<Value, Result>(names, values, true)) as NameTree<
      Value,
      Result
    >;
  }

  get(name: string): Value | undefined {
    const at = searchName(this.#names, name);
    if (!this.#isLeaf) return this.#child(this.#childFor(name, at)).get(name);
    return this.#names[at] === name ? (this.#children[at] as Value) : undefined;
  }

  /** A copy with one value replaced, added or removed. Undefined if none is left. */
  with(name: string, value: Value | undefined): NameTree<Value, Result> | undefined {
    return NameTree.#rootOf(this.#with(name, value));
  }

  *entries(): Generator<[string, Value], undefined> {
    for (let at = 0; at < this.#names.length; at++) {
      if (this.#isLeaf) yield [this.#names[at] as string, this.#children[at] as Value];
      else yield* this.#child(at).entries();
    }
  }

  summarize(summary: Summary<Value, Result>): Result {
    return (this.#result ??= this.#names
      .map((name, at) =>
        this.#isLeaf
          ? summary.of(name, this.#children[at] as Value)
          : this.#child(at).summarize(summary),
      )
      .reduce(summary.join));
  }

  /** The nodes that replace this one: none, one or two. */
  #with(name: string, value: Value | undefined): NameTree<Value, Result>[] {
    let at = searchName(this.#names, name);
    let replacedCount = this.#names[at] === name ? 1 : 0;
    let children: (Value | NameTree<Value, Result>)[] = value === undefined ? [] : [value];
    let names = value === undefined ? [] : [name];
    if (!this.#isLeaf) {
      at = this.#childFor(name, at);
      const nodes = this.#child(at).#with(name, value);
      [replacedCount, children, names] = [1, nodes, nodes.map(NameTree.#firstNameOf)];
    }
    return NameTree.#nodesOf(
      this.#names.toSpliced(at, replacedCount, ...names),
      this.#children.toSpliced(at, replacedCount, ...children),
      this.#isLeaf,
    );
  }

  #childFor(name: string, at: number): number {
    return this.#names[at] === name ? at : Math.max(0, at - 1);
  }

  #child(at: number): NameTree<Value, Result> {
    return this.#children[at] as NameTree<Value, Result>;
  }

  static #firstNameOf<Value, Result>(node: NameTree<Value, Result>): string {
    return node.#names[0] as string;
  }

  /** Cuts one level into nodes of similar width. */
  static #nodesOf<Value, Result>(
    names: readonly string[],
    children: readonly (Value | NameTree<Value, Result>)[],
    isLeaf: boolean,
  ): NameTree<Value, Result>[] {
    const width = Math.ceil(names.length / Math.ceil(names.length / WIDTH_MAX));
    const nodes: NameTree<Value, Result>[] = [];
    for (let at = 0; at < names.length; at += width) {
      nodes.push(new NameTree(names.slice(at, at + width), children.slice(at, at + width), isLeaf));
    }
    return nodes;
  }

  static #rootOf<Value, Result>(
    nodes: NameTree<Value, Result>[],
  ): NameTree<Value, Result> | undefined {
    if (nodes.length <= 1) return nodes[0];
    const names = nodes.map(NameTree.#firstNameOf);
    return NameTree.#rootOf(NameTree.#nodesOf<Value, Result>(names, nodes, false));
  }
}
