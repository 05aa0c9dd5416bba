/** Cryptography as Node has it built in: OpenSSL's. */
import {
  createCipheriv,
  createDecipheriv,
  createHash,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyPairKeyObjectResult,
  randomBytes,
  timingSafeEqual,
} from "node:crypto";
import { type KeyShare, type LinkCrypto, SEAL_BYTES } from "./link-crypto.js";

const CIPHER = "aes-256-gcm";

/** What stands in front of the key in the DER encoding of an X25519 public key (RFC 8410). */
const DER_PREFIX = Buffer.from("302a300506032b656e032100", "hex");

/** The primitives of a node that runs in Node. */
export const nodeCrypto: LinkCrypto = {
  randomBytes,
  sha256(...parts) {
    const hash = createHash("sha256");
    for (const part of parts) hash.update(part);
    return hash.digest();
  },
  hkdf: (key, { salt, info, length }) =>
    new Uint8Array(hkdfSync("sha256", key, salt, info, length)),
  areEqual: timingSafeEqual,
  createShare: () => new NodeKeyShare(),
  encrypt(key, nonce, frame) {
    const cipher = createCipheriv(CIPHER, key, nonce, { authTagLength: SEAL_BYTES });
    const ciphertext = cipher.update(frame);
    cipher.final();
    return Buffer.concat([ciphertext, cipher.getAuthTag()]);
  },
  decrypt(key, nonce, sealed) {
    const length = sealed.length - SEAL_BYTES;
    if (length < 0) return undefined;
    const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: SEAL_BYTES });
    decipher.setAuthTag(sealed.subarray(length));
    const frame = decipher.update(sealed.subarray(0, length));
    try {
      decipher.final();
    } catch {
      return undefined;
    }
    return frame;
  },
};

class NodeKeyShare implements KeyShare {
  #made: KeyPairKeyObjectResult | undefined;

  bytes(): Uint8Array {
    const der = this.#keys().publicKey.export({ type: "spki", format: "der" });
    return der.subarray(DER_PREFIX.length);
  }

  combine(other: Uint8Array): Uint8Array | undefined {
    try {
      const key = Buffer.concat([DER_PREFIX, other]);
      const publicKey = createPublicKey({ key, format: "der", type: "spki" });
      return diffieHellman({ privateKey: this.#keys().privateKey, publicKey });
    } catch {
      // The share is a point of small order, so anyone could compute the shared key.
      return undefined;
    }
  }

  #keys(): KeyPairKeyObjectResult {
    this.#made ??= generateKeyPairSync("x25519");
    return this.#made;
  }
}
