/** A fast keyed hash for session ids, keys and version cookies. */
// `hash` is not imported by name. An old Node lacks it, and would fail before `createMesh` can say
// why.
import crypto, { createHmac } from "node:crypto";

const BLOCK_BYTES = 64;
const DIGEST_BYTES = 32;
/** Longer messages are rare, and get no space in the reused buffer. */
const SHORT_MESSAGE_BYTES = 256;

/**
 * HMAC-SHA256 under one key (RFC 2104), for the path of a write. Two calls of `hash` take a third
 * of the time of `createHmac`, which sets the key up each time and leaves a native object. That
 * saves a tenth in the benchmarks' row "a login".
 */
export class KeyedHash {
  readonly #key: Uint8Array;
  readonly #inner = Buffer.alloc(BLOCK_BYTES + SHORT_MESSAGE_BYTES);
  readonly #outer = Buffer.alloc(BLOCK_BYTES + DIGEST_BYTES);

  constructor(key: Uint8Array) {
    this.#key = key;
    const block = key.length > BLOCK_BYTES ? crypto.hash("sha256", key, "buffer") : key;
    for (let i = 0; i < BLOCK_BYTES; i++) {
      this.#inner[i] = (block[i] ?? 0) ^ 0x36;
      this.#outer[i] = (block[i] ?? 0) ^ 0x5c;
    }
  }

  /** A text is hashed as UTF-8. */
  of(message: string | Uint8Array, encoding: "base64url" | "binary"): string {
    const isText = typeof message === "string";
    const length = isText ? Buffer.byteLength(message) : message.length;
    if (length > SHORT_MESSAGE_BYTES)
      return createHmac("sha256", this.#key).update(message).digest(encoding);
    if (isText) this.#inner.write(message, BLOCK_BYTES);
    else this.#inner.set(message, BLOCK_BYTES);
    const inner = crypto.hash("sha256", this.#inner.subarray(0, BLOCK_BYTES + length), "binary");
    this.#outer.write(inner, BLOCK_BYTES, "binary");
    return crypto.hash("sha256", this.#outer, encoding);
  }
}
