/**
 * The merge rules: which entries of a document are kept, and which of those are shown.
 *
 * An entry supersedes other entries with the same key. The later one wins (M2, M3), except that the
 * removal of a list element always wins and takes everything beneath it along (M6), and that the
 * higher floor of a counter wins (M8). Each rule is a maximum, so the order of arrival does not
 * matter (M11).
 *
 * An entry with removal ranges stands for the removal of many elements of one list. It supersedes
 * their entries, and other ranges that it contains.
 */
import { assert } from "../errors.js";
import type { Law } from "../events.js";
import { type Hlc, isHlc, type Stamp, type WriterId } from "../ids.js";
import type { VersionVector } from "../messages.js";
import { isCounterWriter, versionOf } from "./envelope.js";
import {
  type Path,
  ROOT_KEY,
  SlotRanges,
  type Step,
  parseSlotId,
  rangesSlotId,
  parseKey,
  rankOf,
  slotPrefixOf,
} from "./keys.js";
import { HLC_LIMIT, type StoredEntry } from "./update.js";
import { type Leaf, equalWholes, leafOf, leafPayload, rangesOfPayload } from "./values.js";
import {
  type CellView,
  compareEntries,
  type CounterView,
  type Entry,
  Fields,
  type Kind,
  laterEntry,
  latestOf,
  type UpdateContext,
  type View,
} from "./view.js";

/** Measured heap use after a read. An object, list or list element adds `BRANCH_BYTES`. */
const DOCUMENT_BYTES = 1_000;
const ENTRY_BYTES = 340;
const BRANCH_BYTES = 450;

/** In a list this short, ranges also cover the unused ids between elements, at two bytes each. */
const SHORT_LIST_MAX = 16;

const NO_ITEMS: readonly View[] = [];

/** With more changed attributes than this, an object's view is rebuilt instead of patched. */
const STALE_FIELDS_MAX = 8;

/**
 * An entry in memory. Most attributes are one scalar with nothing beneath it, and then the entry
 * also serves as the attribute's view.
 */
class ParsedEntry {
  readonly key: string;
  readonly hlc: Hlc;
  readonly writer: WriterId;
  readonly clock: number;
  readonly leaf: Leaf;
  readonly context: UpdateContext | undefined;
  memo: View["memo"];
  /** Undefined if the other fields reproduce it. */
  readonly #raw: unknown;

  constructor(path: Path, stored: StoredEntry, context: UpdateContext | undefined) {
    const raw = stored.raw as readonly unknown[];
    const leaf = leafOf(raw[2], path.steps[path.steps.length - 1] as Step);
    this.key = path.key;
    this.hlc = raw[1] as Hlc;
    this.writer = stored.writer;
    this.clock = stored.clock;
    this.leaf = leaf;
    this.context = context;
    const isExact =
      raw.length === 2 || (raw.length === 3 && equalWholes(leafPayload(leaf), raw[2]));
    this.#raw = isExact ? undefined : raw;
  }

  get raw(): unknown {
    const { key, hlc, leaf } = this;
    return this.#raw ?? (leaf.kind === "cleared" ? [key, hlc] : [key, hlc, leafPayload(leaf)]);
  }

  get shown(): Kind {
    return "scalar";
  }
  get own(): Leaf {
    return this.leaf;
  }
  get latest(): Entry {
    return this;
  }
  get fields(): Fields {
    return Fields.EMPTY;
  }
  get items(): readonly View[] {
    return NO_ITEMS;
  }
  get rank(): undefined {
    return undefined;
  }
  get counter(): undefined {
    return undefined;
  }
}

/**
 * An attribute, a list element or the session itself. It links to its parent and children, because
 * a removal and the kind that is shown depend on everything beneath a key (M6, M12).
 */
class Place {
  readonly key: string;
  readonly parent: Place | undefined;
  /** The step from the parent. */
  readonly step: Step | undefined;
  /** The winning entry with exactly this key. It may be a deletion. */
  own: ParsedEntry | undefined;
  children: Children | undefined;
  view: View | undefined;
  /** True if an entry here or beneath has changed since `view` was built. */
  isStale = false;

  constructor(key: string, parent?: Place, step?: Step) {
    this.key = key;
    this.parent = parent;
    this.step = step;
  }

