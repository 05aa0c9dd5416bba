/**
 * Sessions of app servers that know the mesh, such as Tomcat with our manager.
 *
 * Beyond what Redis offers, they learn why a session is missing, their writes never revive a
 * destroyed session, and their users carry version cookies, so that a response need not wait for
 * every node (P5). A session is a key that holds a hash, and HGETALL shows it.
 */
import type { AckResult, Millis, SessionId } from "session-mesh";
import {
  type Opened,
  type Reader,
  type SessionRecords,
  type Shown,
  type VersionCookie,
  ProcessCookieSlots,
  SignedVersionCookies,
} from "session-mesh/internal";
import { Acknowledgements, type DegradedWrites } from "./acknowledgements.js";
import type { Copy } from "./expiry.js";
import { type Expiry, type KeyId, RefusedWrite } from "./key.js";
import { isSame as isSameBytes } from "./layout.js";
import { type LeaseRequest, Leases } from "./leases.js";
import { Logins } from "./logins.js";
import type { MeshKey } from "./mesh-key.js";
import type { MeshKeys } from "./mesh-keys.js";
import { RecentChanges } from "./recent-changes.js";
import { Turns } from "./turns.js";

const COOKIE_PREFIX = "mesh-token";

/** A new session with this field continues an existing one, as after a login. */
const FORMER_IDS = "f";

/**
 * A save with a new value in this field also writes its unchanged and absent fields, so that they
 * win or lose together against a concurrent save. A save that is sent again has the same value.
 */
const GROUP_MARK = "mesh:together";

/**
 * `foreign` is like `unknown`, for an id that the cluster did not make. Such an id is never
 * adopted.
 */
export type LoadStatus = "found" | "absent" | "unknown" | "foreign" | "destroyed" | "expired";

export interface Loaded {
  readonly status: LoadStatus;
  /** The idle time; 0 for none. */
  readonly ttlMs: Millis;
  /** The time that was left before this use. For a replaced id, the rest of its grace period. */
  readonly leftMs: Millis;
  /** Undefined if the caller already has this version. */
  readonly fields: readonly [name: string, value: Uint8Array][] | undefined;
  /** The user has seen changes that did not arrive in time. */
  readonly isStale: boolean;
  /**
   * Some member may lack a part of the session, so a response that shows it needs a version cookie.
   */
  readonly isUnshared: boolean;
  readonly version: string;
  /** For how long this version is leased; 0 if it is not. */
  readonly leaseMs: Millis;
}

export interface Load {
  readonly lease: LeaseRequest | undefined;
  /** The request's version cookies, by name. */
  readonly versionCookies: ReadonlyMap<string, string>;
  /** Which version the caller has; "" for none. */
  readonly version: string;
  /** Whether the read renews the idle time. */
  readonly isTouch: boolean;
  /** The session id within the key, if the caller makes its ids with the cluster's key. */
  readonly rawId: string | undefined;
  /** A session that this node lacks counts as absent, so that no peer is asked for it. */
  readonly trustsMiss?: boolean;
}

export interface Save {
  readonly lease: LeaseRequest | undefined;
  /** The idle time; 0 for none. */
  readonly ttlMs: Millis;
  /** The caller has not changed the idle time, so another request's change of it stays (M10). */
  readonly keepsTtl?: boolean;
  /** No request makes this write, so the idle time still counts from the last use. */
  readonly isNoUse?: boolean;
  /**
   * `create`: the id is new. `update`: changes an existing session. `restore`: writes all of a
   * session that the mesh has lost. `adopt`: the id came from a user and is unknown, and the
   * session merges with any other under it. Only `create` writes after a logout.
   */
  readonly mode: "create" | "update" | "restore" | "adopt";
  /** Which version the caller has; "" for none. */
  readonly version: string;
  /** When the caller stops waiting, by this machine's clock. It may write again afterwards. */
  readonly beforeMs: Millis;
  /** The response can set no cookie, so the reply waits for all peers. */
  readonly isCookieless: boolean;
  /** The fields to write. An undefined value deletes its field. */
  readonly fields: ReadonlyMap<string, Uint8Array | undefined>;
  readonly versionCookies: ReadonlyMap<string, string>;
}

export interface Saved extends AckResult {
  readonly status: "committed" | "unchanged" | "gone" | "absent";
  /** The version cookies for the response. */
  readonly cookies: readonly VersionCookie[];
  /** The new version if the caller had the previous one, or else "". */
  readonly version: string;
  /** For how long this version is leased; 0 if it is not. */
  readonly leaseMs: Millis;
}

/** The last use of a session under a lease. */
interface Use extends Omit<LeaseRequest, "previous"> {
  readonly ageMs: Millis;
}

