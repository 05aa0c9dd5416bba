/**
 * Computes the base for a request's next diff, for requests that commit more than once.
 *
 * The new base must show exactly the value that the request committed, without concurrent writes.
 * It reuses the document's views where they match that value, and the earlier views elsewhere.
 *
 * Example: A and B read `{ a: 1 }`. B commits `b = 2`, then A commits `a = 3`. The document is now
 * `{ a: 3, b: 2 }`, but A's object has no `b`. If the document were A's new base, A's next diff
 * would delete `b`. So its base is `{ a: 3 }`.
 */
import type { Difference, Operation, Touched } from "./diff.js";
import { positionBetween, rankOf } from "./keys.js";
import { matchItems } from "./list-matching.js";
import { type Content, type CounterIntents } from "./values.js";
import {
  type Base,
  equalsView,
  Fields,
  isPlainObject,
  isUntouchedField,
  scalarOf,
  type Snapshot,
  type View,
} from "./view.js";

type ListContent = Extract<Content, { kind: "list" }>;

/**
 * A fast path for the base of the next diff. It applies if the commit only set scalars, and the
 * document's new view, `root`, equals the committed value, with the same list elements. Otherwise
 * it returns undefined.
 *
 * It saves about 50 µs, up to 6 % of a request that calls `save`.
 */
export function keepBase(
  { base, value }: Snapshot,
  operations: readonly Operation[],
  root: View | undefined,
): Base | undefined {
  for (const operation of operations) {
    if (operation.kind !== "set" || operation.content.kind !== "scalar") return undefined;
  }
  if (!root || root.shown !== "object") return undefined;
  const { identities, handedOut } = base;
  const { fields } = root;
  const before = base.root?.fields ?? Fields.EMPTY;
  const isAligned = before.names === fields.names;
  if (!isPlainObject(value) || Object.keys(value).length !== fields.size) return undefined;
  const { names, views, primitives } = fields;
  for (let i = 0; i < views.length; i++) {
    const name = names[i] as string;
    const view = views[i] as View;
    // Only check attributes whose view has changed. The diff has just compared the others.
    if (view !== (isAligned ? before.views[i] : before.get(name))) {
      if (!Object.hasOwn(value, name) || !isUntouchedField(fields, i, value[name]))
        return undefined;
    }
    if (primitives[i] !== undefined || !holdsElements(view)) continue;
    if (!identitiesMatch(view, value[name], identities)) return undefined;
  }
  return { root, identities, handedOut, intents: undefined };
}

/** Whether `view` contains list elements that the diff matches by object identity, not by value. */
function holdsElements(view: View): boolean {
  if (view.shown !== "object" && view.shown !== "list") return false;
  return ((view.memo ??= {}).holdsElements ??=
    view.shown === "list" ? view.items.some(hasIdentity) : view.fields.views.some(holdsElements));
}

function hasIdentity(item: View): boolean {
  return item.shown !== "counter" && typeof scalarOf(item.own) === "object";
}

/** Whether `identities` maps every list element in `value` to its counterpart in `view`. */
function identitiesMatch(view: View, value: unknown, identities: Base["identities"]): boolean {
  if (view.shown === "list") {
    return view.items.every((item, i) => {
      if (!hasIdentity(item)) return true;
      const live = (value as readonly unknown[])[i];
      return (
        live === null ||
        (identities.get(live)?.key === item.key && identitiesMatch(item, live, identities))
      );
    });
  }
  if (view.shown !== "object") return true;
  const { names, views, primitives } = view.fields;
  for (let i = 0; i < names.length; i++) {
    if (primitives[i] !== undefined) continue;
    const field = views[i] as View;
    const live = (value as Record<string, unknown>)[names[i] as string];
    if (holdsElements(field) && !identitiesMatch(field, live, identities)) return false;
  }
  return true;
}

/**
 * The base for the next diff, once `difference` is committed. `root` is the document's new view.
 */
export function baseAfter(base: Base, difference: Difference, root: View | undefined): Base {
  return new LazyBase(base, difference, root);
}

/** A base that is computed on first use, because most requests commit only once. */
class LazyBase implements Base {
  readonly handedOut: Base["handedOut"];
  intents: CounterIntents | undefined;
  #state: Pick<Base, "root" | "identities"> | (() => Pick<Base, "root" | "identities">);

