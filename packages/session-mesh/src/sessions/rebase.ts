/**
 * Updates the application's value after a commit, so that the next diff contains only new changes.
 * The application may keep references into its session, so objects that came from the mesh are
 * updated in place. Its own objects, such as shared constants, are replaced by copies.
 */
import { isDeepStrictEqual } from "node:util";
import type { Base, Snapshot } from "@session-mesh/core";
import { setOwn } from "./counter-handle.js";

type View = NonNullable<Base["root"]>;
type PlainObject = Record<string, unknown>;

/** Objects that the application got from its session, and that may therefore be changed for it. */
export type HandedOut = Set<unknown>;

/** Notes every object within `value` as handed out. */
function noteHandedOut(value: unknown, handedOut: HandedOut): void {
  if (!isContainer(value) || handedOut.has(value)) return;
  handedOut.add(value);
  for (const part of Object.values(value)) noteHandedOut(part, handedOut);
}

/** The application's snapshot, and the objects that it received. */
export interface Held {
  readonly snapshot: Snapshot;
  readonly handedOut: HandedOut;
}

/** Updates the application's value to match `fresh`. */
export function rebase({ snapshot, handedOut }: Held, fresh: Snapshot): Snapshot {
  const rebaser = new Rebaser(snapshot.base, fresh.base, handedOut);
  const value = rebaser.settle(snapshot.value, fresh.value) as Snapshot["value"];
  return { value, base: { ...fresh.base, identities: rebaser.identities } };
}

class Rebaser {
  readonly identities: Map<unknown, View>;
  readonly #before: Base;
  readonly #handedOut: HandedOut;
  /**
   * The application's objects that are matched already. An object that was matched twice would be
   * changed twice.
   */
  readonly #settled = new Set<unknown>();

  constructor(before: Base, fresh: Base, handedOut: HandedOut) {
    this.identities = new Map(fresh.identities);
    this.#before = before;
    this.#handedOut = handedOut;
  }

  /** Returns `live` if it can be updated to equal `fresh`, and otherwise a replacement. */
  settle(live: unknown, fresh: unknown): unknown {
    const settled = this.#settle(live, fresh);
    const view = settled === fresh ? undefined : this.identities.get(fresh);
    if (view) this.identities.set(settled, view);
    return settled;
  }

  #settle(live: unknown, fresh: unknown): unknown {
    if (!isContainer(fresh)) return isSameLeaf(live, fresh) ? live : fresh;
    const isMatch =
      isContainer(live) &&
      Array.isArray(live) === Array.isArray(fresh) &&
      typeof live.toJSON !== "function" &&
      !this.#settled.has(live);
    if (!isMatch) {
      noteHandedOut(fresh, this.#handedOut);
      return fresh;
    }
    this.#settled.add(live);
    return Array.isArray(fresh)
      ? this.#settleList(live as unknown as unknown[], fresh)
      : this.#settleObject(live, fresh);
  }

  #settleObject(live: PlainObject, fresh: PlainObject): PlainObject {
    const changed: [string, unknown][] = [];
    for (const [name, part] of Object.entries(fresh)) {
      const before = Object.hasOwn(live, name) ? live[name] : undefined;
      const settled = this.settle(before, part);
      if (settled !== before) changed.push([name, settled]);
    }
    const extra = Object.keys(live).filter(
      (name) => live[name] !== undefined && !Object.hasOwn(fresh, name),
    );
    if (changed.length === 0 && extra.length === 0) return live;
    const target = this.#handedOut.has(live) ? live : this.#own({ ...live });
    for (const name of extra) delete target[name];
    for (const [name, part] of changed) setOwn(target, name, part);
    return target;
  }

  #settleList(live: unknown[], fresh: readonly unknown[]): unknown[] {
    const candidates = new Candidates(live, this.#before.identities);
    const settled = fresh.map((part, i) => {
      const candidate = isContainer(part) ? candidates.take(part, this.identities) : live[i];
      return this.settle(candidate, part);
    });
    const isSame = settled.length === live.length && settled.every((part, i) => part === live[i]);
    if (isSame) return live;
    if (!this.#handedOut.has(live)) return this.#own(settled);
    live.splice(0, live.length, ...settled);
    return live;
  }

  #own<T extends PlainObject | unknown[]>(copy: T): T {
    this.#handedOut.add(copy);
    return copy;
  }
}

/** Matches the application's list elements with those that the mesh holds. */
class Candidates {
  readonly #byKey = new Map<string, unknown>();
  readonly #new: unknown[] = [];

  constructor(live: readonly unknown[], identities: Base["identities"]) {
    for (const part of live) {
      const view = identities.get(part);
      if (view?.rank !== undefined) this.#byKey.set(view.key, part);
      else if (isContainer(part)) this.#new.push(part);
    }
  }

  take(fresh: unknown, identities: ReadonlyMap<unknown, View>): unknown {
    const known = this.#byKey.get(identities.get(fresh)?.key ?? "");
    if (known !== undefined) return known;
    const index = this.#new.findIndex((part) => isDeepStrictEqual(part, fresh));
    return index === -1 ? undefined : this.#new.splice(index, 1)[0];
  }
}

function isContainer(value: unknown): value is PlainObject {
  return typeof value === "object" && value !== null && !(value instanceof Uint8Array);
}

/** Whether `live` would be stored as the scalar `fresh`; a Date, say, as its text. */
function isSameLeaf(live: unknown, fresh: unknown): boolean {
  if (live === fresh) return true;
  if (fresh instanceof Uint8Array) {
    return live instanceof Uint8Array && Buffer.compare(live, fresh) === 0;
  }
  const toJson = isContainer(live) ? live.toJSON : undefined;
  return typeof toJson === "function" && toJson.call(live) === fresh;
}
