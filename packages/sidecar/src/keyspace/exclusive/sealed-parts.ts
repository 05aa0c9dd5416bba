/**
 * A forwarded command or its reply as bytes. They name keys, which may be session ids, so they are
 * encrypted under a key from `idKey` (P12).
 *
 *   sealed = iv ‖ tag ‖ AES-256-GCM(part …)      part = length (4 bytes, big-endian) ‖ bytes
 */
import { createCipheriv, createDecipheriv, randomFillSync } from "node:crypto";
import type { SessionRecords } from "session-mesh/internal";

const IV_BYTES = 12;
const TAG_BYTES = 16;
const LENGTH_BYTES = 4;

export class SealedParts {
  readonly #key: Uint8Array;
  /** The IV, which counts up from a random start. */
  readonly #iv = randomFillSync(Buffer.alloc(IV_BYTES));

  constructor(records: SessionRecords) {
    this.#key = records.deriveKey("sidecar forwarded commands 1", 32);
  }

  seal(parts: readonly Uint8Array[]): Buffer {
    const plain = Buffer.allocUnsafe(
      parts.reduce((sum, { length }) => sum + LENGTH_BYTES + length, 0),
    );
    let at = 0;
    for (const part of parts) {
      plain.set(part, plain.writeUInt32BE(part.length, at));
      at += LENGTH_BYTES + part.length;
    }
    const iv = this.#iv;
    iv.writeBigUInt64BE(BigInt.asUintN(64, iv.readBigUInt64BE() + 1n));
    const cipher = createCipheriv("aes-256-gcm", this.#key, iv);
    const body = [cipher.update(plain), cipher.final()];
    return Buffer.concat([iv, cipher.getAuthTag(), ...body]);
  }

  /** Throws if the bytes were not sealed in this cluster. */
  open(sealed: Uint8Array): Buffer[] {
    const cipher = createDecipheriv("aes-256-gcm", this.#key, sealed.subarray(0, IV_BYTES));
    cipher.setAuthTag(sealed.subarray(IV_BYTES, IV_BYTES + TAG_BYTES));
    const plain = cipher.update(sealed.subarray(IV_BYTES + TAG_BYTES));
    cipher.final();
    const parts: Buffer[] = [];
    for (let at = 0; at < plain.length;) {
      const start = at + LENGTH_BYTES;
      at = start + plain.readUInt32BE(at);
      parts.push(plain.subarray(start, at));
    }
    return parts;
  }
}