  /** The attribute's name or the element's id. */
  get name(): string {
    const { step } = this;
    return step?.kind === "field" ? step.name : step?.kind === "slot" ? step.id : "";
  }

  get isElement(): boolean {
    return this.step?.kind === "slot";
  }

  /** Whether this is a removed list element. A removal is final. */
  get isRemoved(): boolean {
    return this.isElement && this.own?.leaf.kind === "cleared";
  }

  /** Whether `step` leads to an element that a range has removed. */
  hasRangeOver(step: Step): boolean {
    const ranges = this.children?.ranges;
    if (!ranges || step.kind !== "slot") return false;
    return ranges.some(({ removed }) => removed.has(step.id));
  }
}

/** Everything beneath a place. Concurrent writes can leave attributes, elements and a counter. */
class Children {
  fields: Place[] | undefined;
  slots: Place[] | undefined;
  /** Removed elements that have no place in `slots`. None of these sets contains another. */
  ranges: readonly { readonly entry: Entry; readonly removed: SlotRanges }[] | undefined;
  start: Entry | undefined;
  cells: Map<WriterId, Entry> | undefined;
  floors: Map<WriterId, readonly Entry[]> | undefined;
  /** The views of `fields` as last built, and those that have changed since. */
  fieldViews: Fields | undefined;
  staleFields: Place[] | undefined;
  /** The attribute or element that a known commit wrote last. Only merge reports use it. */
  lastWritten: Entry | undefined;
}

/** Which single removals from a list become ranges. */
export interface FoldRule {
  /** Up to this many stay as they are. */
  readonly removalsMax: number;
  /** Only removals within this vector. */
  readonly within?: VersionVector;
  /** Only the writer's own elements, from this clock on. */
  readonly ownFromClock?: number | undefined;
}

/** The entries of one document that have not been superseded. */
export class Entries {
  /** How many entries were superseded. */
  droppedCount = 0;
  /** Whether any list element was removed by an entry of its own. */
  hasRemovals = false;
  #keptCount = 0;
  /** How many places began with something other than a scalar. Some may be gone since. */
  #branchCount = 0;
  /** Every attribute and element by its key, except what lies beneath a removal or in a range. */
  readonly #places = new Map<string, Place>();
  readonly #root = new Place(ROOT_KEY);
  /** Entries that this version does not understand. They are kept and never shown (P11). */
  #unknown: StoredEntry[] | undefined;

