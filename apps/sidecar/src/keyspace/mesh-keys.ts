/**
 * Keys that are stored in sessions of the mesh: which session holds a key, and how it is read and
 * written.
 *
 * Each creation of a key begins a generation in its session, and DEL ends the generations before it.
 * So a key can be deleted and set again any number of times, and a late write to a deleted value is
 * dropped (M9).
 */
import type { Mesh, Millis, SessionId } from "session-mesh";
import {
  type LocalCommit,
  type Operation,
  RecentMap,
  type SessionLookup,
  type SessionRecords,
  sizeOfView,
} from "session-mesh/records";
import { cacheSize } from "../cache-sizes.js";
import { type BlobFormat, type BlobRule, BlobRules, splitBlob } from "./blobs/blob.js";
import { type Reader, Readings } from "./blobs/readings.js";
import { Eviction, type HeldKey } from "./eviction.js";
import { type Copy, endChange, isLive, noEnd } from "./expiry.js";
import { type Instance, Instances, KEY_READER } from "./instances.js";
import { Isolation } from "./isolation.js";
import {
  dbOf,
  type Expiry,
  type Field,
  type Key,
  type KeyId,
  type KeyType,
  NAME_FIELD,
  NO_VALUE,
  type Purpose,
  RefusedWrite,
  SealedNames,
} from "./key.js";
import {
  addMemberOperation,
  addOperations,
  deleteFieldOperations,
  emptyOperations,
  isSame,
  RecordContent,
  setBlobOperations,
  setBytesOperations,
  setFieldOperations,
  withTag,
} from "./layout.js";
import { type KeyShape, Reserve } from "./reserve.js";

/** How long a miss that all peers confirmed is trusted. */
const ABSENT_MS: Millis = 1_000;

/** How long the state of the members and the offset of the cluster's clock are cached. */
const CLUSTER_CACHE_MS: Millis = 20;

/** How many keys are cached. Long names have a bound of their own. */
const CACHED_MAX = cacheSize(65_536);
const LONG_CACHED_MAX = cacheSize(1_024);
const LONG_NAME_MIN = 1_024;

/** The size of a hash field beside its name and value. */
const FIELD_BYTES = 8;

/** What is remembered of a key between commands. Evicting it loses nothing. */
interface CacheEntry {
  readonly id: KeyId;
  readonly isLocal: boolean;
  readonly blobFormat: BlobFormat | undefined;
  readonly instances: Instances;
  /** Until when a miss needs no question to the peers, in monotonic time. */
  absentUntilMs: Millis;
  asking: Promise<boolean> | undefined;
}

/** What was read of a key stays true until `untilMs`, unless one of these sessions changes. */
export interface Validity {
  readonly sessions: readonly [SessionId, SessionId];
  readonly untilMs: Millis;
}

/** A node's wall clock and its monotonic clock. */
export interface Clock {
  wallMs(): Millis;
  elapsedMs(): Millis;
}

/**
 * `session` is for MESH.*, which takes an expired copy rather than none and waits for no
 * reservation. Its ids are not used again, so it needs no generations. `glance` reads no content.
 */
type Mode = "key" | "session" | "glance";

interface MeshKeysOptions {
  readonly clock: Clock;
  readonly cache: readonly string[];
  readonly lifetimeMs: Millis;
  readonly merge: readonly BlobRule[];
  isLocal(id: KeyId): boolean;
  isReserved(id: KeyId): boolean;
  onWrite(id: KeyId): void;
}

/** The state that all keys of the mesh share on this node. */
export class MeshKeys {
  readonly mesh: Mesh;
  readonly records: SessionRecords;
  readonly names: SealedNames;
  readonly isolation: Isolation;
  readonly eviction: Eviction;
  readonly reserve: Reserve;
  readonly clock: Clock;
  readonly onWrite: (id: KeyId) => void;
  readonly readings: Readings = new Readings();
  /** The length of a window. */
  readonly lifetimeMs: Millis;
  /** The sequence number of the last change to any key. */
  seq = 0;
  /** Misses that peers were asked about, and those of them that stayed unknown. */
  missAskedCount = 0;
  missUnknownCount = 0;
  /** As of the last call of `nowMs`. */
  isAlone = false;
  isAnyoneMissing = true;
  isBehind = true;
  readonly #blobs: BlobRules;
  readonly #isLocal: (id: KeyId) => boolean;
  readonly #cache = new RecentMap<KeyId, CacheEntry>(CACHED_MAX);
  readonly #longCache = new RecentMap<KeyId, CacheEntry>(LONG_CACHED_MAX);
  #offsetMs: Millis = 0;
  #cachedAtMs: Millis = 0;

