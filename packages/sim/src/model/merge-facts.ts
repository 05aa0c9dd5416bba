/**
 * What a commit states, in the terms of the model: the difference between what its author read and
 * what the request left behind.
 *
 * List elements are told apart by their `id`, or by being equal. So in one request no list of objects
 * may both lose and gain elements, which would count as edits, and equal elements may not be removed.
 */
import type { JsonObject, JsonValue } from "@session-mesh/core";
import { canonical } from "../checks/convergence.js";
import {
  type Fact,
  type ModelView,
  type Own,
  type Path,
  type MergeRole,
  textOf,
} from "./merge-model.js";

/** What a request means to do to top-level attributes, beside changing them. */
export interface Intents {
  /** Counters by name, and what they were reset to, if they were. */
  readonly counters: ReadonlyMap<string, number | undefined>;
  /** Attributes that were assigned as one leaf. */
  readonly atomics: ReadonlySet<string>;
  /** Attributes that hold lists of objects whose elements were moved. */
  readonly moved: ReadonlySet<string>;
}

/** What stays whole in a commit (M14, M15). */
export interface Wholes {
  /** The objects and lists that the request was given. Any other was assigned. */
  readonly read: ReadonlySet<unknown>;
  /** Top-level attributes that belong together. */
  readonly group: readonly string[];
}

interface Request {
  readonly intents: Intents;
  /** Names the commit among all. */
  readonly commit: string;
  /** Without it, everything merges field by field. */
  readonly wholes: Wholes | undefined;
}

const NOTHING: ReadonlyMap<string, ModelView> = new Map();