  /** An estimate of the memory in use, without the values. */
  get overheadBytes(): number {
    const branches = Math.min(this.#branchCount, this.#keptCount);
    return DOCUMENT_BYTES + this.#keptCount * ENTRY_BYTES + branches * BRANCH_BYTES;
  }

  /** Adds an entry. With a `context`, returns the concurrent write that it met, if any. */
  add(stored: StoredEntry, context?: UpdateContext): Merge | undefined {
    this.#keptCount += 1;
    const path = pathOf(stored);
    if (!path) {
      (this.#unknown ??= []).push(stored);
      return undefined;
    }
    const entry = new ParsedEntry(path, stored, context);
    const last = path.steps[path.steps.length - 1] as Step;
    // Most entries overwrite an attribute, and need no walk along their path.
    const known = last.kind === "field" ? this.#places.get(path.key) : undefined;
    let place = known ?? this.#root;
    for (let i = 0; !known && i < path.steps.length; i++) {
      const step = path.steps[i] as Step;
      if (place.isRemoved) {
        this.#drop(1);
        return mergeOf(entry, last, place, place.own);
      }
      if (step === last && this.#addRanges(place, last, entry)) return undefined;
      if (place.hasRangeOver(step)) {
        this.#drop(1);
        return undefined;
      }
      place = this.#descend(place, step, path.keys[i] as string);
    }
    const rival = place.own;
    if (!rival && place.step === last && entry.leaf.kind !== "scalar") this.#branchCount += 1;
    if (this.#settle(place, last, entry)) markStale(place);
    return mergeOf(entry, last, place, rival);
  }

  /** What the entries show, or undefined if they show nothing. */
  view(): View | undefined {
    return viewOf(this.#root);
  }

  /** All kept entries, in no particular order. */
  list(): StoredEntry[] {
    return collectBeneath(this.#root, this.#unknown?.slice() ?? []);
  }

  /** Whether `key` is that of a removed list element, or lies beneath one. */
  isRemoved(key: string): boolean {
    return this.#find(key) === "removed";
  }

  /** The cell of `writer` in the counter at `key`, or "removed" inside a removed list element. */
  cell(key: string, writer: WriterId): Leaf | "removed" | undefined {
    const place = this.#find(key);
    return place === "removed" ? place : place?.children?.cells?.get(writer)?.leaf;
  }

  /**
   * The removals from the list at `key` as ranges, if these replace more than `removalsMax` single
   * removals and gaps.
   *
   * Element ids have gaps, since a writer's clock counts all its entries. `writer` closes only the
   * gaps between its own ids: a copy that is arriving in parts can lack another writer's element.
   */
  foldRemovals(
    key: string,
    writer: WriterId,
    { removalsMax, within, ownFromClock }: FoldRule,
  ): SlotRanges | undefined {
    const list = this.#find(key);
    if (list === "removed" || !list?.children?.slots) return undefined;
    const removals: { writer: WriterId; clock: number }[] = [];
    const keptClocks: number[] = [];
    const prefix = ownFromClock === undefined ? "" : slotPrefixOf(writer);
    const isDue = ({ clock }: { clock: number }, removal: Entry): boolean =>
      clock >= (ownFromClock ?? 0) &&
      (!within || removal.clock < versionOf(within, removal.writer));
    for (const element of list.children.slots) {
      const id = element.name;
      const slot = id.startsWith(prefix) ? parseSlotId(id) : undefined;
      if (slot && element.isRemoved && isDue(slot, element.own as Entry)) removals.push(slot);
      else if (slot?.writer === writer) keptClocks.push(slot.clock);
    }
    const folded = new SlotRanges();
    for (const { removed } of list.children.ranges ?? []) folded.addAll(removed);
    if (removals.length + folded.closeGaps(writer, keptClocks) <= removalsMax) return undefined;
    for (const slot of removals) folded.add(slot.writer, slot.clock, slot.clock + 1);
    // When a later process removes the remaining elements, this writer's ranges then join into one.
    if (keptClocks.length <= SHORT_LIST_MAX) folded.addBetween(writer, keptClocks);
    folded.closeGaps(writer, keptClocks);
    return folded;
  }

  #find(key: string): Place | "removed" | undefined {
    let place: Place | undefined = this.#root;
    const { steps = [], keys = [] } = parseKey(key) ?? {};
    for (const [i, step] of steps.entries()) {
      if (place.hasRangeOver(step)) return "removed";
      if (step.kind === "field" || step.kind === "slot")
        place = this.#places.get(keys[i] as string);
      if (!place) return undefined;
      if (place.isRemoved) return "removed";
    }
    return place;
  }

  /** Finds or creates the place at `key`. A counter's parts stay in `parent`. */
  #descend(parent: Place, step: Step, key: string): Place {
    const children = (parent.children ??= new Children());
    if (step.kind !== "field" && step.kind !== "slot") return parent;
    let place = this.#places.get(key);
    if (!place) {
      place = new Place(key, parent, step);
      this.#places.set(key, place);
      if (step.kind === "field") (children.fields ??= []).push(place);
      else (children.slots ??= []).push(place);
    }
    return place;
  }

  #forgetBeneath({ children }: Place): void {
    for (const child of [...(children?.fields ?? []), ...(children?.slots ?? [])]) {
      this.#places.delete(child.key);
      this.#forgetBeneath(child);
    }
  }

  /** Merges `entry` into `list` if it holds removal ranges. Returns whether it does. */
  #addRanges(list: Place, last: Step, entry: ParsedEntry): boolean {
    if (last.kind !== "slot" || entry.leaf.kind !== "unknown") return false;
    const removed = rangesOfPayload((entry.raw as unknown[])[2]);
    if (!removed || last.id !== rangesSlotId(entry.writer)) return false;
    const children = (list.children ??= new Children());
    const others = children.ranges ?? [];
    const isSuperseded = others.some((other) => {
      const isNewerTwin = compareEntries(entry, other.entry) > 0 && removed.contains(other.removed);
      return !isNewerTwin && other.removed.contains(removed);
    });
    if (isSuperseded) {
      this.#drop(1);
      return true;
    }
    const kept = others.filter((other) => !removed.contains(other.removed));
    this.#drop(others.length - kept.length);
    children.ranges = [...kept, { entry, removed }];
    children.slots = children.slots?.filter((element) => {
      if (!removed.has(element.name)) return true;
      this.#drop(collectBeneath(element, element.own ? [element.own] : []).length);
      this.#places.delete(element.key);
      this.#forgetBeneath(element);
      return false;
    });
    markStale(list);
    return true;
  }

  /** Stores `entry` unless it is superseded. Returns whether it was stored. */
  #settle(place: Place, last: Step, entry: ParsedEntry): boolean {
    const counter = place.children as Children;
    switch (last.kind) {
      case "field":
        place.own = this.#keepLater(entry, place.own);
        return place.own === entry;
      case "slot":
        return this.#settleElement(place, entry);
      case "start":
        counter.start = this.#keepLater(entry, counter.start);
        return counter.start === entry;
      case "cell": {
        const cells = (counter.cells ??= new Map<WriterId, Entry>());
        const cell = this.#keepLater(entry, cells.get(last.writer));
        cells.set(last.writer, cell);
        return cell === entry;
      }
      case "floor": {
        const floors = (counter.floors ??= new Map<WriterId, readonly Entry[]>());
        const others = floors.get(last.writer) ?? [];
        const isKept = !others.some((other) => isBelow(entry, other));
        const kept = isKept ? [...others.filter((other) => !isBelow(other, entry)), entry] : others;
        this.#drop(others.length + 1 - kept.length);
        floors.set(last.writer, kept);
        return isKept;
      }
    }
  }

  #settleElement(place: Place, entry: ParsedEntry): boolean {
    const isRemoval = entry.leaf.kind === "cleared";
    this.hasRemovals ||= isRemoval;
    if (place.own && place.isRemoved !== isRemoval) {
      this.#drop(1);
      if (!isRemoval) return false;
      place.own = entry;
    } else {
      place.own = this.#keepLater(entry, place.own);
    }
    if (isRemoval && place.children) {
      this.#drop(collectBeneath(place, []).length);
      this.#forgetBeneath(place);
      const { lastWritten } = place.children;
      place.children = new Children();
      place.children.lastWritten = lastWritten;
    }
    return place.own === entry;
  }

