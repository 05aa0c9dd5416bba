/**
 * An independent model of the merge laws M1–M8, M12, M14 and M15. A session is the set of facts
 * that its commits stated, and its value follows from the facts that are still live.
 *
 * The model knows nothing of Yjs, keys, slots, cells or floors, and shares no code with the session
 * document. It does not know the order of lists, which is checked by comparing replicas.
 */
/** The writer and time of a fact, compared by clock, then by writer. */
export interface FactStamp {
  readonly hlc: number;
  readonly writer: number;
  /** The clock from which its node showed the session. An increment belongs to that life. */
  readonly life?: number;
}

/** A part of a path: an attribute, `.name`, or a list element, `#uid`. */
export type Path = readonly string[];

/** A value on a path itself: a leaf as canonical text, or the mark of an object or list. */
export type Own =
  | { readonly kind: "scalar" | "atomic"; readonly text: string; readonly number?: number }
  | { readonly kind: "object" | "list" };

/**
 * An assigned value overrules older facts within it. Its parts count only while it stands (M14).
 */
export type MergeRole = "assigned" | "part" | FirstElements;

/** The list of several elements that a request put under an absent key (M5). */
interface FirstElements {
  readonly text: string;
  readonly unordered: string;
}

/** One effect of a commit. */
export type Fact =
  | {
      readonly t: "own";
      readonly path: Path;
      readonly value: Own | undefined;
      readonly as?: MergeRole | undefined;
    }
  /** The fields that a request saw in the object that it deleted (M4). */
  | { readonly t: "saw"; readonly path: Path; readonly names: readonly string[] }
  | { readonly t: "gone"; readonly path: Path }
  | { readonly t: "start"; readonly path: Path; readonly value: number | undefined }
  | { readonly t: "increment"; readonly path: Path; readonly by: number; readonly id: string }
  | { readonly t: "forget"; readonly path: Path; readonly ids: readonly string[] };

/** What kind of value shows on a path. */
export type Kind = "scalar" | "atomic" | "object" | "list" | "counter";

/** What lives at a path and beneath it, hidden things included. */
export interface ModelView {
  readonly shown: Kind;
  readonly latest: FactStamp;
  readonly own: Own | undefined;
  readonly as: MergeRole | undefined;
  readonly fields: ReadonlyMap<string, ModelView>;
  readonly items: ReadonlyMap<string, ModelView>;
  readonly counter: ModelCounter | undefined;
  /** For the whole session: the paths whose values are overruled by assignments. */
  readonly overruled?: readonly Path[];
}

/** A counter that lives: its start, if that lives, and the increments that no reset has seen. */
export interface ModelCounter {
  readonly total: number;
  readonly isStarted: boolean;
  readonly ids: readonly string[];
}

interface Register<T> {
  readonly value: T;
  readonly stamp: FactStamp;
  readonly as?: MergeRole | undefined;
}

/** How a path is looked at. */
interface Scope {
  /** Only facts from this clock on count. */
  readonly since: number;
  /** When the object or list that holds the path was written, unless that is overruled. */
  readonly holder: FactStamp | undefined;
  /** The latest assignment of a value that holds the path. */
  readonly assigned: FactStamp | undefined;
}

/** An object that is deleted, the fields that went with it, and later changes to those. */
interface Deletion {
  readonly path: Path;
  readonly names: readonly string[];
  readonly late: ReadonlyMap<string, ModelView>;
}

/** What does not show at a path and beneath it. */
interface Unshown {
  readonly overruled: Path[];
  readonly deletions: Deletion[];
}

export interface Built extends Unshown {
  readonly view: ModelView | undefined;
}