/** A text for a value in which the order of lists does not count. */
export function unordered(value: JsonValue): string {
  if (value instanceof Uint8Array || typeof value !== "object" || value === null) {
    return canonical(value);
  }
  if (Array.isArray(value)) return `[${value.map(unordered).sort().join(",")}]`;
  const entries = Object.entries(value as JsonObject).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map(([name, inner]) => `${JSON.stringify(name)}:${unordered(inner)}`).join(",")}}`;
}

/** The facts that turn what `view` shows into `wanted`. */
export function factsFor(
  view: ModelView | undefined,
  wanted: JsonObject,
  request: Request,
): Fact[] {
  const writing = new Writing(request, view?.overruled ?? []);
  writing.fields([], view?.fields ?? NOTHING, wanted);
  writing.completeGroup(view?.fields ?? NOTHING, wanted);
  return [...writing.facts.values()];
}

/** The facts that delete these fields of the object at `path`. */
export function erasing(
  path: Path,
  fields: ReadonlyMap<string, ModelView>,
  overruled: readonly Path[],
): Fact[] {
  const intents: Intents = { counters: new Map(), atomics: new Set(), moved: new Set() };
  const writing = new Writing({ intents, commit: "", wholes: undefined }, overruled);
  writing.fields(path, fields, {});
  return [...writing.facts.values()];
}

class Writing {
  /** By subject. Of two facts about one subject in a commit, the second counts. */
  readonly facts = new Map<string, Fact>();
  readonly #intents: Intents;
  readonly #commit: string;
  readonly #wholes: Wholes | undefined;
  readonly #overruled: readonly Path[];
  #ids = 0;

  constructor({ intents, commit, wholes }: Request, overruled: readonly Path[]) {
    this.#intents = intents;
    this.#commit = commit;
    this.#wholes = wholes;
    this.#overruled = overruled;
  }

  /** If any attribute of the group has changed, states all of them. */
  completeGroup(had: ReadonlyMap<string, ModelView>, wanted: JsonObject): void {
    const group = this.#wholes?.group ?? [];
    const isOfGroup = ({ path }: Fact): boolean => group.includes((path[0] as string).slice(1));
    if (![...this.facts.values()].some(isOfGroup)) return;
    for (const name of group) {
      const value = wanted[name];
      this.#assign([`.${name}`], had.get(name), value);
      if (value === undefined) this.#own([`.${name}`], undefined);
    }
  }

  /** Replaces the facts within a path by one assignment of its value. */
  #assign(path: Path, view: ModelView | undefined, value: JsonValue | undefined): true {
    for (const [about, fact] of this.facts) if (isWithin(fact.path, path)) this.facts.delete(about);
    this.#eraseOverruled(path);
    if (view) this.#erase(path, view, value);
    if (value !== undefined) this.#state(path, value, "assigned");
    return true;
  }

  /** States a value with all its parts. What is in a list element comes and goes with the element. */
  #state(path: Path, value: JsonValue, as: MergeRole | undefined): void {
    const kind = kindOf(value);
    this.#say("own", { t: "own", path, value: kind === "scalar" ? scalarOf(value) : { kind }, as });
    const ofParts = as === "assigned" ? "part" : as;
    const inner = path.at(-1)?.startsWith("#") ? undefined : ofParts;
    if (kind === "object") {
      for (const [name, part] of Object.entries(value as JsonObject)) {
        this.#state([...path, `.${name}`], part, inner);
      }
    } else if (kind === "list") {
      for (const part of value as readonly JsonValue[]) {
        this.#state([...path, `#${this.#nextId()}`], part, inner);
      }
    }
  }

  #eraseOverruled(above: Path): void {
    for (const path of this.#overruled) {
      if (!isWithin(path, above)) continue;
      if (path.at(-1)?.startsWith("#") === true) this.#say("gone", { t: "gone", path });
      else if (!this.facts.has(`own${JSON.stringify(path)}`)) this.#own(path, undefined);
    }
  }

  /** Writes attributes, and returns whether any changed. */
  fields(path: Path, had: ReadonlyMap<string, ModelView>, wanted: JsonObject): boolean {
    let isChanged = false;
    const values = new Map(Object.entries(wanted));
    for (const [name, view] of had) {
      if (values.has(name)) continue;
      this.#eraseOverruled([...path, `.${name}`]);
      this.#erase([...path, `.${name}`], view);
      isChanged = true;
    }
    for (const [name, value] of values) {
      isChanged = this.#value([...path, `.${name}`], had.get(name), value) || isChanged;
    }
    return isChanged;
  }

  #value(path: Path, view: ModelView | undefined, wanted: JsonValue): boolean {
    if (!view) return this.#put(path, wanted);
    const [name] = path.length === 1 ? [(path[0] as string).slice(1)] : [];
    const { counters, atomics } = this.#intents;
    if (name !== undefined && counters.has(name)) {
      return this.#counter(path, view, { total: wanted as number, resetTo: counters.get(name) });
    }
    if (view.shown === "counter" && typeof wanted === "number") {
      return this.#counter(path, view, { total: wanted, resetTo: undefined });
    }
    const isAtomic = name !== undefined && atomics.has(name);
    const kind = isAtomic ? "atomic" : kindOf(wanted);
    if (view.shown === kind && (kind === "object" || kind === "list")) {
      const isChanged =
        kind === "object"
          ? this.fields(path, view.fields, wanted as JsonObject)
          : this.#items(path, view.items, wanted as readonly JsonValue[]);
      if (!isChanged) return false;
      const isAssigned = this.#wholes?.read.has(wanted) === false && !keepsElement(view, wanted);
      if (isAssigned) return this.#assign(path, view, wanted);
      this.#passThrough(path, view, kind);
      return true;
    }
    if (isEqualLeaf(view, wanted)) return false;
    const isWhole = isAtomic || (view.shown === "atomic" && kind !== "scalar");
    const hasParts = kind === "object" || kind === "list";
    if (hasParts && !isWhole && this.#wholes) return this.#assign(path, view, wanted);
    if (hasParts) this.#eraseOverruled(path);
    this.#erase(path, view);
    if (isWhole) this.#own(path, { kind: "atomic", text: canonical(wanted) });
    else this.#put(path, wanted);
    return true;
  }

  #items(path: Path, had: ReadonlyMap<string, ModelView>, wanted: readonly JsonValue[]): boolean {
    const free = new Map<string, string[]>();
    for (const [uid, view] of had) {
      const token = tokenOfView(view);
      free.set(token, [...(free.get(token) ?? []), uid]);
    }
    // A merge can leave two elements with one id (M5), so unchanged ones are paired first.
    const unchanged = wanted.map((value) => {
      const [uids, text] = [free.get(tokenOf(value)) ?? [], unordered(value)];
      const at = uids.findIndex((uid) => textOf(had.get(uid) as ModelView) === text);
      return at < 0 ? undefined : uids.splice(at, 1)[0];
    });
    let isChanged = path.length === 1 && this.#intents.moved.has((path[0] as string).slice(1));
    for (const [i, value] of wanted.entries()) {
      const uid = unchanged[i] ?? free.get(tokenOf(value))?.shift();
      const at = [...path, `#${uid ?? this.#nextId()}`];
      if (uid === undefined) this.#state(at, value, undefined);
      const isWritten = uid === undefined || this.#value(at, had.get(uid), value);
      isChanged ||= isWritten;
    }
    for (const uid of [...free.values()].flat()) {
      const at = [...path, `#${uid}`];
      this.#say("gone", { t: "gone", path: at });
      isChanged = true;
    }
    return isChanged;
  }

  /** A write to a child clears hidden values, and states that the object or list exists. */
  #passThrough(path: Path, view: ModelView, shown: "object" | "list"): void {
    const isElement = path.at(-1)?.startsWith("#") === true;
    if (shown !== "object")
      for (const [name, each] of view.fields) this.#erase([...path, `.${name}`], each);
    if (shown !== "list") this.#eraseItems(path, view);
    this.#eraseCounter(path, view);
    if (view.own?.kind === shown || isElement) return;
    this.#eraseOverruled(path);
    this.#own(path, { kind: shown });
  }

  #counter(
    path: Path,
    view: ModelView,
    { total, resetTo }: { total: number; resetTo: number | undefined },
  ): boolean {
    const isCounter = view.shown === "counter";
    const plain = view.own?.kind === "scalar" ? view.own.number : undefined;
    const was = isCounter ? view.counter?.total : view.shown === "scalar" ? plain : undefined;
    if (resetTo === undefined && was === total) return false;
    const keeps = resetTo === undefined && isCounter;
    for (const [name, each] of view.fields) this.#erase([...path, `.${name}`], each);
    this.#eraseItems(path, view);
    if (view.own) this.#own(path, undefined);
    const start = keeps ? (was ?? 0) : (resetTo ?? was ?? 0);
    if (!keeps) {
      this.#eraseCounter(path, view);
      this.#say("start", { t: "start", path, value: start });
    }
    this.#increment(path, total - start);
    return true;
  }

  /** Writes to a path that has no value. */
  #put(path: Path, value: JsonValue): true {
    const name = path.length === 1 ? (path[0] as string).slice(1) : undefined;
    if (name !== undefined && this.#intents.counters.has(name)) {
      const start = this.#intents.counters.get(name) ?? 0;
      this.#say("start", { t: "start", path, value: start });
      this.#increment(path, (value as number) - start);
      return true;
    }
    if (name !== undefined && this.#intents.atomics.has(name)) {
      this.#own(path, { kind: "atomic", text: canonical(value) });
      return true;
    }
    if (kindOf(value) !== "object") {
      const isLongList = this.#wholes && Array.isArray(value) && value.length > 1;
      const as = isLongList ? { text: canonical(value), unordered: unordered(value) } : undefined;
      this.#state(path, value, as);
      return true;
    }
    const fields = Object.entries(value as JsonObject);
    if (this.#wholes && fields.length > 1) return this.#assign(path, undefined, value);
    this.#own(path, { kind: "object" });
    for (const [field, inner] of fields) this.#put([...path, `.${field}`], inner);
    return true;
  }

  /** Clears everything that lives at and beneath a path, and nothing else. `next` takes its place. */
  #erase(path: Path, view: ModelView, next?: JsonValue): void {
    if (path.at(-1)?.startsWith("#") === true) {
      this.#say("gone", { t: "gone", path });
      return;
    }
    if (view.own) this.#own(path, undefined);
    const stays = view.shown === "object" && next !== undefined && kindOf(next) === "object";
    if (view.shown === "object" && !stays) this.#saw(path, view);
    const nextFields = new Map(stays ? Object.entries(next as JsonObject) : []);
    for (const [name, each] of view.fields)
      this.#erase([...path, `.${name}`], each, nextFields.get(name));
    this.#eraseItems(path, view);
    this.#eraseCounter(path, view);
  }

  /** A group is always written whole, and an object of lists keeps their new elements. */
  #saw(path: Path, { fields }: ModelView): void {
    if (this.#wholes?.group.includes((path[0] as string).slice(1)) !== false) return;
    const isOfLists = [...fields.values()].every(({ shown }) => shown === "list");
    this.#say("saw", { t: "saw", path, names: isOfLists ? [] : [...fields.keys()] });
  }

  #eraseItems(path: Path, { items }: ModelView): void {
    for (const [uid, each] of items) this.#erase([...path, `#${uid}`], each);
  }

  #eraseCounter(path: Path, { counter }: ModelView): void {
    if (!counter) return;
    if (counter.isStarted) this.#say("start", { t: "start", path, value: undefined });
    if (counter.ids.length > 0) this.#say("forget", { t: "forget", path, ids: counter.ids });
  }

  #own(path: Path, value: Own | undefined): void {
    this.#say("own", { t: "own", path, value });
  }

  #increment(path: Path, by: number): void {
    if (by !== 0) this.#say("increment", { t: "increment", path, by, id: this.#nextId() });
  }

  #nextId(): string {
    this.#ids += 1;
    return `${this.#commit}.${this.#ids}`;
  }

  #say(about: string, fact: Fact): void {
    this.facts.set(about + JSON.stringify(fact.path), fact);
  }
}