  #keepLater<E extends Entry>(entry: E, rival: E | undefined): E {
    if (!rival) return entry;
    this.#drop(1);
    return compareEntries(entry, rival) < 0 ? rival : entry;
  }

  #drop(count: number): void {
    this.#keptCount -= count;
    this.droppedCount += count;
  }
}

/** The path of an untrusted entry, or undefined if this version does not understand the entry. */
function pathOf({ raw, writer }: StoredEntry): Path | undefined {
  if (!Array.isArray(raw)) return undefined;
  const key: unknown = raw[0];
  const hlc: unknown = raw[1];
  if (typeof key !== "string" || !isHlc(hlc) || hlc > HLC_LIMIT) return undefined;
  const path = parseKey(key);
  const last = path?.steps[path.steps.length - 1];
  // Only its own writer may write a cell.
  return last?.kind === "cell" && !isCounterWriter(last.writer, { writer, hlc }) ? undefined : path;
}

function collectBeneath({ children }: Place, entries: StoredEntry[]): StoredEntry[] {
  if (!children) return entries;
  const collect = (child: Place): void => {
    if (child.own) entries.push(child.own);
    collectBeneath(child, entries);
  };
  if (children.start) entries.push(children.start);
  children.cells?.forEach((cell) => entries.push(cell));
  children.floors?.forEach((floors) => entries.push(...floors));
  children.ranges?.forEach(({ entry }) => entries.push(entry));
  children.fields?.forEach(collect);
  children.slots?.forEach(collect);
  return entries;
}

/** Whether floor `b` supersedes floor `a`. */
function isBelow(a: Entry, b: Entry): boolean {
  if (a.leaf.kind !== "totals") return b.leaf.kind === "totals" || compareEntries(a, b) <= 0;
  if (b.leaf.kind !== "totals") return false;
  assert(a !== b, "an entry was added twice");
  return a.leaf.plus <= b.leaf.plus && a.leaf.minus <= b.leaf.minus;
}

