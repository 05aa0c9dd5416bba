/** What all keys in the mesh share on this node: the time, the cache of names, and eviction. */
import type { Mesh, Millis, SessionId } from "session-mesh";
import { logLine, RecentMap, type SessionRecords } from "session-mesh/internal";
import { cacheSize } from "../runtime/cache-sizes.js";
import { type BlobRule, BlobRules } from "./blobs/blob.js";
import { MergeBases } from "./blobs/merge-bases.js";
import { Eviction, type HeldKey } from "./eviction.js";
import { type Copy, isLive } from "./expiry.js";
import { Instances } from "./instances.js";
import { Isolation } from "./isolation.js";
import { dbOf, type KeyId, SealedNames } from "./key.js";
import {
  ABSENT_MS,
  type CacheEntry,
  type Clock,
  CLUSTER_CACHE_MS,
  type SharedByKeys,
} from "./key-session.js";
import { MeshKey } from "./mesh-key.js";
import { Reserve } from "./reserve.js";

/** How many keys are cached. Long names have a bound of their own. */
const CACHED_MAX = cacheSize(65_536);
const LONG_CACHED_MAX = cacheSize(1_024);
const LONG_NAME_MIN = 1_024;

interface MeshKeysOptions {
  readonly clock: Clock;
  readonly cache: readonly string[];
  readonly lifetimeMs: Millis;
  readonly merge: readonly BlobRule[];
  isLocal(id: KeyId): boolean;
  isReserved(id: KeyId): boolean;
  onWrite(id: KeyId): void;
}

export class MeshKeys implements SharedByKeys {
  readonly mesh: Mesh;
  readonly records: SessionRecords;
  readonly names: SealedNames;
  readonly isolation: Isolation;
  readonly eviction: Eviction;
  readonly reserve: Reserve;
  readonly clock: Clock;
  readonly onWrite: (id: KeyId) => void;
  readonly mergeBases: MergeBases;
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
  #hasReportedEarlyEnd = false;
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
    // The line names the pattern, because a key's name contains a session id.
    this.mergeBases = new MergeBases((keys) => mesh.warn(logLine("SM_MERGE_POOLED", { keys })));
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

  /** Reads a key that holds an app server's session. Such a key is never local. */
  sessionKey(id: KeyId): MeshKey {
    return new MeshKey(this, this.#entry(id), "session").read(this.nowMs());
  }

  /** Caches the key as absent on the peers for another `ABSENT_MS`. */
  cacheAbsence(id: KeyId): void {
    this.#entry(id).absentUntilMs = this.clock.elapsedMs() + ABSENT_MS;
  }

  /** Whether a copy is unexpired. A transaction judges this by its own start time. */
  isLive(copy: Copy, nowMs: Millis): boolean {
    if (this.isolation.nowMs === undefined || copy.lifetime === "over") return isLive(copy, nowMs);
    return nowMs < Math.min(copy.exactEndMs ?? Infinity, copy.expiresAtMs);
  }

  /**
   * The live key that a session holds, if it is in database `db`. Undefined means any Redis
   * database.
   */
  keyIn(session: SessionId, db: number | undefined): KeyId | undefined {
    const nowMs = this.nowMs();
    const copy = this.records.get(session, "envelope");
    if (copy.status !== "held" || !this.isLive(copy, nowMs)) return undefined;
    const opened = this.names.of(copy);
    // An encrypted name has only the low byte of its database number. Comparing session ids below
    // checks the full number.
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

  /** The line names no key, because a key's name can contain a session id. */
  reportEarlyEnd(atMs: Millis): void {
    if (this.#hasReportedEarlyEnd) return;
    this.#hasReportedEarlyEnd = true;
    const date = new Date(atMs).toISOString().slice(0, 10);
    this.mesh.warn(logLine("SM_KEY_ENDS_EARLY", { date }));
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
        blobRule: this.#blobs.of(id),
        instances: new Instances(id, this.records),
        absentUntilMs: 0,
        asking: undefined,
      };
      cache.set(id, entry);
    }
    return entry;
  }
}