  constructor(mesh: Mesh, options: MeshKeysOptions) {
    const { lifetimeMs, merge, isLocal, onWrite, clock } = options;
    this.clock = clock;
    this.onWrite = onWrite;
    this.mesh = mesh;
    this.records = mesh.records;
    this.names = new SealedNames(mesh.records);
    this.isolation = new Isolation(mesh.records);
    this.reserve = new Reserve(mesh.records, () => clock.elapsedMs());
    this.lifetimeMs = lifetimeMs;
    this.#blobs = new BlobRules(merge);
    this.#isLocal = isLocal;
    this.eviction = new Eviction(options.cache, {
      records: this.records,
      elapsedMs: () => clock.elapsedMs(),
      keyOf: (session) => {
        const key = this.#heldIn(session);
        return key && !options.isReserved(key.id) ? key : undefined;
      },
      evict: (id, session) => new MeshKey(this, this.#entry(id), "key").evict(session),
    });
  }

  /** The cluster's time, in whole milliseconds. */
  nowMs(): Millis {
    const wallMs = this.clock.wallMs();
    if (wallMs >= this.#cachedAtMs + CLUSTER_CACHE_MS || wallMs < this.#cachedAtMs) {
      this.#cachedAtMs = wallMs;
      this.#offsetMs = Math.floor(this.records.nowMs()) - this.clock.wallMs();
      this.isAlone = this.records.isAlone;
      this.isAnyoneMissing = this.records.isAnyoneMissing;
      this.isBehind = this.records.isBehind;
    }
    return this.isolation.nowMs ?? wallMs + this.#offsetMs;
  }

  /** Reads a key for a Redis command. Undefined for a key that never leaves this node. */
  key(id: KeyId, nowMs: Millis, clientId?: number): MeshKey | undefined {
    const entry = this.#entry(id);
    if (entry.isLocal) return undefined;
    return new MeshKey(this, entry, "key", clientId).read(nowMs);
  }

  /** Like `key`, but only to find out whether the peers must be asked. Its document stays packed. */
  glance(id: KeyId): MeshKey | undefined {
    const entry = this.#entry(id);
    return entry.isLocal ? undefined : new MeshKey(this, entry, "glance").read(this.nowMs());
  }

  /** Reads a key that holds an app server's session. Such a key is never local. */
  sessionKey(id: KeyId): MeshKey {
    return new MeshKey(this, this.#entry(id), "session").read(this.nowMs());
  }

  /** Trusts the peers' last answer about a key for another while. */
  settle(id: KeyId): void {
    this.#entry(id).absentUntilMs = this.clock.elapsedMs() + ABSENT_MS;
  }

  /** Within a transaction, a copy lives if it did when the transaction began. */
  isLive(copy: Copy, nowMs: Millis): boolean {
    if (this.isolation.nowMs === undefined || copy.lifetime === "over") return isLive(copy, nowMs);
    return nowMs < Math.min(copy.exactEndMs ?? Infinity, copy.expiresAtMs);
  }

  /** The live key that a session holds, if it is in that database. Undefined means all of Redis'. */
  keyIn(session: SessionId, db: number | undefined): KeyId | undefined {
    const nowMs = this.nowMs();
    const copy = this.records.get(session, "envelope");
    if (copy.status !== "held" || !this.isLive(copy, nowMs)) return undefined;
    const opened = this.names.of(copy);
    // A sealed name has only the low byte of its database. The session decides the rest.
    if (opened === undefined || (db !== undefined && dbOf(opened) !== db % 256)) return undefined;
    const id = db === undefined ? opened : String.fromCharCode(db) + opened.slice(1);
    const { instances } = this.#entry(id);
    for (const window of this.windowsAt(nowMs)) {
      if (instances.last(window).session === session) return id;
      const current = instances.current(window).session;
      if (current === session) return id;
      // A live instance in a newer window hides this one.
      const other = this.records.get(current, "envelope");
      if (other.status === "held" && this.isLive(other, nowMs)) return undefined;
    }
    return undefined;
  }

  /** The key in a session that still has its bytes, in any database. It may have expired. */
  #heldIn(session: SessionId): HeldKey | undefined {
    const copy = this.records.get(session, "envelope");
    if (copy.status !== "held" || copy.isDeleted || copy.lifetime === "over") return undefined;
    // Without generations, an evicted key is an expired one.
    if (!copy.hasGenerations && !isLive(copy, this.nowMs())) return undefined;
    const id = this.names.of(copy);
    return id === undefined ? undefined : { id, clock: copy.clock };
  }

  windowOf(atMs: Millis): number {
    return Math.floor(atMs / this.lifetimeMs);
  }

  /** The windows whose instances can be live, newest first. A peer's clock may be in the next. */
  windowsAt(nowMs: Millis): number[] {
    const window = this.windowOf(nowMs);
    const isNext = this.windowOf(nowMs + this.mesh.limits.clockMarginMs) > window;
    return isNext ? [window + 1, window, window - 1] : [window, window - 1];
  }

  #entry(id: KeyId): CacheEntry {
    const cache = id.length < LONG_NAME_MIN ? this.#cache : this.#longCache;
    let entry = cache.get(id);
    if (!entry) {
      entry = {
        id,
        isLocal: this.#isLocal(id),
        blobFormat: this.#blobs.formatOf(id),
        instances: new Instances(id, this.records),
        absentUntilMs: 0,
        asking: undefined,
      };
      cache.set(id, entry);
    }
    return entry;
  }
}

