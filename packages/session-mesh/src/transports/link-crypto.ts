/**
 * What the handshake and the seal need of cryptography, so that both run wherever a node does: Node
 * has it built in (node-crypto.ts), a browser's own would answer later and is not to be had on every
 * page, so there it comes from libraries (browser-crypto.ts). Both make the same bytes.
 */

/** What sealing adds to a frame: the tag of AES-GCM. */
export const SEAL_BYTES = 16;

/** The length of a share as it travels. */
export const SHARE_BYTES = 32;

/**
 * A key made for one connection and forgotten with it (X25519, RFC 7748): what two shares have in
 * common cannot be told from having seen both, so a recorded link stays closed even to an attacker that
 * learns the secret later. A share proves nothing about its sender; the handshake does.
 */
export interface KeyShare {
  /** What the other end is sent. */
  bytes(): Uint8Array;
  /** What this share and another one have in common; undefined for one that gives nothing away. */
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
  /** Compares two of equal length in a time that does not tell where they differ. */
  areEqual(a: Uint8Array, b: Uint8Array): boolean;
  /** Its key is made when first used: an idle connection costs nothing. */
  createShare(): KeyShare;
  /** AES-256-GCM without associated data: the ciphertext, then its tag. */
  encrypt(key: Uint8Array, nonce: Uint8Array, frame: Uint8Array): Uint8Array;
  /** Undefined for what this key and nonce did not encrypt. */
  decrypt(key: Uint8Array, nonce: Uint8Array, sealed: Uint8Array): Uint8Array | undefined;
}
