/**
 * What memcached's commands do to a key, whichever protocol they arrive in.
 *
 * An item is a string with a tag: flags (4 bytes), marks (1) and a stamp (8). The stamp grows with
 * each store. The CAS value is the stamp plus a hash of the content, so it is the same on all nodes
 * and also changes when a concurrent write is merged.
 */
import { createHash } from "node:crypto";
import type { Millis } from "session-mesh";
import type { RecentMap } from "session-mesh/internal";
import { type Expiry, type Key, RefusedWrite } from "../../keyspace/key.js";
import { NOTHING } from "./input.js";

/** A larger expiry is a Unix time. */
const RELATIVE_SECONDS_MAX = 30 * 86_400;
const HASH_BITS = 21n;
const NUMBER_BYTES_MAX = 64;

const MARKS_AT = 4;
const STAMP_AT = 5;
const NO_TAG = Buffer.alloc(13);
const STALE = 1;
/** The stored value was a number, so a negative one is the result of concurrent decrements. */
const NUMERIC = 2;
/** The stamp is a CAS value that the client chose. */
const CHOSEN_CAS = 4;
const ZERO = Buffer.from("0");

export const TOO_LARGE = "object too large for cache";

export type StoreMode = "set" | "add" | "replace" | "append" | "prepend";

export type Status = "done" | "notStored" | "exists" | "notFound";

interface Write {
  readonly value: Uint8Array;
  readonly flags: number;
  /** Without it, the expiry stays. */
  readonly exptime?: number | undefined;
  readonly newCas?: bigint | undefined;
  readonly isStale?: boolean;
}

/** How this node's clients have used an item since it was stored. Not replicated. */
export interface Usage {
  /** Undefined once this node has stored the item again. */
  stamp: bigint | undefined;
  usedAtMs: Millis;
  wasFetched: boolean;
  /** A client was told to compute the value again. */
  isClaimed: boolean;
}

interface Shared {
  readonly usages: RecentMap<string, Usage>;
  readonly settings: { readonly valueBytesMax: number };
}

/** An unsigned 64-bit decimal number. */
export function unsignedOf(text = ""): bigint | undefined {
  if (text.length > NUMBER_BYTES_MAX || !/^\+?\d+$/.test(text)) return undefined;
  const value = BigInt(text);
  return value === BigInt.asUintN(64, value) ? value : undefined;
}

/** The time until an expiry other than 0; not positive if it has passed. */
export function msUntil(exptime: number, nowMs: Millis): Millis {
  return exptime * 1_000 - (exptime > RELATIVE_SECONDS_MAX ? nowMs : 0);
}

/** One key during one command. */
export class Item {
  readonly #key: Key;
  readonly #name: Buffer;
  readonly #shared: Shared;
  #wasRead = false;

  constructor(key: Key, name: Buffer, shared: Shared) {
    this.#key = key;
    this.#name = name;
    this.#shared = shared;
  }

  get exists(): boolean {
    return this.#key.type === "string";
  }