const NO_ACKS: AckResult = { acks: 0, degraded: false };
const NOT_WRITTEN = { ...NO_ACKS, cookies: [], version: "", leaseMs: 0 };
const NO_VERSION = "";

export class ManagerSessions {
  readonly leases: Leases;
  readonly logins: Logins;
  readonly turns: Turns;
  readonly changes: RecentChanges = new RecentChanges((session) => this.#versionNow(session));
  readonly #keys: MeshKeys;
  readonly #records: SessionRecords;
  readonly #slots = new ProcessCookieSlots(COOKIE_PREFIX);
  readonly #secrets: readonly string[];
  readonly #acknowledgements: Acknowledgements;
  readonly #degradedWrites: DegradedWrites;

  constructor(keys: MeshKeys, acks: number | "all", degradedWrites: DegradedWrites) {
    this.#degradedWrites = degradedWrites;
    this.leases = new Leases(keys.mesh);
    this.logins = new Logins(keys);
    this.turns = new Turns(keys);
    this.#keys = keys;
    this.#records = keys.records;
    this.#acknowledgements = new Acknowledgements(keys.records, acks);
    keys.records.changes.listen((session) => session && this.changes.note(session));
    const secret = keys.records.deriveKey("sidecar tokens 1", 32);
    this.#secrets = [Buffer.from(secret).toString("base64url")];
  }

  /** Reads a session. Asks the peers only if it is missing, or may be out of date. */
  load(id: KeyId, load: Load): Loaded | Promise<Loaded> {
    const key = this.#applyStoredLogouts(this.#keys.sessionKey(id));
    if (load.lease) this.leases.endPrevious(key.session, load.lease);
    if (key.isLive && namedVersionOf(key) !== load.version) this.logins.indexIfMissing(key);
    const opened = key.isLive ? this.#open(key, load.versionCookies) : undefined;
    if (opened && !opened.mustAsk) return this.#loadLive(key, load, opened);
    return this.#loadFromPeers(key, load);
  }

  #loadLive(key: MeshKey, load: Load, { staleness }: Opened): Loaded {
    const { version, isTouch } = load;
    const copy = key.copy as Copy;
    const ttlMs = ttlOf(copy);
    const leftMs = key.remainingMs ?? 0;
    const fields = namedVersionOf(key) === version ? undefined : [...key.fields()];
    const isUnshared = this.#records.unshared(key.session, copy.revisions).revisions.length > 0;
    const isStale = staleness !== undefined;
    if (isStale) this.#noteStale(key, load, staleness);
    if (isTouch) key.expire(expiryOf(key, ttlMs));
    const after = namedVersionOf(key);
    const leaseMs = isUnshared ? 0 : this.#lease(key, load);
    return { status: "found", ttlMs, leftMs, fields, isStale, isUnshared, version: after, leaseMs };
  }

  async #loadFromPeers(key: MeshKey, load: Load): Promise<Loaded> {
    const { ids } = this.#records;
    const { rawId, versionCookies } = load;
    const isOwnId = rawId !== undefined && ids.isOwn(rawId);
    const bornAtMs = isOwnId ? ids.bornAtMs(rawId) : undefined;
    // A key can have several sessions over time, so the peers are first asked for the current one.
    let isConclusive = key.isLive || load.trustsMiss === true || (await key.ask(bornAtMs));
    let opened = this.#open(this.#reread(key), versionCookies);
    if (key.isLive && opened.mustAsk) {
      const { session } = key;
      const reader = { ...this.#readerOf(key, versionCookies), bornAtMs, isKey: true };
      opened = await this.#records.openFromPeers(session, reader);
      isConclusive = !opened.isUnknown;
      if (this.#reread(key).session !== session) opened = this.#open(key, versionCookies);
    }
    if (key.isLive) return this.#loadLive(key, load, opened);
    const status = this.#whyMissing(key, isConclusive);
    const isUnknown = status === "unknown";
    const leftMs = isUnknown ? this.#graceLeftMs(key) : 0;
    const isForeign = isUnknown && leftMs === 0 && rawId !== undefined && !isOwnId;
    const isStale = (isUnknown && leftMs === 0) || (opened.staleness?.missing.length ?? 0) > 0;
    // If no peer has the session either, it may simply have expired.
    if (isStale) this.#noteStale(key, load, isUnknown ? opened.staleness : undefined);
    return {
      status: isForeign ? "foreign" : status,
      ttlMs: 0,
      leftMs,
      fields: [],
      isStale,
      isUnshared: false,
      version: NO_VERSION,
      leaseMs: 0,
    };
  }

  /**
   * Records a stale response. Reads that do not renew the session are background work, and are
   * skipped.
   */
  #noteStale({ session }: MeshKey, { isTouch }: Load, staleness: Opened["staleness"]): void {
    if (isTouch) this.#keys.mesh.noteStaleLoad(session, (staleness?.missing.length ?? 0) > 0);
  }

