/**
 * What each client has read of split blobs.
 *
 * A client that writes a whole blob means to change only what differs from what it read. Requests
 * on one connection may all read the same blob and then write in turn, so a reading serves as many
 * writes as it had reads, until the client reads a different value.
 *
 * With a pool, a request reads on one connection and writes on another, and leaves a reading that
 * would mislead a later write. So a client is *shared* once it has written a blob without reading
 * it. A second save, as in every Passport login, counts only if another client has read the first.
 * A reading is *doubtful* if its client is shared, or if a shared client has used its key since.
 * A doubtful reading is dropped when any client reads a different value.
 *
 * Other readings stay, because each may belong to a slow request that must not undo a logout. A
 * second read without a write proves nothing: PHP's `read_and_close` does that on its own connection.
 */
import type { Bytes, SessionId } from "session-mesh";
import { cacheSize } from "../../runtime/cache-sizes.js";
import type { KeyId } from "../key.js";
import type { BlobFields, BlobFormat } from "./blob.js";
import { KeyFilter } from "./key-filter.js";

/** The bound for all clients together. The oldest reading is evicted first. */
const READINGS_BYTES_MAX: Bytes = cacheSize(64 * 1024 * 1024);

/** A command that ends after its client has gone leaves an entry. The oldest is evicted first. */
const CLIENTS_MAX = 100_000;

/** The measured memory of a field, without its bytes. */
const FIELD_BYTES: Bytes = 170;

/** A client and a key. */
export interface Reader {
  readonly clientId: number;
  readonly id: KeyId;
  /** The key's current session. A reading of an earlier one does not apply to it. */
  readonly session: SessionId;
  readonly format: BlobFormat;
}

interface Client {
  readonly readings: Map<KeyId, Reading>;
  readonly usedKeys: KeyFilter;
  /** Its latest read, unless it has written since. Unlike a reading, this includes a miss. */
  lastRead: KeyId | undefined;
  hasRead: boolean;
  isShared: boolean;
}

interface Reading {
  readonly client: Client;
  readonly id: KeyId;
  readonly session: SessionId;
  readonly fields: BlobFields;
  readonly bytes: Bytes;
  /** How many writes may still build on it. */
  count: number;
  hasWritten: boolean;
  isDoubtful: boolean;
}

export class Readings {
  readonly #clients = new Map<number, Client>();
  readonly #forwarded = new Set<number>();
  readonly #byKey = new Map<KeyId, Set<Reading>>();
  readonly #oldestFirst = new Set<Reading>();
  #onPool: ((id: KeyId) => void) | undefined;
  #bytes: Bytes = 0;

  /** `onPool` is called once, with the key of the first request that has changed connections. */
  constructor(onPool: (id: KeyId) => void) {
    this.#onPool = onPool;
  }

  /** About the memory that all readings take. */
  get bytes(): Bytes {
    return this.#bytes;
  }

  /** Records that a client has read a blob. `fields` is undefined if the key was absent. */
  read(reader: Reader, fields: BlobFields | undefined): void {
    const client = this.#clientOf(reader);
    client.lastRead = reader.id;
    client.hasRead = true;
    client.usedKeys.add(reader.id);
    const value = this.#dropOutdated(client, reader.id, fields);
    const known = this.#find(reader);
    if (known && value && isSame(known.fields, value)) {
      known.count += 1;
      known.hasWritten = false;
      return;
    }
    this.#forget(client.readings.get(reader.id));
    if (value) this.#keep(client, reader, value);
  }

