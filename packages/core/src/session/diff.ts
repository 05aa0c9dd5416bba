/**
 * What a request did to a session: the difference between what it read and what it left.
 *
 * Assigning an object or list writes only the leaves that differ. A write also clears any other
 * kind of value that was hidden at its path (M12). A deletion clears only what the request had
 * read (M4).
 */
import { assert, errorMessage } from "../errors.js";
import type { WriterId } from "../ids.js";
import { fieldKey, positionBetween, positionsBetween, rankOf, ROOT_KEY, startKey } from "./keys.js";
import {
  type Content,
  contentOf,
  contentOfFields,
  type CounterIntents,
  DEPTH_MAX,
  type DiffLimits,
  type Leaf,
  sizeOfContent,
  sizeOfName,
  sizeOfScalar,
  UnsupportedValueError,
  wholeOfContent,
} from "./values.js";
import {
  type Base,
  canonicalContent,
  canonicalView,
  equalsView,
  Fields,
  isNestedUntouched,
  isPlainObject,
  isUntouchedField,
  scalarOf,
  sizeOfView,
  type Snapshot,
  type View,
} from "./view.js";

/** One change to one path. Element ids and counter totals are assigned when it is committed. */
export type Operation =
  /** Writes a leaf, or a marker and all that is beneath it. */
  | { readonly kind: "set"; readonly key: string; readonly content: Content }
  /** Deletes the entry at the path. A list element is removed for good, with all its parts. */
  | { readonly kind: "clear"; readonly key: string }
  /** Writes an entry again as it is, under a new stamp. */
  | { readonly kind: "repeat"; readonly key: string; readonly payload: unknown }
  /** Adds an element to the list at `key`. */
  | {
      readonly kind: "insert";
      readonly key: string;
      readonly position: string;
      readonly content: Content;
    }
  /** Gives the list element at `key` another position. */
  | {
      readonly kind: "move";
      readonly key: string;
      readonly position: string;
      readonly content: Leaf;
    }
  /** Sets the start value of the counter at `key`. */
  | { readonly kind: "start"; readonly key: string; readonly value: number }
  /** Adds to the counter at `key`. */
  | { readonly kind: "increment"; readonly key: string; readonly by: number }
  /** Cancels a writer's known totals in the counter at `key`. */
  | {
      readonly kind: "floor";
      readonly key: string;
      readonly writer: WriterId;
      readonly plus: number;
      readonly minus: number;
    };

/** What a request changed. */
export interface Difference {
  readonly operations: Operation[];
  /**
   * Copies of the attributes that were compared in depth. Undefined if the request at most replaced
   * primitive attributes, and left every nested object in its place.
   */
  readonly touched: Touched | undefined;
  /** Whether the value is larger than it was. */
  readonly isGrowth: boolean;
}

/**
 * Compares what was read with `value`. Throws {@link UnsupportedValueError} if the session cannot
 * hold the value or would grow too large.
 */
export function differenceOf(base: Base, value: unknown, limits: DiffLimits): Difference {
  const depthMax = limits.depthMax ?? DEPTH_MAX;
  assert(depthMax <= DEPTH_MAX, "depthMax is above what documents hold", depthMax);
  const overwrites = overwritesOf(base, value, limits);
  if (overwrites) return overwrites;
  const touched = touchedFields(base, value, limits);
  const views = base.root?.fields ?? Fields.EMPTY;
  const differ = new Differ(base.identities);
  differ.fields(ROOT_KEY, views, touched);
  const { operations } = differ;
  const isGrowth = operations.length > 0 && checkedSize(views, touched, limits) > views.bytes;
  return { operations, touched, isGrowth };
}

/** The operations that turn what was read into `value`. Throws like {@link differenceOf}. */
export function diff(base: Base, value: unknown, limits: DiffLimits): Operation[] {
  return differenceOf(base, value, limits).operations;
}

/** Unlike `Object.hasOwn`, this costs nothing inside a `for … in` that V8 has optimized. */
const { hasOwnProperty } = Object.prototype;

/**
 * The difference of the common request, which at most replaces primitive attributes with primitives.
 * Undefined for any other request.
 */
