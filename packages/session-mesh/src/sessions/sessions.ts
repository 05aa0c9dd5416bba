/**
 * Reading and writing sessions.
 *
 *   open or load ─▶ value.x = 1 ─▶ write ─┬▶ commit: changesSince, then replica.commit
 *                                         └▶ awaitAcks
 *
 * A read returns plain data and a {@link Baseline}. Only the difference between the two is written,
 * so the changes of concurrent requests merge. `req.session` calls these functions directly, and so
 * does {@link SessionHandle}, which serves code outside a request.
 */
import {
  type AckOutcome,
  type Answers,
  type Base,
  baseAfter,
  type CommitResult,
  type Difference,
  differenceOf,
  type EventBody,
  keepBase,
  LIFE_MS_MAX,
  type Limits,
  type MergeRules,
  type Millis,
  type Opened,
  type Operation,
  type ReadDepth,
  type Reader,
  type ReadResult,
  readSnapshot,
  type SessionId,
  type SessionLookup,
  type SessionState,
  type Snapshot,
  type Staleness,
  toReadResult,
  type Unshared,
  UnsupportedValueError,
  type VersionVector,
  type WantedAcks,
} from "@session-mesh/core";
import { counterAt, type CounterHandle } from "./counter-handle.js";
import { type Group, groupsOf, showDrafts, withDrafts } from "./drafts.js";
import { errorText, meshError } from "../messages/mesh-error.js";
import { isLinkedPeer } from "../runtime/members.js";
import { RAW_ID_LENGTH_MAX, type RawIds } from "./session-ids.js";
import { type HandedOut, rebase } from "./rebase.js";
import type { SystemRuntime } from "../runtime/system-runtime.js";
import { ASSIGNMENTS_ONLY } from "./together.js";
import type { Revoked, Users } from "./users.js";

/** How many peers confirmed a write or a logout. */
export interface AckResult {
  readonly acks: number;
  /**
   * True if fewer peers confirmed than requested. After a logout, it is also true if no peer
   * confirmed although other members remain.
   */
  readonly degraded: boolean;
}

/** The options of `Sessions.destroy`. */
export interface DestroyOptions {
  /** The user continues under a new id. Requests with the old id get a grace period (M13). */
  readonly regenerated?: boolean;
  /** How long to wait for all unsuspected peers. Default: the `ackDeadlineMs` of the mesh. */
  readonly deadlineMs?: Millis;
}

export type { Staleness };

/** What a reader has seen of a session on other nodes. */
export interface Seen {
  /** The revisions that the user has seen. The read waits up to `tokenDeadlineMs` for them. */
  readonly seen?: VersionVector;
  /** The reader has seen further, unknown revisions, so every member must be asked. */
  readonly hasSeenMore?: boolean;
}

/** Options of {@link Sessions.revoke}. */
export interface RevokeOptions {
  /** The value of `userAttribute`; 7 and "7" are the same user. */
  readonly user: string | number;
  /** How long to wait for all unsuspected peers. Default: the `ackDeadlineMs` of the mesh. */
  readonly deadlineMs?: Millis;
}

/**
 * The result of a revoke. `acks` counts the peers that already have it. `degraded` is also true
 * while any node is out of reach.
 */
export interface RevokeResult extends AckResult, Omit<Revoked, "seq"> {}

/** A live session of a user. It has no raw id, because those are not stored. */
export interface UserSession {
  /** The keyed hash of its raw id; see `sessions.nameOf`. */
  readonly name: SessionId;
  readonly createdAtMs: Millis;
  /** When the user logged in to this session. */
  readonly loggedInAtMs: Millis;
  readonly expiresAtMs: Millis;
  /** Ends the session permanently on every node (M9), and waits for all unsuspected peers. */
  destroy(options?: DestroyOptions): Promise<AckResult>;
}

interface Lifetimes {
  readonly createdAtMs: Millis;
  readonly expiresAtMs: Millis;
  readonly absoluteExpiresAtMs: Millis;
  readonly idleMs: Millis;
  /** The named fields of its envelope, once it is stored. */
  readonly fields?: SessionState["fields"];
}

/** The result of reading a session: the session, or the reason why there is none. */
export type OpenResult<Value extends object = SessionValue> =
  | { readonly status: "found"; readonly session: SessionHandle<Value> }
  /**
   * `absent`: no member holds the session. `unknown`: an unreachable member may hold it, so give
   * its user an empty session under the same id with {@link Sessions.createUnder} (P9).
   */
  | { readonly status: "absent" | "unknown" | "expired" }
  | {
      readonly status: "destroyed";
      /** When the session was regenerated under another id; 0 if it was not. */
      readonly regeneratedAtMs: Millis;
    };