// What is shown
//
// A path can hold a scalar and, from concurrent writes, attributes, elements or increments beneath
// it. The kind with the latest live entry is shown (M12). An entry is live unless it is a deletion,
// is inside a removed element, or is a cell that is not above its floor.

function markStale(changed: Place): void {
  for (let place: Place | undefined = changed; place; place = place.parent) {
    if (place.isStale) continue;
    place.isStale = true;
    place.view = undefined;
    const siblings = place.parent?.children;
    if (!siblings?.fieldViews || place.step?.kind !== "field") continue;
    if (!siblings.staleFields) siblings.staleFields = [place];
    else if (siblings.staleFields.push(place) > STALE_FIELDS_MAX) {
      siblings.fieldViews = siblings.staleFields = undefined;
    }
  }
}

function viewOf(place: Place): View | undefined {
  if (place.isStale) {
    place.view = buildView(place);
    place.isStale = false;
  }
  return place.view;
}

function buildView({ key, step, own: entry, children }: Place): View | undefined {
  let own = entry?.leaf;
  let rank: string | undefined;
  if (step?.kind === "slot") {
    if (own?.kind !== "slot") return undefined;
    rank = rankOf(own.position, step.id);
    own = own.content;
  } else if (!children && own?.kind === "scalar") {
    return entry;
  }
  if (own?.kind === "cleared" || own?.kind === "unknown") own = undefined;
  const fields = children ? fieldViews(children) : Fields.EMPTY;
  const items = children?.slots ? itemViews(children.slots) : NO_ITEMS;
  const counter = children && counterView(children);
  const inList = latestOf(items);
  const inCounter = children && counter && latestOfCounter(children, counter);
  const latest = laterEntry(laterEntry(own && entry, fields.latest), laterEntry(inList, inCounter));
  if (!latest) return undefined;
  let shown: Kind = "object";
  if (latest === entry) shown = own?.kind as Kind;
  else if (latest === inList) shown = "list";
  else if (latest === inCounter) shown = "counter";
  return { key, shown, own, rank, fields, items, counter, latest, memo: undefined };
}

function fieldViews(children: Children): Fields {
  const { fields, staleFields } = children;
  if (!fields) return Fields.EMPTY;
  let views = children.fieldViews;
  if (!views) {
    const live = fields.filter(viewOf).sort((a, b) => (a.name < b.name ? -1 : 1));
    views = Fields.of(
      live.map(({ name }) => name),
      live.map(viewOf) as View[],
    );
  } else if (staleFields) {
    for (const place of staleFields) views = views.with(place.name, viewOf(place));
  }
  children.staleFields = undefined;
  children.fieldViews = views;
  return views;
}

function itemViews(slots: readonly Place[]): readonly View[] {
  const items: View[] = [];
  for (const slot of slots) {
    const view = viewOf(slot);
    if (view) items.push(view);
  }
  return items.sort((a, b) => ((a.rank as string) < (b.rank as string) ? -1 : 1));
}

/** The counter, if it has a start value or a cell above its floor. */
function counterView(children: Children): CounterView | undefined {
  const isStarted = children.start?.leaf.kind === "scalar";
  if (!isStarted && !children.cells) return undefined;
  const cells: CellView[] = [];
  let value = startOf(children);
  // Floating-point sums depend on their order, so every node adds in the order of the writers.
  for (const writer of [...(children.cells?.keys() ?? [])].sort((a, b) => a - b)) {
    const leaf = children.cells?.get(writer)?.leaf;
    if (leaf?.kind !== "totals") continue;
    const floor = floorOf(children, writer);
    if (leaf.plus <= floor.plus && leaf.minus <= floor.minus) continue;
    cells.push({ writer, plus: leaf.plus, minus: leaf.minus });
    value += Math.max(0, leaf.plus - floor.plus) - Math.max(0, leaf.minus - floor.minus);
  }
  if (!isStarted && cells.length === 0) return undefined;
  return { start: isStarted ? children.start : undefined, cells, value: finite(value) };
}

function startOf(children: Children): number {
  return children.start?.leaf.kind === "scalar" ? (children.start.leaf.value as number) : 0;
}