/**
 * One key during one command.
 *
 * A write to a key that has expired removes its old content. If the key may still be live on a
 * member that cannot be reached, the old content is only hidden (P9).
 */
export class MeshKey implements Key {
  nowMs: Millis = 0;
  /** The sequence number of the last change made through this object; 0 for none. */
  writtenSeq = 0;
  readonly #mode: Mode;
  readonly #keys: MeshKeys;
  readonly #entry: CacheEntry;
  readonly #clientId: number | undefined;
  #instance!: Instance;
  #lastRecord: Copy | undefined;
  #lastCopy: Copy | undefined;
  #lastContent: RecordContent | undefined;
  #wasLive = false;
  #isRevived = false;
  #isMissTrusted = false;
  #purpose: Purpose | undefined;
  /** The key that the next commit creates may use the reserve. */
  #isAdmitted = false;
  /** A write has outdated the copy. Most commands end without reading it again. */
  #isOutdated = false;

  constructor(keys: MeshKeys, entry: CacheEntry, mode: Mode, clientId?: number) {
    this.#mode = mode;
    this.#keys = keys;
    this.#entry = entry;
    this.#clientId = clientId;
  }

  // Finding the key's session

  /** Selects the newest live instance, or else the one that a write would go to. */
  read(nowMs: Millis): this {
    this.nowMs = nowMs;
    let expiredIn: number | undefined;
    let currentRecord: Copy | undefined;
    const current = this.#keys.windowOf(nowMs);
    for (const window of this.#keys.windowsAt(nowMs)) {
      this.#select(window);
      if (this.#wasLive) return this;
      if (window === current) currentRecord = this.#lastRecord;
      if (this.#lastCopy && this.#lastCopy.lifetime !== "over") expiredIn ??= window;
    }
    this.#instance = this.#entry.instances.last(current);
    this.#take(currentRecord);
    // A copy that expired here may be live elsewhere, and a write has to merge with it.
    const takesExpired = this.#mode === "session" || (!this.#lastCopy && !this.#isSettled);
    if (expiredIn !== undefined && takesExpired) this.#select(expiredIn);
    return this;
  }

  /** Treats an expired copy as live: a request that read it in time continues with it. */
  revive(): void {
    this.#isRevived = true;
    if (!this.isLive) this.#take(this.record);
  }

  get session(): SessionId {
    return this.#instance.session;
  }

  /** This node's copy of the selected instance, expired or not. */
  get copy(): Copy | undefined {
    if (this.#isOutdated) this.#refresh();
    return this.#lastCopy;
  }

  /** Like `copy`, but also the proof of a deletion. */
  get record(): Copy | undefined {
    if (this.#isOutdated) this.#refresh();
    return this.#lastRecord;
  }

  get isLive(): boolean {
    if (this.#isOutdated) this.#refresh();
    return this.#wasLive;
  }

  get #content(): RecordContent | undefined {
    if (this.#isOutdated) this.#refresh();
    return this.#lastContent;
  }

  /** Whether any instance that could still be live was destroyed or deleted. */
  get wasDestroyed(): boolean {
    return this.#instances().some(({ n, window }) => n > 0 || this.#copyIn(window)?.isDeleted);
  }

  /** When the last destroyed instance got another id; 0 if it did not (M13). */
  get regeneratedAtMs(): Millis {
    let latestMs = 0;
    for (const { window, n } of this.#instances()) {
      if (n === 0) continue;
      const copy = this.#keys.records.get(
        this.#entry.instances.sessionOf(window, n - 1),
        "envelope",
      );
      if (copy.status === "destroyed") latestMs = Math.max(latestMs, copy.regeneratedAtMs);
    }
    return latestMs;
  }

  /** How long what was just read stays true. Undefined if it must not be cached. */
  get validity(): Validity | undefined {
    const { lifetimeMs, mesh } = this.#keys;
    const { copy, nowMs } = this;
    const window = this.#keys.windowOf(nowMs);
    const endMs =
      copy && this.isLive
        ? Math.min(copy.exactEndMs ?? Infinity, copy.expiresAtMs)
        : nowMs + this.#absentMs;
    const untilMs = Math.min(endMs, (window + 1) * lifetimeMs - mesh.limits.clockMarginMs);
    // Every read of a split blob has to be recorded.
    if (untilMs <= nowMs || this.#entry.blobFormat || this.#keys.isBehind) return undefined;
    // So has every read on a full node, where it lets a successor in.
    if (this.#mode === "key" && this.#keys.reserve.isNear) return undefined;
    const newer = this.#entry.instances.last(window).session;
    // A live instance hides the window before it.
    const older = this.isLive ? this.session : this.#entry.instances.last(window - 1).session;
    return { sessions: [newer, older], untilMs };
  }

  #select(window: number): void {
    const copy = this.#copyIn(window);
    this.#instance = this.#entry.instances.last(window);
    this.#take(copy);
  }

  #refresh(): void {
    const copy = this.#keys.records.get(this.session);
    this.#take(copy.status === "held" ? copy : undefined);
  }

  #take(record: Copy | undefined): void {
    const copy = record?.isDeleted ? undefined : record;
    this.#lastRecord = record;
    this.#isOutdated = false;
    this.#lastCopy = copy;
    this.#wasLive = copy !== undefined && (this.#isRevived || this.#keys.isLive(copy, this.nowMs));
    this.#lastContent = this.#wasLive ? RecordContent.of(copy?.root) : undefined;
  }

  /** The current instance of each window. */
  #instances(): Instance[] {
    return this.#keys.windowsAt(this.nowMs).map((window) => {
      this.#copyIn(window);
      return this.#entry.instances.last(window);
    });
  }

