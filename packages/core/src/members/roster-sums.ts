/**
 * Checksums of the roster, so that two nodes can find the differences between their member lists
 * from their hellos. Members are divided into parts by name, with one checksum each. The hash is
 * part of the protocol. A collision (1 in 2^32) is repaired by the next full exchange.
 */
import type { MemberInfo } from "../messages.js";

/** The most checksums that a member list is split into. Their number is always a power of two. */
export const PARTS_MAX = 128;

/**
 * A roster is divided so that each part has about this many members, up to {@link PARTS_MAX} parts.
 */
const MEMBERS_PER_PART = 8;

export class RosterSums {
  readonly #sums = new Uint32Array(PARTS_MAX);

  replace(before: MemberInfo | undefined, after: MemberInfo | undefined): void {
    if (before && before.state !== "gone") this.#add(before, -1);
    if (after && after.state !== "gone") this.#add(after, 1);
  }

  /** The sums for this number of parts, or undefined if it does not divide `PARTS_MAX`. */
  inParts(parts: number): readonly number[] | undefined {
    if (parts < 1 || PARTS_MAX % parts !== 0) return undefined;
    const folded = new Uint32Array(parts);
    for (let i = 0; i < PARTS_MAX; i++) {
      const part = i % parts;
      folded[part] = (folded[part] as number) + (this.#sums[i] as number);
    }
    return [...folded];
  }

  /**
   * The roster entries in the parts whose checksums differ from `sums`; all if `sums` is unusable.
   */
  differingFrom(sums: readonly number[], infos: () => MemberInfo[]): MemberInfo[] {
    const own = this.inParts(sums.length);
    if (!own) return infos();
    if (own.every((sum, part) => sum === sums[part])) return [];
    const differs = (part: number): boolean => own[part] !== sums[part];
    return infos().filter((info) => differs(partOf(info) % sums.length));
  }

  #add(info: MemberInfo, sign: 1 | -1): void {
    const { part, hash } = hashOfMember(info);
    this.#sums[part] = (this.#sums[part] as number) + sign * hash;
  }
}

/** The number of parts for a roster of this size. */
export function partsFor(members: number): number {
  let parts = 1;
  while (parts < PARTS_MAX && parts * MEMBERS_PER_PART < members) parts *= 2;
  return parts;
}

/** The index of the checksum that covers this member. It depends only on the node's name. */
export const partOf = ({ node }: MemberInfo): number => scramble(hashText(0, node)) % PARTS_MAX;

function hashOfMember(info: MemberInfo): { part: number; hash: number } {
  const { node, incarnation, state, draining, writer, address } = info;
  const name = hashText(0, node);
  let hash = hashText(hashNumber(name, incarnation), state);
  hash = hashNumber(hashWord(hash, Number(draining)), writer);
  hash = hashText(hash, address);
  return { part: scramble(name) % PARTS_MAX, hash: scramble(hash) };
}

function hashText(from: number, text: string): number {
  let hash = from;
  for (let i = 0; i < text.length; i++) hash = hashWord(hash, text.charCodeAt(i));
  return hashWord(hash, text.length);
}

/** Adds an integer from 0 to 2^53 to the hash, as two 32-bit words. */
function hashNumber(hash: number, value: number): number {
  return hashWord(hashWord(hash, value | 0), Math.floor(value / 0x1_0000_0000) | 0);
}

function hashWord(hash: number, word: number): number {
  const mixed = Math.imul(hash ^ word, 0xcc9e2d51);
  return Math.imul(mixed ^ (mixed >>> 15), 0x1b873593);
}

function scramble(hash: number): number {
  const mixed = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (mixed ^ (mixed >>> 13)) >>> 0;
}
