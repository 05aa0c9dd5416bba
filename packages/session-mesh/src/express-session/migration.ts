/**
 * Moves an app between another store and the mesh, in steps that can run side by side.
 *
 *   old store only ⇄ decides: "old" ⇄ decides: "mesh" ⇄ mesh only
 *
 * Both middle steps write to both stores. A server of the first step writes only to the old store,
 * so a copy in the mesh may have been changed or logged out behind its back. Each copy therefore
 * says when a server that lets the mesh decide last knew it to be current. A copy that is not newer
 * than the latest start of a server with `decides: "old"` is read from the old store once more.
 *
 * A server of the last step writes only to the mesh. So a server that has copied a session to the old
 * store keeps that copy current, or the way back would undo a logout.
 */
import { asCopyOf, atomic, beyond, type Millis, type SessionId } from "@session-mesh/core";
import type { SessionData } from "express-session";
import type { Mesh } from "../node/mesh.js";
import { finding } from "../messages/finding.js";
import { RecentMap } from "../sessions/recent-map.js";
import type { LoadResult, SessionHandle } from "../sessions/session-handle.js";
import type { Sessions } from "../sessions/sessions.js";
import { plainBytesIn, withBuffers } from "./byte-forms.js";
import { OldLogins } from "./old-logins.js";
import { leftMsOf, OldStore } from "./old-store.js";
import type { RawIdOf } from "./raw-ids.js";
import type { ReusableKeys } from "./reusable-keys.js";
import { fullError, type MigrationSettings, type StoreSettings } from "./store-options.js";
import {
  attributesOf,
  COOKIE,
  cookieFieldsOf,
  hasPartialCookie,
  lifetimeMs,
  MIRRORED,
  storedCookie,
  toSessionData,
  toStoredValue,
} from "./stored-session.js";

/** The key that holds the latest start of a server with `decides: "old"`. */
const OLD_DECIDED = "\0old store decided";

/** That key is read again after this long. */
const REREAD_MS: Millis = 1_000;

/** A failed copy is a problem of the node for this long. */
const FAILURE_SHOWN_MS: Millis = 60_000;

/** A server follows at least half this many of its latest copies. About 200 bytes each. */
const COPIES_MAX = 200_000;

/** How often one request reads a session from the old store while other servers keep changing it. */
const ADOPTION_READS_MAX = 4;

/** What `MeshStore` would do without a migration. */
type InMesh<T> = () => T | Promise<T>;

/**
 * What a `set` writes: a session, a reusable key, or what a visitor of express-openid-connect
 * stores, which may be under the id of a destroyed session.
 */
export type WriteKind = "session" | "key" | "visitor";

interface StoreParts {
  readonly settings: StoreSettings;
  readonly keys: ReusableKeys;
  readonly rawIdOf: RawIdOf;
  readonly hasKoaCalled: () => boolean;
}

/** Wraps each call of a `MeshStore`. */
export class Migration {
  readonly #mesh: Mesh;
  readonly #sessions: Sessions;
  readonly #settings: StoreSettings;
  readonly #keys: ReusableKeys;
  readonly #rawIdOf: RawIdOf;
  readonly #old: OldStore;
  /** Undefined without the option `userAttribute`. */
  readonly #logins: OldLogins | undefined;
  readonly #isOldDeciding: boolean;
  readonly #adoptUntilMs: Millis;
  /** The ids of the sessions that this server has copied to the old store. The mesh has none. */
  readonly #copied = new RecentMap<SessionId, string>(COPIES_MAX);
  /** The sessions at the time of the latest list, with their ids if the old store gave them. */
  #listed = new Map<SessionId, string | undefined>();
  #announced: Promise<void> | undefined;
  #oldDecided: { readonly atMs: Promise<Millis>; readonly readAtMs: Millis } | undefined;
  #failure: { readonly reason: string; readonly atMs: Millis } | undefined;