function overwritesOf(base: Base, value: unknown, limits: DiffLimits): Difference | undefined {
  if (!base.root || base.intents || !isPlainObject(value)) return undefined;
  const { fields } = base.root;
  if (!isNestedUntouched(base.identities, fields, value)) return undefined;
  const { names, primitives } = fields;
  const operations: Operation[] = [];
  let count = 0;
  let growth = 0;
  for (const name in value) {
    const at = names[count] === name ? count : fields.indexOf(name);
    if (at < 0 || !hasOwnProperty.call(value, name)) return undefined;
    count += 1;
    const before = primitives[at];
    const after = value[name];
    if (before === after || before === undefined) continue;
    const view = fields.views[at] as View;
    const hidesKinds = view.fields.size > 0 || view.items.length > 0 || view.counter !== undefined;
    if (hidesKinds || !isPrimitive(after)) return undefined;
    growth += sizeOfScalar(after) - sizeOfView(view);
    operations.push({ kind: "set", key: view.key, content: { kind: "scalar", value: after } });
  }
  const isRefused = growth > 0 && fields.bytes + growth > limits.bytesMax;
  if (count !== fields.size || isRefused) return undefined;
  return { operations, touched: undefined, isGrowth: growth > 0 };
}

/** Whether a value is stored as it is. Minus zero and numbers that are not finite are converted. */
function isPrimitive(value: unknown): value is string | number | boolean | null {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  return typeof value === "string" || typeof value === "boolean" || value === null;
}

/** The attributes that are new or may have changed, and the names of the deleted ones. */
interface Touched {
  readonly contents: ReadonlyMap<string, Content>;
  readonly deleted: readonly string[];
}

const UNTOUCHED: Touched = { contents: new Map(), deleted: [] };

/** Most requests change one attribute or none, so only the ones that differ are copied. */
function touchedFields({ root, intents }: Base, value: unknown, limits: DiffLimits): Touched {
  if (!root || !isPlainObject(value)) {
    const contents = contentOf(value, limits, intents).fields;
    return { contents, deleted: root?.fields.names.filter((name) => !contents.has(name)) ?? [] };
  }
  const { fields } = root;
  const sorted = fields.names;
  const names = Object.keys(value);
  const values = Object.values(value);
  const touched: string[] = [];
  // Attributes are handed out in sorted order, and mostly stay in it.
  for (let i = 0, at = -1; i < names.length; i++) {
    const name = names[i] as string;
    if (++at >= sorted.length || sorted[at] !== name) at = fields.indexOf(name);
    const isSame = at >= 0 && isUntouchedField(fields, at, values[i]);
    if (!isSame || intents?.parts?.has(name)) touched.push(name);
  }
  if (touched.length === 0 && names.length === fields.size) return UNTOUCHED;
  const contents = contentOfFields(value, touched, limits, intents);
  let keptCount = names.length - touched.length;
  for (const name of contents.keys()) if (fields.has(name)) keptCount += 1;
  if (keptCount === fields.size) return { contents, deleted: [] };
  const kept = new Set(names);
  for (const name of touched) if (!contents.has(name)) kept.delete(name);
  return { contents, deleted: fields.names.filter((name) => !kept.has(name)) };
}

/** The new size. Refuses a session that is over the limit and larger than it was (P14). */
function checkedSize(views: Fields, { contents, deleted }: Touched, limits: DiffLimits): number {
  let size = views.bytes;
  let largest = "";
  let largestGrowth = -1;
  for (const name of deleted) size -= sizeOfName(name) + sizeOfView(views.get(name) as View);
  for (const [name, content] of contents) {
    const before = views.get(name);
    const growth = sizeOfContent(content) - (before ? sizeOfView(before) : 0);
    size += before ? growth : growth + sizeOfName(name);
    if (growth <= largestGrowth) continue;
    largest = name;
    largestGrowth = growth;
  }
  if (size <= limits.bytesMax || size <= views.bytes) return size;
  const problem = errorMessage("SM_SESSION_TOO_LARGE", { size, limit: limits.bytesMax });
  throw new UnsupportedValueError([largest], problem, size);
}

/** Collects operations. A method that returns a boolean tells whether it found a change. */
class Differ {
  readonly operations: Operation[] = [];
  readonly #identities: Base["identities"];

  constructor(identities: Base["identities"]) {
    this.#identities = identities;
  }

