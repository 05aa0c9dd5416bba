/**
 * What a request has read and written under one session id. A login or a logout ends the id, and
 * the request goes on with another object of this class.
 */
import type { Difference, Footprint } from "@session-mesh/core";
import { errorText } from "../messages/mesh-error.js";
import { type AckResult, awaitShared, type CommitOutcome, outcomeOf } from "../sessions/acks.js";
import { type Baseline, type Copy, type SessionValue, snapshotOf } from "../sessions/baseline.js";
import { counterAt, type CounterHandle } from "../sessions/counter-handle.js";
import { load, reset } from "../sessions/read-session.js";
import {
  changesSince,
  commit,
  type CommitOptions,
  unsharedOf,
  write,
} from "../sessions/write-session.js";
import { RESERVED, setAttributes } from "./attributes.js";
import type { SessionStatus } from "./find-session.js";
import { checkCookieLife } from "./long-cookies.js";
import { type Adapter, SessionWriteError } from "./session-adapter.js";
import {
  type CookieAttributes,
  cookieFromStored,
  SessionCookie,
  storedFromCookie,
} from "./session-cookie.js";

/** The object whose properties are the attributes, and the record of what the handler does to it. */
interface Holder {
  readonly attributes: object;
  readonly footprint: Footprint | undefined;
}

export class CurrentId {
  readonly baseline: Baseline;
  readonly #adapter: Adapter;
  readonly #attributes: object;
  readonly #footprint: Footprint | undefined;
  #status: SessionStatus;
  #cookie!: SessionCookie;
  #cookieRead!: CookieAttributes;
  /** The idle time that this request has read or set. The baseline follows other requests too. */
  #idleMs = 0;
  #hasWritten = false;
  #wasRead: boolean;
  /** Stored attributes with reserved names. */
  #hidden: SessionValue | undefined;
  /** The attributes that this id's counter handles change. */
  #counted: object | undefined;

  /** Replaces the holder's attributes with those of the copy. */
  constructor(adapter: Adapter, holder: Holder, { baseline, value }: Copy, status: SessionStatus) {
    this.baseline = baseline;
    this.#adapter = adapter;
    this.#attributes = holder.attributes;
    this.#footprint = holder.footprint;
    this.#status = status;
    this.#wasRead = status === "stored";
    this.#show(value);
    baseline.deferred?.defineOn(holder.attributes);
  }

  get status(): SessionStatus {
    return this.#status;
  }

  /** Whether the session is stored, and has not ended. */
  get isLive(): boolean {
    return this.#status === "stored" && !this.baseline.isDestroyed;
  }

  get hasWritten(): boolean {
    return this.#hasWritten;
  }

  /** The attributes came from a stored session. Unlike `status`, a save does not change this. */
  get wasRead(): boolean {
    return this.#wasRead;
  }

  /** Whether the session is new and has no attribute. A changed cookie alone creates no session. */
  get isBlank(): boolean {
    return (
      this.baseline.birth !== undefined &&
      !this.hasDocuments &&
      Object.values(this.#attributes).every((value) => value === undefined)
    );
  }

  get hasDocuments(): boolean {
    const { documents } = this.baseline;
    return documents !== undefined && Object.keys(documents).length > 0;
  }

  // Reading

  #show(value: SessionValue): void {
    this.#footprint?.reset();
    this.#hidden = setAttributes(this.#attributes, value);
    this.#cookie = this.#storedCookie();
    this.#cookieRead = this.#cookie.attributes();
    this.#idleMs = this.baseline.lifetimes.idleMs;
  }

