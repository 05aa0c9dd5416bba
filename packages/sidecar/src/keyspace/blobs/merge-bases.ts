/**
 * Tracks the value that each client last read from a blob: the base of a three-way merge.
 *
 * A client writes a whole blob, but means to change only the fields that differ from what it read.
 * Example: A and B both read {x:1, y:1}. A writes {x:2, y:1}, and B writes {x:1, y:2}. Comparing
 * each write with its base gives {x:2, y:2}. Several requests can share a connection, so a base
 * serves one write for each read, until the client reads a different value.
 *
 * With a connection pool, a request reads on one connection and writes on another. Its unused base
 * would then be applied to an unrelated write. So once a key pattern is known to be *pooled*, each
 * read drops the key's bases that hold other values. Otherwise they stay, because each may belong
 * to a slow request that must not undo a logout.
 *
 * A pattern is marked as pooled only when a write cannot have come on the connection of its read. A
 * missing base alone is no proof: overlaps, second saves and reconnections cause that too.
 */
import type { Bytes, SessionId } from "session-mesh";
import { cacheSize } from "../../runtime/cache-sizes.js";
import type { KeyId } from "../key.js";
import type { BlobFields, BlobFormat } from "./blob.js";
import { KeyFilter } from "./key-filter.js";

/** The memory limit for all clients together. The oldest base is evicted first. */
const BASES_BYTES_MAX: Bytes = cacheSize(64 * 1024 * 1024);

/** Bounds the entries left by commands that finish after their client has disconnected. */
const CLIENTS_MAX = 100_000;

/** How many recently created keys are tracked to detect a connection pool. */
const NEW_KEYS_MAX = 1_000;

/** The measured memory of a field, without its bytes. */
const FIELD_BYTES: Bytes = 170;

/** A client and a key. */
export interface Reader {
  readonly clientId: number;
  readonly id: KeyId;
  /** The key's current session. A base from an earlier session does not apply. */
  readonly session: SessionId;
  readonly format: BlobFormat;
  /** The pattern of `keys.merge` that the key matches. */
  readonly pattern: string;
}

interface ClientState {
  readonly mergeBases: Map<KeyId, MergeBase>;
  readonly usedKeys: KeyFilter;
  hasRead: boolean;
}

interface MergeBase {
  readonly client: ClientState;
  readonly id: KeyId;
  readonly session: SessionId;
  readonly fields: BlobFields;
  readonly bytes: Bytes;
  /** How many more writes may use this base. */
  count: number;
  hasWritten: boolean;
}

export class MergeBases {
  readonly #clients = new Map<number, ClientState>();
  readonly #forwarded = new Set<number>();
  readonly #byKey = new Map<KeyId, Set<MergeBase>>();
  readonly #oldestFirst = new Set<MergeBase>();
  /** Patterns are never removed: once `usedKeys` is saturated, a pool cannot be detected again. */
  readonly #pooled = new Set<string>();
  /** Keys that were created here, each with the id of the newest client at that time. */
  readonly #newKeys = new Map<KeyId, number>();
  readonly #onPool: (pattern: string) => void;
  #clientIdLast = 0;
  #bytes: Bytes = 0;

  /** `onPool` is called once for each pattern that becomes pooled. */
  constructor(onPool: (pattern: string) => void) {
    this.#onPool = onPool;
  }

  /** The estimated memory of all bases. */
  get bytes(): Bytes {
    return this.#bytes;
  }

  /** Records that a client has read a blob. `fields` is undefined if the key was absent. */
  read(reader: Reader, fields: BlobFields | undefined): void {
    const client = this.#clientOf(reader);
    client.hasRead = true;
    client.usedKeys.add(reader.id);
    const value = this.#pooled.has(reader.pattern) ? this.#dropOutdated(reader.id, fields) : fields;
    const known = this.#find(reader);
    if (known && value && isSame(known.fields, value)) {
      known.count += 1;
      known.hasWritten = false;
      return;
    }
    this.#forget(client.mergeBases.get(reader.id));
    if (value) this.#keep(client, reader, value);
  }

  /**
   * Consumes the base for a write. Returns undefined if the write replaces the whole value.
   * `current` and `written` are undefined if the old or the new value is not a blob.
   */
  takeBase(
    reader: Reader,
    current: BlobFields | undefined,
    written: BlobFields | undefined,
  ): BlobFields | undefined {
    const client = this.#clientOf(reader);
    const base = this.#find(reader);
    if (current && written && !base) this.#noteUnreadWrite(client, reader, current);
    if (!current && written) this.#noteNewKey(reader.id);
    client.usedKeys.add(reader.id);
    if (!current || !written || !base) {
      this.#forget(client.mergeBases.get(reader.id));
      return undefined;
    }
    this.used(reader);
    // A second write that equals the base is treated as undoing the first, since an overlapping
    // request would have changed something.
    if (base.hasWritten && isSame(base.fields, written)) return undefined;
    base.hasWritten = true;
    return base.fields;
  }