  /** Advances to the first instance of a window that is not destroyed, and returns its copy. */
  #copyIn(window: number): Copy | undefined {
    const { instances } = this.#entry;
    let copy = this.#get(instances.last(window).session);
    while (copy.status === "destroyed") copy = this.#get(instances.current(window).session);
    return copy.status === "held" ? copy : undefined;
  }

  #get(session: SessionId): SessionLookup {
    const { isolation, records } = this.#keys;
    if (this.#mode === "session") isolation.finishUsersOf(session);
    isolation.noteUse(session);
    return records.get(session, this.#mode === "glance" ? "envelope" : "content");
  }

  /**
   * Core never forgets a tombstone early that ends on a whole minute, because stored keys of
   * version 0.5 are numbered by those. New sessions need no such exception.
   */
  #absoluteEndOf(window: number): Millis {
    return (window + 2) * this.#keys.lifetimeMs - 1;
  }

  // Asking the peers

  /** Whether the key is not live here, but may be on another member (P9). */
  get mayLiveOn(): boolean {
    return !this.isLive && !this.#isRevived && !this.#isSettled;
  }

  /** Whether the key is live here, but this node may have missed a change to it (P3). */
  get mayBeOutdated(): boolean {
    if (!this.#keys.isBehind || !this.isLive) return false;
    return this.#keys.records.open(this.session, KEY_READER).mustAsk;
  }

  /** Fetches what this node has missed of a live key. Resolves like `ask`. */
  async refresh(): Promise<boolean> {
    await this.#keys.records.ask(this.session, KEY_READER);
    return !this.read(this.#keys.nowMs()).mayLiveOn || this.askOnce();
  }

  /** Takes a key without a copy here for absent if the node is up to date. Returns whether it did. */
  trustMiss(): boolean {
    return (this.#isMissTrusted = !this.#lastCopy && this.#keys.records.isCaughtUp);
  }

  /** Like `ask`, but concurrent commands share one question. */
  askOnce(): Promise<boolean> {
    const entry = this.#entry;
    return (entry.asking ??= this.ask().finally(() => (entry.asking = undefined)));
  }

  /**
   * Fetches the key from the peers; read it again afterwards. Resolves with whether their answers are
   * conclusive (P9). `bornAtMs` is when the key's name was made, if that is known.
   */
  async ask(bornAtMs?: Millis): Promise<boolean> {
    if (this.#keys.records.isAlone) return true;
    this.#keys.missAskedCount += 1;
    const windows = this.#keys.windowsAt(this.nowMs);
    const isSettled = await this.#entry.instances.open(windows, bornAtMs);
    if (isSettled) this.#settle();
    else this.#keys.missUnknownCount += 1;
    return isSettled;
  }

  #settle(): void {
    this.#entry.absentUntilMs = this.#keys.clock.elapsedMs() + ABSENT_MS;
  }

  get #isSettled(): boolean {
    return this.#isMissTrusted || this.#absentMs > 0;
  }

  /** For how long a miss needs no question to the peers. */
  get #absentMs(): Millis {
    return this.#keys.isAlone
      ? CLUSTER_CACHE_MS
      : this.#entry.absentUntilMs - this.#keys.clock.elapsedMs();
  }

  // What commands call

  get type(): KeyType {
    return this.#content?.type ?? "none";
  }

  get expiresAtMs(): Millis | undefined {
    return this.#content && this.copy && this.copy.exactEndMs;
  }

  get remainingMs(): Millis | undefined {
    const endMs = this.expiresAtMs;
    return endMs === undefined ? undefined : Math.min(endMs - this.nowMs, this.copy?.idleMs ?? 0);
  }

  get bytes(): Uint8Array | undefined {
    return this.#content?.bytes;
  }

  get tag(): Uint8Array | undefined {
    return this.#content?.tag;
  }

  get lastWrite(): string {
    const latest = this.copy?.root?.latest;
    return latest ? `${latest.hlc} ${latest.writer} ${latest.index}` : "";
  }

  get fieldCount(): number {
    return this.#content?.fieldCount ?? 0;
  }

  field(name: string): Uint8Array | undefined {
    return this.#content?.field(name);
  }

  fields(): Iterable<Field> {
    return this.#content?.fields() ?? [];
  }

  noteRead(): void {
    if (this.#reader) this.#keys.readings.read(this.#reader, this.#content?.blob);
    const { reserve } = this.#keys;
    if (this.#content && reserve.isNear) reserve.noteRead(this.#entry.id, this.#shape);
  }

  notePurpose(purpose: Purpose): void {
    this.#purpose = purpose;
  }

  setBytes(bytes: Uint8Array, expiry: Expiry, tag?: Uint8Array): void {
    if (expiry !== "keep") this.#moveToCurrentWindow();
    this.#refuseAbove(bytes.length);
    this.#admit(bytes.length, expiry, bytes);
    const split = this.#blobOperations(bytes);
    const operations =
      split ??
      setBytesOperations(
        this.mayLiveOn || this.#beginsGeneration ? undefined : this.copy?.root,
        new Uint8Array(bytes),
        tag ? undefined : this.#content?.bytes,
      );
    const tagged = withTag(operations, tag, split !== undefined);
    const isShrinking = bytes.length <= (this.#content?.bytes?.length ?? -1);
    const stated = expiry === "never" ? "stated-never" : expiry;
    this.#commit(tagged, expiry === "keep" && !this.#content ? "never" : stated, isShrinking);
  }

  setFields(fields: ReadonlyMap<string, Uint8Array>): number {
    let newCount = 0;
    for (const name of fields.keys()) if (this.field(name) === undefined) newCount += 1;
    this.change(fields, this.#content ? "keep" : "never");
    return newCount;
  }

  /** A member that exists is written too, so that it outlasts an earlier SREM on another node. */
  addMembers(names: readonly string[]): number {
    const added = names.filter((name) => this.field(name) === undefined);
    if (added.length > 0) this.checkSpace(added.map((name) => [name, NO_VALUE]));
    this.#admit(Infinity, "never");
    const operations = [...this.#clearExpired(), ...names.map(addMemberOperation)];
    this.#commit(operations, this.#content ? "keep" : "never");
    return added.length;
  }

  checkSpace(fields: Iterable<Field>, place: "beside" | "instead" = "beside"): void {
    const content = place === "beside" ? this.#content : undefined;
    const root = content && this.copy?.root;
    let growth = 0;
    for (const [name, bytes] of fields) {
      growth += bytes.length - (content?.field(name)?.length ?? -name.length - FIELD_BYTES);
    }
    if (growth > 0) this.#refuseAbove(growth + (root ? sizeOfView(root) : 0));
  }

  deleteFields(names: readonly string[]): number {
    const found = new Map<string, undefined>();
    for (const name of names) if (this.field(name) !== undefined) found.set(name, undefined);
    if (found.size > 0) this.change(found, "keep");
    return found.size;
  }

  /** Sets and deletes hash fields in one commit. Returns whether any changed. */
  change(fields: ReadonlyMap<string, Uint8Array | undefined>, expiry: Expiry): boolean {
    const operations = this.#clearExpired();
    const root = this.#content ? this.copy?.root : undefined;
    let growth = 0;
    let isChanged = false;
    for (const [name, bytes] of fields) {
      const old = this.#content?.field(name);
      if (old === bytes || (bytes && isSame(old, bytes))) continue;
      isChanged = true;
      if (bytes === undefined) {
        if (root) operations.push(...deleteFieldOperations(root, name));
        growth -= old?.length ?? 0;
        continue;
      }
      growth += bytes.length - (old?.length ?? -name.length - FIELD_BYTES);
      operations.push(...setFieldOperations(root, name, new Uint8Array(bytes)));
    }
    if (growth > 0) this.#refuseAbove(growth + (root ? sizeOfView(root) : 0));
    this.#admit(growth, expiry);
    this.#commit(operations, expiry, growth <= 0);
    return isChanged;
  }

  add(by: bigint, from: bigint, field?: string): void {
    const root = this.#content ? this.copy?.root : undefined;
    const added = addOperations(root, by, field);
    const result = new Uint8Array(Buffer.from((from + by).toString(), "latin1"));
    const set = (): Operation[] =>
      field === undefined
        ? withTag(setBytesOperations(root, result, undefined), this.tag)
        : setFieldOperations(root, field, result);
    const operations = [...this.#clearExpired(), ...(added ?? set())];
    // A counter gets its lifetime from a later command. A hash may be a session.
    if (field === undefined) this.notePurpose("lock");
    this.#admit(result.length, "never");
    this.#commit(operations, this.#content ? "keep" : "never");
  }

  expire(expiry: Expiry): void {
    if (!this.#content) return;
    // A client that only renews the key is done with what it has read.
    if (this.#reader) this.#keys.readings.used(this.#reader);
    this.#commit([], expiry);
  }

  remove(): boolean {
    const wasThere = this.#content !== undefined;
    this.#noteDeletion();
    // A deleted key must not return with a missing member (P3).
    this.#startOver(this.mayLiveOn || this.#keys.isAnyoneMissing);
    return wasThere;
  }

  /** Like `remove`, but always leaves a tombstone in the current window: a logout is final (P3). */
  logOut({ regenerated, isSettled }: { regenerated: boolean; isSettled: boolean }): void {
    const current = this.#keys.windowOf(this.nowMs);
    if (!regenerated) this.#noteDeletion();
    const inAllWindows = !isSettled || this.#keys.isAnyoneMissing;
    for (const window of this.#keys.windowsAt(this.nowMs)) {
      const isDue = this.#copyIn(window) || inAllWindows || window === current;
      if (isDue) this.#destroy(window, regenerated);
    }
  }

  /** Lets the key in this session expire on every node, and frees its bytes. */
  evict(session: SessionId): void {
    const generation = { kind: "delete", keptUntilMs: this.#keys.nowMs() } as const;
    this.#keys.onWrite(this.#entry.id);
    this.#send(session, { operations: [], generation });
  }

  // A full node

  get #shape(): KeyShape {
    const { bytes, copy } = this;
    const ttlMs = this.expiresAtMs === undefined ? undefined : copy?.idleMs;
    return { size: bytes?.length ?? Infinity, ttlMs, bytes };
  }

  #noteDeletion(): void {
    const { reserve } = this.#keys;
    // A key that was renamed has its successor already.
    if (this.#purpose === "successor") return;
    if (this.isLive && reserve.isNear) reserve.noteDeletion(this.#entry.id, this.#shape);
  }

  #admit(size: number, expiry: Expiry, bytes?: Uint8Array): void {
    const ttlMs = typeof expiry === "object" ? expiry.ttlMs : undefined;
    this.#isAdmitted =
      !this.record && this.#keys.reserve.admits({ size, ttlMs, bytes }, this.#purpose);
  }

  // Committing

  /** Whether a write creates the key, and nothing of an expired copy has to be cleared. */
  get #beginsGeneration(): boolean {
    return !this.isLive && (this.#mode === "key" || this.record?.hasGenerations === true);
  }

  /** `stated-never` is a client's wish, and `never` only the default of a new key. */
  #commit(
    operations: readonly Operation[],
    wish: Expiry | "stated-never",
    isShrinking = false,
  ): void {
    const { record, nowMs, session } = this;
    const { id } = this.#entry;
    this.#keys.onWrite(id);
    const begins = this.#beginsGeneration;
    const copy = begins ? undefined : this.copy;
    const isWrite = operations.length > 0;
    const expiry = wish === "stated-never" ? "never" : wish;
    const end =
      begins && wish === "stated-never"
        ? noEnd(this.#absoluteEndOf(this.#instance.window) - nowMs)
        : endChange(copy, { expiry, isLive: this.isLive, isWrite, nowMs });
    if (!isWrite && copy && !end) return;
    const commit: Writable<LocalCommit> = {
      operations,
      isShrinking,
      usesReserve: this.#isAdmitted,
    };
    if (end?.idleMs !== undefined) commit.idleMs = end.idleMs;
    if (end?.fields) commit.fields = end.fields;
    if (begins) commit.generation = { kind: "begin", endsEarlier: !this.mayLiveOn };
    if (!record) this.#addBirth(commit, this.#instance.window);
    if (this.mayLiveOn && !(begins && record)) {
      commit.birth = { ...commit.birth, isStandIn: true, hasEnded: record !== undefined };
    }
    const { eviction, records } = this.#keys;
    // Eviction comes first, so that the node reports only what it does refuse.
    if (isWrite && !isShrinking) eviction.beforeWrite(id);
    const result = records.commit(session, commit);
    if (result.status === "full") {
      throw new RefusedWrite(
        `OOM command not allowed: this node is at its limit \`${result.limit}\`; raise it, store less, or list caches in \`keys.cache\``,
      );
    }
    this.#isOutdated = true;
    if (result.status !== "committed") return;
    this.writtenSeq = result.seq;
    this.#keys.seq = result.seq;
  }

  #addBirth(commit: Writable<LocalCommit>, window: number): void {
    const absoluteExpiresAtMs = this.#absoluteEndOf(window);
    const idleMs = commit.idleMs ?? Math.max(1, absoluteExpiresAtMs - this.nowMs);
    const value = this.#keys.names.seal(this.#entry.id);
    commit.fields = new Map(commit.fields).set(NAME_FIELD, { join: "max", value });
    commit.birth = { idleMs, absoluteExpiresAtMs };
  }

  #send(session: SessionId, commit: LocalCommit): void {
    const result = this.#keys.records.commit(session, commit);
    if (result.status === "committed") this.#keys.seq = result.seq;
  }

  /** Deletes the key, and selects where it begins again. `isUnsure`: a member may have more. */
  #startOver(isUnsure: boolean): void {
    for (const window of this.#keys.windowsAt(this.nowMs)) {
      this.#endGenerations(window, this.#copyIn(window), isUnsure);
    }
    this.#settle();
    this.#instance = this.#entry.instances.last(this.#keys.windowOf(this.nowMs));
    this.#isOutdated = true;
  }

  /** The proof stays for as long as any copy can live. An old one may have an earlier expiry. */
  #endGenerations(window: number, record: Copy | undefined, isUnsure: boolean): void {
    // A key that seems to have expired is deleted too, since the clock may be wrong.
    const isHere = record !== undefined && !record.isDeleted;
    if (!isHere && !isUnsure) return;
    const isEndSure = isHere && record.hasFirstExpiry;
    const keptUntilMs = (isEndSure ? record.exactEndMs : undefined) ?? this.#absoluteEndOf(window);
    const commit: Writable<LocalCommit> = {
      operations: [],
      generation: { kind: "delete", keptUntilMs },
    };
    if (!record) {
      this.#addBirth(commit, window);
      commit.birth = { ...commit.birth, isStandIn: true };
    }
    this.#send(this.#entry.instances.last(window).session, commit);
  }

  #destroy(window: number, regenerated: boolean): void {
    const { session } = this.#entry.instances.last(window);
    const absoluteExpiresAtMs = this.#absoluteEndOf(window);
    const result = this.#keys.records.destroy(session, { absoluteExpiresAtMs, regenerated });
    if (result.status === "committed") this.#keys.seq = result.seq;
  }

  /** A value that is written whole moves to the window in which it can live longest. */
  #moveToCurrentWindow(): void {
    const isCurrent = this.#instance.window >= this.#keys.windowOf(this.nowMs);
    if (!isCurrent && !this.mayLiveOn) this.#startOver(false);
  }

  #clearExpired(): Operation[] {
    const isHidden = this.mayLiveOn || this.#beginsGeneration;
    return this.#content || isHidden ? [] : emptyOperations(this.copy?.root);
  }

  /** The operations that write a blob field by field. Undefined if it is stored whole. */
  #blobOperations(bytes: Uint8Array): Operation[] | undefined {
    const format = this.#entry.blobFormat;
    if (!format) return undefined;
    const fields = splitBlob(bytes, format);
    const reader = this.#reader;
    const base = reader && this.#keys.readings.takeBase(reader, this.#content?.blob && fields);
    if (!fields) return undefined;
    const root = this.#content ? this.copy?.root : undefined;
    return [...this.#clearExpired(), ...setBlobOperations(root, { format, fields, base })];
  }

  get #reader(): Reader | undefined {
    const clientId = this.#clientId;
    if (clientId === undefined || !this.#entry.blobFormat) return undefined;
    return { clientId, id: this.#entry.id, session: this.session };
  }

  #refuseAbove(size: number): void {
    const { sessionBytesMax } = this.#keys.mesh.limits;
    if (size <= sessionBytesMax) return;
    this.#keys.records.tooLarge(size);
    throw new RefusedWrite(
      `TOOLARGE The value would have ${size} bytes, above the limit \`sessionBytesMax\` of ` +
        `${sessionBytesMax}; store less, or raise it`,
    );
  }
}

type Writable<T> = { -readonly [Name in keyof T]: T[Name] };
