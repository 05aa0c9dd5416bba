/**
 * The cryptography that the handshake and the seal need. node-crypto.ts uses Node's own.
 * browser-crypto.ts uses libraries, because a browser's own is asynchronous and is missing on
 * insecure pages. Both produce the same bytes.
 */

/** What sealing adds to a frame: the tag of AES-GCM. */
export const SEAL_BYTES = 16;

/** The length of a share as it travels. */
export const SHARE_BYTES = 32;

/**
 * A key for one connection, forgotten when it closes (X25519, RFC 7748). An eavesdropper who sees
 * both shares cannot compute the shared key, so a recorded link stays secret even if the cluster's
 * secret leaks later. A share does not authenticate its sender; the handshake does.
 */
export interface KeyShare {
  /** What the other end is sent. */
  bytes(): Uint8Array;
  /**
   * The key that this share and the peer's have in common. Undefined if the peer's share is
   * invalid.
   */
  combine(other: Uint8Array): Uint8Array | undefined;
}

/** How HKDF-SHA256 (RFC 5869) makes one key of another. */
export interface Derivation {
  readonly salt: string | Uint8Array;
  readonly info: string;
  readonly length: number;
}

/** The primitives, each answered at once. */
export interface LinkCrypto {
  randomBytes(length: number): Uint8Array;
  sha256(...parts: readonly Uint8Array[]): Uint8Array;
  hkdf(key: string | Uint8Array, derivation: Derivation): Uint8Array;
  /** Compares two arrays of equal length in constant time. */
  areEqual(a: Uint8Array, b: Uint8Array): boolean;
  /** Its key is made when first used: an idle connection costs nothing. */
  createShare(): KeyShare;
  /** AES-256-GCM without associated data: the ciphertext, then its tag. */
  encrypt(key: Uint8Array, nonce: Uint8Array, frame: Uint8Array): Uint8Array;
  /** Returns undefined unless the bytes were encrypted with this key and nonce. */
  decrypt(key: Uint8Array, nonce: Uint8Array, sealed: Uint8Array): Uint8Array | undefined;
}