  get value(): Buffer {
    const value = asBuffer(this.#key.bytes ?? NOTHING);
    return value[0] === 0x2d && this.#has(NUMERIC) ? ZERO : value;
  }

  get flags(): number {
    return this.#tag.readUInt32BE(0);
  }

  get isStale(): boolean {
    return this.#has(STALE);
  }

  get cas(): bigint {
    if (!this.exists || this.#has(CHOSEN_CAS)) return this.#stamp;
    const hash = createHash("sha256").update(this.#key.lastWrite).update(this.value).digest();
    const low = BigInt.asUintN(Number(HASH_BITS), hash.readBigUInt64BE());
    return BigInt.asUintN(64, (this.#stamp << HASH_BITS) | low);
  }

  /** -1 if it never expires. */
  get remainingSeconds(): number {
    const { remainingMs } = this.#key;
    return remainingMs === undefined ? -1 : Math.ceil(remainingMs / 1_000);
  }

  get idleSeconds(): number {
    return Math.max(0, Math.floor((this.#key.nowMs - this.usage.usedAtMs) / 1_000));
  }

  get usage(): Usage {
    const name = this.#name.toString("latin1");
    const stamp = this.#stamp;
    const known = this.#shared.usages.get(name);
    if (known?.stamp === stamp) return known;
    const usedAtMs = this.#has(CHOSEN_CAS) ? this.#key.nowMs : Number(stamp);
    const usage = { stamp, usedAtMs, wasFetched: false, isClaimed: false };
    this.#shared.usages.set(name, usage);
    return usage;
  }

  noteUse(): void {
    const { usage } = this;
    usage.wasFetched = true;
    usage.usedAtMs = this.#key.nowMs;
  }

  /** Changes the expiry, if one is given, and encodes the item even if that expiry has passed. */
  fetch<T>(exptime: number | undefined, encode: () => T): T {
    const expiry = this.#expiryOf(exptime);
    if (expiry !== "passed" && expiry !== "keep") this.#key.expire(expiry);
    const answer = encode();
    if (expiry !== "keep" && !this.#wasRead) this.#key.noteRenewal();
    if (expiry === "passed") this.#key.remove();
    return answer;
  }

  /** The value, for a client whose next write may build on it. */
  read(): Buffer {
    this.#wasRead = true;
    this.#key.noteRead();
    return this.value;
  }

  /** The client wanted the value and found none, so its next write builds on nothing. */
  noteMiss(): void {
    this.#key.noteRead();
  }

  touch(exptime: number | undefined): void {
    this.fetch(exptime, () => this.noteUse());
  }

  /** Whether the item exists, and has this CAS value if one is given. */
  compare(cas: bigint | undefined): Status {
    if (!this.exists) return "notFound";
    return cas === undefined || cas === this.cas ? "done" : "exists";
  }

  store(mode: StoreMode, write: Write, cas?: bigint): Status {
    const status = this.compare(cas);
    if (mode === "append" || mode === "prepend") {
      if (status !== "done") return status === "exists" ? status : "notStored";
      const parts = mode === "append" ? [this.value, write.value] : [write.value, this.value];
      this.write({ value: Buffer.concat(parts), flags: this.flags, newCas: write.newCas });
      return "done";
    }
    if (mode !== "add" && cas !== undefined && status !== "done") return status;
    if (mode === (this.exists ? "add" : "replace")) return "notStored";
    if (mode === "add") this.#key.notePurpose("lock");
    // PHP tests for a session by adding an expired item, which must not leave a tombstone.
    if (mode !== "add" || this.#expiryOf(write.exptime) !== "passed") this.write(write);
    return "done";
  }

  write({ value, flags, exptime, newCas, isStale }: Write): void {
    if (value.length > this.#shared.settings.valueBytesMax) throw new RefusedWrite(TOO_LARGE);
    const expiry = this.#expiryOf(exptime);
    if (expiry === "passed") return void this.#key.remove();
    const lastMs = this.#has(CHOSEN_CAS) ? 0 : Number(this.#stamp);
    const tag = Buffer.from(NO_TAG);
    tag.writeUInt32BE(flags);
    tag[MARKS_AT] =
      (isStale ? STALE : 0) |
      (numberIn(value) === undefined ? 0 : NUMERIC) |
      (newCas === undefined ? 0 : CHOSEN_CAS);
    tag.writeBigUInt64BE(newCas ?? BigInt(Math.max(this.#key.nowMs, lastMs + 1)), STAMP_AT);
    this.#key.setBytes(value, expiry, tag);
    const usage = this.#shared.usages.get(this.#name.toString("latin1"));
    if (usage) usage.stamp = undefined;
  }

  remove(cas?: bigint): Status {
    const status = this.compare(cas);
    // A key that is missing here may live on a node that cannot be reached (P3).
    if (status === "done" || cas === undefined) this.#key.remove();
    return status;
  }

  /** Adds to a number, which wraps at 64 bits and stops at 0. Undefined if it is no number. */
  count(by: bigint, newCas?: bigint): bigint | undefined {
    const { value, flags } = this;
    const from = numberIn(value);
    if (from === undefined) return undefined;
    const to = from + by < 0n ? 0n : BigInt.asUintN(64, from + by);
    const isBelowZero = value === ZERO;
    if (isBelowZero || newCas !== undefined || this.#has(CHOSEN_CAS)) {
      this.write({ value: Buffer.from(String(to)), flags, newCas });
    } else if (String(to) !== value.toString("latin1")) this.#key.add(to - from, from);
    return to;
  }

  #expiryOf(exptime: number | undefined): Expiry | "passed" {
    if (exptime === undefined) return "keep";
    if (exptime === 0) return "never";
    const { nowMs } = this.#key;
    const ttlMs = msUntil(exptime, nowMs);
    if (ttlMs <= 0) return "passed";
    return { atMs: nowMs + ttlMs, ttlMs, isRelative: exptime <= RELATIVE_SECONDS_MAX };
  }

  get #tag(): Buffer {
    const { tag } = this.#key;
    return tag?.length === NO_TAG.length ? asBuffer(tag) : NO_TAG;
  }

  get #stamp(): bigint {
    return this.#tag.readBigUInt64BE(STAMP_AT);
  }

  #has(mark: number): boolean {
    return (this.#tag.readUInt8(MARKS_AT) & mark) !== 0;
  }
}

/** Like memcached, it ignores what follows a space or a zero byte. */
function numberIn(value: Uint8Array): bigint | undefined {
  const [start = ""] = asBuffer(value).toString("latin1", 0, NUMBER_BYTES_MAX).split("\0");
  return unsignedOf(start.trimStart().split(/\s/)[0]);
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
