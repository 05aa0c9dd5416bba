/**
 * The order of an object's keys.
 *
 * Keys come in the order in which their own entries were written, which is that of their insertion
 * until one is overwritten. If a commit would leave them in another order than the application's, it
 * also writes an *order entry*, which lists the names. Listed keys come first.
 *
 *   cart = { tea: 1, jam: 1 }    /cart/tea, /cart/jam
 *   cart.milk = 1                /cart/milk
 *   cart.tea = 2                 /cart/tea, and the order entry "/tea/jam/milk"
 *
 * An order entry is no value. It keeps no object alive, and older versions store it without reading it.
 */
import { fieldKey, ROOT_KEY } from "./keys.js";

/** An application's own value under this name takes the place of the order entry. */
export const ORDER_NAME = "\0order";

/** Appended to an object's key, this gives the key of its order entry. */
export const ORDER_STEP: string = fieldKey(ROOT_KEY, ORDER_NAME);

/** A wider object is sorted by name, since each order entry would send all its names. */
export const ORDERED_KEYS_MAX = 100;

/** The tag of the payload. */
const ORDER = 11;

/** The stamp of an entry, and its index among its writer's. */
export interface Written {
  readonly hlc: number;
  readonly writer: number;
  readonly index: number;
}

export function orderPayload(names: readonly string[]): unknown {
  return [ORDER, names.map(stepOf).join("")];
}

/** The list in an untrusted order entry, such as `/tea/milk`. */
export function listingIn(raw: unknown): string | undefined {
  const payload: unknown = (raw as readonly unknown[])[2];
  const isOrder = Array.isArray(payload) && payload[0] === ORDER && typeof payload[1] === "string";
  return isOrder ? (payload[1] as string) : undefined;
}

/** Whether an operation or an entry only concerns the order of keys. */
export function isOfOrder({ key }: { readonly key: string }): boolean {
  return key.endsWith(ORDER_STEP);
}

/** The indexes of `names` in the order to show. `writes` has the entry of each name. */
export function indexesInOrder(
  names: readonly string[],
  writes: readonly Written[],
  listing: string | undefined,
): number[] {
  const ranks = listing !== undefined || names.some(isIndex) ? ranksOf(names, listing) : undefined;
  const indexes: number[] = [];
  // An insertion sort, since most objects have few keys (bench: list).
  for (let next = 0; next < names.length; next++) {
    let at = next;
    for (; at > 0; at--) {
      const other = indexes[at - 1] as number;
      const byRank = ranks ? (ranks[other] as number) - (ranks[next] as number) : 0;
      if ((byRank || compareWrites(writes[other] as Written, writes[next] as Written)) <= 0) break;
      indexes[at] = other;
    }
    indexes[at] = next;
  }
  return indexes;
}

export function compareWrites(a: Written, b: Written): number {
  return a.hlc - b.hlc || a.writer - b.writer || a.index - b.index;
}

/** JavaScript puts the keys that are array indexes first, and sorts them. */
export function isIndex(name: string): boolean {
  const first = name.charCodeAt(0);
  if (!(first >= 0x30 && first <= 0x39)) return false;
  const index = Number(name) >>> 0;
  return index < 2 ** 32 - 1 && String(index) === name;
}

/** Indexes rank first, then the listed names, and then all others equally. */
function ranksOf(names: readonly string[], listing = ""): number[] {
  const steps = `${listing}/`;
  return names.map((name) => {
    if (isIndex(name)) return Number(name) - 2 ** 32;
    const at = listing === "" ? -1 : steps.indexOf(`${stepOf(name)}/`);
    return at < 0 ? steps.length : at;
  });
}

function stepOf(name: string): string {
  return fieldKey(ROOT_KEY, name);
}
