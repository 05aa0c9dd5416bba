/** Reads a few top-level attributes of many sessions. Each of those merges without the others. */
import { SESSION_MARKER_KEY } from "./assignments.js";
import { encodeUtf8 } from "./bytes.js";
import { fieldKey, ROOT_KEY } from "./keys.js";
import type { JsonObject } from "./values.js";
import { Fields, readSnapshot, type View } from "./view.js";

export class AttributeSelection {
  /** What the keys of the attributes' entries begin with, as UTF-8. */
  readonly keyPrefixes: readonly Uint8Array[];
  readonly #names: readonly string[];

  constructor(names: readonly string[]) {
    this.#names = names.toSorted();
    // The session's marker can hide any attribute.
    const keys = [SESSION_MARKER_KEY, ...names.map((name) => fieldKey(ROOT_KEY, name))];
    this.keyPrefixes = keys.map(encodeUtf8);
  }

  /** The selected attributes of a session's content, as plain data. */
  valueIn(root: View | undefined): JsonObject {
    if (!root) return {};
    const names = this.#names.filter((name) => root.fields.has(name));
    const views = names.map((name) => root.fields.get(name) as View);
    return readSnapshot({ ...root, fields: Fields.of(names, views) }).value;
  }
}
