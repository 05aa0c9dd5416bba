/**
 * Sealing: what travels on a link whose ends share a secret is encrypted and authenticated.
 *
 *   frame ──seal──▶ ciphertext ‖ tag[16] ──open──▶ frame, or nothing
 *
 * AES-256-GCM under a key for each direction. The nonce is the number of the frame under its key,
 * which both ends count and neither sends: a frame that is altered, cut, repeated, left out or moved
 * does not open, and nothing opens after it. After `FRAMES_PER_KEY` frames both ends derive the next
 * key from the last one, so a nonce never returns, however long a link lives, and a stolen
 * key opens nothing that went before its first frame.
 */
import type { Role } from "./handshake.js";
import type { LinkCrypto } from "./link-crypto.js";

const KEY_BYTES = 32;
const NONCE_BYTES = 12;

/** How many frames one key encrypts. Even at 16 MiB each, that is far below GCM's limit. */
export const FRAMES_PER_KEY = 65_536;

/** One end of a sealed link. */
export class Seal {
  readonly #crypto: LinkCrypto;
  readonly #sending: KeySequence;
  readonly #receiving: KeySequence;
  #isBroken = false;

  /** `keyMaterial` is a handshake's: its first half keys what the dialer sends. */
  constructor(role: Role, keyMaterial: Uint8Array, crypto: LinkCrypto) {
    this.#crypto = crypto;
    const ofDialer = new KeySequence(keyMaterial.slice(0, KEY_BYTES), crypto);
    const ofAcceptor = new KeySequence(keyMaterial.slice(KEY_BYTES, 2 * KEY_BYTES), crypto);
    this.#sending = role === "dialer" ? ofDialer : ofAcceptor;
    this.#receiving = role === "dialer" ? ofAcceptor : ofDialer;
  }

  /** Seals the next frame; every sealed frame must be sent, in this order. */
  seal(frame: Uint8Array): Uint8Array {
    const { key, nonce } = this.#sending.next();
    return this.#crypto.encrypt(key, nonce, frame);
  }

  /**
   * Decrypts the next frame. After one frame that was forged or out of order, it always returns
   * undefined.
   */
  open(sealed: Uint8Array): Uint8Array | undefined {
    if (this.#isBroken) return undefined;
    const { key, nonce } = this.#receiving.next();
    const opened = this.#crypto.decrypt(key, nonce, sealed);
    this.#isBroken = opened === undefined;
    return opened;
  }
}

/** The keys of one direction, one after the other, and the number of the next frame. */
class KeySequence {
  #key: Uint8Array;
  #count = 0;
  readonly #nonce = new Uint8Array(NONCE_BYTES);
  readonly #counter = new DataView(this.#nonce.buffer, NONCE_BYTES - 4);
  readonly #crypto: LinkCrypto;

  constructor(key: Uint8Array, crypto: LinkCrypto) {
    this.#key = key;
    this.#crypto = crypto;
  }

  /** The nonce is valid until the next call. */
  next(): { readonly key: Uint8Array; readonly nonce: Uint8Array } {
    if (this.#count === FRAMES_PER_KEY) {
      const info = "session-mesh next key v1";
      this.#key = this.#crypto.hkdf(this.#key, { salt: "", info, length: KEY_BYTES });
      this.#count = 0;
    }
    this.#counter.setUint32(0, this.#count);
    this.#count += 1;
    return { key: this.#key, nonce: this.#nonce };
  }
}