  /** Renews a session that was used under a lease. Resolves with how long that lease lasts now. */
  async used(id: KeyId, use: Use): Promise<Millis> {
    const key = this.#keys.sessionKey(id);
    const usedAtMs = key.nowMs - use.ageMs;
    // This sidecar may have restarted or stalled since the use.
    if (key.mayExistOnPeer || key.mayBeOutdated) {
      await (key.isLive ? key.refresh() : key.askOnce());
      this.#reread(key);
    }
    if (key.copy && key.expiresAtMs !== undefined) {
      key.expire(expiryOf({ nowMs: usedAtMs }, key.copy.idleMs));
    }
    return this.leases.extend(key, use);
  }

  /** Writes a session, and waits for the acknowledgements. */
  async save(id: KeyId, save: Save): Promise<Saved> {
    const key = this.#applyStoredLogouts(this.#keys.sessionKey(id));
    if (save.lease) this.leases.endPrevious(key.session, save.lease);
    if (save.mode !== "create" && !key.copy) {
      await key.ask();
      if (this.#reread(key).wasDestroyed) return { status: "gone", ...NOT_WRITTEN };
      if (!key.copy && save.mode === "update") return { status: "absent", ...NOT_WRITTEN };
    }
    if (Date.now() > save.beforeMs) throw new RefusedWrite("TOOLATE The deadline has passed");
    if (this.logins.isRevoked(save.fields)) {
      key.logOut({ regenerated: false, isConclusive: true });
      return { status: "gone", ...NOT_WRITTEN };
    }
    if (save.mode !== "adopt") key.revive();
    if (save.mode !== "create" || save.fields.has(FORMER_IDS)) key.notePurpose("successor");
    const isNew = !key.copy;
    const hadLatestVersion = namedVersionOf(key) === save.version;
    const ttlMs = save.keepsTtl && key.copy ? ttlOf(key.copy) : save.ttlMs;
    // A new idle time is awaited too, or a change of the id on another machine could undo it.
    const changesTtl = key.copy !== undefined && ttlOf(key.copy) !== ttlMs;
    const mark = save.fields.get(GROUP_MARK);
    const hasNewMark = mark !== undefined && !isSameBytes(key.field(GROUP_MARK), mark);
    const expiry = save.isNoUse ? expiryWithoutUse(key, ttlMs) : expiryOf(key, ttlMs);
    const isWrite = key.change(save.fields, expiry, hasNewMark) || isNew;
    this.logins.saved(key, save.fields);
    const version = hadLatestVersion ? namedVersionOf(key) : NO_VERSION;
    const { acks, degraded } =
      isWrite || changesTtl
        ? this.#throwIfUnconfirmed(await this.#acknowledgements.of(key.writtenSeq))
        : NO_ACKS;
    const status = isWrite ? "committed" : "unchanged";
    // The session may have changed while the peers were awaited.
    const now = this.#keys.sessionKey(id);
    const isSame = now.session === key.session;
    const copy = isSame ? now.copy : this.#records.get(key.session, "envelope");
    const revisions = copy?.status === "held" ? copy.revisions : [];
    const unshared = this.#records.unshared(key.session, revisions);
    if (unshared.revisions.length > 0) {
      const cookies = await this.#share(key.session, { unshared, revisions, lost: [] }, save);
      return { status, acks, degraded, cookies, version, leaseMs: 0 };
    }
    const leaseMs = isSame && namedVersionOf(now) === version ? this.#lease(now, save) : 0;
    return { status, acks, degraded, cookies: [], version, leaseMs };
  }

  /** Ends a session, whether or not this node has it. Waits for all unsuspected peers. */
  async destroy(id: KeyId, { regenerated }: { regenerated: boolean }): Promise<AckResult> {
    const key = this.#keys.sessionKey(id);
    const isConclusive = key.isLive || (await key.ask());
    // A late request with a replaced id ends nothing: its session has another id now (M13).
    const isReplaced = !this.#reread(key).isLive && this.#graceLeftMs(key) > 0;
    if (!isReplaced) key.logOut({ regenerated, isConclusive });
    const wanted = { seq: this.#keys.seq, acks: "all" } as const;
    return this.#throwIfUnconfirmed(await this.#records.awaitAcks(wanted));
  }

  /** The version that a load would return now; "" if the id has no live session. */
  liveVersion(id: KeyId): string {
    const key = this.#keys.sessionKey(id);
    return key.isLive ? namedVersionOf(key) : NO_VERSION;
  }

  /** Leases a session that all members have. */
  #lease(key: MeshKey, { lease, versionCookies }: Load | Save): Millis {
    if (!lease || !key.isLive || key.copy?.isProvisional) return 0;
    if (this.#open(key, versionCookies).staleness) return 0;
    return this.leases.grant(key, lease);
  }

  #throwIfUnconfirmed(outcome: AckResult): AckResult {
    const refusal = this.#degradedWrites.refusalOf(outcome);
    if (refusal !== undefined) throw new RefusedWrite(refusal);
    return outcome;
  }

  #versionNow(session: SessionId): string {
    const copy = this.#records.get(session, "envelope");
    if (copy.status === "held") return `${session}:${copy.contentVersion}`;
    const isReplaced = copy.status === "destroyed" && copy.regeneratedAtMs > 0;
    return `${session}:${isReplaced ? "replaced" : copy.status}`;
  }