/** All facts about one path. */
class Place {
  own: Register<Own | undefined> | undefined;
  start: Register<number | undefined> | undefined;
  saw: Register<readonly string[]> | undefined;
  isGone = false;
  readonly increments = new Map<string, { by: number; stamp: FactStamp }>();
  readonly forgotten = new Set<string>();
  readonly fields = new Map<string, Place>();
  readonly items = new Map<string, Place>();
  /** The cached view. A new fact at or beneath the path clears it. */
  cached: { readonly scope: Scope; readonly built: Built } | undefined;
  readonly path: Path;

  constructor(path: Path) {
    this.path = path;
  }

  at(part: string): Place {
    const places = part.startsWith("#") ? this.items : this.fields;
    const name = part.slice(1);
    let place = places.get(name);
    if (!place) places.set(name, (place = new Place([...this.path, part])));
    return place;
  }
}

/** Whether `a` is later than `b`. */
function isLater(a: FactStamp, b: FactStamp): boolean {
  return a.hlc > b.hlc || (a.hlc === b.hlc && a.writer > b.writer);
}

/** The facts that one node holds of one session. */
export class ModelSession {
  readonly #root = new Place([]);

  /** Applies the facts of a commit. Order and repetition do not matter. */
  add(facts: readonly Fact[], stamp: FactStamp): void {
    for (const fact of facts) {
      let place = this.#root;
      place.cached = undefined;
      for (const part of fact.path) {
        place = place.at(part);
        place.cached = undefined;
      }
      state(place, fact, stamp);
    }
  }

  /** The visible value if only facts from this clock on count. */
  viewSince(since: number): ModelView | undefined {
    const { view, overruled } = this.built(since);
    return view && { ...view, overruled };
  }