/** The options of `Sessions.load`. */
export interface LoadOptions extends Seen {
  readonly signal?: AbortSignal;
}

/**
 * The result of `Sessions.load`. `staleness` is set if the session may lack a change that its user
 * has seen.
 */
export type LoadResult<Value extends object = SessionValue> = OpenResult<Value> & {
  readonly staleness?: Staleness;
};

/** What sessions use of their mesh. */
export interface SessionContext {
  readonly runtime: SystemRuntime;
  /** Undefined without the option `userAttribute`. */
  readonly users: Users | undefined;
  readonly ids: RawIds;
  readonly limits: Limits;
  readonly acks: number | "all";
  /** The application has chosen `acks`. */
  readonly isAcksSet: boolean;
  /** A commit waits for this node's disk, even with `acks: 0`. */
  readonly isStorageAwaited: boolean;
  /** The nodes that `status` reports as out of reach. */
  readonly missingNodes: () => readonly string[];
  readonly nameOf: (rawId: string) => SessionId;
  readonly onCommit?: (operations: readonly Operation[]) => void;
  readonly emit: (event: EventBody) => void;
}

/** The sessions of a mesh. Every call throws, or rejects with, a MeshError once the mesh is closed. */
export class Sessions {
  readonly #context: SessionContext;
  readonly #runtime: SystemRuntime;

  constructor(context: SessionContext) {
    this.#context = context;
    this.#runtime = context.runtime;
  }

  /** @internal For the adapters of this package. */
  get context(): SessionContext {
    return this.#context;
  }