  async reload(): Promise<void> {
    const { baseline } = this;
    const value = baseline.isDestroyed
      ? undefined
      : reset(baseline, await load(baseline.context, baseline.id, {}));
    if (baseline.isDestroyed || (!value && this.#status !== "unknown"))
      throw new Error(errorText("SM_SESSION_GONE", {}));
    if (value) {
      this.#status = "stored";
      this.#wasRead = true;
    }
    this.#show(value ?? {});
  }

  // The cookie

  get cookie(): SessionCookie {
    return this.#cookie;
  }

  get isCookieChanged(): boolean {
    return !this.#cookie.has(this.#cookieRead);
  }

  /** Another request has changed the idle time, and has sent the cookie that goes with it (M10). */
  get isCookieOutdated(): boolean {
    const copy = this.#adapter.mesh.records.get(this.baseline.name, "envelope");
    return copy.status === "held" && copy.idleMs !== this.#idleMs;
  }

  copyCookie(cookie: SessionCookie): void {
    this.#cookie = new SessionCookie(cookie.attributes());
  }

  #storedCookie(): SessionCookie {
    return cookieFromStored(this.#hidden?.cookie, this.#adapter.settings.cookie);
  }

  /** Takes over another request's `maxAge` after a save, or the next write would undo it (M10). */
  #followMaxAge(): void {
    const maxAge = this.#storedCookie().originalMaxAge;
    if (maxAge === this.#cookie.originalMaxAge) return;
    this.#cookie.maxAge = maxAge;
    this.#cookieRead = { ...this.#cookieRead, maxAge };
    this.#idleMs = this.baseline.lifetimes.idleMs;
  }

  // Writing

  counter(path: string[]): CounterHandle {
    this.#counted ??= this.#attributes;
    // A count inside an object relies on that object, so it gives way to its deletion (M18).
    if (path.length > 1) this.#footprint?.has(this.#attributes, path[0] as string);
    return counterAt(path, () => {
      const isHidden = RESERVED.has(path[0] ?? "");
      return snapshotOf(
        this.baseline,
        isHidden ? (this.#hidden ??= {}) : (this.#counted as object),
      );
    });
  }

  /** Commits the difference, or touches an unchanged session. Returns the acknowledgements to await. */
  write(): Promise<AckResult> | undefined {
    const isForced = this.#status !== "stored" && this.#adapter.settings.saveUninitialized;
    if (!isForced && this.isBlank) return undefined;
    const options = this.#commitOptions(!isForced, false);
    const written = write(this.baseline, this.#value(), options);
    this.#noteCommit(written, options);
    return written.acknowledged;
  }

  /** For `save` and late changes. Unlike `write`, it also shows what other requests have written. */
  async commitAndRebase(isLate: boolean, known?: Difference): Promise<CommitOutcome> {
    this.baseline.deferred?.read();
    const options = this.#commitOptions(false, isLate);
    const { result, value } = commit(this.baseline, this.#value(), options, "rebase", known);
    this.#hidden = setAttributes(this.#attributes, value);
    this.#noteCommit(result, options);
    if (result.status === "committed") this.#followMaxAge();
    return outcomeOf(this.baseline.context, result, options);
  }

  /** What the handler has changed since the last write, if anything. */
  unsaved(): Difference | undefined {
    if (this.#status === "retired" || this.isBlank) return undefined;
    const changes = changesSince(this.baseline, this.#value(), this.#adapter.settings.rules);
    return changes.operations.length > 0 ? changes : undefined;
  }

  /** Call after the headers. Throws for a new session, because its cookie can no longer be sent. */
  requireCookie(): void {
    if (this.#status === "new") throw new Error(errorText("SM_SESSION_TOO_LATE", {}));
  }

  /** Waits for all reachable peers, where no version cookie can be set (P5). */
  share(): Promise<AckResult> {
    return awaitShared(this.baseline.context, unsharedOf(this.baseline).seq);
  }

  /** What is to be stored: the attributes, and the cookie where it differs from the app's. */
  #value(): SessionValue {
    const attributes: object = this.baseline.deferred?.attributesToSave() ?? this.#attributes;
    const value: SessionValue = { ...attributes, ...this.#hidden };
    const cookie = storedFromCookie(this.#cookie, value.cookie, this.#adapter.settings.cookie);
    if (cookie !== undefined) value.cookie = cookie;
    else if (this.#hidden) delete value.cookie;
    return value;
  }

  #commitOptions(onlyIfChanged: boolean, isLate: boolean): CommitOptions {
    // The request that began a session is no second visit, even if it has called `save` (P14).
    const isFirstRequest = !this.#wasRead && !isLate && this.baseline.lifetimes.isUnused === true;
    return {
      touch: !isFirstRequest,
      isLate,
      acks: this.#adapter.settings.acks,
      idleMs: this.#newIdleMs(),
      onlyIfChanged,
      rules: this.#adapter.settings.rules,
      footprint: this.#footprint,
    };
  }

  /** The idle time to write, if the cookie's `maxAge` differs from the session's. */
  #newIdleMs(): number | undefined {
    const maxAge = this.#cookie.originalMaxAge;
    if (maxAge === null)
      return this.#cookieRead.maxAge === null ? undefined : this.#adapter.mesh.limits.idleMs;
    checkCookieLife(this.#adapter.mesh, maxAge);
    const idleMs = Math.max(1, Math.round(maxAge));
    return idleMs === this.#idleMs ? undefined : idleMs;
  }

  #noteCommit(outcome: Pick<CommitOutcome, "status" | "limit">, { idleMs }: CommitOptions): void {
    if (outcome.status === "full") throw SessionWriteError.full(outcome.limit ?? "sessionsMax");
    if (outcome.status !== "committed") return;
    if (idleMs !== undefined) this.#idleMs = this.baseline.lifetimes.idleMs;
    this.#hasWritten = true;
    this.#status = "stored";
  }

  // Beginning and ending

  /** Notes whether a full node has space for this new session, because it replaces another (P14). */
  admit(isAdmitted: boolean): void {
    this.baseline.birth = { ...this.baseline.birth, isAdmitted };
  }

  /** From now on, writes are dropped and no cookie is set. */
  retire(): void {
    this.#status = "retired";
  }

  /** Counter handles go on with a copy, because the holder may get the next id's attributes. */
  end(): void {
    this.baseline.isDestroyed = true;
    if (this.#counted) this.#counted = { ...this.#attributes };
  }
}