  /** Compares all attributes of the object at `key`. */
  #object(key: string, views: Fields, contents: ReadonlyMap<string, Content>): boolean {
    const deleted = views.names.filter((name) => !contents.has(name));
    return this.fields(key, views, { contents, deleted });
  }

  /** Compares the touched attributes of the object at `key`. */
  fields(key: string, views: Fields, { contents, deleted }: Touched): boolean {
    let isChanged = deleted.length > 0;
    for (const name of deleted) this.#clear(views.get(name) as View);
    for (const [name, content] of contents) {
      const view = views.get(name);
      if (view) isChanged = this.#value(view, content) || isChanged;
      else {
        this.operations.push({ kind: "set", key: fieldKey(key, name), content });
        isChanged = true;
      }
    }
    return isChanged;
  }

  /** Compares a value that exists before and after. */
  #value(view: View, content: Content): boolean {
    if (content.kind === "counter") return this.#counter(view, content);
    if (view.shown === "counter" && content.kind === "scalar") {
      if (typeof content.value === "number") return this.#increment(view, content.value);
    }
    if (view.shown === content.kind && (content.kind === "object" || content.kind === "list")) {
      const isChanged =
        content.kind === "object"
          ? this.#object(view.key, view.fields, content.fields)
          : this.#list(view, content.items);
      if (isChanged) this.#passThrough(view, content.kind);
      return isChanged;
    }
    if (equalsView(view, content)) return false;
    const isWhole = view.shown === "atomic" && content.kind !== "scalar";
    const written = isWhole ? asAtomic(content) : content;
    this.#clearBeneath(view);
    this.operations.push({ kind: "set", key: view.key, content: written });
    return true;
  }

  /** A write inside an object or list clears the kinds that it hides, and restores its marker. */
  #passThrough(view: View, shown: "object" | "list"): void {
    if (shown !== "object") for (const field of view.fields.views) this.#clear(field);
    if (shown !== "list") for (const item of view.items) this.#clear(item);
    this.#clearCounter(view);
    // The content of a list element never changes its kind.
    if (view.own?.kind === shown || view.rank !== undefined) return;
    const content: Content =
      shown === "object"
        ? { kind: "object", fields: new Map(), source: view }
        : { kind: "list", items: [], source: view };
    this.operations.push({ kind: "set", key: view.key, content });
  }

  #counter(view: View, { total, resetTo }: Content & { kind: "counter" }): boolean {
    if (resetTo === undefined && view.shown === "counter") return this.#increment(view, total);
    const plain = view.shown === "scalar" && view.own?.kind === "scalar" ? view.own.value : 0;
    const was = typeof plain === "number" ? plain : 0;
    if (resetTo === undefined && view.shown === "scalar" && plain === total) return false;
    const start = resetTo ?? was;
    for (const field of view.fields.views) this.#clear(field);
    for (const item of view.items) this.#clear(item);
    this.#raiseFloors(view);
    if (view.own) this.operations.push({ kind: "clear", key: view.key });
    this.operations.push({ kind: "start", key: view.key, value: start });
    this.#add(view.key, total - start);
    return true;
  }

  #increment(view: View, total: number): boolean {
    const by = total - (view.counter?.value ?? 0);
    if (by === 0) return false;
    for (const field of view.fields.views) this.#clear(field);
    for (const item of view.items) this.#clear(item);
    if (view.own) this.operations.push({ kind: "clear", key: view.key });
    this.#add(view.key, by);
    return true;
  }

  #add(key: string, by: number): void {
    if (by !== 0) this.operations.push({ kind: "increment", key, by });
  }

  /** Deletes a value with everything that was seen or hidden beneath it. */
  #clear(view: View): void {
    if (view.own || view.rank !== undefined) this.operations.push({ kind: "clear", key: view.key });
    // Nothing survives beneath a removed list element.
    if (view.rank === undefined) this.#clearBeneath(view);
  }

  #clearBeneath(view: View): void {
    for (const field of view.fields.views) this.#clear(field);
    for (const item of view.items) this.#clear(item);
    this.#clearCounter(view);
  }

  #clearCounter(view: View): void {
    if (view.counter?.start) this.operations.push({ kind: "clear", key: startKey(view.key) });
    this.#raiseFloors(view);
  }

  #raiseFloors({ key, counter }: View): void {
    for (const cell of counter?.cells ?? []) this.operations.push({ kind: "floor", key, ...cell });
  }

  #list(view: View, items: readonly Content[]): boolean {
    const matching = matchItems(view.items, items, this.#identities);
    const matched = new Set(matching.indexes);
    let isChanged = false;
    view.items.forEach((item, i) => {
      if (matched.has(i)) return;
      this.#clear(item);
      isChanged = true;
    });
    isChanged = this.#arrange(view, items, matching) || isChanged;
    items.forEach((content, j) => {
      const item = view.items[matching.indexes[j] as number];
      if (item) isChanged = this.#element(item, content) || isChanged;
    });
    return isChanged;
  }

  /** Edits a list element in place. */
  #element(item: View, content: Content): boolean {
    if (equalsView(item, content)) return false;
    return this.#value(item, content);
  }

  /** Assigns a position to every element that is new or has moved. */
  #arrange(view: View, items: readonly Content[], { indexes, isKept }: Matching): boolean {
    let low: string | undefined;
    let run: number[] = [];
    let isChanged = false;
    for (let j = 0; j <= items.length; j++) {
      if (j < items.length && !isKept[j]) {
        run.push(j);
        continue;
      }
      const high = view.items[indexes[j] ?? -1]?.rank;
      if (run.length > 0) {
        this.#placeRun(view, items, { indexes, run, low, high });
        isChanged = true;
      }
      low = high;
      run = [];
    }
    return isChanged;
  }

  /** Adjacent new elements share a position, and their ids order them. */
  #placeRun(view: View, items: readonly Content[], { indexes, run, low, high }: Run): void {
    const isNew = (j: number | undefined): boolean => j !== undefined && indexes[j] === -1;
    const groupOf: number[] = [];
    let groups = 0;
    run.forEach((j, r) => {
      if (r > 0 && !(isNew(j) && isNew(run[r - 1]))) groups++;
      groupOf.push(groups);
    });
    const positions = positionsBetween(low, high, groups + 1);
    run.forEach((j, r) => {
      const position = positions[groupOf[r] as number] as string;
      const content = items[j] as Content;
      const item = view.items[indexes[j] as number];
      if (!item) this.#insert(view.key, position, content);
      else this.#move(item, position);
    });
  }

  #insert(key: string, position: string, content: Content): void {
    const was = "source" in content ? this.#identities.get(content.source) : undefined;
    const inserted = was?.shown === "atomic" ? asAtomic(content) : content;
    this.operations.push({ kind: "insert", key, position, content: inserted });
  }

  #move(item: View, position: string): void {
    const content = item.own ?? { kind: item.shown === "list" ? "list" : "object" };
    this.operations.push({ kind: "move", key: item.key, position, content });
  }
}