  /** Creates a session under a new random id. Nothing is stored before its first commit. */
  create<Value extends object = SessionValue>(
    options: { readonly idleMs?: Millis; readonly absoluteMs?: Millis } = {},
  ): SessionHandle<Value> {
    checkLifetimes(options);
    this.#context.users?.checkLifetime(options.absoluteMs);
    return new SessionHandle(blank(this.#context, this.createId(), options));
  }

  /**
   * A new random id that contains its creation time, which can prove that an unreachable node does
   * not hold the session. For express-session: `genid: () => mesh.sessions.createId()`.
   */
  createId(): string {
    return this.#context.ids.create(this.#runtime.run((replica) => replica.nowMs()));
  }

  /**
   * For adapters: an empty session under an id that `load` reported as "unknown". Its writes merge
   * with the original, if there is one. Use it only for ids that are signed or pass {@link
   * Sessions.isOwnId}. Set `isNew` if the id was just generated.
   */
  createUnder(
    id: string,
    options: {
      readonly idleMs?: Millis;
      readonly absoluteMs?: Millis;
      readonly isNew?: boolean;
      /** @internal */
      readonly isAdmitted?: boolean;
      /** @internal */
      readonly isUnseen?: boolean;
    } = {},
  ): SessionHandle {
    const { isNew = false, ...lifetimes } = options;
    // If the id was used before, the new session must not show the expired session's data.
    const isUsed = (): boolean => get(this.#context, this.nameOf(id), "envelope").status === "held";
    const birth = { ...lifetimes, isStandIn: !isNew || isUsed() };
    return new SessionHandle(blank(this.#context, id, birth));
  }

  /** @internal The limit that leaves no space for a new session in place of an old one (P14). */
  refusalOfReplacement(): string | undefined {
    return this.#runtime.run((replica) => replica.refusalOfReplacement());
  }

  /** @internal Whether this node holds a copy of a session, or the record of its logout. */
  knows(id: string): boolean {
    return isRawId(id) && get(this.#context, this.nameOf(id), "envelope").status !== "absent";
  }

  /** @internal Whether this node holds a live copy of a session. This reads no attributes. */
  isLive(id: string): boolean {
    const copy = get(this.#context, this.nameOf(id), "envelope");
    return copy.status === "held" && copy.lifetime === "live";
  }

  /** Whether this cluster made an id. */
  isOwnId(id: string): boolean {
    return this.#context.ids.isOwn(id);
  }

  /** How long a request with a regenerated id is answered with an empty session and no cookie. */
  get regenerateGraceMs(): Millis {
    return this.#context.limits.regenerateGraceMs;
  }

  /**
   * Reads this node's copy synchronously. If the status is `unknown` or `staleness` is set, `load`
   * can ask the peers.
   */
  open<Value extends object = SessionValue>(id: string): LoadResult<Value> {
    if (!isRawId(id)) return { status: "absent" };
    const name = this.nameOf(id);
    const opened = this.#runtime.run((replica) => replica.open(name, VALUE), "read");
    return withHandle(admit(this.#context, id, name, opened));
  }

  /**
   * Reads this node's copy, or fetches one from the peers within `pullDeadlineMs`. Waits for the
   * revisions in `seen` (P5). An aborted signal rejects the call and changes nothing.
   */
  async load<Value extends object = SessionValue>(
    id: string,
    options: LoadOptions = {},
  ): Promise<LoadResult<Value>> {
    const { signal } = options;
    signal?.throwIfAborted();
    return withHandle(await abortable(load(this.#context, id, options), signal));
  }

  /**
   * Like `load`, but always asks every peer and merges the answers that arrive within
   * `pullDeadlineMs`.
   */
  async refresh<Value extends object = SessionValue>(id: string): Promise<OpenResult<Value>> {
    if (!isRawId(id)) return { status: "absent" };
    // Asking for more than any cookie can name makes every member answer.
    const { staleness: _, ...reading } = await load(this.#context, id, { hasSeenMore: true });
    return withHandle(reading);
  }

  /** Whether any peer is linked that could be asked. */
  get hasPeers(): boolean {
    return this.#runtime.run((replica) => replica.members).some(isLinkedPeer);
  }

  /** The names of all sessions on this node. Takes linear time. */
  names(): SessionId[] {
    const names = this.#runtime.run((replica) => replica.held());
    const { users } = this.#context;
    return users ? names.filter((name) => !users.isHolder(name)) : names;
  }

  /** The name under which the mesh knows the session of a raw id: its keyed hash. */
  nameOf(id: string): SessionId {
    return this.#context.nameOf(id);
  }

  /** Reads a live session on this node by name. The result cannot be committed. */
  peek(name: SessionId): Extract<ReadResult, { status: "found" }> | undefined {
    const copy = get(this.#context, name, "value");
    const result = toReadResult(copy);
    if (result.status !== "found") return undefined;
    showDrafts(result.value, result.base);
    return result;
  }

  /** Like {@link Sessions.destroy}, for a session's name instead of its raw id. */
  destroyNamed(name: SessionId): Promise<AckResult> {
    return destroy(this.#context, name, {});
  }

  /**
   * Ends a session permanently on every node (M9), even if this node does not hold it. Waits for
   * all unsuspected peers.
   */
  async destroy(id: string, options: DestroyOptions = {}): Promise<AckResult> {
    if (!isRawId(id)) return { acks: 0, degraded: false };
    return destroy(this.#context, this.nameOf(id), options);
  }

  /**
   * Logs a user out everywhere (P13) and waits for all unsuspected peers. Unreachable nodes follow
   * when they reconnect. Later logins are not affected. Rejects with a MeshError if `userAttribute`
   * is not set or `user` is invalid.
   */
  async revoke({ user, deadlineMs }: RevokeOptions): Promise<RevokeResult> {
    const { seq, ...revoked } = this.#requireUsers().revoke(user);
    const { acks, degraded } = await awaitLogout(this.#context, seq, deadlineMs);
    return { ...revoked, acks, degraded: degraded || this.#context.missingNodes().length > 0 };
  }

  /** The user's live sessions on this node, latest login first. Fails like `revoke`. */
  ofUser(user: string | number): UserSession[] {
    return this.#requireUsers()
      .loginsOf(user)
      .map(({ session, createdAtMs, sinceMs, expiresAtMs }) => ({
        name: session,
        createdAtMs,
        loggedInAtMs: sinceMs,
        expiresAtMs,
        destroy: (options = {}) => destroy(this.#context, session, options),
      }));
  }

  #requireUsers(): Users {
    const { users } = this.#context;
    if (users) return users;
    throw meshError("SM_USER_ATTRIBUTE_REQUIRED", {});
  }
}

export function withHandle<Value extends object>(reading: Reading): LoadResult<Value> {
  // The status "unknown" already tells the caller that the answer may be stale.
  if (reading.status === "unknown" && !reading.staleness?.missing.length) return UNKNOWN;
  if (reading.status !== "found") return reading;
  const { status, staleness } = reading;
  const session = new SessionHandle<Value>(reading);
  return staleness ? { status, session, staleness } : { status, session };
}

/** The result of {@link SessionHandle.commit}. */
export interface CommitOutcome extends AckResult {
  /**
   * `unchanged`: there was nothing to commit. `gone`: the session has ended meanwhile, so the
   * change is discarded (M9). `full`: a limit refused the change, and nothing was written.
   */
  readonly status: "committed" | "unchanged" | "gone" | "full";
  /** The name of the limit that refused the change. */
  readonly limit?: string;
}

/** The options of `SessionHandle.commit`. */
export interface CommitOptions {
  /** How many peers to wait for. Default: the `acks` of the mesh. */
  readonly acks?: number | "all" | undefined;
  /** How long to wait for the peers. Default: the `ackDeadlineMs` of the mesh. */
  readonly deadlineMs?: Millis;
  /** A new idle time for this session. */
  readonly idleMs?: Millis | undefined;
  /** Restarts the session's idle time, even if nothing changed. */
  readonly touch?: boolean;
  /** If `value` is unchanged, neither create the session nor set `idleMs`. */
  readonly onlyIfChanged?: boolean;
  /** @internal `write` also waits for all reachable peers. Only `acks` decides what is degraded. */
  readonly isShared?: boolean;
  /** @internal What stays whole. With "fields", nothing does. */
  readonly rules?: MergeRules | "fields";
}

/** The result of {@link SessionHandle.write}. */
export interface Written extends Pick<CommitOutcome, "status" | "limit"> {
  /** Resolves when the commit is acknowledged. Undefined if there is nothing to wait for. */
  readonly acknowledged: Promise<AckResult> | undefined;
}

/** How a session that is not stored yet begins. */
export interface SessionBirth {
  readonly idleMs?: Millis;
  readonly absoluteMs?: Millis;
  /** An unreachable node may hold a session with the same id. */
  readonly isStandIn?: boolean;
  /** A request got this session in place of the original, and has not seen the original's values. */
  readonly isUnseen?: boolean;
  /** It replaces another session, and space was found before that one ended. */
  readonly isAdmitted?: boolean;
}

const NO_ACKS: AckResult = { acks: 0, degraded: false };

/** The default type of a session's attributes. */
export type SessionValue = Record<string, unknown>;

/**
 * A private copy of a session. `Value` is the type of its attributes, and is not checked at run
 * time.
 */
export class SessionHandle<Value extends object = SessionValue> {
  /** The raw id, which leaves this process only in its user's cookie. */
  readonly id: string;
  readonly #baseline: Baseline;
  #value: SessionValue;

  /** Applications get handles from {@link Sessions}. */
  constructor({ baseline, value }: Copy) {
    this.id = baseline.id;
    this.#baseline = baseline;
    this.#value = value;
  }

  /** Whether the session is not stored yet. Its first commit creates it. */
  get isNew(): boolean {
    return this.#baseline.birth !== undefined;
  }

  /**
   * Whether the session was destroyed through this handle, or a commit or reload found it ended.
   */
  get isDestroyed(): boolean {
    return this.#baseline.isDestroyed;
  }

  /** The session as plain data: change it in place, or assign another object. */
  get value(): Value {
    return this.#value as Value;
  }

  set value(value: Value) {
    this.#value = value as SessionValue;
  }

  /**
   * This time and the next three are as of the last read or commit. For a new session, they assume
   * a commit now.
   */
  get createdAtMs(): Millis {
    return this.#baseline.lifetimes.createdAtMs;
  }

  get expiresAtMs(): Millis {
    return this.#baseline.lifetimes.expiresAtMs;
  }

  get absoluteExpiresAtMs(): Millis {
    return this.#baseline.lifetimes.absoluteExpiresAtMs;
  }

  get idleMs(): Millis {
    return this.#baseline.lifetimes.idleMs;
  }

  /** How many commits each writer has made to the session, as of the last read or commit. */
  get revisions(): VersionVector {
    return this.#baseline.revisions;
  }

  /** The revisions that some member may lack. They go into the user's version cookies. */
  unshared(): Unshared {
    return unsharedOf(this.#baseline);
  }

  /** Waits until every unsuspected peer has this node's changes in the result of `unshared`. */
  share({ seq }: Unshared): Promise<AckResult> {
    return awaitAcks(this.#baseline.context, seq, { acks: "all" });
  }

  /** Whether a commit would write. Throws UnsupportedValueError for what a session cannot hold. */
  hasChanged(): boolean {
    return changesSince(this.#baseline, this.#value).operations.length > 0;
  }

  /** A counter at a path of property names: increments on several nodes add up (M8). */
  counter(...path: readonly string[]): CounterHandle {
    return counterAt(path, () => snapshotOf(this.#baseline, this.#value));
  }

  /**
   * Writes the changes since the read or the last commit, and waits for acknowledgements. It may be
   * called again. If the session holds an unsupported value, it writes nothing and rejects with an
   * UnsupportedValueError. If the mesh is closed, it rejects with a MeshError.
   */
  commit(options: CommitOptions = {}): Promise<CommitOutcome> {
    try {
      const committed = commit(this.#baseline, this.#value, options, "rebase");
      this.#value = committed.value;
      return outcomeOf(this.#baseline.context, committed.result, options);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /**
   * A synchronous {@link SessionHandle.commit} for adapters. It leaves `value` alone: the changes
   * of other requests neither appear in it nor are undone by a later write.
   */
  write(options: CommitOptions = {}): Written {
    return write(this.#baseline, this.#value, options);
  }

  /** Restarts the idle time. Peers are told in the background. */
  touch(): void {
    touch(this.#baseline);
  }

  /**
   * Reads the session again and discards uncommitted changes. Resolves with false if it is not
   * found.
   */
  async reload(): Promise<boolean> {
    const value = reset(this.#baseline, await load(this.#baseline.context, this.id, {}));
    if (value) this.#value = value;
    return value !== undefined;
  }

  /** Ends the session for good on every node (M9), and waits for all unsuspected peers. */
  async destroy(options: DestroyOptions = {}): Promise<AckResult> {
    const baseline = this.#baseline;
    baseline.isDestroyed = true;
    return this.isNew ? NO_ACKS : destroy(baseline.context, baseline.name, options);
  }
}

// Reading

/**
 * What the mesh had at the last read or commit. The next difference is taken against it. It is a
 * class for the same reason as core's `ReadBase`.
 */
export class Baseline {
  readonly context: SessionContext;
  readonly id: string;
  readonly name: SessionId;
  base: Base;
  lifetimes: Lifetimes;
  revisions: VersionVector;
  user: string | undefined;
  /** The groups that are stored as drafts. */
  drafts: readonly Group[] | undefined;
  /** How the session is to be created; undefined once it is stored. */
  birth: SessionBirth | undefined;
  isDestroyed = false;
  /** Created by the first rebase. */
  handedOut: HandedOut | undefined;

  constructor(
    context: SessionContext,
    id: string,
    name: SessionId,
    { value, base }: Snapshot,
    state: Lifetimes & { readonly revisions: VersionVector },
  ) {
    this.context = context;
    this.id = id;
    this.name = name;
    this.base = base;
    this.lifetimes = state;
    this.revisions = state.revisions;
    this.user = context.users?.userIn(value);
  }
}

/** Attributes that the application may change, and their baseline. */
export interface Copy {
  readonly value: SessionValue;
  readonly baseline: Baseline;
}

/** A copy, or the reason why there is none. */
export type Reading = (
  | (Copy & { readonly status: "found" })
  | Exclude<OpenResult, { status: "found" }>
) & { readonly staleness?: Staleness };

const UNKNOWN = { status: "unknown" } as const;
const NOT_SEEN: Seen = {};
const VALUE: Reader = { depth: "value" };

function readerOf({ seen, hasSeenMore }: Seen, bornAtMs?: Millis): Reader {
  return { seen, hasSeenMore, bornAtMs, depth: "value" };
}

function get({ runtime }: SessionContext, name: SessionId, depth: ReadDepth): SessionLookup {
  return runtime.run((replica) => replica.get(name, depth), "read");
}

/** Reads without asking the peers. If `mustAsk` is set, `load` can give a better answer. */
export function open(
  context: SessionContext,
  id: string,
  seen: Seen = NOT_SEEN,
): { readonly reading: Reading; readonly mustAsk: boolean } {
  if (!isRawId(id)) return { reading: { status: "absent" }, mustAsk: false };
  const name = context.nameOf(id);
  const opened = context.runtime.run((replica) => replica.open(name, readerOf(seen)), "read");
  return { reading: admit(context, id, name, opened), mustAsk: opened.mustAsk };
}

/** Reads once the peers have supplied what is missing here. */
export async function load(context: SessionContext, id: string, seen: Seen): Promise<Reading> {
  if (!isRawId(id)) return { status: "absent" };
  const { runtime, ids } = context;
  const catchingUp = runtime.catchUp();
  if (catchingUp) await catchingUp;
  const name = context.nameOf(id);
  const here = runtime.run((replica) => {
    // A node that is behind asks for most sessions, and would build their values twice.
    const first = replica.isBehind && replica.open(name, { ...readerOf(seen), depth: "envelope" });
    return first && first.mustAsk ? first : replica.open(name, readerOf(seen));
  }, "read");
  if (!here.mustAsk) return admit(context, id, name, here);
  const reader = readerOf(seen, ids.bornAtMs(id));
  const answers = await runtime.ask<Answers>("answers", (replica, ticket) =>
    replica.ask(ticket, name, reader),
  );
  const opened = runtime.run((replica) => replica.open(name, reader, answers));
  return admit(context, id, name, opened);
}

/** The revisions of this node's copy. */
export function revisionsOf(context: SessionContext, id: string): VersionVector {
  const copy = isRawId(id) ? get(context, context.nameOf(id), "envelope") : undefined;
  return copy?.status === "held" ? copy.revisions : [];
}

function admit(context: SessionContext, id: string, name: SessionId, opened: Opened): Reading {
  const { copy, isUnknown, staleness } = opened;
  const reading = isUnknown ? UNKNOWN : readCopy(context, id, name, copy);
  return staleness ? { ...reading, staleness } : reading;
}

/** Gives a live session its baseline, unless its user was logged out everywhere (P13). */
function readCopy(
  context: SessionContext,
  id: string,
  name: SessionId,
  copy: SessionLookup,
): Reading {
  if (copy.status !== "held") return copy;
  if (copy.lifetime !== "live") return { status: "expired" };
  const { runtime, users } = context;
  const snapshot = copy.snapshot();
  const { value } = snapshot;
  const drafts = showDrafts(value, snapshot.base);
  if (users?.isCutOff(name, value, copy.createdAtMs) === true) {
    runtime.run((replica) => replica.destroy(name));
    return { status: "destroyed", regeneratedAtMs: 0 };
  }
  const baseline = new Baseline(context, id, name, snapshot, copy);
  baseline.drafts = drafts;
  return { status: "found", value, baseline };
}

/** An empty session, which its first commit creates. */
export function blank(context: SessionContext, id: string, birth: SessionBirth): Copy {
  const snapshot = context.runtime.run((replica) => replica.blank());
  const state = { revisions: [], ...lifetimesAtBirth(birth, context) };
  const baseline = new Baseline(context, id, context.nameOf(id), snapshot, state);
  baseline.birth = birth;
  return { value: snapshot.value, baseline };
}

/** Moves a baseline to a later reading. Returns the attributes if the session was found. */
export function reset(baseline: Baseline, reading: Reading): SessionValue | undefined {
  if (reading.status === "destroyed") baseline.isDestroyed = true;
  if (reading.status !== "found") return undefined;
  Object.assign(baseline, reading.baseline, { isDestroyed: baseline.isDestroyed });
  return reading.value;
}

// Writing

/** Commits at once and leaves `value` alone. This is how a response saves its session. */
export function write(baseline: Baseline, value: SessionValue, options: CommitOptions): Written {
  const { result } = commit(baseline, value, options, "advance");
  if (result.status === "full") return { ...result, acknowledged: undefined };
  const { context } = baseline;
  const isAwaited =
    result.status === "committed" &&
    ((options.acks ?? context.acks) !== 0 || context.isStorageAwaited);
  if (!isAwaited) return { status: result.status, acknowledged: undefined };
  const acknowledged = awaitAcks(context, result.seq, options);
  if (options.isShared !== true) return { status: result.status, acknowledged };
  const both = Promise.all([acknowledged, awaitShared(context, result.seq)]);
  return { status: result.status, acknowledged: both.then(([outcome]) => outcome) };
}

/** The replica's answer to a commit, and the attributes to continue with. */
interface Committed {
  readonly result: CommitResult;
  readonly value: SessionValue;
}

/**
 * Finds the difference unless it is `known`, hands it to the replica, and moves the baseline.
 * Other requests may have written since the read: `rebase` brings their changes into the value, and
 * `advance` leaves it alone.
 */
export function commit(
  baseline: Baseline,
  value: SessionValue,
  options: CommitOptions,
  mode: "rebase" | "advance",
  known?: Difference,
): Committed {
  if (baseline.isDestroyed) return { result: { status: "gone" }, value };
  const difference = known ?? changesSince(baseline, value, options.rules);
  const { operations } = difference;
  const { name, birth } = baseline;
  const { runtime, users } = baseline.context;
  const { idleMs } = options;
  const isForced = options.onlyIfChanged !== true && (birth !== undefined || idleMs !== undefined);
  if (operations.length === 0 && !isForced) {
    if (options.touch === true) touch(baseline);
    return { result: { status: baseline.isDestroyed ? "gone" : "unchanged" }, value };
  }
  baseline.context.onCommit?.(operations);
  const { createdAtMs, fields } = baseline.lifetimes;
  const drafts = draftsOf(baseline, options.rules);
  const isRewritten = users?.isRewrittenBy(operations, options.rules) === true;
  const change = {
    operations,
    base: baseline.base,
    isShrinking: !difference.isGrowth,
    idleMs,
    fields: users?.fieldsFor(name, baseline.user, { value, createdAtMs, fields, isRewritten }),
    birth: birth && idleMs !== undefined ? { ...birth, idleMs } : birth,
  };
  const { result, fresh } = runtime.run((replica) => {
    // Stamps and applies the operations, queues them for the disk, and appends them to the change
    // log. That is pushed to every linked peer in batches, and the peers acknowledge `result.seq`.
    const result = replica.commit(name, change);
    return {
      result,
      fresh: result.status === "committed" ? replica.get(name, "content") : undefined,
    };
  });
  if (result.status === "gone") baseline.isDestroyed = true;
  if (result.status === "committed") baseline.birth = undefined;
  if (fresh?.status !== "held") return { result, value };

  let snapshot = snapshotOf(baseline, withDrafts(value, drafts));
  const base =
    mode === "advance"
      ? baseAfter(baseline.base, difference, fresh.root)
      : keepBase(snapshot, operations, fresh.root, !difference.touched);
  baseline.drafts = drafts;
  let shown = value;
  if (!base) {
    const handedOut = (baseline.handedOut ??= new Set(baseline.base.handedOut));
    const read = readSnapshot(fresh.root);
    baseline.drafts = showDrafts(read.value, read.base);
    snapshot = rebase({ snapshot: snapshotOf(baseline, value), handedOut }, read);
    shown = snapshot.value;
  }
  baseline.base = base ?? snapshot.base;
  baseline.lifetimes = fresh;
  baseline.revisions = fresh.revisions;
  baseline.user = users?.userIn(shown);
  return { result, value: shown };
}

function draftsOf({ birth, drafts }: Baseline, rules: CommitOptions["rules"]): Baseline["drafts"] {
  return birth?.isUnseen === true ? groupsOf(rules) : drafts;
}

/** What changed since the baseline. Throws UnsupportedValueError for what cannot be stored. */
export function changesSince(
  baseline: Baseline,
  value: SessionValue,
  rules: MergeRules | "fields" = ASSIGNMENTS_ONLY,
): Difference {
  const { context, base } = baseline;
  try {
    const stored = withDrafts(value, draftsOf(baseline, rules));
    const bytesMax = context.limits.sessionBytesMax;
    return differenceOf(base, stored, { bytesMax, rules: rules === "fields" ? undefined : rules });
  } catch (error) {
    const size = error instanceof UnsupportedValueError ? error.sizeBytes : undefined;
    if (size !== undefined)
      context.emit({ type: "limit-refused", limit: "sessionBytesMax", value: size });
    throw error;
  }
}

/** A value and its baseline, in the form that core takes. */
export function snapshotOf({ base }: Baseline, value: object): Snapshot {
  return { value: value as Snapshot["value"], base };
}

/** Restarts the idle time of a stored session. */
export function touch(baseline: Baseline): void {
  if (baseline.birth || baseline.isDestroyed) return;
  baseline.context.runtime.run((replica) => {
    const result = replica.touch(baseline.name);
    if (result.status === "gone") baseline.isDestroyed = true;
    const isRenewed = result.status === "committed" || "isRenewed" in result;
    const state = isRenewed ? replica.get(baseline.name, "envelope") : undefined;
    if (state?.status === "held") baseline.lifetimes = state;
  });
}

async function destroy(
  context: SessionContext,
  name: SessionId,
  { regenerated = false, deadlineMs }: DestroyOptions,
): Promise<AckResult> {
  const seq = context.runtime.run((replica) => {
    const result = replica.destroy(name, { regenerated });
    // A repeated logout still waits until the peers have the first one.
    return result.status === "committed" ? result.seq : replica.seq;
  });
  return awaitLogout(context, seq, deadlineMs);
}

// Waiting for peers

/** The revisions that some member may lack. */
export function unsharedOf({ context, name, revisions }: Baseline): Unshared {
  return context.runtime.run((replica) => replica.unshared(name, revisions));
}

/** Waits for the acknowledgements of a commit, if it wrote anything. */
export function outcomeOf(
  context: SessionContext,
  result: CommitResult,
  options: CommitOptions,
): Promise<CommitOutcome> {
  if (result.status !== "committed") return Promise.resolve({ ...NO_ACKS, ...result });
  const wanted = wantedAcks(context, result.seq, options);
  return new Promise((resolve, reject) => {
    const settle = ({ acks, degraded }: AckOutcome): void =>
      resolve({ status: "committed", acks, degraded });
    context.runtime.request<AckOutcome>(
      { kind: "acks", resolve: settle, reject },
      (replica, ticket) => replica.awaitAcks(ticket, wanted),
    );
  });
}

type AckOptions = Pick<CommitOptions, "acks"> & { readonly deadlineMs?: Millis | undefined };

function wantedAcks({ acks }: SessionContext, seq: number, options: AckOptions): WantedAcks {
  return { seq, acks: options.acks ?? acks, deadlineMs: options.deadlineMs };
}

/** Waits until enough peers hold this node's change number `seq`. */
export function awaitAcks(
  context: SessionContext,
  seq: number,
  options: AckOptions,
): Promise<AckResult> {
  const wanted = wantedAcks(context, seq, options);
  return context.runtime.ask<AckOutcome>("acks", (replica, ticket) =>
    replica.awaitAcks(ticket, wanted),
  );
}

/**
 * Waits for all reachable peers in place of a version cookie (P5). A peer that misses the deadline
 * does not make the write count as degraded.
 */
export function awaitShared({ runtime }: SessionContext, seq: number): Promise<AckResult> {
  const wanted = { seq, acks: "all", isUncounted: true } as const;
  return runtime.ask<AckOutcome>("acks", (replica, ticket) => replica.awaitAcks(ticket, wanted));
}

async function awaitLogout(
  { runtime }: SessionContext,
  seq: number,
  deadlineMs: Millis | undefined,
): Promise<AckResult> {
  const { acks, degraded } = await runtime.ask<AckOutcome>("acks", (replica, ticket) =>
    replica.awaitAcks(ticket, { seq, acks: "all", deadlineMs, isLogout: true }),
  );
  return { acks, degraded };
}

function isRawId(id: unknown): id is string {
  return typeof id === "string" && id.length > 0 && id.length <= RAW_ID_LENGTH_MAX;
}

/** The lifetimes that a new session would get if it were committed now. */
function lifetimesAtBirth(
  birth: { readonly idleMs?: Millis; readonly absoluteMs?: Millis },
  { limits, runtime }: SessionContext,
): Lifetimes {
  const createdAtMs = runtime.clock.wallMs();
  const idleMs = Math.min(birth.idleMs ?? limits.idleMs, LIFE_MS_MAX);
  const absoluteMs = Math.min(birth.absoluteMs ?? limits.absoluteMs, LIFE_MS_MAX);
  const absoluteExpiresAtMs = createdAtMs + absoluteMs;
  const expiresAtMs = Math.min(createdAtMs + idleMs, absoluteExpiresAtMs);
  return { createdAtMs, expiresAtMs, absoluteExpiresAtMs, idleMs };
}

/** Throws a RangeError for an invalid lifetime. Infinity is allowed and means a century. */
function checkLifetimes(lifetimes: Readonly<Record<string, unknown>>): void {
  for (const name of ["idleMs", "absoluteMs"]) {
    const value = lifetimes[name];
    const isFine = value === undefined || (typeof value === "number" && value > 0);
    if (isFine) continue;
    throw new RangeError(errorText("SM_SESSION_LIFETIME", { name }));
  }
}

/** Settles as `promise` does, or rejects with the signal's reason when that is aborted first. */
function abortable<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (!signal) return promise;
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    signal.addEventListener("abort", abort, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
  });
}
