/**
 * Matches the elements of a saved list to those that the request read, so that the diff can tell
 * edits and moves from insertions and removals.
 *
 * 1. Objects are matched by identity, wherever they are now.
 * 2. Between those that kept their order, equal values are matched by longest common subsequence.
 * 3. Remaining objects between the same neighbours are paired, and count as assigned.
 *
 * Everything else is inserted or removed. For example, `["a", "b", "c"]` saved as `["a", "c", "d"]`
 * removes "b" and inserts "d", so it does not undo a concurrent removal of "c".
 */
import type { Content } from "./values.js";
import {
  type Base,
  canonicalContent,
  canonicalView,
  equalsView,
  hashOfContent,
  hashOfView,
  type View,
} from "./view.js";

/**
 * The largest table (old length × new length) for the exact longest common subsequence. Larger
 * lists use a cheaper approximation.
 */
const LCS_CELLS_MAX = 65_536;

/** Whether `content` can update the element `view` in place: both objects, both lists, or equal. */
function canUpdateInPlace(view: View, content: Content): boolean {
  if (content.kind === "object" || content.kind === "list") {
    if (view.shown === content.kind) return true;
  }
  return equalsView(view, content);
}

export function matchItems(
  views: readonly View[],
  items: readonly Content[],
  identities: Base["identities"],
): Matching {
  const matching = new Matching(views, items);
  matching.matchIdentities(identities);
  matching.matchBetweenAnchors();
  return matching;
}

export class Matching {
  /** For each element, its index in the list that was read, or -1 if it is new. */
  readonly indexes: number[];
  /** For each element, whether it keeps its position, as opposed to being moved or inserted. */
  readonly isKept: boolean[];
  /** Whether any element is one that was read, or equal to one. */
  keepsElements = false;
  readonly #views: readonly View[];
  readonly #items: readonly Content[];
  readonly #isUsed: boolean[];

  constructor(views: readonly View[], items: readonly Content[]) {
    this.#views = views;
    this.#items = items;
    this.indexes = items.map(() => -1);
    this.isKept = items.map(() => false);
    this.#isUsed = views.map(() => false);
  }

  matchIdentities(identities: Base["identities"]): void {
    if (identities.size === 0) return;
    // Match by key, because an element gets a new view whenever it is written.
    const indexOf = new Map(this.#views.map(({ key }, i) => [key, i]));
    this.#items.forEach((item, j) => {
      const view = "source" in item ? identities.get(item.source) : undefined;
      const i = view && indexOf.get(view.key);
      if (view === undefined || i === undefined || this.#isUsed[i] || !canUpdateInPlace(view, item))
        return;
      this.indexes[j] = i;
      this.#isUsed[i] = this.keepsElements = true;
    });
    for (const j of longestIncreasingSubsequence(this.indexes)) this.isKept[j] = true;
  }

