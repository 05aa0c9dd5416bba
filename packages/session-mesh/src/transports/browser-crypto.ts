/**
 * Cryptography for a node that runs on a web page or in a worker: the audited libraries of noble.
 *
 * `crypto.subtle` would be faster. But it is asynchronous, so the next frame could arrive before
 * its result, and it is missing on pages that were loaded without TLS.
 */
import { gcm } from "@noble/ciphers/aes.js";
import { equalBytes } from "@noble/ciphers/utils.js";
import { x25519 } from "@noble/curves/ed25519.js";
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { randomBytes } from "@noble/hashes/utils.js";
import { toBytes } from "./bytes.js";
import type { KeyShare, LinkCrypto } from "./link-crypto.js";

/** The primitives of a node that runs in a browser. */
export const browserCrypto: LinkCrypto = {
  randomBytes,
  sha256(...parts) {
    const hash = sha256.create();
    for (const part of parts) hash.update(part);
    return hash.digest();
  },
  hkdf: (key, { salt, info, length }) =>
    hkdf(sha256, toBytes(key), toBytes(salt), toBytes(info), length),
  areEqual: equalBytes,
  createShare: () => new BrowserKeyShare(),
  encrypt: (key, nonce, frame) => gcm(key, nonce).encrypt(frame),
  decrypt(key, nonce, sealed) {
    try {
      return gcm(key, nonce).decrypt(sealed);
    } catch {
      return undefined;
    }
  },
};

class BrowserKeyShare implements KeyShare {
  #made: Uint8Array | undefined;

  bytes(): Uint8Array {
    return x25519.getPublicKey(this.#secretKey());
  }

  combine(other: Uint8Array): Uint8Array | undefined {
    try {
      return x25519.getSharedSecret(this.#secretKey(), other);
    } catch {
      // The share is a point of small order, so anyone could compute the shared key.
      return undefined;
    }
  }

  #secretKey(): Uint8Array {
    this.#made ??= x25519.utils.randomSecretKey();
    return this.#made;
  }
}
