/**
 * The keys that commands work on.
 *
 * A command names its keys and passes a function. The function runs at once if the keys are known
 * on this node, and otherwise after the peers were asked for them (P9). If it wrote something, its
 * reply waits for the peers' acknowledgements.
 */
import type { AckResult, Mesh, Millis } from "session-mesh";
import { type Finding, PARTITION_COUNT } from "session-mesh/internal";
import { ExclusiveCommands } from "./exclusive/exclusive-commands.js";
import { inSlices, type Steps } from "../runtime/slices.js";
import { Applications } from "../tomcat/applications.js";
import { Acknowledgements, DegradedWrites } from "./acknowledgements.js";
import type { BlobRule } from "./blobs/blob.js";
import { KeyCounter } from "./key-counter.js";
import { dbOf, type Key, type KeyId, keyIdOf, MEMCACHED_DB, RefusedWrite } from "./key.js";
import { LocalKeys } from "./local-keys.js";
import type { Clock, Validity } from "./key-session.js";
import { MeshKey } from "./mesh-key.js";
import { MeshKeys } from "./mesh-keys.js";
import type { AnyReply, Done, Failure, Outcome } from "./outcome.js";
import { prefixProblems } from "./prefixes.js";
import { Reservations, type Scope } from "./reservations.js";
import { ManagerSessions } from "./sessions.js";
import { Watches } from "./watches.js";

const DAY_MS: Millis = 86_400_000;
const LOCAL_KEYS_MAX = 100_000;
const SYSTEM_CLOCK: Clock = { wallMs: () => Date.now(), elapsedMs: () => performance.now() };

/** How many keys of one command are fetched from the peers at a time. */
const ASKED_MAX = 1_024;

/**
 * With more keys than this, a scan pauses even within a transaction, and also lists hashes whose
 * fields were all deleted.
 */
const FEW_KEYS_MAX = 5_000;

/** The steps of a scan: one for each partition, and one for the local keys. */
export const SCAN_STEPS: number = PARTITION_COUNT + 1;

export interface KeyspaceOptions {
  /** Patterns of keys that never leave this node. Default: none. */
  readonly localKeys?: readonly string[] | undefined;
  /** How many local keys there may be. Default: 100,000. */
  readonly localKeysMax?: number;
  /** Patterns of keys on which every command runs at the key's owner. Default: none. */
  readonly exclusive?: readonly string[];
  /** Patterns of keys that are evicted before a session is refused. Default: none. */
  readonly cache?: readonly string[];
  /** How many peers a reply to a write waits for. Default: all that are not suspected. */
  readonly acks?: number | "all";
  /** The same for writes of `MESH.SAVE`, whose users carry a version cookie. Default: 1. */
  readonly sessionAcks?: number | "all";
  /** The reply if too few peers acknowledge in time. Default: `ok`. */
  readonly onDegraded?: "ok" | "fail";
  /** Blobs that are split into fields, so that concurrent writes merge. Default: none. */
  readonly merge?: readonly BlobRule[];
  /** A key can live for this long at least, and twice as long at most. Default: 30 days. */
  readonly lifetimeMs?: Millis;
}

/** Totals since the start. */
export interface KeyspaceCounts {
  /** Writes whose reply left with fewer acknowledgements than wanted. */
  readonly degradedCount: number;
  /** Misses that peers were asked about, and those of them that stayed unknown. */
  readonly missAskedCount: number;
  readonly missUnknownCount: number;
  /** Keys of the cache that this node has evicted. */
  readonly evictedCount: number;
}

/** The client that runs a command. */
export interface Client {
  /** Never used again in this process. */
  readonly clientId: number;
  /** The database that its keys are in. */
  readonly db: number;
}

/**
 * A command that `overwrites` a key without reading it need not ask the peers for a missing key,
 * because peers confirm their own writes only once this node has them.
 */
type KeyAccess = "reads" | "overwrites";

