/** MessagePack: msgpackr as it is set up here, and a check before decoding. */
// oxlint-disable-next-line no-restricted-imports -- reason: this module owns msgpackr
import { Packr, Unpackr } from "msgpackr";
import type { Bytes } from "../ids.js";

const packr = new Packr({ useRecords: false, encodeUndefinedAsNil: true });

/** msgpackr grows its buffer to four times the largest value, and would keep that size for ever. */
export const KEPT_BUFFER_BYTES_MAX: Bytes = 1_024 * 1_024;

/** Encodes a value as MessagePack. The result shares a buffer with others: copy it to keep it. */
export function pack(value: unknown): Uint8Array {
  const bytes: Uint8Array = packr.pack(value);
  // Given an empty buffer, msgpackr allocates a small one of the kind that its platform needs.
  if (bytes.buffer.byteLength > KEPT_BUFFER_BYTES_MAX) packr.useBuffer(new Uint8Array(0));
  return bytes;
}

// Byte strings are copied, because a view of a few bytes would keep its whole record in memory.
export const unpackr: Unpackr = new Unpackr({ useRecords: false, copyBuffers: true });
// Frames are unpacked without copying, because merging an update copies what it keeps.
export const frameUnpackr: Unpackr = new Unpackr({ useRecords: false, copyBuffers: false });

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
