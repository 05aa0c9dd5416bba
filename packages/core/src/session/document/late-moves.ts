/**
 * Keeps a removed list element from reappearing after the entry of its removal was discarded.
 *
 * A move rewrites the element's own entry, but not its fields. For example, A removes the element
 * `{ id: 7 }` while the unreachable B moves it. If B's move arrives after A has discarded the
 * removal, the element would return as `{}`. Two rules prevent that:
 *
 * 1. When copies merge, a move is dropped if the other side lacks the element, and has seen and
 *    dropped its content.
 * 2. A delta does not show that content. If it moves a missing element, it is a gap, and the node
 *    fetches a whole copy.
 *
 * It would not be enough to check that the element's insertion was seen and the element is missing.
 * That is also true on a node that has merged only half of a large copy. And a process that was
 * restored from a snapshot gives its new elements ids that its peers have already seen.
 */
import type { VersionVector } from "../../messages.js";
import { generationPrefixIn } from "../life/generations.js";
import { EMPTY_VECTOR, versionOf, withVersion } from "../life/version-vector.js";
import { rawClock, type StoredEntry, type WriterSpan } from "./codec.js";
import { type Entries, pathOf } from "./entries.js";
import { listKeyOf, parseSlotId } from "./keys.js";
import { rangesOfPayload } from "./values.js";

/** One of two documents that merge. */
interface MergeSide {
  readonly entries: readonly StoredEntry[];
  readonly vector: VersionVector;
}

/**
 * Converts a peer's copy to a `MergeSide`. Its vector lists a writer only if the copy covers that
 * writer's entries from index 0.
 */
export function toMergeSide(copy: readonly WriterSpan[]): MergeSide {
  let vector = EMPTY_VECTOR;
  for (const { writer, fromInclusive, toExclusive } of copy) {
    if (fromInclusive === 0) vector = withVersion(vector, writer, toExclusive);
  }
  return { entries: copy.flatMap(({ entries }) => entries), vector };
}

/** The moves in `mover` of list elements that `other` has removed. They must be dropped. */
export function lateMoves(mover: MergeSide, other: MergeSide): StoredEntry[] {
  const unseen = mover.entries.filter((entry) => !hasSeen(other, entry) && isMove(entry));
  if (unseen.length === 0) return unseen;
  const held = new Set(other.entries.filter(hasPayload).map(unprefixedKeyOf));
  const moves = unseen.filter((move) => !held.has(unprefixedKeyOf(move)));
  if (moves.length === 0) return moves;
  const emptied = emptiedElements(mover, other);
  const isRemoved = createRemovalTest([...mover.entries, ...other.entries]);
  return moves.filter(
    (move) => emptied.has(unprefixedKeyOf(move)) || isRemoved(unprefixedKeyOf(move)),
  );
}

/**
 * Whether a delta moves a list element of which `own` has neither an entry nor the removal. The
 * node must then fetch a whole copy.
 */
export function movesMissingElement(delta: readonly WriterSpan[], own: Entries): boolean {
  const isMissing = (key: string): boolean => !own.hasElement(key) && !own.isRemoved(key);
  return delta.some(({ entries }) => entries.some((it) => isMove(it) && isMissing(keyOf(it))));
}

/**
 * The list elements, as keys without a generation prefix, whose content `mover` has and `other` has
 * dropped. `other` may still hold newer fields of them, which arrived after it discarded the
 * removal.
 */
function emptiedElements(mover: MergeSide, other: MergeSide): Set<string> {
  const oldestFields = new Map<string, number>();
  const isOldest = ({ raw }: StoredEntry, place: string): boolean =>
    rawClock(raw) < (oldestFields.get(place) ?? Number.POSITIVE_INFINITY);
  for (const entry of other.entries) {
    if (pathOf(entry)?.steps.at(-1)?.kind !== "field") continue;
    for (const place of enclosingElements(entry)) {
      if (isOldest(entry, place)) oldestFields.set(place, rawClock(entry.raw));
    }
  }
  const keys = new Set(other.entries.map(keyOf));
  const dropped = mover.entries.filter((entry) => hasSeen(other, entry) && !keys.has(keyOf(entry)));
  return new Set(dropped.flatMap((it) => enclosingElements(it).filter((at) => isOldest(it, at))));
}

/** Returns a test for whether `entries` remove a list element, given its unprefixed key. */
function createRemovalTest(entries: readonly StoredEntry[]): (place: string) => boolean {
  const singles = new Set(entries.filter((entry) => !hasPayload(entry)).map(unprefixedKeyOf));
  const ranges = entries.filter(hasPayload).flatMap((entry) => {
    const ids = rangesOfPayload((entry.raw as unknown[])[2]);
    return ids ? [{ list: listKeyOf(unprefixedKeyOf(entry)), ids }] : [];
  });
  return (place) =>
    singles.has(place) ||
    ranges.some(({ list, ids }) => list === listKeyOf(place) && ids.has(idIn(place)));
}

/**
 * Whether an entry moves a list element. The element's id is the writer and index of the entry that
 * inserted it, so any other entry with a value at that key is a move.
 */
function isMove(entry: StoredEntry): boolean {
  const key = keyOf(entry);
  if (listKeyOf(key) === undefined || !hasPayload(entry)) return false;
  const insertion = parseSlotId(idIn(key));
  if (!insertion) return false;
  return insertion.writer !== entry.writer || insertion.index !== entry.index;
}

function hasSeen({ vector }: MergeSide, { writer, index }: StoredEntry): boolean {
  return index < versionOf(vector, writer);
}

/** The keys of the list elements that contain an entry, without a generation prefix (`/@…`). */
function enclosingElements(entry: StoredEntry): string[] {
  const { steps = [], keys = [] } = pathOf(entry) ?? {};
  return keys
    .filter((_, i) => i < steps.length - 1 && steps[i]?.kind === "slot")
    .map(withoutGeneration);
}

function keyOf({ raw }: StoredEntry): string {
  return Array.isArray(raw) && typeof raw[0] === "string" ? raw[0] : "";
}

/**
 * Strips the prefix that ties a key to one creation (generation) of a sidecar's key. Several
 * creations can be visible as one value, and are then compared without it.
 */
const withoutGeneration = (key: string): string => key.slice(generationPrefixIn(key).length);
const unprefixedKeyOf = (entry: StoredEntry): string => withoutGeneration(keyOf(entry));
const idIn = (key: string): string => key.slice(key.lastIndexOf("@") + 1);
const hasPayload = ({ raw }: StoredEntry): boolean => Array.isArray(raw) && raw.length > 2;
