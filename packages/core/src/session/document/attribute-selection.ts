/** Reads a few top-level attributes of many sessions. Each of those merges without the others. */
import { SESSION_MARKER_KEY } from "./assignments.js";
import { afterVarint, ARRAY, encodeUtf8, TEXT } from "./bytes.js";
import {
  locateEntries,
  readValue,
  type StoredEntry,
  type UpdateFormat,
  type WriterSpan,
} from "./codec.js";
import { fieldKey, ROOT_KEY } from "./keys.js";
import type { JsonObject } from "./values.js";
import { Fields, readSnapshot, type View } from "./view.js";

export class AttributeSelection {
  /** What the keys of the attributes' entries begin with, as UTF-8. */
  readonly #keyPrefixes: readonly Uint8Array[];
  readonly #names: readonly string[];

  constructor(names: readonly string[]) {
    this.#names = names.toSorted();
    // The session's marker can hide any attribute.
    const keys = [SESSION_MARKER_KEY, ...names.map((name) => fieldKey(ROOT_KEY, name))];
    this.#keyPrefixes = keys.map(encodeUtf8);
  }

  /** Like `parseUpdate`, for a validated update. It skips most entries of other attributes. */
  parse(update: Uint8Array, format: UpdateFormat): WriterSpan[] {
    const entries: StoredEntry[] = [];
    const spans = locateEntries(update, format, (writer, index, at) => {
      if (this.#mayInclude(update, at))
        entries.push({ writer, index, raw: readValue(update.subarray(at)) });
    });
    return spans.map((span) => ({
      ...span,
      entries: entries.filter(({ writer }) => writer === span.writer),
    }));
  }

  /** An entry is an array that begins with its key. */
  #mayInclude(update: Uint8Array, entryAt: number): boolean {
    if (update[entryAt] !== ARRAY || update[entryAt + 2] !== TEXT) return true;
    const keyAt = afterVarint(update, entryAt + 3);
    for (const prefix of this.#keyPrefixes) {
      let at = 0;
      while (at < prefix.length && prefix[at] === update[keyAt + at]) at++;
      if (at === prefix.length) return true;
    }
    return false;
  }

  /** The selected attributes of a session's content, as plain data. */
  valueIn(root: View | undefined): JsonObject {
    if (!root) return {};
    const names = this.#names.filter((name) => root.fields.has(name));
    const views = names.map((name) => root.fields.get(name) as View);
    return readSnapshot({ ...root, fields: Fields.of(names, views) }).value;
  }
}