interface Run {
  readonly indexes: readonly number[];
  readonly run: readonly number[];
  readonly low: string | undefined;
  readonly high: string | undefined;
}

/** An atomic value stays atomic, however it was changed. */
function asAtomic(content: Content): Content {
  return content.kind === "atomic" ? content : { kind: "atomic", whole: wholeOfContent(content) };
}

// Counters
//
// Plain data cannot say whether `views = 5` means "five" or "one more than the four I read". An
// intent, stored beside the snapshot, selects the second meaning for one path.

/**
 * Declares the number at `path` a counter: its difference from what was read is an increment, and
 * concurrent increments add up (M8). A plain number becomes the start value, and an absent one
 * counts from zero. List indexes in `path` refer to the list as the request leaves it. The last
 * part must name a property of an object.
 */
export function declareCounter(snapshot: Snapshot, path: readonly string[]): void {
  intentsAt(snapshot, path).declared = true;
}

/**
 * Resets the counter at `path` to `value`. Increments that the reset has not seen are kept. Any
 * difference between the final number and `value` is an increment after the reset.
 */
export function resetCounter(snapshot: Snapshot, path: readonly string[], value = 0): void {
  const intents = intentsAt(snapshot, path);
  intents.declared = true;
  intents.resetTo = value;
}

function intentsAt(snapshot: Snapshot, path: readonly string[]): CounterIntents {
  let intents = (snapshot.base.intents ??= {});
  for (const part of path) {
    const parts = (intents.parts ??= new Map<string, CounterIntents>());
    let next = parts.get(part);
    if (!next) parts.set(part, (next = {}));
    intents = next;
  }
  return intents;
}

// Matching list elements
//
// Elements are matched first by object identity, wherever they are now. Between those that kept
// their order, equal elements are matched by longest common subsequence. Remaining objects between
// the same neighbours count as edited (M7). Everything else is new or removed.

/**
 * Above this product of lengths, a cheaper search finds a subsequence that may not be the longest.
 */