  built(since = 0): Built {
    return builtOf(this.#root, { since, holder: undefined, assigned: undefined });
  }
}

function state(place: Place, fact: Fact, stamp: FactStamp): void {
  switch (fact.t) {
    case "own":
      if (!place.own || isLater(stamp, place.own.stamp))
        place.own = { value: fact.value, stamp, as: fact.as };
      return;
    case "start":
      if (!place.start || isLater(stamp, place.start.stamp)) {
        place.start = { value: fact.value, stamp };
      }
      return;
    case "saw":
      if (!place.saw || isLater(stamp, place.saw.stamp)) place.saw = { value: fact.names, stamp };
      return;
    case "gone":
      place.isGone = true;
      return;
    case "increment":
      place.increments.set(fact.id, { by: fact.by, stamp });
      return;
    case "forget":
      for (const id of fact.ids) place.forgotten.add(id);
  }
}

function builtOf(place: Place, scope: Scope): Built {
  const { since, holder, assigned } = place.cached?.scope ?? {};
  const isSame = since === scope.since && holder === scope.holder && assigned === scope.assigned;
  if (!place.cached || !isSame) place.cached = { scope, built: build(place, scope) };
  return place.cached.built;
}

function isOverruled({ stamp, as }: Register<unknown>, { holder, assigned }: Scope): boolean {
  if (assigned && isLater(assigned, stamp)) return true;
  return as === "part" && (!holder || isLater(holder, stamp) || isLater(stamp, holder));
}

/** The register, if it was written at or after `since`. */
function writtenSince<T>(
  register: Register<T> | undefined,
  since: number,
): Register<T> | undefined {
  return register && register.stamp.hlc >= since ? register : undefined;
}

function build(place: Place, scope: Scope): Built {
  const { since } = scope;
  const isElement = place.path.at(-1)?.startsWith("#") === true;
  const unshown: Unshown = { overruled: [], deletions: [] };
  let latestOwn = place.isGone ? undefined : writtenSince(place.own, since);
  if (latestOwn?.value && isOverruled(latestOwn, scope)) {
    unshown.overruled.push(place.path);
    latestOwn = undefined;
  }
  if (isElement && !latestOwn) return { view: undefined, ...unshown };
  const inherited = isElement ? undefined : scope.assigned;
  const assigned = latestOwn?.as === "assigned" ? latestOwn.stamp : inherited;
  const inner = { since, holder: latestOwn?.stamp, assigned };
  const fields = viewsOf(place.fields, inner, unshown);
  const items = viewsOf(place.items, inner, unshown);
  unshown.deletions.push(...takeLateChanges(place, fields, since));
  if (latestOwn) unshown.overruled.push(...takeCopies(place, items, latestOwn));
  const own = latestOwn?.value;
  let shown: Kind | undefined;
  let latest: FactStamp | undefined;
  const offer = (kind: Kind, stamp: FactStamp): void => {
    if (latest && !isLater(stamp, latest)) return;
    shown = kind;
    latest = stamp;
  };
  if (own && latestOwn) offer(own.kind, latestOwn.stamp);
  for (const field of fields.values()) offer("object", field.latest);
  for (const item of items.values()) offer("list", item.latest);
  const counter = counterOf(place, since, (stamp) => offer("counter", stamp));
  if (!shown || !latest) return { view: undefined, ...unshown };
  return { view: { shown, latest, own, as: latestOwn?.as, fields, items, counter }, ...unshown };
}

/** While an object is deleted, a field that went with it shows only for new fields within it. */
function takeLateChanges(place: Place, fields: Map<string, ModelView>, since: number): Deletion[] {
  const names = writtenSince(place.saw, since)?.value;
  if (!names || writtenSince(place.own, since)?.value?.kind === "object") return [];
  const late = new Map(
    [...fields].filter(
      ([name, { own, shown }]) => names.includes(name) && (own || shown !== "object"),
    ),
  );
  for (const name of late.keys()) fields.delete(name);
  return [{ path: place.path, names, late }];
}

/** Of equal first elements, those of the latest start show, and any other that was edited. */
function takeCopies(place: Place, items: Map<string, ModelView>, list: Register<unknown>): Path[] {
  const copies: Path[] = [];
  if (typeof list.as !== "object") return copies;
  for (const [uid, { as, latest }] of items) {
    const { own, path } = place.at(`#${uid}`);
    if (!own || typeof as !== "object" || as.text !== list.as.text) continue;
    if (!isLater(list.stamp, own.stamp) || isLater(latest, own.stamp)) continue;
    items.delete(uid);
    copies.push(path);
  }
  return copies;
}

function viewsOf(places: Place["fields"], scope: Scope, unshown: Unshown): Map<string, ModelView> {
  const views = new Map<string, ModelView>();
  for (const [name, place] of places) {
    const built = builtOf(place, scope);
    if (built.view) views.set(name, built.view);
    unshown.overruled.push(...built.overruled);
    unshown.deletions.push(...built.deletions);
  }
  return views;
}

function counterOf(
  place: Place,
  since: number,
  offer: (stamp: FactStamp) => void,
): ModelCounter | undefined {
  const latestStart = writtenSince(place.start, since);
  const start = latestStart?.value;
  if (latestStart && start !== undefined) offer(latestStart.stamp);
  let total = start ?? 0;
  const ids: string[] = [];
  for (const [id, { by, stamp }] of place.increments) {
    if (place.forgotten.has(id) || (stamp.life ?? stamp.hlc) < since) continue;
    ids.push(id);
    total += by;
    offer(stamp);
  }
  if (start === undefined && ids.length === 0) return undefined;
  return { total, isStarted: start !== undefined, ids };
}

/** The view as text, in the format of `unordered`. */
export function textOf(view: ModelView): string {
  switch (view.shown) {
    case "scalar":
    case "atomic":
      return view.own && "text" in view.own ? view.own.text : "?";
    case "counter":
      return JSON.stringify(view.counter?.total ?? 0);
    case "list":
      return `[${[...view.items.values()].map(textOf).sort().join(",")}]`;
    case "object": {
      const names = [...view.fields.keys()].sort();
      const fields = names.map((name) => {
        return `${JSON.stringify(name)}:${textOf(view.fields.get(name) as ModelView)}`;
      });
      return `{${fields.join(",")}}`;
    }
  }
}
