/** MessagePack: msgpackr as it is set up here, a writer for pushes, and a check before decoding. */
import { Packr, Unpackr } from "msgpackr";
import { type Bytes, SESSION_ID_LENGTH, type SessionId } from "./ids.js";

export const packr: Packr = new Packr({ useRecords: false, encodeUndefinedAsNil: true });

// Byte strings are copied, because a view of a few bytes would keep its whole record in memory.
export const unpackr: Unpackr = new Unpackr({ useRecords: false, copyBuffers: true });
// Frames are unpacked without copying, because merging an update copies what it keeps.
export const frameUnpackr: Unpackr = new Unpackr({ useRecords: false, copyBuffers: false });

const FRAME_POOL_BYTES: Bytes = 32_768;
/** The longest head of a value, or the longest number. */
export const HEAD_BYTES_MAX: Bytes = 9;

/** Writes MessagePack. Small frames share a buffer, which is never written over. */
export class FrameWriter {
  #bytes = new Uint8Array(0);
  #view = new DataView(this.#bytes.buffer);
  #start = 0;
  #at = 0;

  /** Begins a frame. With a good estimate of its size, a large one is copied only once. */
  begin(expectedBytes: Bytes = 0): this {
    this.#at = this.#start;
    return this.#reserve(expectedBytes);
  }

  #reserve(count: Bytes): this {
    if (this.#at + count <= this.#bytes.length) return this;
    const written = this.#bytes.subarray(this.#start, this.#at);
    this.#bytes = new Uint8Array(Math.max(FRAME_POOL_BYTES, 2 * written.length + count));
    this.#view = new DataView(this.#bytes.buffer);
    this.#bytes.set(written);
    this.#start = 0;
    this.#at = written.length;
    return this;
  }

  end(): Uint8Array {
    const frame = new Uint8Array(this.#bytes.buffer, this.#start, this.#at - this.#start);
    this.#start = this.#at;
    // The rest of a large buffer is not used, or small frames would keep it alive.
    if (this.#bytes.length > FRAME_POOL_BYTES)
      this.#bytes = new Uint8Array((this.#start = this.#at = 0));
    return frame;
  }

  array(length: number): this {
    if (length < 0x10) return this.#head(0x90 | length, 0, 0);
    return length < 0x1_0000 ? this.#head(0xdc, 2, length) : this.#head(0xdd, 4, length);
  }

  /** `value` must not be negative. */
  number(value: number): this {
    if (value >>> 0 !== value) return this.#head(0xcb, 8, value);
    if (value < 0x80) return this.#head(value, 0, 0);
    if (value < 0x100) return this.#head(0xcc, 1, value);
    return value < 0x1_0000 ? this.#head(0xcd, 2, value) : this.#head(0xce, 4, value);
  }

  session(id: SessionId): this {
    this.#head(0xa0 | SESSION_ID_LENGTH, 0, 0).#reserve(SESSION_ID_LENGTH);
    for (let i = 0; i < SESSION_ID_LENGTH; i++) this.#bytes[this.#at + i] = id.charCodeAt(i);
    this.#at += SESSION_ID_LENGTH;
    return this;
  }

  binary(bytes: Uint8Array): this {
    const { length } = bytes;
    if (length < 0x100) this.#head(0xc4, 1, length);
    else if (length < 0x1_0000) this.#head(0xc5, 2, length);
    else this.#head(0xc6, 4, length);
    return this.#raw(bytes);
  }

  /** Any other value, through msgpackr. */
  value(value: unknown): this {
    return this.#raw(packr.pack(value));
  }

  #raw(bytes: Uint8Array): this {
    this.#reserve(bytes.length).#bytes.set(bytes, this.#at);
    this.#at += bytes.length;
    return this;
  }

  #head(code: number, size: 0 | 1 | 2 | 4 | 8, value: number): this {
    const at = this.#reserve(HEAD_BYTES_MAX).#at + 1;
    this.#bytes[at - 1] = code;
    if (size === 1) this.#bytes[at] = value;
    else if (size === 2) this.#view.setUint16(at, value);
    else if (size === 4) this.#view.setUint32(at, value);
    else if (size === 8) this.#view.setFloat64(at, value);
    this.#at = at + size;
    return this;
  }
}

/** How deeply arrays and maps may nest. */
export const NESTING_MAX = 32;

/** For each open array or map, the values that remain in its parent. Reused between calls. */
const outerCounts = new Float64Array(NESTING_MAX);

/**
 * Whether `bytes` are exactly one MessagePack value without extensions. This runs before decoding,
 * so that a false length cannot make the decoder allocate.
 * Format: https://github.com/msgpack/msgpack/blob/master/spec.md
 */
export function isWellFormed(bytes: Uint8Array): boolean {
  let depth = 0;
  let remaining = 1;
  let at = 0;
  while (at < bytes.length) {
    const code = bytes[at++] as number;
    let children = 0;
    if (code <= 0x7f || code >= 0xe0 || code === 0xc0 || code === 0xc2 || code === 0xc3) {
      // A small integer, nil or a boolean: the code is the value.
    } else if (code <= 0x8f) children = (code & 0x0f) * 2; // fixmap
    else if (code <= 0x9f) children = code & 0x0f; // fixarray
    else if (code <= 0xbf) at += code & 0x1f; // fixstr
    else if (code >= 0xca && code <= 0xd3) at += 1 << (code & 3); // float, uint, int
    else if (code >= 0xdc) {
      // array 16 and 32, map 16 and 32
      const size = 2 << (code & 1);
      children = unsigned(bytes, at, size) * (code >= 0xde ? 2 : 1);
      at += size;
    } else if (code >= 0xd9 || (code >= 0xc4 && code <= 0xc6)) {
      // str and bin 8, 16 and 32
      const size = 1 << (code - (code >= 0xd9 ? 0xd9 : 0xc4));
      at += size + unsigned(bytes, at, size);
    } else return false;
    remaining -= 1;
    if (children > 0) {
      outerCounts[depth++] = remaining;
      if (depth >= NESTING_MAX) return false;
      remaining = children;
    }
    while (remaining === 0) {
      if (depth === 0) return at === bytes.length;
      remaining = outerCounts[--depth] as number;
    }
  }
  return false;
}

function unsigned(bytes: Uint8Array, at: number, size: number): number {
  let value = 0;
  for (let i = 0; i < size; i++) value = value * 256 + (bytes[at + i] ?? 0);
  return value;
}
