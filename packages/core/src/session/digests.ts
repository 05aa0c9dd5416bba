/**
 * The 64-bit keyed digest of one session: state vector and envelope, never Yjs' bytes or deletes.
 *
 * Encoded updates are not canonical, and dominated entries are deleted by each replica in its own
 * time, so both are left out on purpose. Two 32-bit lanes instead of a BigInt: ten times faster.
 */
import {
  type SessionId,
  type Millis,
  PARTITION_COUNT,
  partitionOf,
  sessionIdFrom,
  wordsOfSessionId,
} from "../ids.js";
import type { Envelope, Tombstone, UnknownField, VersionVector } from "../session-state.js";
import { canonical } from "./envelope.js";
import { CELL_BYTES, CELLS_MAX } from "../wire/messages.js";

/** The version of this function; with nodes of another version nothing is compared. */
export const DIGEST_VERSION = 2;

/** Two 32-bit lanes. */
export interface Digest {
  readonly a: number;
  readonly b: number;
}

/** The digest of some fields, which are the same from commit to commit of most sessions. */
export interface FieldsDigest extends Digest {
  readonly of: Envelope["unknown"];
  /** The fields as a record holds them, where they come from one. */
  readonly recorded?: Uint8Array;
}

const NO_DIGEST: Digest = { a: 0, b: 0 };
const TWO_32 = 0x1_0000_0000;

function scramble(x: number): number {
  let z = x | 0;
  z = Math.imul(z ^ (z >>> 16), 0x85ebca6b);
  z = Math.imul(z ^ (z >>> 13), 0xc2b2ae35);
  return z ^ (z >>> 16);
}

/** A keyed hash fed with numbers and strings; the order matters. */
class Mixer {
  #a: number;
  #b: number;

  constructor(key: readonly [number, number], tag: number) {
    this.#a = scramble(key[0] ^ tag);
    this.#b = scramble(key[1] + Math.imul(tag, 0x9e3779b9));
  }

  word(value: number): this {
    this.#a = Math.imul(scramble(this.#a ^ value), 0xcc9e2d51);
    this.#b = Math.imul(scramble((this.#b + value) | 0), 0x1b873593) ^ this.#a;
    return this;
  }

  /** An integer of up to 53 bits, or a fraction by its text. */
  number(value: number): this {
    if (!Number.isSafeInteger(value)) return this.text(String(value));
    return this.word(value >>> 0).word(Math.floor(value / TWO_32) | 0);
  }

  text(value: string): this {
    const { length } = value;
    const paired = length - (length % 2);
    for (let i = 0; i < paired; i += 2) {
      this.word(value.charCodeAt(i) | (value.charCodeAt(i + 1) << 16));
    }
    if (paired < length) this.word(value.charCodeAt(paired));
    return this.word(length);
  }