export function isWithin(path: Path, above: Path): boolean {
  return above.every((part, i) => path[i] === part);
}

function keepsElement({ items }: ModelView, wanted: JsonValue): boolean {
  if (!Array.isArray(wanted)) return false;
  const texts = new Set([...items.values()].map(textOf));
  return wanted.some((element) => texts.has(unordered(element)));
}

function kindOf(value: JsonValue): "scalar" | "object" | "list" {
  if (Array.isArray(value)) return "list";
  const isObject = typeof value === "object" && value !== null && !(value instanceof Uint8Array);
  return isObject ? "object" : "scalar";
}

function scalarOf(value: JsonValue): Own {
  const text = canonical(value);
  return typeof value === "number"
    ? { kind: "scalar", text, number: value }
    : { kind: "scalar", text };
}

function isEqualLeaf(view: ModelView, wanted: JsonValue): boolean {
  const isLeaf = view.shown === "scalar" || view.shown === "atomic";
  return (
    isLeaf && view.own !== undefined && "text" in view.own && view.own.text === canonical(wanted)
  );
}

function tokenOf(value: JsonValue): string {
  const isObject = kindOf(value) === "object";
  return isObject ? `id ${canonical((value as JsonObject)["id"] ?? null)}` : unordered(value);
}

function tokenOfView(view: ModelView): string {
  if (view.shown !== "object") return textOf(view);
  const id = view.fields.get("id")?.own;
  return `id ${id && "text" in id ? id.text : "null"}`;
}