  /**
   * The reading on which a write builds; undefined if the write replaces everything. `current` and
   * `written` are undefined if the old or the new value is not a blob.
   */
  takeBase(
    reader: Reader,
    current: BlobFields | undefined,
    written: BlobFields | undefined,
  ): BlobFields | undefined {
    const client = this.#clientOf(reader);
    const reading = this.#find(reader);
    if (current && written && !reading) this.#noteUnreadWrite(client, reader, current);
    client.lastRead = undefined;
    client.usedKeys.add(reader.id);
    if (client.isShared) for (const each of this.#readingsOf(reader.id)) each.isDoubtful = true;
    if (!current || !written || !reading) {
      this.#forget(client.readings.get(reader.id));
      return undefined;
    }
    this.used(reader);
    // A second write that equals the reading is taken to undo the first, since an overlapping
    // request would have changed something.
    if (reading.hasWritten && isSame(reading.fields, written)) return undefined;
    reading.hasWritten = true;
    return reading.fields;
  }

  /** Ends a client's latest read of a blob, whether or not the client has changed the blob. */
  used(reader: Reader): void {
    const reading = this.#find(reader);
    if (reading && (reading.count -= 1) === 0) this.#forget(reading);
  }

  /** A client stands for one of another sidecar, where it may have read what it writes here. */
  noteForwarded(clientId: number): void {
    this.#forwarded.add(clientId);
  }

  /** A client has gone. */
  left(clientId: number): void {
    for (const reading of this.#clients.get(clientId)?.readings.values() ?? []) {
      this.#forget(reading);
    }
    this.#clients.delete(clientId);
    this.#forwarded.delete(clientId);
  }

  #noteUnreadWrite(client: Client, { clientId, id, format }: Reader, current: BlobFields): void {
    if (client.lastRead === id || this.#forwarded.has(clientId)) return;
    // PHP has no pool. It writes first on a connection if the request's own one has broken.
    if (!client.hasRead && (format === "php" || format === "php_serialize")) return;
    // A request that saves twice, or overlaps another on its connection, has used the key before.
    const hasUsedKey = client.usedKeys.mayHave(id);
    const isReadElsewhere = [...this.#readingsOf(id)].some(({ fields }) => isSame(fields, current));
    if (isReadElsewhere || !hasUsedKey) client.isShared = true;
    if (!isReadElsewhere || hasUsedKey) return;
    this.#onPool?.(id);
    this.#onPool = undefined;
  }

  /**
   * Drops the doubtful readings that differ from what a client reads. Returns that value, as the
   * object that equal readings hold, so that a thousand of them cost one comparison.
   */
  #dropOutdated(reader: Client, id: KeyId, fields: BlobFields | undefined): BlobFields | undefined {
    let value = fields;
    for (const reading of this.#readingsOf(id)) {
      reading.isDoubtful ||= reader.isShared || reading.client.isShared;
      if (!reading.isDoubtful) continue;
      if (value && isSame(reading.fields, value)) value = reading.fields;
      else this.#forget(reading);
    }
    return value;
  }

  #clientOf({ clientId }: Reader): Client {
    const known = this.#clients.get(clientId);
    if (known) return known;
    if (this.#clients.size >= CLIENTS_MAX) this.left(this.#clients.keys().next().value as number);
    const client: Client = {
      readings: new Map(),
      usedKeys: new KeyFilter(),
      lastRead: undefined,
      hasRead: false,
      isShared: false,
    };
    this.#clients.set(clientId, client);
    return client;
  }

  #readingsOf(id: KeyId): Iterable<Reading> {
    return this.#byKey.get(id) ?? [];
  }

  #find({ clientId, id, session }: Reader): Reading | undefined {
    const reading = this.#clients.get(clientId)?.readings.get(id);
    return reading?.session === session ? reading : undefined;
  }

  #keep(client: Client, { id, session }: Reader, fields: BlobFields): void {
    const bytes = bytesOf(fields);
    const reading: Reading = {
      client,
      id,
      session,
      fields,
      bytes,
      count: 1,
      hasWritten: false,
      isDoubtful: false,
    };
    client.readings.set(id, reading);
    this.#byKey.set(id, (this.#byKey.get(id) ?? new Set<Reading>()).add(reading));
    this.#oldestFirst.add(reading);
    this.#bytes += bytes;
    while (this.#bytes > READINGS_BYTES_MAX) this.#forget(this.#oldestFirst.values().next().value);
  }

  #forget(reading: Reading | undefined): void {
    if (!reading) return;
    const { client, id } = reading;
    client.readings.delete(id);
    const ofKey = this.#byKey.get(id);
    ofKey?.delete(reading);
    if (ofKey?.size === 0) this.#byKey.delete(id);
    this.#oldestFirst.delete(reading);
    this.#bytes -= reading.bytes;
  }
}

/** A reading and its place in the indexes take as much as three fields. */
function bytesOf(fields: BlobFields): Bytes {
  let bytes = 3 * FIELD_BYTES;
  for (const [name, value] of fields) bytes += FIELD_BYTES + name.length + value.length;
  return bytes;
}

function isSame(a: BlobFields, b: BlobFields): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [name, value] of a) {
    const other = b.get(name);
    if (!other || Buffer.compare(value, other) !== 0) return false;
  }
  return true;
}
