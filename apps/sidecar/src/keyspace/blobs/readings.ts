/**
 * What each client has read of split blobs.
 *
 * A client that writes a whole blob means to change only what differs from what it read. Requests
 * that share a connection may all read the same blob and then write in turn, so a reading serves as
 * many writes as it had reads, until the client reads a different value. A client that works
 * sequentially gets the same results as from Redis.
 */
import type { Bytes, SessionId } from "session-mesh";
import { cacheSize } from "../../runtime/cache-sizes.js";
import type { KeyId } from "../key.js";
import type { BlobFields } from "./blob.js";

/** The bound for all clients together. The oldest client's oldest reading is evicted first. */
const READINGS_BYTES_MAX: Bytes = cacheSize(64 * 1024 * 1024);

/** The measured memory of a field, without its bytes. */
const FIELD_BYTES: Bytes = 170;

/** A client and a key. */
export interface Reader {
  readonly clientId: number;
  readonly id: KeyId;
  /** The key's current session. A reading of an earlier one does not apply to it. */
  readonly session: SessionId;
}

interface Reading {
  readonly session: SessionId;
  readonly fields: BlobFields;
  readonly bytes: Bytes;
  /** How many writes may still build on it. */
  count: number;
  hasWritten: boolean;
}

export class Readings {
  readonly #clients = new Map<number, Map<KeyId, Reading>>();
  #bytes: Bytes = 0;

  /** About the memory that all readings take. */
  get bytes(): Bytes {
    return this.#bytes;
  }

  /** Records that a client has read a blob. `fields` is undefined if the key was absent. */
  read(reader: Reader, fields: BlobFields | undefined): void {
    const known = this.#find(reader);
    if (known && fields && isSame(known.fields, fields)) {
      known.count += 1;
      known.hasWritten = false;
      return;
    }
    this.#forget(reader);
    if (fields) this.#keep(reader, fields);
  }

  /**
   * The reading on which a write builds; undefined if the write replaces everything. `written` is
   * undefined if the old or the new value is not a blob.
   */
  takeBase(reader: Reader, written: BlobFields | undefined): BlobFields | undefined {
    if (!written) this.#forget(reader);
    const reading = written && this.#find(reader);
    if (!reading) return undefined;
    const { fields, hasWritten } = reading;
    this.used(reader);
    // A second write that equals the reading is taken to undo the first, since an overlapping
    // request would have changed something.
    if (hasWritten && isSame(fields, written)) return undefined;
    reading.hasWritten = true;
    return fields;
  }

  /** Ends a client's latest read of a blob, whether or not the client has changed the blob. */
  used(reader: Reader): void {
    const reading = this.#find(reader);
    if (reading && (reading.count -= 1) === 0) this.#forget(reader);
  }

  /** A client has gone. */
  left(clientId: number): void {
    for (const { bytes } of this.#clients.get(clientId)?.values() ?? []) this.#bytes -= bytes;
    this.#clients.delete(clientId);
  }

  #find({ clientId, id, session }: Reader): Reading | undefined {
    const reading = this.#clients.get(clientId)?.get(id);
    return reading?.session === session ? reading : undefined;
  }

  #keep({ clientId, id, session }: Reader, fields: BlobFields): void {
    const bytes = bytesOf(fields);
    const readings = this.#clients.get(clientId) ?? new Map<KeyId, Reading>();
    this.#clients.set(clientId, readings);
    readings.set(id, { session, fields, bytes, count: 1, hasWritten: false });
    this.#bytes += bytes;
    while (this.#bytes > READINGS_BYTES_MAX) this.#forgetOldest();
  }

  #forgetOldest(): void {
    for (const [clientId, readings] of this.#clients) {
      for (const id of readings.keys()) return this.#forget({ clientId, id });
    }
  }

  #forget({ clientId, id }: Pick<Reader, "clientId" | "id">): void {
    const readings = this.#clients.get(clientId);
    const reading = readings?.get(id);
    if (!readings || !reading) return;
    this.#bytes -= reading.bytes;
    readings.delete(id);
    if (readings.size === 0) this.#clients.delete(clientId);
  }
}

function bytesOf(fields: BlobFields): Bytes {
  let bytes = FIELD_BYTES;
  for (const [name, value] of fields) bytes += FIELD_BYTES + name.length + value.length;
  return bytes;
}

function isSame(a: BlobFields, b: BlobFields): boolean {
  if (a.size !== b.size) return false;
  for (const [name, value] of a) {
    const other = b.get(name);
    if (!other || Buffer.compare(value, other) !== 0) return false;
  }
  return true;
}