  constructor(
    mesh: Mesh,
    migration: MigrationSettings,
    { settings, keys, rawIdOf, hasKoaCalled }: StoreParts,
  ) {
    this.#mesh = mesh;
    this.#sessions = mesh.sessions.exact;
    this.#settings = settings;
    this.#keys = keys;
    this.#rawIdOf = rawIdOf;
    this.#old = new OldStore(migration.store, hasKoaCalled);
    const { users } = this.#sessions.context;
    this.#logins = users && new OldLogins(users);
    this.#isOldDeciding = migration.decides === "old";
    this.#adoptUntilMs = migration.adoptUntilMs;
    mesh.records.changes.listen((name) => {
      const sid = name && this.#copied.get(name);
      if (sid) setImmediate(() => void this.#reportFailure(this.#follow(name, sid)));
      else if (name) this.#followEnd(name);
    });
    mesh.problems.addSource(() => {
      const { reason = "", atMs = Number.NEGATIVE_INFINITY } = this.#failure ?? {};
      if (mesh.nowMs() - atMs > FAILURE_SHOWN_MS) return [];
      return [
        finding({ id: "migration-failing", node: mesh.node }, "SM_MIGRATION_FAILING", { reason }),
      ];
    });
  }

  async get<T>(sid: string, inMesh: InMesh<T | null>): Promise<T | null> {
    if (this.#isOldDeciding) {
      await this.#announce();
      if (this.#keys.includes(sid)) return this.#getOldKey(sid);
      // A server without `migration`, or an operator, ends sessions only in the mesh.
      await this.#endInOldStoreIfEnded(sid);
      const data = await this.#getOld<T>(sid);
      return data && (await this.#endIfRevoked(sid, data)) ? null : data;
    }
    const isAdopting = this.#mesh.nowMs() < this.#adoptUntilMs;
    if (isAdopting && this.#keys.includes(sid) && this.#open(sid).status !== "found") {
      const isOwn = await this.#keys.isOwnSince(sid, await this.#oldDecidedAtMs());
      return isOwn ? inMesh() : this.#getOld(sid);
    }
    if (isAdopting) await this.#adopt(sid);
    const found = await inMesh();
    // Some libraries call neither `set` nor `touch` for a request that only reads.
    void this.#reportFailure(this.#mirrorIfMissing(sid, isAdopting));
    return found;
  }

  /** Throws at once if the mesh decides and refuses the session, so that the response can say so. */
  set(sid: string, data: SessionData, kind: WriteKind, inMesh: InMesh<void>): Promise<void> {
    if (this.#isOldDeciding) return this.#setInOld(sid, data, kind, inMesh);
    if (kind === "key")
      return Promise.all([inMesh(), this.#old.set(sid, data)]).then(() => undefined);
    const before = this.#open(sid);
    const held = before.status === "found" ? plainBytesIn(before.session.value) : [];
    return Promise.resolve(inMesh()).then(() => {
      this.#completeCookie(sid, data);
      const added = plainBytesIn(data).filter((json) => !held.includes(json));
      return this.#reportFailure(this.#mirror(sid, added));
    });
  }

  async #setInOld(
    sid: string,
    data: SessionData,
    kind: WriteKind,
    inMesh: InMesh<void>,
  ): Promise<void> {
    if (kind !== "key" && this.#open(sid).status === "destroyed") {
      // A request that was running when its user logged out must not bring the session back.
      if (kind === "session") return;
      // This begins the session's successor, to which the id leads from now on.
      await inMesh();
    }
    const name = kind === "key" ? undefined : this.#nameOf(sid);
    if (name) this.#logins?.saved(name, sid, data);
    await this.#old.set(sid, data);
    const copying = kind === "key" ? Promise.resolve().then(inMesh) : this.#copyToMesh(sid, data);
    await this.#reportFailure(copying);
  }

  async touch(sid: string, data: SessionData, inMesh: InMesh<void>): Promise<void> {
    if (this.#isOldDeciding) {
      const here = this.#open(sid);
      if (here.status === "found") here.session.touch();
      else if (this.#keys.includes(sid)) await this.#reportFailure(this.#keys.touch(sid));
      return this.#old.touch(sid, data);
    }
    await inMesh();
    if (this.#completeCookie(sid, data)) return void this.#reportFailure(this.#mirror(sid));
    const here = this.#open(sid);
    if (here.status === "found") restoreIdleTime(here.session);
    void this.#reportFailure(this.#old.touch(sid, data));
  }

  /**
   * Stores the request's cookie in a session that `meshSession` began. In the old store, its user
   * would otherwise lose `secure` and the lifetime. Returns whether that was needed.
   */
  #completeCookie(sid: string, data: SessionData): boolean {
    const here = this.#rawIdOf(sid) === sid ? this.#open(sid) : undefined;
    if (here?.status !== "found" || !hasPartialCookie(here.session.value)) return false;
    here.session.value[COOKIE] = cookieFieldsOf(data.cookie) ?? null;
    here.session.write({ acks: 0 });
    return true;
  }

  /** Call it once the mesh has ended these sessions, so that a concurrent write finds that out. */
  async destroy(sids: readonly string[], names: readonly SessionId[]): Promise<void> {
    // Another server may have made the list that a name is from.
    if (names.some((name) => !this.#listed.has(name))) await this.all();
    const listed = names.flatMap((name) => this.#listed.get(name) ?? []);
    await Promise.all([...sids, ...listed].map((sid) => this.#old.destroy(sid)));
  }

  /** The sessions that `get` would take from the old store, or undefined if that cannot list them. */
  async all(): Promise<Map<SessionId, SessionData> | undefined> {
    const [entries, oldDecidedAtMs] = await Promise.all([this.#old.all(), this.#oldDecidedAtMs()]);
    this.#listed = new Map(this.#sessions.names().map((name) => [name, undefined]));
    if (!entries) return undefined;
    const nowMs = this.#mesh.nowMs();
    const all = new Map<SessionId, SessionData>();
    for (const [sid, { data, endsAtMs }] of entries) {
      const rawId = this.#rawIdOf(sid);
      if (rawId === undefined) continue;
      const name = this.#sessions.nameOf(rawId);
      this.#listed.set(name, sid);
      const here = this.#open(sid);
      const isServed = this.#isOldDeciding
        ? here.status !== "destroyed"
        : nowMs < Math.min(this.#adoptUntilMs, endsAtMs) && !isCurrent(here, oldDecidedAtMs);
      if (isServed && !this.#logins?.isRevoked(name, data, here)) all.set(name, data);
    }
    return all;
  }

  async #getOld<T>(sid: string): Promise<T | null> {
    return ((await this.#old.get(sid))?.data ?? null) as T | null;
  }

  /** Ends a session of the old store in both stores if `revoke` covers it. Returns whether it did. */
  async #endIfRevoked(sid: string, data: unknown): Promise<boolean> {
    const [logins, rawId] = [this.#logins, this.#rawIdOf(sid)];
    if (!logins || rawId === undefined) return false;
    const name = this.#sessions.nameOf(rawId);
    logins.read(name, sid, data);
    if (!logins.isRevoked(name, data, this.#open(sid))) return false;
    // A later login may have reached only a peer so far.
    if (!logins.isRevoked(name, data, await this.#sessions.refresh(rawId))) return false;
    await Promise.all([this.#sessions.destroy(rawId), this.#old.destroy(sid)]);
    return true;
  }

  /**
   * The record of a key's `destroy` says nothing, because the key may have been set again. But a
   * session's id can look like a key, and `revoke` ends a user's session only in the mesh.
   */
  async #getOldKey<T>(sid: string): Promise<T | null> {
    const data = await this.#getOld<T>(sid);
    const isOfUser = this.#sessions.context.users?.userIn(data) !== undefined;
    if (!isOfUser || this.#open(sid).status !== "destroyed") return data;
    if (await this.#keys.get(sid)) return data;
    await this.#old.destroy(sid);
    return null;
  }

  /**
   * Makes the mesh agree with the old store, unless it is known to be current. An answer of the old
   * store may be outdated when it arrives, so no write both changes a copy and marks it as current.
   */
  async #adopt(sid: string): Promise<void> {
    const rawId = this.#rawIdOf(sid);
    if (rawId === undefined) return;
    const oldDecidedAtMs = await this.#oldDecidedAtMs();
    for (let reads = 0; reads < ADOPTION_READS_MAX; reads++) {
      const before = await this.#sessions.load(rawId);
      if (isCurrent(before, oldDecidedAtMs)) return;
      const old = await this.#old.get(sid);
      if (old && (await this.#endIfRevoked(sid, old.data))) return;
      await this.#mesh.records.readLinksAfterPause();
      const here = this.#open(sid);
      if (hasChanged(before, here)) continue;
      const nowMs = this.#mesh.nowMs();
      if (!old || old.endsAtMs <= nowMs) {
        if (here.status === "found") await here.session.destroy();
        return;
      }
      const leftMs = leftMsOf(old.data) ?? 0;
      await this.#write(rawId, here, old.data, {
        agreedAtMs: Math.max(nowMs, oldDecidedAtMs + 1),
        idleMs: leftMs > 0 ? leftMs : undefined,
      });
    }
  }

  async #copyToMesh(sid: string, data: SessionData): Promise<void> {
    const rawId = this.#rawIdOf(sid);
    if (rawId === undefined) return;
    await this.#announce();
    const loaded = await this.#sessions.load(rawId);
    if (loaded.status !== "destroyed") await this.#write(rawId, loaded, data, { agreedAtMs: 0 });
    await this.#endInOldStoreIfEnded(sid);
  }

  /**
   * Replaces the mesh's copy. If two servers do so at once, the result is the same as if one did.
   * The copy gets the mark `agreedAtMs` only if it was equal to `data` already.
   */
  async #write(
    rawId: string,
    opened: LoadResult,
    data: SessionData,
    { agreedAtMs, idleMs }: { agreedAtMs: Millis; idleMs?: Millis | undefined },
  ): Promise<void> {
    const { prefix, useTtlMs } = this.#settings;
    const handle = opened.status === "found" ? opened.session : this.#sessions.createUnder(rawId);
    const cookie = cookieFieldsOf(data.cookie) ?? null;
    const attributes = attributesOf(data, this.#settings.onStoredAsJson).map(
      ([name, value]) => [name, withWholeLists(value)] as const,
    );
    handle.value = { ...toStoredValue(attributes, cookie, prefix), [MIRRORED]: 0 };
    const ownLifeMs = lifetimeMs(cookie ?? undefined) ?? leftMsOf(data);
    const lifeMs = Math.max(1, Math.round(idleMs ?? ownLifeMs ?? useTtlMs()));
    // A copy from the old store is no assignment: it must not hide what a request has added since.
    const options = { touch: true, acks: "all", idleMs: lifeMs, rules: "fields" } as const;
    const loginAtMs = this.#logins?.timeOf(this.#sessions.nameOf(rawId), data);
    let written = handle.write({ ...options, loginAtMs, onlyIfChanged: true });
    if (written.status === "unchanged") {
      handle.value[MIRRORED] = agreedAtMs;
      written = handle.write(options);
    }
    if (written.status === "full") throw fullError(written.limit);
    await written.acknowledged;
  }

  /**
   * Copies a session to the old store if that lacks it. When an app moves back, the old store may
   * lack even the sessions that it once held.
   */
  async #mirrorIfMissing(sid: string, isAdopting: boolean): Promise<void> {
    const here = this.#open(sid);
    if (here.status !== "found") return;
    const wasMirrored = MIRRORED in here.session.value;
    if (wasMirrored && (isAdopting || (await this.#old.get(sid)))) return;
    await this.#mirror(sid);
  }

  /** Gives the old store the merged session. */
  async #mirror(sid: string, plainBytes: readonly string[] = []): Promise<void> {
    const here = this.#open(sid);
    if (here.status !== "found") return this.#endInOldStoreIfEnded(sid);
    const { session } = here;
    restoreIdleTime(session);
    const nowMs = this.#mesh.nowMs();
    await this.#copyToOld(sid, session, plainBytes);
    if (!(MIRRORED in session.value)) {
      session.value[MIRRORED] = Math.max(nowMs, (await this.#oldDecidedAtMs()) + 1);
      session.write({ acks: 0 });
    }
    this.#copied.set(this.#sessions.nameOf(this.#rawIdOf(sid) as string), sid);
    await this.#endInOldStoreIfEnded(sid);
  }

  /** Passes on what a server without a migration did. Such a server takes the mark off. */
  async #follow(name: SessionId, sid: string): Promise<void> {
    if (this.#sessions.peek(name)?.value[MIRRORED] !== undefined) return;
    const here = this.#open(sid);
    if (here.status === "found") await this.#copyToOld(sid, here.session);
    await this.#endInOldStoreIfEnded(sid);
  }

  /** `revoke` ends a session only in the mesh, and a server without a migration would still serve it. */
  #followEnd(name: SessionId): void {
    const sid = this.#logins?.sidOf(name);
    if (sid === undefined) return;
    const end = async (): Promise<void> => {
      const { status } = this.#mesh.records.get(name, "envelope");
      if (status === "destroyed") await this.#endInOldStoreIfEnded(sid);
    };
    setImmediate(() => void this.#reportFailure(end()));
  }

  /** Bytes become Buffers, unless they are among `plainBytes` or the old store has them plain. */
  async #copyToOld(
    sid: string,
    session: SessionHandle,
    plainBytes: readonly string[] = [],
  ): Promise<void> {
    let { value } = session;
    if (plainBytesIn(value).length > 0) {
      const plainJson = JSON.stringify(await this.#getOld(sid)) + plainBytes.join();
      const latest = this.#open(sid);
      if (latest.status !== "found") return;
      value = withBuffers(latest.session.value, plainJson) as typeof value;
    }
    const data = toSessionData(value, session.expiresAtMs - this.#mesh.nowMs());
    return this.#old.set(sid, data as unknown as SessionData, session.absoluteExpiresAtMs);
  }

  /** A logout on another server may have reached the old store just before this server's write. */
  async #endInOldStoreIfEnded(sid: string): Promise<void> {
    if (this.#open(sid).status === "destroyed") await this.#old.destroy(sid);
  }

  #nameOf(sid: string): SessionId | undefined {
    const rawId = this.#rawIdOf(sid);
    return rawId === undefined ? undefined : this.#sessions.nameOf(rawId);
  }

  #open(sid: string): LoadResult {
    const rawId = this.#rawIdOf(sid);
    return rawId === undefined ? { status: "absent" } : this.#sessions.open(rawId);
  }

  /** Tells the cluster, once, that the old store decides from now on. */
  #announce(): Promise<void> {
    const data = { atMs: this.#mesh.nowMs() } as unknown as SessionData;
    const { lifeMsMax } = this.#sessions.context;
    return (this.#announced ??= this.#keys
      .set(OLD_DECIDED, data, lifeMsMax)
      .catch((error: unknown) => {
        this.#announced = undefined;
        this.#noteFailure(error);
      }));
  }

  #oldDecidedAtMs(): Promise<Millis> {
    const readAtMs = performance.now();
    if (!this.#oldDecided || readAtMs - this.#oldDecided.readAtMs > REREAD_MS) {
      const atMs = this.#keys.get(OLD_DECIDED).then((value) => Number(value?.["atMs"] ?? 0));
      this.#oldDecided = { atMs, readAtMs };
    }
    return this.#oldDecided.atMs;
  }

  /** The store that decides has the write, so the request succeeds. The operator is told. */
  #reportFailure(copying: Promise<void>): Promise<void> {
    return copying.catch((error: unknown) => this.#noteFailure(error));
  }

  #noteFailure(error: unknown): void {
    const { cause, message } = error as Error;
    const reason = cause === undefined ? message : String((cause as Error).message ?? cause);
    this.#failure = { reason, atMs: this.#mesh.nowMs() };
  }
}

/** Whether the mesh's copy is at least as new as the old store's. */
function isCurrent(opened: LoadResult, oldDecidedAtMs: Millis): boolean {
  if (opened.status !== "found") return opened.status === "destroyed";
  const mirroredAtMs = opened.session.value[MIRRORED];
  return typeof mirroredAtMs !== "number" || mirroredAtMs > oldDecidedAtMs;
}

/** Whether a session was written or ended between two reads. */
function hasChanged(before: LoadResult, after: LoadResult): boolean {
  if (after.status !== "found") return after.status === "destroyed";
  if (before.status !== "found") return true;
  return beyond(after.session.revisions, before.session.revisions).length > 0;
}

/** An adopted session has only its remaining time until its user's next request. */
function restoreIdleTime(session: SessionHandle): void {
  const idleMs = storedCookie(session.value)?.["originalMaxAge"];
  if (typeof idleMs !== "number" || session.idleMs >= Math.round(idleMs)) return;
  session.write({ touch: true, acks: 0, idleMs: Math.round(idleMs) });
}

/**
 * Makes all lists atomic. Otherwise a list that two servers create at once would merge into one
 * with each element twice (M5).
 */
function withWholeLists(value: unknown): unknown {
  // The application may use its list elsewhere, so the mark goes on a copy, which keeps `toJSON`.
  if (Array.isArray(value)) return atomic(Object.assign(value.slice(), value));
  if (value === null || Object.getPrototypeOf(value ?? 0) !== Object.prototype) return value;
  const fields = Object.entries(value as object);
  const copy = Object.fromEntries(fields.map(([name, part]) => [name, withWholeLists(part)]));
  return asCopyOf(value as object, copy);
}
