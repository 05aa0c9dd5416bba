/** Computes the visible content of a key that was created more than once (its generations). */
import type { Hlc } from "../../ids.js";
import { rawClock, type StoredEntry } from "./codec.js";
import { Entries } from "./entries.js";
import { type Generation, generationPrefixIn } from "../life/generations.js";
import type { View } from "./view.js";

/**
 * If exactly one visible creation (generation) of a key has content, returns its view. Returns
 * undefined if none has, and "several" if the content must go through `MergedGenerations`.
 */
export function singleGenerationView(
  root: View | undefined,
  shown: readonly Generation[],
): View | undefined | "several" {
  if (!root) return undefined;
  const prefix = shown[0]?.prefix;
  const newest = prefix ? root.fields.get(prefix.slice(1)) : undefined;
  if (newest && root.fields.size === 1) return newest;
  const hasPlain = root.fields.names.some((name) => generationPrefixIn(`/${name}`) === "");
  const [only, another] = shown.filter((each) => each.prefix !== "" || hasPlain);
  if (another || only?.prefix === "") return "several";
  return only && root.fields.get(only.prefix.slice(1));
}

/** The entries of several creations of one key, merged into one document without their prefixes. */
export class MergedGenerations {
  readonly entries: Entries = new Entries();
  /**
   * For the entry prefix of each creation of the key, the clock before which entries are ignored.
   */
  readonly #since: ReadonlyMap<string, Hlc>;

  constructor(since: ReadonlyMap<string, Hlc>, entries: readonly StoredEntry[]) {
    this.#since = since;
    for (const entry of entries) this.add(entry);
  }

  coversGenerations(since: ReadonlyMap<string, Hlc>): boolean {
    const own = this.#since;
    return own.size === since.size && [...since].every(([prefix, hlc]) => own.get(prefix) === hlc);
  }

  add({ writer, index, raw }: StoredEntry): void {
    if (!Array.isArray(raw) || typeof raw[0] !== "string") return;
    const prefix = generationPrefixIn(raw[0]);
    if (rawClock(raw) < (this.#since.get(prefix) ?? Number.POSITIVE_INFINITY)) return;
    this.entries.add({ writer, index, raw: [raw[0].slice(prefix.length), ...raw.slice(1)] });
  }
}