  /** Ends a client's latest read of a blob, whether or not the client has changed the blob. */
  used(reader: Reader): void {
    const base = this.#find(reader);
    if (base && (base.count -= 1) === 0) this.#forget(base);
  }

  /** A client has connected. Ids ascend. */
  opened(clientId: number): void {
    this.#clientIdLast = clientId;
  }

  /** Marks a client as forwarded by another sidecar, which may have served its reads. */
  noteForwarded(clientId: number): void {
    this.#forwarded.add(clientId);
  }

  /** Drops the state of a disconnected client. */
  left(clientId: number): void {
    for (const base of this.#clients.get(clientId)?.mergeBases.values() ?? []) {
      this.#forget(base);
    }
    this.#clients.delete(clientId);
    this.#forwarded.delete(clientId);
  }

  #noteNewKey(id: KeyId): void {
    this.#newKeys.set(id, this.#clientIdLast);
    if (this.#newKeys.size <= NEW_KEYS_MAX) return;
    this.#newKeys.delete(this.#newKeys.keys().next().value as KeyId);
  }

  #noteUnreadWrite(client: ClientState, reader: Reader, current: BlobFields): void {
    const { clientId, id, format, pattern } = reader;
    if (this.#pooled.has(pattern) || this.#forwarded.has(clientId)) return;
    // PHP has no pool. If its connection starts with a write, the request has reconnected.
    if (!client.hasRead && (format === "php" || format === "php_serialize")) return;
    // A request that saves twice, or overlaps another on its connection, has used the key before.
    if (client.usedKeys.mayHave(id)) return;
    // If the key is older than the connection, the request may have read it before a reconnection.
    if (clientId > (this.#newKeys.get(id) ?? -1)) return;
    if (![...this.#basesOf(id)].some(({ fields }) => isSame(fields, current))) return;
    this.#pooled.add(pattern);
    this.#onPool(pattern);
  }

  /**
   * Drops the bases that differ from the value just read. Returns that value, sharing the object of
   * any equal base, so that later comparisons succeed by identity.
   */
  #dropOutdated(id: KeyId, fields: BlobFields | undefined): BlobFields | undefined {
    let value = fields;
    for (const base of this.#basesOf(id)) {
      if (value && isSame(base.fields, value)) value = base.fields;
      else this.#forget(base);
    }
    return value;
  }

  #clientOf({ clientId }: Reader): ClientState {
    const known = this.#clients.get(clientId);
    if (known) return known;
    if (this.#clients.size >= CLIENTS_MAX) this.left(this.#clients.keys().next().value as number);
    const client: ClientState = {
      mergeBases: new Map(),
      usedKeys: new KeyFilter(),
      hasRead: false,
    };
    this.#clients.set(clientId, client);
    return client;
  }

  #basesOf(id: KeyId): Iterable<MergeBase> {
    return this.#byKey.get(id) ?? [];
  }

  #find({ clientId, id, session }: Reader): MergeBase | undefined {
    const base = this.#clients.get(clientId)?.mergeBases.get(id);
    return base?.session === session ? base : undefined;
  }

  #keep(client: ClientState, { id, session }: Reader, fields: BlobFields): void {
    const bytes = bytesOf(fields);
    const base: MergeBase = { client, id, session, fields, bytes, count: 1, hasWritten: false };
    client.mergeBases.set(id, base);
    this.#byKey.set(id, (this.#byKey.get(id) ?? new Set<MergeBase>()).add(base));
    this.#oldestFirst.add(base);
    this.#bytes += bytes;
    while (this.#bytes > BASES_BYTES_MAX) this.#forget(this.#oldestFirst.values().next().value);
  }

  #forget(base: MergeBase | undefined): void {
    if (!base) return;
    const { client, id } = base;
    client.mergeBases.delete(id);
    const ofKey = this.#byKey.get(id);
    ofKey?.delete(base);
    if (ofKey?.size === 0) this.#byKey.delete(id);
    this.#oldestFirst.delete(base);
    this.#bytes -= base.bytes;
  }
}

/** Estimates a base's memory. Its object and index entries count as three fields. */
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
