/** Remembers in 256 bytes which keys a client has used. */
import { crc32 } from "node:zlib";
import type { KeyId } from "../key.js";

const BITS = 2_048;

/** A Bloom filter with one hash. After thousands of keys, most lookups are false positives. */
export class KeyFilter {
  readonly #words = new Uint32Array(BITS / 32);

  add(id: KeyId): void {
    const bit = crc32(id) % BITS;
    this.#words[bit >>> 5] = (this.#words[bit >>> 5] as number) | (1 << (bit % 32));
  }

  mayHave(id: KeyId): boolean {
    const bit = crc32(id) % BITS;
    return ((this.#words[bit >>> 5] as number) & (1 << (bit % 32))) !== 0;
  }
}
