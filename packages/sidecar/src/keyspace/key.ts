/**
 * A key as commands see it, and its names.
 *
 *   id      = db ‖ key                    text with one character per byte, as are names of fields
 *   raw id  = db \0 window \0 n \0 key    hashed with the idKey to name a session; never sent
 *   sealed  = base64url(siv ‖ AES-256-CTR(siv, id))    siv: the first 16 bytes of HMAC-SHA256(id)
 *
 * The sealed name travels with the session, so that only members can list keys. It is
 * deterministic, so two nodes that create the same key agree on it, and it is authenticated.
 */
import { createCipheriv } from "node:crypto";
import type { Millis } from "session-mesh";
import { KEY_NAME, KeyedHash, type SessionRecords, type SessionState } from "session-mesh/internal";

/** What a key holds. */
export type KeyType = "none" | "string" | "hash" | "set";

/** A field of a hash, or a member of a set with `NO_VALUE`. */
export type Field = [name: string, value: Uint8Array];

export const NO_VALUE: Uint8Array = new Uint8Array(0);

/** A key's new expiry: unchanged, never, or at a given time. */
export type Expiry = "keep" | "never" | End;

/** A key's expiry time, and the TTL that it corresponds to. */
export interface End {
  readonly atMs: Millis;
  readonly ttlMs: Millis;
  /** The client gave a duration (EXPIRE), not a timestamp (EXPIREAT). */
  readonly isRelative: boolean;
  /** The expiry may be rounded up to save later renewals, even if the value is written too. */
  readonly isAtLeast?: boolean;
}

/** Why a command creates a key: to claim or count something, or to continue an existing session. */
export type Purpose = "lock" | "successor";

/** A key of the mesh, or a local one. A write is visible to the next command when it returns. */
export interface Key {
  readonly type: KeyType;
  /** When it expires, in cluster time. Undefined if it never does, or does not exist. */
  readonly expiresAtMs: Millis | undefined;
  /** The time to live, never more than the client asked for. */
  readonly remainingMs: Millis | undefined;
  /** The time at which the command runs. */
  readonly nowMs: Millis;
  /** The bytes of a string, not to be changed; undefined for anything else. */
  readonly bytes: Uint8Array | undefined;
  /**
   * The metadata that was stored with a string. It always belongs to the write whose value is
   * visible.
   */
  readonly tag: Uint8Array | undefined;
  /** Identifies the latest write to the value. */
  readonly lastWrite: string;
  /** The number of fields of a hash or members of a set, else 0. */
  readonly fieldCount: number;
  /** The value of a field. */
  field(name: string): Uint8Array | undefined;
  /** All fields as they are now, in the order of their names. Later writes do not show in it. */
  fields(): Iterable<Field>;
  /** Records that the client receives the value, on which its next write may build. */
  noteRead(): void;
  /** Records that the client renews the key without reading it, and so is done with its last read. */
  noteRenewal(): void;
  /** Records why the next write creates the key, so that a full node may let it use its reserve. */
  notePurpose(purpose: Purpose): void;
  /**
   * Sets the key to a string, whatever its type was. With a tag, an unchanged value is written too.
   */
  setBytes(bytes: Uint8Array, expiry: Expiry, tag?: Uint8Array): void;
  /** Sets hash fields, and returns how many are new. */
  setFields(fields: ReadonlyMap<string, Uint8Array>): number;
  /** Adds distinct members to a set, and returns how many are new. */
  addMembers(names: readonly string[]): number;
  /**
   * Refuses fields that would not fit if they were added to the key or replaced its content.
   * Changes nothing.
   */
  checkSpace(fields: Iterable<Field>, place?: "beside" | "instead"): void;
  /** Deletes fields or members, and returns how many existed. Without any, the key does not exist. */
  deleteFields(names: readonly string[]): number;
  /** Adds to the integer in the string, or in `field`, which the caller has read as `from`. */
  add(by: bigint, from: bigint, field?: string): void;
  /** Changes the key's expiry. */
  expire(expiry: Expiry): void;
  /** Removes the key, if it exists. */
  remove(): void;
}

/** A write that was refused: nothing was changed. `reply` is what its client is told. */
export class RefusedWrite extends Error {
  override readonly name = "RefusedWrite";
  readonly reply: string;

  constructor(reply: string) {
    super(reply);
    this.reply = reply;
  }
}

const SIV_BYTES = 16;
const KEY_BYTES = 32;

/** The database of memcached's items. It is beyond those that Redis clients can select. */
export const MEMCACHED_DB = 1_024;

export type KeyId = string;

/** The id of a key; `name` is what the client sent. */
export function keyIdOf(db: number, name: Buffer): KeyId {
  return String.fromCharCode(db) + name.toString("latin1");
}

export function dbOf(id: KeyId): number {
  return id.charCodeAt(0);
}

/** The bytes of a key's name. */
export function nameOf(id: KeyId): Buffer {
  return Buffer.from(id.slice(1), "latin1");
}

export function rawIdOf(id: KeyId, window: number, n: number): Buffer {
  return Buffer.from(`${dbOf(id)}\0${window}\0${n}\0${id.slice(1)}`, "latin1");
}

/** Seals and opens the names of keys. */
export class SealedNames {
  readonly #mac: KeyedHash;
  readonly #cipherKey: Uint8Array;

  constructor(records: SessionRecords) {
    this.#mac = new KeyedHash(records.deriveKey("sidecar key names, mac 1", KEY_BYTES));
    this.#cipherKey = records.deriveKey("sidecar key names, cipher 1", KEY_BYTES);
  }

  seal(id: KeyId): string {
    const sealed = Buffer.allocUnsafe(SIV_BYTES + id.length);
    sealed.write(id, SIV_BYTES, "latin1");
    sealed.write(this.#sivOf(sealed), "binary");
    return this.#crypt(sealed).toString("base64url");
  }

  /** The key that a session holds. Only the low byte of its database is known. */
  of(copy: SessionState): KeyId | undefined {
    return this.open(copy.fields.get(KEY_NAME)?.value);
  }

  /** Undefined if the name was not sealed with this cluster's key. */
  open(sealed: unknown): KeyId | undefined {
    const bytes = Buffer.from(typeof sealed === "string" ? sealed : "", "base64url");
    if (bytes.length <= SIV_BYTES) return undefined;
    const isAuthentic = this.#sivOf(this.#crypt(bytes)) === bytes.toString("binary", 0, SIV_BYTES);
    return isAuthentic ? bytes.toString("latin1", SIV_BYTES) : undefined;
  }

  /** The SIV of the name that follows the first block. */
  #sivOf(bytes: Buffer): string {
    return this.#mac.of(bytes.subarray(SIV_BYTES), "binary").slice(0, SIV_BYTES);
  }

  /** Applies AES-256-CTR in place to what follows the first block, which starts the counter. */
  #crypt(bytes: Buffer): Buffer {
    const cipher = createCipheriv("aes-256-ctr", this.#cipherKey, bytes.subarray(0, SIV_BYTES));
    bytes.set(cipher.update(bytes.subarray(SIV_BYTES)), SIV_BYTES);
    return bytes;
  }
}
