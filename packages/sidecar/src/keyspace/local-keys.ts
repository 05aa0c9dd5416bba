/**
 * Keys that never leave this node, mainly locks. They behave as on one Redis server for the clients
 * of this machine. At most `localKeysMax` can be live.
 */
import type { Millis } from "session-mesh";
import { matchesGlob } from "../runtime/glob.js";
import {
  type Expiry,
  type Key,
  type KeyId,
  type KeyType,
  nameOf,
  NO_VALUE,
  RefusedWrite,
} from "./key.js";

interface LocalValue {
  /** A string, or the fields of a hash or set. */
  content: Uint8Array | Map<string, Uint8Array>;
  isSet?: boolean;
  endMs: Millis | undefined;
  tag?: Uint8Array | undefined;
  writeNumber?: number;
}

export class LocalKeys {
  readonly #values = new Map<KeyId, LocalValue>();
  readonly #patterns: readonly Buffer[];
  readonly #keysMax: number;
  #writeCount = 0;

  constructor(
    patterns: readonly string[],
    keysMax: number,
    readonly onWrite: (id: KeyId) => void,
  ) {
    this.#patterns = patterns.map((pattern) => Buffer.from(pattern));
    this.#keysMax = keysMax;
  }

  /** Whether a key's name matches a pattern of local keys. */
  owns(id: KeyId): boolean {
    const name = nameOf(id);
    return this.#patterns.some((pattern) => matchesGlob(pattern, name));
  }

  /** How many local keys are stored, including expired ones. */
  get size(): number {
    return this.#values.size;
  }

  key(id: KeyId, nowMs: Millis): Key {
    return new LocalKey(this, id, nowMs);
  }

  /** The ids of the live keys. */
  *ids(nowMs: Millis): Iterable<KeyId> {
    for (const id of this.#values.keys()) if (this.get(id, nowMs)) yield id;
  }

  get(id: KeyId, nowMs: Millis): LocalValue | undefined {
    const value = this.#values.get(id);
    if (value?.endMs === undefined || nowMs < value.endMs) return value;
    this.#values.delete(id);
    return undefined;
  }

  set(id: KeyId, value: LocalValue, nowMs: Millis): void {
    if (!this.#values.has(id) && this.#values.size >= this.#keysMax) this.#sweep(nowMs);
    value.writeNumber = ++this.#writeCount;
    this.#values.set(id, value);
    this.onWrite(id);
  }

  delete(id: KeyId): boolean {
    return this.#values.delete(id);
  }

  #sweep(nowMs: Millis): void {
    for (const id of [...this.#values.keys()]) this.get(id, nowMs);
    if (this.#values.size < this.#keysMax) return;
    throw new RefusedWrite(
      `OOM command not allowed: this node holds \`localKeysMax\` (${this.#keysMax}) local keys; ` +
        "give them an end, or raise it",
    );
  }
}

class LocalKey implements Key {
  readonly nowMs: Millis;
  readonly #keys: LocalKeys;
  readonly #id: KeyId;

  constructor(keys: LocalKeys, id: KeyId, nowMs: Millis) {
    this.#keys = keys;
    this.#id = id;
    this.nowMs = nowMs;
  }

  get #value(): LocalValue | undefined {
    return this.#keys.get(this.#id, this.nowMs);
  }

  get #fields(): Map<string, Uint8Array> | undefined {
    const content = this.#value?.content;
    return content instanceof Map ? content : undefined;
  }

  get type(): KeyType {
    const content = this.#value?.content;
    if (content === undefined) return "none";
    if (this.#value?.isSet) return "set";
    return content instanceof Map ? "hash" : "string";
  }

  get expiresAtMs(): Millis | undefined {
    return this.#value?.endMs;
  }

  get remainingMs(): Millis | undefined {
    const endMs = this.expiresAtMs;
    return endMs === undefined ? undefined : endMs - this.nowMs;
  }

  get bytes(): Uint8Array | undefined {
    const content = this.#value?.content;
    return content instanceof Map ? undefined : content;
  }

  get tag(): Uint8Array | undefined {
    return this.#value?.tag;
  }

  get lastWrite(): string {
    return String(this.#value?.writeNumber);
  }

  get fieldCount(): number {
    return this.#fields?.size ?? 0;
  }

  field(name: string): Uint8Array | undefined {
    return this.#fields?.get(name);
  }

  fields(): [name: string, value: Uint8Array][] {
    return [...(this.#fields ?? [])].sort(([a], [b]) => (a < b ? -1 : 1));
  }

  noteRead(): void {}

  noteRenewal(): void {}

  notePurpose(): void {}

  setBytes(bytes: Uint8Array, expiry: Expiry, tag?: Uint8Array): void {
    const kept = this.#value?.endMs;
    const endMs = expiry === "keep" ? kept : expiry === "never" ? undefined : expiry.atMs;
    this.#keys.set(
      this.#id,
      { content: new Uint8Array(bytes), endMs, tag: tag && new Uint8Array(tag) },
      this.nowMs,
    );
  }

  setFields(fields: ReadonlyMap<string, Uint8Array>, isSet = false): number {
    const known = this.#fields ?? new Map<string, Uint8Array>();
    const before = known.size;
    this.#keys.onWrite(this.#id);
    for (const [name, bytes] of fields) known.set(name, new Uint8Array(bytes));
    if (before === 0) {
      this.#keys.set(this.#id, { content: known, isSet, endMs: undefined }, this.nowMs);
    }
    return known.size - before;
  }

  addMembers(names: readonly string[]): number {
    return this.setFields(new Map(names.map((name) => [name, NO_VALUE])), true);
  }

  checkSpace(): void {}

  deleteFields(names: readonly string[]): number {
    const fields = this.#fields;
    const count = names.filter((name) => fields?.delete(name) === true).length;
    if (count > 0) this.#keys.onWrite(this.#id);
    if (fields?.size === 0) this.#keys.delete(this.#id);
    return count;
  }

  add(by: bigint, from: bigint, field?: string): void {
    const sum = Buffer.from((from + by).toString(), "latin1");
    if (field === undefined) this.setBytes(sum, "keep", this.tag);
    else this.setFields(new Map([[field, sum]]));
  }

  expire(expiry: Expiry): void {
    const value = this.#value;
    if (!value || expiry === "keep") return;
    this.#keys.onWrite(this.#id);
    value.endMs = expiry === "never" ? undefined : expiry.atMs;
  }

  remove(): void {
    this.#keys.delete(this.#id);
  }
}