  matchBetweenAnchors(): void {
    let fromView = 0;
    let fromItem = 0;
    for (let j = 0; j <= this.#items.length; j++) {
      if (j < this.#items.length && !this.isKept[j]) continue;
      const toView = this.indexes[j] ?? this.#views.length;
      this.#matchStretch([fromView, toView], [fromItem, j]);
      fromView = toView + 1;
      fromItem = j + 1;
    }
  }

  #matchStretch(
    [fromView, toView]: readonly [number, number],
    [fromItem, toItem]: readonly [number, number],
  ): void {
    const viewIndexes = indexesWhere(fromView, toView, (i) => !this.#isUsed[i]);
    const itemIndexes = indexesWhere(fromItem, toItem, (j) => this.indexes[j] === -1);
    const pairs = this.#equalPairs(viewIndexes, itemIndexes);
    if (pairs.length > 0) this.keepsElements = true;
    let v = 0;
    let t = 0;
    for (const [pairView, pairItem] of [...pairs, [viewIndexes.length, itemIndexes.length]]) {
      this.#pairObjects(viewIndexes.slice(v, pairView), itemIndexes.slice(t, pairItem));
      if (pairView < viewIndexes.length) {
        this.#keep(viewIndexes[pairView] as number, itemIndexes[pairItem] as number);
      }
      v = pairView + 1;
      t = pairItem + 1;
    }
  }

  #equalPairs(viewIndexes: readonly number[], itemIndexes: readonly number[]): Pair[] {
    const isEqual = (v: number, t: number): boolean =>
      equalsView(
        this.#views[viewIndexes[v] as number] as View,
        this.#items[itemIndexes[t] as number] as Content,
      );
    const shorter = Math.min(viewIndexes.length, itemIndexes.length);
    let prefix = 0;
    while (prefix < shorter && isEqual(prefix, prefix)) prefix++;
    let suffix = 0;
    const [lastView, lastItem] = [viewIndexes.length - 1, itemIndexes.length - 1];
    while (suffix < shorter - prefix && isEqual(lastView - suffix, lastItem - suffix)) suffix++;
    const pairs: Pair[] = [];
    for (let i = 0; i < prefix; i++) pairs.push([i, i]);
    const views = viewIndexes.slice(prefix, viewIndexes.length - suffix);
    const items = itemIndexes.slice(prefix, itemIndexes.length - suffix);
    const middle = commonSubsequence(
      views.map((i) => this.#views[i] as View),
      items.map((j) => this.#items[j] as Content),
    );
    for (const [v, t] of middle) pairs.push([v + prefix, t + prefix]);
    for (let i = suffix - 1; i >= 0; i--) pairs.push([lastView - i, lastItem - i]);
    return pairs;
  }

  #pairObjects(viewIndexes: readonly number[], itemIndexes: readonly number[]): void {
    const views = viewIndexes.filter((i) => this.#views[i]?.shown === "object");
    const items = itemIndexes.filter((j) => this.#items[j]?.kind === "object");
    for (let i = 0; i < Math.min(views.length, items.length); i++) {
      this.#keep(views[i] as number, items[i] as number);
    }
  }

  #keep(view: number, item: number): void {
    const isSame = canUpdateInPlace(this.#views[view] as View, this.#items[item] as Content);
    if (!isSame) return;
    this.indexes[item] = view;
    this.isKept[item] = true;
    this.#isUsed[view] = true;
  }
}

type Pair = readonly [view: number, item: number];

function indexesWhere(from: number, to: number, isWanted: (index: number) => boolean): number[] {
  const indexes: number[] = [];
  for (let i = from; i < to; i++) if (isWanted(i)) indexes.push(i);
  return indexes;
}

/** The indexes of a longest strictly ascending subsequence. Values of -1 are skipped. */
function longestIncreasingSubsequence(values: readonly number[]): number[] {
  const tails: number[] = [];
  const before: number[] = [];
  values.forEach((value, j) => {
    if (value < 0) return;
    let low = 0;
    let high = tails.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((values[tails[middle] as number] as number) < value) low = middle + 1;
      else high = middle;
    }
    before[j] = low > 0 ? (tails[low - 1] as number) : -1;
    tails[low] = j;
  });
  const subsequence: number[] = [];
  for (let j = tails.at(-1) ?? -1; j >= 0; j = before[j] as number) subsequence.push(j);
  return subsequence.reverse();
}

function commonSubsequence(views: readonly View[], items: readonly Content[]): Pair[] {
  if (views.length === 0 || items.length === 0) return [];
  // Compare cheap hashes first: in a replaced list, most elements have no match (bench: list).
  const [viewHashes, itemHashes] = [views.map(hashOfView), items.map(hashOfContent)];
  const ofViews = new Set(viewHashes);
  const shared = new Set(itemHashes.filter((hash) => ofViews.has(hash)));
  if (shared.size === 0) return [];
  // Elements without a matching hash get the placeholders "" and " ", which match nothing.
  return subsequenceOfTexts(
    views.map((view, i) => (shared.has(viewHashes[i] as number) ? canonicalView(view) : "")),
    items.map((item, j) => (shared.has(itemHashes[j] as number) ? canonicalContent(item) : " ")),
  );
}

function subsequenceOfTexts(a: readonly string[], b: readonly string[]): Pair[] {
  if (a.length * b.length > LCS_CELLS_MAX) return firstFitSubsequence(a, b);
  const width = b.length + 1;
  const lengths = new Uint32Array((a.length + 1) * width);
  const at = (i: number, j: number): number => lengths[i * width + j] as number;
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      const isEqual = a[i] === b[j];
      lengths[i * width + j] = isEqual
        ? at(i + 1, j + 1) + 1
        : Math.max(at(i + 1, j), at(i, j + 1));
    }
  }
  const pairs: Pair[] = [];
  for (let i = 0, j = 0; i < a.length && j < b.length;) {
    if (a[i] === b[j]) pairs.push([i++, j++]);
    else if (at(i + 1, j) >= at(i, j + 1)) i++;
    else j++;
  }
  return pairs;
}

/** Pairs each text of `b` with the first unused equal one of `a`. Keeps the most pairs in order. */
function firstFitSubsequence(a: readonly string[], b: readonly string[]): Pair[] {
  const free = new Map<string, number[]>();
  for (let i = a.length - 1; i >= 0; i--) {
    const text = a[i] as string;
    const indexes = free.get(text);
    if (indexes) indexes.push(i);
    else free.set(text, [i]);
  }
  const fits = b.map((text) => free.get(text)?.pop() ?? -1);
  return longestIncreasingSubsequence(fits).map((j) => [fits[j] as number, j]);
}