  #reread(key: MeshKey): MeshKey {
    return this.#applyStoredLogouts(key.read(this.#keys.nowMs()));
  }

  /**
   * Applies a stored "log out everywhere" to the key while the node is still loading its disk
   * (P13).
   */
  #applyStoredLogouts(key: MeshKey): MeshKey {
    const { users } = this.#keys.mesh;
    if (!users?.isLoading || !key.copy) return key;
    if (!key.login) this.logins.indexIfMissing(key);
    if (key.login) users.loadCutoffs(key.login);
    return key.read(key.nowMs);
  }

  #whyMissing(key: MeshKey, isConclusive: boolean): LoadStatus {
    if (!key.copy && key.wasDestroyed) return this.#graceLeftMs(key) > 0 ? "unknown" : "destroyed";
    if (!isConclusive) return "unknown";
    return key.copy ? "expired" : "absent";
  }

  /**
   * The remaining grace period after an id change, in which requests may still carry the old id
   * (M13).
   */
  #graceLeftMs(key: MeshKey): Millis {
    return Math.max(0, key.regeneratedAtMs + this.#keys.mesh.limits.regenerateGraceMs - key.nowMs);
  }

  #open(key: MeshKey, cookies: ReadonlyMap<string, string>): Opened {
    return this.#records.open(key.session, this.#readerOf(key, cookies));
  }

  /** What the user's version cookies say about a session. */
  #readerOf({ session, copy }: MeshKey, cookies: ReadonlyMap<string, string>): Reader {
    if (cookies.size === 0) return { depth: "envelope" };
    const versionCookies = this.#versionCookies(cookies);
    const seen = versionCookies.seenBeyond(session, copy?.revisions ?? []);
    return { depth: "envelope", seen, hasSeenMore: versionCookies.hasSeenMore };
  }

  /**
   * Issues version cookies for what a member may lack. If they cannot hold it all, waits for all
   * peers.
   */
  async #share(session: SessionId, shown: Shown, save: Save): Promise<readonly VersionCookie[]> {
    const use = save.isCookieless ? "none" : "set";
    const { cookies, afterWait } = this.#versionCookies(save.versionCookies).plan(
      session,
      shown,
      use,
    );
    if (!afterWait) return cookies;
    const outcome = await this.#records.awaitAcks({ seq: shown.unshared.seq, acks: "all" });
    return [...cookies, ...afterWait(outcome, this.#records.unshared(session, shown.revisions))];
  }

  #versionCookies(cookies: ReadonlyMap<string, string>): SignedVersionCookies {
    return new SignedVersionCookies(cookies, { secrets: this.#secrets, slots: this.#slots });
  }
}

function ttlOf({ exactEndMs, idleMs }: Copy): Millis {
  return exactEndMs === undefined ? 0 : idleMs;
}

function expiryOf({ nowMs }: { readonly nowMs: Millis }, ttlMs: Millis): Expiry {
  return ttlMs === 0 ? "never" : { atMs: nowMs + ttlMs, ttlMs, isRelative: true, isAtLeast: true };
}

function expiryWithoutUse({ copy, nowMs }: MeshKey, ttlMs: Millis): Expiry {
  if (copy?.exactEndMs === undefined) return expiryOf({ nowMs }, ttlMs);
  if (copy.idleMs === ttlMs) return "keep";
  return expiryOf({ nowMs: Math.min(nowMs, copy.exactEndMs - copy.idleMs) }, ttlMs);
}

/** Callers recognize their session in MESH.CHANGES by the part before the colon. */
function namedVersionOf({ session, copy }: MeshKey): string {
  return copy ? `${session}:${copy.contentVersion}` : NO_VERSION;
}