export class Keyspace {
  readonly mesh: Mesh;
  /** What the MESH.* commands work on. */
  readonly sessions: ManagerSessions;
  readonly applications: Applications = new Applications();
  readonly exclusive: ExclusiveCommands;
  readonly keyCounter: KeyCounter;
  readonly watches: Watches = new Watches();
  readonly #keys: MeshKeys;
  readonly #local: LocalKeys;
  readonly #writes: Acknowledgements;
  readonly #waitsForAll: boolean;
  readonly #degradedWrites: DegradedWrites;
  readonly #reservations = new Reservations();
  #clientIdLast = 0;
  #lastKey: Key | undefined;

  constructor(mesh: Mesh, options: KeyspaceOptions = {}, clock: Clock = SYSTEM_CLOCK) {
    const { localKeys = [], localKeysMax = LOCAL_KEYS_MAX } = options;
    const { lifetimeMs = 30 * DAY_MS, merge = [], acks = "all" } = options;
    const isLocal = (id: KeyId): boolean => this.#local.owns(id);
    const onWrite = (id: KeyId): void => this.watches.noteWrite(id);
    this.mesh = mesh;
    this.#local = new LocalKeys(localKeys, localKeysMax, onWrite);
    this.#keys = new MeshKeys(mesh, {
      lifetimeMs,
      merge,
      isLocal,
      onWrite,
      clock,
      cache: options.cache ?? [],
      isReserved: (id) => this.#reservations.of(id) !== undefined,
    });
    this.exclusive = new ExclusiveCommands(
      mesh,
      options.exclusive ?? [],
      isLocal,
      this.#keys.reserve,
    );
    this.keyCounter = new KeyCounter(this.#keys, this.#local);
    this.#writes = new Acknowledgements(mesh.records, acks);
    this.#waitsForAll = acks === "all";
    this.#degradedWrites = new DegradedWrites(options.onDegraded ?? "ok");
    this.sessions = new ManagerSessions(this.#keys, options.sessionAcks ?? 1, this.#degradedWrites);
  }

  get counts(): KeyspaceCounts {
    const { missAskedCount, missUnknownCount } = this.#keys;
    const { evictedCount } = this.#keys.eviction;
    return {
      degradedCount: this.#degradedWrites.count,
      missAskedCount,
      missUnknownCount,
      evictedCount,
    };
  }

  /** Names the keys that fill a node that is nearly full. */
  problems(): Finding[] {
    return prefixProblems(this.mesh, this.#keys);
  }

  /** Whether a client has changed a key of the mesh. */
  get hasWritten(): boolean {
    return this.#keys.seq > 0;
  }

  /** The estimated memory of the blobs that clients have read. */
  get mergeBasesBytes(): number {
    return this.#keys.mergeBases.bytes;
  }

  /** Allocates a client id that is unique across the Redis and memcached servers. */
  newClientId(): number {
    this.#keys.mergeBases.opened(++this.#clientIdLast);
    return this.#clientIdLast;
  }

  /** The id under which a command from another sidecar's client runs here. */
  newForwardedClientId(): number {
    const clientId = this.newClientId();
    this.#keys.mergeBases.noteForwarded(clientId);
    return clientId;
  }

  /** Forgets a client that has disconnected. */
  left(clientId: number): void {
    this.#keys.mergeBases.left(clientId);
    this.sessions.leases.unwatch(clientId);
    this.sessions.turns.forget(clientId);
  }

  /** The cluster's time in whole milliseconds, by which keys expire. */
  nowMs(): Millis {
    return this.#keys.nowMs();
  }

  /** Whether this node may have missed changes, as of the last call of `nowMs` (P3). */
  get isBehind(): boolean {
    return this.#keys.isBehind;
  }

  /** Whether a key stays on this node. */
  isLocal(id: KeyId): boolean {
    return this.#local.owns(id);
  }

  /** Reads a key as this node has it, without asking the peers. */
  key(id: KeyId, nowMs: Millis = this.nowMs(), clientId?: number): Key {
    if (this.#reservations.of(id)?.settled.has(id)) this.#keys.cacheAbsence(id);
    return this.#keys.key(id, nowMs, clientId) ?? this.#local.key(id, nowMs);
  }

  /** The windows of time in which a key can have a session now, and their length. */
  get windows(): { readonly numbers: number[]; readonly lengthMs: Millis } {
    return { numbers: this.#keys.windowsAt(this.nowMs()), lengthMs: this.#keys.lifetimeMs };
  }

  /** The live key that a session holds, in any database. */
  keyIn(session: MeshKey["session"]): KeyId | undefined {
    return this.#keys.keyIn(session, undefined) ?? this.#keys.keyIn(session, MEMCACHED_DB);
  }

  /** Runs a command on one key. A read may build its reply in slices. */
  one<R extends AnyReply>(
    client: Client,
    name: Buffer,
    run: (key: Key) => R | Promise<R>,
    access: KeyAccess = "reads",
  ): Outcome<R> {
    const { clientId, db } = client;
    const id = keyIdOf(db, name);
    const released = this.#reservations.released([id], clientId);
    if (released) return released.then(() => this.one(client, name, run, access));
    const key = this.key(id, this.nowMs(), clientId);
    this.#trustsMiss(key, access);
    const pulling = this.#pullIfMissing(id, key);
    if (pulling) {
      return pulling.then(() => this.#whenFree([id], ([pulled]) => run(pulled as Key), clientId));
    }
    this.#lastKey = key;
    return this.#run(run, key);
  }

  /**
   * How long the key of the last `one` call may be cached. Valid only if that call did not wait.
   */
  get lastValidity(): Validity | undefined {
    return this.#lastKey instanceof MeshKey ? this.#lastKey.validity : undefined;
  }

  /** Resolves when a key that another client has reserved is released; undefined if it is free. */
  released({ clientId, db }: Client, name: Buffer): Promise<void> | undefined {
    return this.#reservations.released([keyIdOf(db, name)], clientId);
  }

  /** Starts to fetch a missing key that a pipelined command is about to need. */
  prefetch(db: number, name: Buffer): void {
    const id = keyIdOf(db, name);
    // The command itself reports a failure.
    this.#pullIfMissing(id, this.#keys.key(id, this.nowMs()))?.catch(() => {});
  }

  /** Runs a command on a few keys, all of them at once. */
  many<R extends AnyReply>(
    { clientId, db }: Client,
    names: readonly Buffer[],
    run: (keys: readonly Key[]) => R,
  ): Outcome<R> {
    const ids = names.map((name) => keyIdOf(db, name));
    return this.manyIn(ids, run, clientId);
  }

  /** {@link Keyspace.many} for keys of several databases. A key that is named twice counts once. */
  manyIn<R extends AnyReply>(
    ids: readonly KeyId[],
    run: (keys: readonly Key[]) => R,
    clientId?: number,
  ): Outcome<R> {
    const nowMs = this.#keys.nowMs();
    const pulling = ids.flatMap((id) => this.#pullIfMissing(id, this.key(id, nowMs)) ?? []);
    if (pulling.length === 0) return this.#whenFree(ids, run, clientId);
    return Promise.all(pulling).then(() => this.#whenFree(ids, run, clientId));
  }

  /**
   * Runs a command on any number of keys. `work` yields after each key, so that commands on other
   * keys can run in between.
   */
  each<R extends AnyReply>(
    client: Client,
    names: readonly Buffer[],
    work: (keys: Iterable<Key>) => Steps<R>,
    access: KeyAccess = "reads",
  ): Outcome<R> {
    return inSlices(this.#each(client, names, work, access));
  }

  *#each<R extends AnyReply>(
    { clientId, db }: Client,
    names: readonly Buffer[],
    work: (keys: Iterable<Key>) => Steps<R>,
    access: KeyAccess,
  ): Steps<Done<R>> {
    const { ids, release } = yield* this.#reserve(clientId, idsOf(db, names), "fixed", access);
    const key = (id: KeyId): Key => this.key(id, this.#keys.nowMs(), clientId);
    const keys = {
      *[Symbol.iterator]() {
        for (const id of ids) yield key(id);
      },
    };
    try {
      return yield* this.#runSteps(work(keys));
    } finally {
      release();
    }
  }

  /** Fetches these keys, and lets only this client's commands use them until `work` is done. */
  exclusively<T>({ clientId }: Client, ids: readonly KeyId[], work: Steps<T>): T | Promise<T> {
    return inSlices(this.#exclusively(clientId, ids, work));
  }

  /** Like `exclusively`, and neither a peer's change nor an expiry comes between the steps. */
  atomically<T>(
    { clientId }: Client,
    ids: Iterable<KeyId>,
    work: Steps<T>,
    scope: Scope = "fixed",
  ): T | Promise<T> {
    return inSlices(this.#exclusively(clientId, ids, this.#isolated(work), scope));
  }

  /**
   * Fetches and reserves further keys for the client's running work. Returns the newly reserved
   * keys.
   */
  *alsoReserve({ clientId }: Client, wanted: readonly KeyId[]): Steps<Iterable<KeyId>> {
    const added = wanted.filter((id) => this.#reservations.of(id)?.clientId !== clientId);
    if (added.length === 0) return added;
    const { distinct, settled } = yield* this.#pullMissing(added);
    yield* this.#reservations.untilFree(distinct, clientId, "fixed");
    this.#reservations.extend(distinct, settled);
    return distinct;
  }

  *#isolated<T>(work: Steps<T>): Steps<T> {
    return yield* this.#keys.isolation.run(work, this.nowMs());
  }

  *#exclusively<T>(
    clientId: number,
    ids: Iterable<KeyId>,
    work: Steps<T>,
    scope: Scope = "fixed",
  ): Steps<T> {
    const { release } = yield* this.#reserve(clientId, ids, scope);
    try {
      return yield* work;
    } finally {
      release();
    }
  }

  *#reserve(
    clientId: number,
    wanted: Iterable<KeyId>,
    scope: Scope,
    access: KeyAccess = "reads",
  ): Steps<{ ids: KeyId[]; release(): void }> {
    const { ids, distinct, settled } = yield* this.#pullMissing(wanted, access);
    yield* this.#reservations.untilFree(distinct, clientId, scope);
    return {
      ids,
      release: this.#reservations.reserve({ clientId, ids: distinct, settled, scope }),
    };
  }

  #trustsMiss(key: Key | undefined, access: KeyAccess): boolean {
    return (
      access === "overwrites" && this.#waitsForAll && key instanceof MeshKey && key.trustMiss()
    );
  }

  /** Fetches a missing or outdated key from the peers. Reserved keys were fetched already. */
  #pullIfMissing(id: KeyId, key: Key | undefined): Promise<boolean> | undefined {
    if (!(key instanceof MeshKey) || !(key.mayExistOnPeer || key.mayBeOutdated)) return undefined;
    if (this.#reservations.of(id)) return undefined;
    return key.isLive ? key.refresh() : key.askOnce();
  }

  /** Fetches the missing keys, and notes those for which the peers' answers were conclusive. */
  *#pullMissing(
    wanted: Iterable<KeyId>,
    access: KeyAccess = "reads",
  ): Steps<{ ids: KeyId[]; distinct: Set<KeyId>; settled: Set<KeyId> }> {
    const ids: KeyId[] = [];
    const distinct = new Set<KeyId>();
    const settled = new Set<KeyId>();
    let asking = new Map<KeyId, Promise<unknown>>();
    for (const id of wanted) {
      ids.push(id);
      distinct.add(id);
      const key = asking.has(id) ? undefined : this.#keys.key(id, this.nowMs());
      if (this.#trustsMiss(key, access)) settled.add(id);
      const pulling = this.#pullIfMissing(id, key);
      if (pulling) {
        const asked = pulling.then((isConclusive) => isConclusive && settled.add(id));
        // The rejection is handled below, possibly in a later slice.
        asked.catch(() => {});
        asking.set(id, asked);
      }
      if (asking.size < ASKED_MAX) yield;
      else {
        yield Promise.all(asking.values());
        asking = new Map();
      }
    }
    if (asking.size > 0) yield Promise.all(asking.values());
    return { ids, distinct, settled };
  }

  /** Removes all keys that this node holds in one database, or in all Redis databases. */
  flush<R extends AnyReply>(db: number | undefined, done: R): Outcome<R> {
    return inSlices(this.#runSteps(this.#flush(db, done)));
  }

  *#flush<R>(db: number | undefined, done: R): Steps<R> {
    yield* this.walk(db, (id) => this.key(id).remove());
    return done;
  }

  /** Visits the keys of one database, or of all Redis databases, and returns their number. */
  *walk(db: number | undefined, visit?: (id: KeyId) => void): Steps<number> {
    let count = 0;
    for (let step = 0; step < SCAN_STEPS; step++) count += yield* this.scan(db, step, visit);
    return count;
  }

  /** One step of a walk. A key stays in its partition, so a walk misses none. */
  *scan(db: number | undefined, step: number, visit?: (id: KeyId) => void): Steps<number> {
    const { isolation } = this.#keys;
    const isShort = this.hasFewKeys;
    yield* isolation.beforeScan(isShort);
    let count = 0;
    for (const id of this.#candidates(db, step)) {
      if (id !== undefined && (!isShort || this.key(id).type !== "none")) {
        visit?.(id);
        count++;
      }
      yield;
      yield* isolation.beforeScan(isShort);
    }
    return count;
  }

  /** Estimated from one partition, which is a random sample. */
  get hasFewKeys(): boolean {
    return this.mesh.records.held(0).length * PARTITION_COUNT + this.#local.size <= FEW_KEYS_MAX;
  }

  /** Yields undefined for each skipped key, so that the caller can pause there too. */
  *#candidates(db: number | undefined, step: number): Iterable<KeyId | undefined> {
    if (step < PARTITION_COUNT) {
      for (const session of this.mesh.records.held(step)) yield this.#keys.keyIn(session, db);
      return;
    }
    for (const id of [...this.#local.ids(this.nowMs())]) {
      yield (db === undefined ? dbOf(id) !== MEMCACHED_DB : dbOf(id) === db) ? id : undefined;
    }
  }

  /** Runs a command as soon as none of its keys is reserved. */
  #whenFree<R extends AnyReply>(
    ids: readonly KeyId[],
    run: (keys: readonly Key[]) => R | Promise<R>,
    clientId?: number,
  ): Outcome<R> {
    const released = this.#reservations.released(ids, clientId);
    if (released) return released.then(() => this.#whenFree(ids, run, clientId));
    const nowMs = this.#keys.nowMs();
    const keys = new Map(ids.map((id) => [id, this.key(id, nowMs, clientId)]));
    return this.#run(
      run,
      ids.map((id) => keys.get(id) as Key),
    );
  }

  #run<T, R extends AnyReply>(run: (on: T) => R | Promise<R>, on: T): Outcome<R> {
    const before = this.#keys.seq;
    let reply: R | Failure | Promise<R>;
    try {
      reply = run(on);
    } catch (thrown) {
      reply = refusalOf(thrown);
    }
    return this.#keys.seq === before || reply instanceof Promise
      ? reply
      : this.#acknowledged(reply);
  }

  /** Like `#run`, but other commands may write between the steps. */
  *#runSteps<R extends AnyReply>(work: Steps<R>): Steps<Done<R>> {
    let hasWritten = false;
    for (;;) {
      const before = this.#keys.seq;
      const step = stepOrRefusal(work);
      hasWritten ||= this.#keys.seq !== before;
      if (step.done) return hasWritten ? this.#acknowledged(step.value) : step.value;
      yield step.value;
    }
  }

  #acknowledged<R>(reply: R | Failure): Done<R> {
    const settled = this.#writes.of(this.#keys.seq);
    if (!(settled instanceof Promise)) return this.#replyAfterAcks(reply, settled);
    const waiting = settled.then((outcome) => this.#replyAfterAcks(reply, outcome));
    return { kind: "deferred", reply: waiting, unconfirmed: reply };
  }

  #replyAfterAcks<R>(reply: R, outcome: AckResult): R | Failure {
    const text = this.#degradedWrites.refusalOf(outcome);
    return text === undefined ? reply : { kind: "error", text };
  }
}

function* idsOf(db: number, names: readonly Buffer[]): Iterable<KeyId> {
  for (const name of names) yield keyIdOf(db, name);
}

function stepOrRefusal<R>(work: Steps<R>): ReturnType<Steps<R | Failure>["next"]> {
  try {
    return work.next();
  } catch (thrown) {
    return { done: true, value: refusalOf(thrown) };
  }
}

function refusalOf(thrown: unknown): Failure {
  if (thrown instanceof RefusedWrite)
    return { kind: "error", text: thrown.reply, refusal: "bound" };
  throw thrown;
}