  digest(): Digest {
    return { a: scramble(this.#a) >>> 0, b: scramble(this.#b ^ this.#a) >>> 0 };
  }
}

function hasAll(unknown: Envelope["unknown"], names: Envelope["unknown"]): boolean {
  for (const name of names.keys()) if (!unknown.has(name)) return false;
  return true;
}

/** What `canonical` says of a field, several times faster. */
export function canonicalField({ join, value, stamp }: UnknownField): string {
  const told = `{"hlc":number${stamp.hlc},"writer":number${stamp.writer}}`;
  return `{"join":"${join}","stamp":${told},"value":${canonical(value)}}`;
}

/** Computes digests under the cluster's key. */
export class SessionDigester {
  readonly #key: readonly [number, number];

  constructor(key: readonly [number, number]) {
    this.#key = key;
  }

  /** The digest of a session that lives. The session's name is part of it, so sums may mix sessions. */
  ofSession(
    session: SessionId,
    vector: VersionVector,
    envelope: Envelope,
    fields: FieldsDigest = this.ofFields(envelope.unknown),
  ): Digest {
    const mixer = new Mixer(this.#key, 1).text(session);
    for (const value of vector) mixer.number(value);
    mixer.word(2).number(envelope.createdAtMs).number(envelope.absoluteExpiresAtMs);
    mixer.number(envelope.idleMs).number(envelope.idleStamp.hlc).number(envelope.idleStamp.writer);
    mixer.number(envelope.touchedAtMs);
    for (const value of envelope.revisions) mixer.number(value);
    return mixer.word(fields.a).word(fields.b).digest();
  }

  /**
   * The digest of the fields of an envelope that core does not know: a sum, so their order is free.
   * `known` itself where it is of the same.
   */
  ofFields(unknown: Envelope["unknown"], known?: FieldsDigest): FieldsDigest {
    if (known?.of === unknown) return known;
    // Mostly one of them changed, and it is not the longest.
    const isMore = known !== undefined && hasAll(unknown, known.of);
    let [a, b] = isMore ? [known.a, known.b] : [0, 0];
    for (const [name, field] of unknown) {
      const before = isMore ? known.of.get(name) : undefined;
      if (before === field) continue;
      const digest = this.#ofField(name, field);
      const former = before ? this.#ofField(name, before) : NO_DIGEST;
      a = (a + digest.a - former.a) | 0;
      b = (b + digest.b - former.b) | 0;
    }
    return { of: unknown, a, b };
  }

  #ofField(name: string, field: UnknownField): Digest {
    return new Mixer(this.#key, 5).text(name).text(canonicalField(field)).digest();
  }

  /** The digest of a session that was destroyed: the same whatever a replica knew of it before. */
  ofTombstone(session: SessionId, tombstone: Tombstone): Digest {
    return new Mixer(this.#key, 3).text(session).number(tombstone.absoluteExpiresAtMs).digest();
  }

  /** A keyed hash of a path, as events show it: 16 hexadecimal digits. */
  ofPath(session: SessionId, path: string): string {
    const { a, b } = new Mixer(this.#key, 4).text(session).text(path).digest();
    return a.toString(16).padStart(8, "0") + b.toString(16).padStart(8, "0");
  }
}

/**
 * One session or tombstone, as audits compare it.
 */

/** One session or tombstone as an audit sees it. */
export interface AuditElement {
  readonly session: SessionId;
  readonly digest: Digest;
  readonly changedAtMs: Millis;
}

/**
 * Sums of session digests by partition, kept as sessions change: equal sums mean equal sets.
 *
 * Additive and keyed, so a change costs a subtraction and an addition, and nobody outside the
 * cluster can make two sets collide.
 */

/** The sums. */
export class PartitionSums {
  /** Lanes of each partition in turn: a, b, a, b, … */
  readonly #sums = new Uint32Array(PARTITION_COUNT * 2);
  /** The same set, so that a few differences are found without lists. */
  readonly cells: CodedCells = new CodedCells();
  #count = 0;

  /** How many sessions and tombstones are summed. */
  get count(): number {
    return this.#count;
  }

  /** A session's digest changed; undefined where it was, or now is, not there. */
  change(session: SessionId, before: Digest | undefined, after: Digest | undefined): void {
    const at = partitionOf(session) * 2;
    this.#sums[at] = (this.#sums[at] ?? 0) - (before?.a ?? 0) + (after?.a ?? 0);
    this.#sums[at + 1] = (this.#sums[at + 1] ?? 0) - (before?.b ?? 0) + (after?.b ?? 0);
    this.#count += Number(after !== undefined) - Number(before !== undefined);
    this.cells.change(session, before, after);
  }

  /** The sum over everything. */
  root(): Digest {
    let a = 0;
    let b = 0;
    for (let at = 0; at < this.#sums.length; at += 2) {
      // Rotated by partition, so that equal sums of two partitions do not merely swap places.
      a = (Math.imul(a, 31) + (this.#sums[at] as number)) >>> 0;
      b = (Math.imul(b, 37) + (this.#sums[at + 1] as number)) >>> 0;
    }
    return { a, b };
  }

  /** The numbers of all partitions. */
  partitions(): number[] {
    return Array.from({ length: PARTITION_COUNT }, (_, partition) => partition);
  }

  /** The sums as they stand on the wire. */
  toArray(): number[] {
    return [...this.#sums];
  }

  /** The partitions whose sums differ from `theirs`; all of them where the lengths do. */
  differing(theirs: readonly number[]): number[] {
    const differing: number[] = [];
    for (let partition = 0; partition < PARTITION_COUNT; partition++) {
      const at = partition * 2;
      const isEqual = theirs[at] === this.#sums[at] && theirs[at + 1] === this.#sums[at + 1];
      if (!isEqual) differing.push(partition);
    }
    return differing;
  }
}

/**
 * The set of all (session, digest) pairs as coded cells: of two such sets, the first few cells tell
 * what differs, however large the sets are. A rateless invertible Bloom lookup table (Yang, Gilad,
 * Alizadeh, SIGCOMM 2024, https://arxiv.org/abs/2402.02668): about 1.4 cells for each pair that only
 * one side has, and a changed session is two.
 *
 * A cell is the exclusive or of all pairs that fall into it; every pair is in the first cell, and in
 * ever fewer of the later ones. Between the cells of two nodes everything that both hold vanishes. A
 * cell in which one pair is left shows it by its check, and is taken out of the others, until all are
 * empty.
 *
 *   cell = 5 words: the session's 132 bits, and 28 of the check; 1 word: a lane of the digest
 */

const WORDS = CELL_BYTES / 4;
const TWO_16 = 65_536;
const NO_WORDS = new Uint32Array(0);

/** The words of the pair that was looked at last; nothing is made for each change. */
const PAIR = new Uint32Array(WORDS);

/** The first cells of one set, kept as it changes. */
export class CodedCells {
  #words = NO_WORDS;

  /** A session's digest changed; undefined where it was, or now is, not there. */
  change(session: SessionId, before: Digest | undefined, after: Digest | undefined): void {
    if (this.#words.length === 0) this.#words = new Uint32Array(CELLS_MAX * WORDS);
    if (before) toggle(this.#words, encode(session, before.a));
    if (after) toggle(this.#words, encode(session, after.a));
  }

  /** The first `count` cells, as they stand on the wire: big-endian words. */
  first(count: number): Uint8Array {
    const bytes = new Uint8Array(Math.min(count, CELLS_MAX) * CELL_BYTES);
    const view = new DataView(bytes.buffer);
    for (let i = 0; i < bytes.length / 4; i++) view.setUint32(i * 4, this.#words[i] ?? 0);
    return bytes;
  }

  /** The sessions in which this set differs from the one whose first cells these are; undefined: too many. */
  differing(theirs: Uint8Array): ReadonlySet<SessionId> | undefined {
    const view = new DataView(theirs.buffer, theirs.byteOffset, theirs.length);
    const cells = new Uint32Array(theirs.length / 4);
    for (let i = 0; i < cells.length; i++) cells[i] = view.getUint32(i * 4) ^ (this.#words[i] ?? 0);
    return peel(cells);
  }
}

/** Takes pairs out of the cells, as long as one stands alone somewhere. */
function peel(cells: Uint32Array): ReadonlySet<SessionId> | undefined {
  const found = new Set<SessionId>();
  const count = cells.length / WORDS;
  const waiting = Array.from({ length: count }, (_, cell) => cell);
  // A pair leaves as many cells as it is in, so this ends; cells made to mislead end it here.
  for (let left = count * 2; waiting.length > 0 && left > 0;) {
    const at = (waiting.pop() as number) * WORDS;
    const session = pairAt(cells, at);
    if (session === undefined) continue;
    left -= 1;
    found.add(session);
    PAIR.set(cells.subarray(at, at + WORDS));
    toggle(cells, PAIR, waiting);
  }
  return cells.every((word) => word === 0) ? found : undefined;
}

/** The session of the pair that is alone in a cell; undefined where none is or several are. */
function pairAt(cells: Uint32Array, at: number): SessionId | undefined {
  const words = [0, 1, 2, 3].map((i) => (cells[at + i] as number) & 0x3fff_ffff);
  words.push((cells[at + 4] as number) & 0xfff);
  const session = sessionIdFrom(words);
  const pair = encode(session, cells[at + 5] as number);
  for (let i = 0; i < WORDS; i++) if (pair[i] !== cells[at + i]) return undefined;
  return session;
}

/** Adds a pair to its cells, or takes it out: the same. `changed` hears which cells these are. */
function toggle(cells: Uint32Array, pair: Uint32Array, changed?: number[]): void {
  let random = hashOf(pair, 0x9e37_79b9);
  for (let cell = 0; cell * WORDS < cells.length;) {
    const at = cell * WORDS;
    for (let i = 0; i < WORDS; i++) cells[at + i] = (cells[at + i] as number) ^ (pair[i] as number);
    changed?.push(cell);
    random = scramble(random + 0x9e37_79b9);
    // So that a cell at place i holds one pair in 1 + i / 2.
    const share = TWO_16 / Math.sqrt((random >>> 0) + 1) - 1;
    cell += Math.max(1, Math.ceil((cell + 1.5) * share));
  }
}

/** The words of a pair; good until the next call. */
function encode(session: SessionId, lane: number): Uint32Array {
  wordsOfSessionId(session, PAIR);
  PAIR[5] = lane;
  const check = hashOf(PAIR, 0x85eb_ca6b);
  for (let i = 0; i < 4; i++) {
    PAIR[i] = (PAIR[i] as number) | (((check >>> (i * 2)) & 3) << 30);
  }
  PAIR[4] = (PAIR[4] as number) | ((check >>> 8) << 12);
  return PAIR;
}

function hashOf(words: Uint32Array, seed: number): number {
  let hash = seed;
  for (let i = 0; i < WORDS; i++) hash = scramble(hash ^ (words[i] as number)) + i;
  return scramble(hash);
}