const LCS_CELLS_MAX = 65_536;

/** Whether changing the element `view` into `content` is an edit of it. */
function isEdit(view: View, content: Content): boolean {
  if (content.kind === "object" || content.kind === "list") {
    if (view.shown === content.kind) return true;
  }
  return equalsView(view, content);
}

function matchItems(
  views: readonly View[],
  items: readonly Content[],
  identities: Base["identities"],
): Matching {
  const matching = new Matching(views, items);
  matching.matchIdentities(identities);
  matching.matchBetweenAnchors();
  return matching;
}

class Matching {
  /** For each element, its index in the list that was read, or -1 if it is new. */
  readonly indexes: number[];
  /** For each element, whether it kept its order. */
  readonly isKept: boolean[];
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
      if (view === undefined || i === undefined || this.#isUsed[i] || !isEdit(view, item)) return;
      this.indexes[j] = i;
      this.#isUsed[i] = true;
    });
    for (const j of longestAscent(this.indexes)) this.isKept[j] = true;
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
      views.map((i) => canonicalView(this.#views[i] as View)),
      items.map((j) => canonicalContent(this.#items[j] as Content)),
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
    const isSame = isEdit(this.#views[view] as View, this.#items[item] as Content);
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
function longestAscent(values: readonly number[]): number[] {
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
  const ascent: number[] = [];
  for (let j = tails.at(-1) ?? -1; j >= 0; j = before[j] as number) ascent.push(j);
  return ascent.reverse();
}

function commonSubsequence(a: readonly string[], b: readonly string[]): Pair[] {
  if (a.length === 0 || b.length === 0) return [];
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

/** Pairs each text of `b` with the first free equal one of `a`, and keeps the longest ascent. */
function firstFitSubsequence(a: readonly string[], b: readonly string[]): Pair[] {
  const free = new Map<string, number[]>();
  for (let i = a.length - 1; i >= 0; i--) {
    const text = a[i] as string;
    const indexes = free.get(text);
    if (indexes) indexes.push(i);
    else free.set(text, [i]);
  }
  const fits = b.map((text) => free.get(text)?.pop() ?? -1);
  return longestAscent(fits).map((j) => [fits[j] as number, j]);
}

// Continuing after a commit
//
// A request can go on using its value after a commit. Concurrent writes are then in the document
// but not in that value, and the next diff must not undo them. So the new base shows exactly the
// committed value: with the document's views where they agree, and the earlier ones elsewhere.

type ListContent = Extract<Content, { kind: "list" }>;

/** The size was checked before the commit. */
const NO_LIMITS = { bytesMax: Number.MAX_SAFE_INTEGER };

/**
 * A shortcut for {@link advance} in the common case: the operations only set scalars, and `root`
 * shows exactly the committed value with the same list elements. Otherwise returns undefined.
 * `isShallow` says that the difference had no `touched`.
 */
export function keepBase(
  { base, value }: Snapshot,
  operations: readonly Operation[],
  root: View | undefined,
  isShallow = false,
): Base | undefined {
  for (const operation of operations) {
    if (operation.kind !== "set" || operation.content.kind !== "scalar") return undefined;
  }
  if (!root || root.shown !== "object") return undefined;
  const { identities, handedOut } = base;
  const { fields } = root;
  const before = base.root?.fields ?? Fields.EMPTY;
  const isAligned = before.names === fields.names;
  const isNestedSame = isShallow && isAligned && fields.hasLayout(before.layout);
  if (!isNestedSame && (!isPlainObject(value) || Object.keys(value).length !== fields.size))
    return undefined;
  const { names, views, primitives } = fields;
  for (let i = 0; i < views.length; i++) {
    const name = names[i] as string;
    const view = views[i] as View;
    // The diff has just compared the attributes whose view is unchanged.
    if (view !== (isAligned ? before.views[i] : before.get(name))) {
      if (!Object.hasOwn(value, name) || !isUntouchedField(fields, i, value[name]))
        return undefined;
    }
    if (isNestedSame || primitives[i] !== undefined || !holdsElements(view)) continue;
    if (!areKnown(view, value[name], identities)) return undefined;
  }
  return { root, identities, handedOut, intents: undefined };
}

/** Whether there are list elements within `view` that are told apart by their identity. */
function holdsElements(view: View): boolean {
  if (view.shown !== "object" && view.shown !== "list") return false;
  return ((view.memo ??= {}).holdsElements ??=
    view.shown === "list" ? view.items.some(hasIdentity) : view.fields.views.some(holdsElements));
}

function hasIdentity(item: View): boolean {
  return item.shown !== "counter" && typeof scalarOf(item.own) === "object";
}

/** Whether `identities` maps every list element in `value` to its counterpart in `view`. */
function areKnown(view: View, value: unknown, identities: Base["identities"]): boolean {
  if (view.shown === "list") {
    return view.items.every((item, i) => {
      if (!hasIdentity(item)) return true;
      const live = (value as readonly unknown[])[i];
      return (
        live === null ||
        (identities.get(live)?.key === item.key && areKnown(item, live, identities))
      );
    });
  }
  if (view.shown !== "object") return true;
  const { names, views, primitives } = view.fields;
  for (let i = 0; i < names.length; i++) {
    if (primitives[i] !== undefined) continue;
    const field = views[i] as View;
    const live = (value as Record<string, unknown>)[names[i] as string];
    if (holdsElements(field) && !areKnown(field, live, identities)) return false;
  }
  return true;
}

/** The base for the next diff of a snapshot that was just committed. `root` is the result. */
export function advance({ base, value }: Snapshot, root: View | undefined): Base {
  const contents = contentOf(value, NO_LIMITS, undefined).fields;
  const deleted = base.root?.fields.names.filter((name) => !contents.has(name)) ?? [];
  const advancing = new Advancing(base.identities);
  const advanced = advancing.session(base.root, root, { contents, deleted });
  const { identities } = advancing;
  return { root: advanced, identities, handedOut: base.handedOut, intents: undefined };
}

/** Like {@link advance}, but from the difference that was committed, without reading the value again. */
export function baseAfter(base: Base, difference: Difference, root: View | undefined): Base {
  return new LazyBase(base, difference, root);
}

/** Most requests never compare again, so nothing is computed before the first use. */
class LazyBase implements Base {
  readonly handedOut: Base["handedOut"];
  intents: CounterIntents | undefined;
  #state: Pick<Base, "root" | "identities"> | (() => Pick<Base, "root" | "identities">);

  constructor(before: Base, difference: Difference, now: View | undefined) {
    this.handedOut = before.handedOut;
    this.#state = () => {
      const touched = difference.touched ?? touchedBy(difference.operations, before.root);
      const advancing = new Advancing(before.identities);
      return {
        root: advancing.session(before.root, now, touched),
        identities: advancing.identities,
      };
    };
  }

  get root(): Base["root"] {
    return this.#computed().root;
  }

  get identities(): Base["identities"] {
    return this.#computed().identities;
  }

  #computed(): Pick<Base, "root" | "identities"> {
    if (typeof this.#state === "function") this.#state = this.#state();
    return this.#state;
  }
}

/** The attributes that the result of `overwritesOf` sets. */
function touchedBy(operations: readonly Operation[], root: View | undefined): Touched {
  const names = new Map(Array.from(root?.fields ?? [], ([name, { key }]) => [key, name]));
  const contents = new Map<string, Content>();
  for (const operation of operations) {
    if (operation.kind === "set")
      contents.set(names.get(operation.key) as string, operation.content);
  }
  return { contents, deleted: [] };
}

/** Once it is committed, a counter that was declared or reset is only its number. */
function withoutIntents(content: Content): Content {
  if (content.kind === "counter") return { kind: "scalar", value: content.total };
  if (content.kind === "list") return { ...content, items: content.items.map(withoutIntents) };
  if (content.kind !== "object") return content;
  const fields = new Map<string, Content>();
  for (const [name, field] of content.fields) fields.set(name, withoutIntents(field));
  return { ...content, fields };
}

class Advancing {
  readonly identities: Map<unknown, View>;
  readonly #identitiesBefore: Base["identities"];

  constructor(identitiesBefore: Base["identities"]) {
    this.#identitiesBefore = identitiesBefore;
    this.identities = new Map(identitiesBefore);
  }

  /** The view of a session in which only the `touched` attributes have changed. */
  session(before: View | undefined, now: View | undefined, touched: Touched): View | undefined {
    const kept = new Map(before?.fields);
    for (const name of [...touched.deleted, ...touched.contents.keys()]) kept.delete(name);
    const contents = new Map<string, Content>();
    for (const [name, content] of touched.contents) contents.set(name, withoutIntents(content));
    return this.#object(before, now, contents, kept);
  }

  /** A view that shows `content`. Undefined if there is none, as inside a removed element. */
  #view(before: View | undefined, now: View | undefined, content: Content): View | undefined {
    for (const view of [now, before]) {
      if (!view || !equalsView(view, content)) continue;
      this.#note(view, content);
      return view;
    }
    if (content.kind === "object") return this.#object(before, now, content.fields);
    if (content.kind === "list") return this.#list(before, now, content);
    if (content.kind !== "scalar" || typeof content.value !== "number" || !now?.counter) {
      return undefined;
    }
    if (now.shown !== "counter") return undefined;
    return { ...now, counter: { ...now.counter, value: content.value }, memo: undefined };
  }

  #object(
    before: View | undefined,
    now: View | undefined,
    contents: ReadonlyMap<string, Content>,
    kept = new Map<string, View>(),
  ): View | undefined {
    const model = [now, before].find((view) => view?.shown === "object");
    if (!model) return undefined;
    for (const [name, content] of contents) {
      const view = this.#view(before?.fields.get(name), now?.fields.get(name), content);
      if (view) kept.set(name, view);
    }
    const names = [...kept.keys()].sort();
    const views = names.map((name) => kept.get(name) as View);
    return { ...model, fields: Fields.of(names, views), memo: undefined };
  }

  #list(before: View | undefined, now: View | undefined, { items }: ListContent): View | undefined {
    const was = before?.shown === "list" ? before : undefined;
    const is = now?.shown === "list" ? now : undefined;
    const model = is ?? was;
    if (!model) return undefined;
    const { indexes, isKept } = matchItems(was?.items ?? [], items, this.#identitiesBefore);
    const current = new Map(is?.items.map((view) => [view.key, view]));
    const added = new Set(is?.items);
    for (const { key } of was?.items ?? []) added.delete(current.get(key) as View);
    const kept: View[] = [];
    const sources: Content[] = [];
    let low: string | undefined;
    items.forEach((content, j) => {
      const old = was?.items[indexes[j] as number];
      const fresh = old ? current.get(old.key) : takeEqual(added, content, low);
      const shown = this.#view(old, fresh, content);
      if (!shown) return;
      // An element that another request moved keeps the rank that this one read. An element that
      // this request moved and another removed has no rank.
      const rank = old && isKept[j] ? old.rank : fresh?.rank;
      if (rank !== undefined) low = rank;
      kept.push({ ...shown, rank, memo: undefined });
      sources.push(content);
    });
    const placed = withRanks(kept);
    // If the ranks leave no room, fall back to the document's list.
    if (!placed) return model;
    placed.forEach((view, i) => this.#identify(sources[i] as Content, view));
    return { ...model, items: placed, memo: undefined };
  }

  /** Records the identities of the list elements in `content`, which equals `view`. */
  #note(view: View, content: Content): void {
    if (content.kind === "object") {
      for (const [name, field] of content.fields) {
        const part = view.fields.get(name);
        if (part) this.#note(part, field);
      }
    } else if (content.kind === "list" && view.shown === "list") {
      content.items.forEach((item, i) => {
        const part = view.items[i] as View;
        this.#note(part, item);
        this.#identify(item, part);
      });
    }
  }

  #identify(content: Content, view: View): void {
    if ("source" in content) this.identities.set(content.source, view);
  }
}

/** Takes the first element after the rank `low` that shows `content`. */
function takeEqual(views: Set<View>, content: Content, low: string | undefined): View | undefined {
  for (const view of views) {
    if (!isAbove(view.rank, low) || !equalsView(view, content)) continue;
    views.delete(view);
    return view;
  }
  return undefined;
}

/** Fills in missing ranks between their neighbours. Returns undefined if there is no room. */
function withRanks(views: readonly View[]): View[] | undefined {
  let low: string | undefined;
  const placed: View[] = [];
  for (const [i, view] of views.entries()) {
    const high = view.rank ?? views.slice(i).find(({ rank }) => rank !== undefined)?.rank;
    if (high !== undefined && !isAbove(high, low)) return undefined;
    low = view.rank ?? rankOf(positionBetween(low, high), "");
    placed.push({ ...view, rank: low, memo: undefined });
  }
  return placed;
}

function isAbove(rank: string | undefined, low: string | undefined): boolean {
  return low === undefined || (rank !== undefined && rank > low);
}
