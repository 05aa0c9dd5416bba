/**
 * Counts the entries of a session, as `sessionEntriesMax` does: its attributes at any depth, and its
 * list elements. An `atomic` value is one entry. An unpacked entry takes up to 1 KB of heap however
 * small its value is, so the size of a session does not bound its memory.
 */
import { valueMessage } from "../../errors.js";
import { type Content, UnsupportedValueError } from "./values.js";
import { type Base, Fields, type View } from "./view.js";

/** Every entry stores its whole path, so it counts once more for each this many characters. */
const PATH_LENGTH_PER_ENTRY = 128;
/** About what the id of a list element adds to a path. */
const ELEMENT_NAME_LENGTH = 16;

/** Throws if a change adds entries, and the session then has more than `entriesMax`. */
export function checkEntryCount(
  { root, identities }: Base,
  change: { readonly contents: ReadonlyMap<string, Content>; readonly deleted: readonly string[] },
  entriesMax: number = Infinity,
): void {
  const views = root?.fields ?? Fields.EMPTY;
  let added = 0;
  let widest = "";
  let widestGrowth = 0;
  for (const name of change.deleted) added -= entriesOfView(views.get(name), name.length);
  for (const [name, content] of change.contents) {
    const before = views.get(name);
    const growth =
      entriesOfContent(content, before, name.length, identities) -
      entriesOfView(before, name.length);
    added += growth;
    if (growth <= widestGrowth) continue;
    widest = name;
    widestGrowth = growth;
  }
  if (added <= 0) return;
  const count = entriesOfFields(views, 0) + added;
  if (count <= entriesMax) return;
  const problem = valueMessage("SM_SESSION_TOO_WIDE", { count, limit: entriesMax });
  throw new UnsupportedValueError([widest], problem, undefined, count);
}

/** `path` is the length of the names that lead to an entry. */
function weightAt(path: number): number {
  return 1 + Math.floor(path / PATH_LENGTH_PER_ENTRY);
}

function entriesOfView(view: View | undefined, path: number): number {
  if (!view) return 0;
  let count = weightAt(path);
  if (view.shown === "object") count += entriesOfFields(view.fields, path);
  else if (view.shown === "list")
    for (const item of view.items) count += entriesOfView(item, path + ELEMENT_NAME_LENGTH);
  return count;
}

function entriesOfFields({ names, views }: Fields, path: number): number {
  return names.reduce((count, name, i) => count + entriesOfView(views[i], path + name.length), 0);
}

/** `before` is what `content` replaces. A value that was atomic stays so. */
function entriesOfContent(
  content: Content,
  before: View | undefined,
  path: number,
  identities: Base["identities"],
): number {
  let count = weightAt(path);
  if (before?.shown === "atomic") return count;
  if (content.kind === "object") {
    for (const [name, field] of content.fields)
      count += entriesOfContent(field, before?.fields.get(name), path + name.length, identities);
  } else if (content.kind === "list") {
    for (const item of content.items) {
      const read = "source" in item ? identities.get(item.source) : undefined;
      const element = read?.rank === undefined ? undefined : read;
      count += entriesOfContent(item, element, path + ELEMENT_NAME_LENGTH, identities);
    }
  }
  return count;
}