  constructor(before: Base, difference: Difference, now: View | undefined) {
    this.handedOut = before.handedOut;
    // Assign through a local variable. V8 would allocate `this.#state = () => …` in its old
    // generation, where it keeps the request alive until the next full collection (bench: young).
    const compute = (): Pick<Base, "root" | "identities"> => {
      const builder = new NextBaseBuilder(before.identities);
      return {
        root: builder.session(before.root, now, difference.touched),
        identities: builder.identities,
      };
    };
    this.#state = compute;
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

/** Replaces counters by plain numbers. Their declarations and resets have been committed. */
function withCountersAsNumbers(content: Content): Content {
  if (content.kind === "counter") return { kind: "scalar", value: content.total };
  if (content.kind === "list")
    return { ...content, items: content.items.map(withCountersAsNumbers) };
  if (content.kind !== "object") return content;
  const fields = new Map<string, Content>();
  for (const [name, field] of content.fields) fields.set(name, withCountersAsNumbers(field));
  return { ...content, fields };
}

class NextBaseBuilder {
  readonly identities: Map<unknown, View>;
  readonly #identitiesBefore: Base["identities"];
  /** For each key, the application's object or array that is now stored there. */
  readonly #sources = new Map<string, object>();

  constructor(identitiesBefore: Base["identities"]) {
    this.#identitiesBefore = identitiesBefore;
    this.identities = new Map(identitiesBefore);
  }

  /** The view of a session in which only the `touched` attributes have changed. */
  session(before: View | undefined, now: View | undefined, touched: Touched): View | undefined {
    const kept = new Map(before?.fields);
    for (const name of [...touched.deleted, ...touched.contents.keys()]) kept.delete(name);
    const contents = new Map<string, Content>();
    for (const [name, content] of touched.contents)
      contents.set(name, withCountersAsNumbers(content));
    const root = this.#object(before, now, contents, kept);
    // Forget objects that were replaced, so that putting one back counts as a new assignment.
    for (const [source, { key, rank }] of this.identities) {
      const isReplaced = rank === undefined && (this.#sources.get(key) ?? source) !== source;
      if (isReplaced) this.identities.delete(source);
    }
    return root;
  }

  /**
   * Finds or builds a view equal to `content`. Undefined if impossible, as in a removed element.
   */
  #view(before: View | undefined, now: View | undefined, content: Content): View | undefined {
    for (const view of [now, before]) {
      if (!view || !equalsView(view, content)) continue;
      this.#recordNestedIdentities(view, content);
      return view;
    }
    if (content.kind === "object") return this.#object(before, now, content.fields);
    if (content.kind === "list") return this.#list(before, now, content);
    if (content.kind !== "scalar" || typeof content.value !== "number" || !now?.counter) {
      return undefined;
    }
    if (now.shown !== "counter") return undefined;
    const counter = { ...now.counter, value: content.value, hasUnseen: true } as const;
    return { ...now, counter, memo: undefined };
  }

  #object(
    before: View | undefined,
    now: View | undefined,
    contents: ReadonlyMap<string, Content>,
    kept = new Map<string, View>(),
  ): View | undefined {
    const template = [now, before].find((view) => view?.shown === "object");
    if (!template) return undefined;
    for (const [name, content] of contents) {
      const view = this.#view(before?.fields.get(name), now?.fields.get(name), content);
      if (!view) continue;
      kept.set(name, view);
      this.#recordIdentity(content, view);
    }
    const names = [...kept.keys()].sort();
    const views = names.map((name) => kept.get(name) as View);
    return { ...template, fields: Fields.of(names, views), memo: undefined };
  }

  #list(before: View | undefined, now: View | undefined, { items }: ListContent): View | undefined {
    const was = before?.shown === "list" ? before : undefined;
    const is = now?.shown === "list" ? now : undefined;
    const template = is ?? was;
    if (!template) return undefined;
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
      // Choose the sort key. An element that this request did not move keeps the rank that it read,
      // even if another request moved it. If this request moved it and another removed it, it has
      // no rank, and `withRanks` assigns one.
      const rank = old && isKept[j] ? old.rank : fresh?.rank;
      if (rank !== undefined) low = rank;
      kept.push({ ...shown, rank, memo: undefined });
      sources.push(content);
    });
    const placed = withRanks(kept);
    // If no sort key fits between two neighbours, fall back to the document's list.
    if (!placed) return template;
    placed.forEach((view, i) => this.#recordIdentity(sources[i] as Content, view));
    return { ...template, items: placed, memo: undefined };
  }

  /** Records the identities of the objects and lists in `content`, which equals `view`. */
  #recordNestedIdentities(view: View, content: Content): void {
    if (content.kind === "object") {
      for (const [name, field] of content.fields) {
        const part = view.fields.get(name);
        if (!part) continue;
        this.#recordNestedIdentities(part, field);
        this.#recordIdentity(field, part);
      }
    } else if (content.kind === "list" && view.shown === "list") {
      content.items.forEach((item, i) => {
        const part = view.items[i] as View;
        this.#recordNestedIdentities(part, item);
        this.#recordIdentity(item, part);
      });
    }
  }

  #recordIdentity(content: Content, view: View): void {
    if (!("source" in content)) return;
    this.identities.set(content.source, view);
    this.#sources.set(view.key, content.source);
  }
}

/** Removes and returns the first of `views` that equals `content` and sorts after `low`. */
function takeEqual(views: Set<View>, content: Content, low: string | undefined): View | undefined {
  for (const view of views) {
    if (!isAbove(view.rank, low) || !equalsView(view, content)) continue;
    views.delete(view);
    return view;
  }
  return undefined;
}

/** Gives list elements without a sort key one between their neighbours. Undefined if none fits. */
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