function finite(value: number): number {
  if (Number.isNaN(value)) return 0;
  return Math.min(Math.max(value, -Number.MAX_VALUE), Number.MAX_VALUE) + 0;
}

function floorOf(children: Children, writer: WriterId): { plus: number; minus: number } {
  let plus = 0;
  let minus = 0;
  for (const { leaf } of children.floors?.get(writer) ?? []) {
    if (leaf.kind !== "totals") continue;
    plus = Math.max(plus, leaf.plus);
    minus = Math.max(minus, leaf.minus);
  }
  return { plus, minus };
}

function latestOfCounter(children: Children, counter: CounterView): Entry | undefined {
  let latest = counter.start;
  for (const { writer } of counter.cells) latest = laterEntry(latest, children.cells?.get(writer));
  return latest;
}

// Merge reports
//
// Two writes are concurrent if neither author had seen the other's. Reports are best effort and
// never affect the result: commits are only known while the document stays in memory.

/** Two concurrent writes that met. */
export interface Merge {
  readonly law: Law;
  /** The path on which they met. It may hold user data: hash it before it leaves the process. */
  readonly key: string;
  readonly winner: Stamp;
  readonly loser: Stamp;
}

/** Call once for each new entry, after it is settled. `rival` was the place's own entry before. */
function mergeOf(
  entry: ParsedEntry,
  last: Step,
  place: Place,
  rival: Entry | undefined,
): Merge | undefined {
  if (!entry.context) return undefined;
  if (last.kind !== "field" && last.kind !== "slot") {
    const cell = concurrentCell(place, entry);
    return cell && report("M8", entry, cell);
  }
  const siblings = place.parent?.children as Children;
  const sibling = siblings.lastWritten;
  siblings.lastWritten = entry;
  if (rival && areConcurrent(entry, rival)) {
    return report(lawOfOneKey(place, entry.leaf, rival.leaf), entry, rival, place.own === entry);
  }
  if (entry.leaf.kind === "cleared") {
    const child = place.children?.lastWritten;
    const isMet = child && child.leaf.kind !== "cleared" && areConcurrent(entry, child);
    return isMet ? report("M4", entry, child) : undefined;
  }
  if (rival) return undefined;
  const deletion = concurrentDeletion(place, entry);
  if (deletion) return report("M4", entry, deletion);
  if (!sibling || sibling.leaf.kind === "cleared" || !areConcurrent(entry, sibling)) {
    return undefined;
  }
  if (last.kind === "slot") return report("M5", entry, sibling);
  return place.parent?.isElement ? report("M7", entry, sibling) : undefined;
}

function report(
  law: Law,
  entry: ParsedEntry,
  other: Entry,
  wins = compareEntries(entry, other) > 0,
): Merge {
  const [winner, loser] = wins ? [entry, other] : [other, entry];
  return { law, key: entry.key, winner: stampOf(winner), loser: stampOf(loser) };
}

function areConcurrent(entry: Entry, other: Entry): boolean {
  if (entry.writer === other.writer || !entry.context || !other.context) return false;
  const seen = versionOf(entry.context.seen, other.writer);
  const seenByOther = versionOf(other.context.seen, entry.writer);
  return other.context.rev > seen && entry.context.rev > seenByOther;
}

function lawOfOneKey(place: Place, a: Leaf, b: Leaf): Law {
  if (place.isElement) return a.kind === b.kind ? "M2" : "M6";
  if (a.kind === "cleared" || b.kind === "cleared") return a.kind === b.kind ? "M2" : "M3";
  if (a.kind !== b.kind) return "M12";
  if (a.kind === "object") return "M1";
  return a.kind === "list" ? "M5" : "M2";
}

function concurrentCell(place: Place, entry: Entry): Entry | undefined {
  for (const cell of place.children?.cells?.values() ?? [])
    if (areConcurrent(entry, cell)) return cell;
  return undefined;
}

function concurrentDeletion(place: Place, entry: Entry): Entry | undefined {
  for (let at = place.parent; at; at = at.parent) {
    if (at.own?.leaf.kind === "cleared" && areConcurrent(entry, at.own)) return at.own;
  }
  return undefined;
}

function stampOf({ hlc, writer }: Entry): Stamp {
  return { hlc, writer };
}
