/**
 * The session of one HTTP request, in any framework.
 *
 *   load        the cookie ─▶ sessions.open ─▶ attributes on `req.session`
 *   handler     `req.session.x = 1` sets a plain property; nothing else happens yet
 *   beforeHead  attributes ─▶ handle.write ─▶ acknowledgements ─▶ Set-Cookie
 *   beforeEnd   commits what changed after the headers
 *
 * {@link HttpSession} has all state and logic. {@link Session} is what the handler sees. It is a
 * separate object because every property name on it belongs to the application.
 */
import type { VersionVector } from "@session-mesh/core";
import { type CounterHandle, setOwn } from "../counter-handle.js";
import { errorText } from "../mesh-error.js";
import type {
  AckResult,
  CommitOptions,
  CommitOutcome,
  LoadResult,
  SessionHandle,
  Sessions,
  SessionValue,
} from "../sessions.js";
import {
  isForSharedCaches,
  type RequestCookies,
  type ResponseFields,
  type VerifiedId,
} from "./cookie-headers.js";
import {
  failureOf,
  type SessionAdapter,
  type SessionFailure,
  SessionWriteError,
  type SubstituteAnswer,
} from "./session-adapter.js";
import {
  type CookieAttributes,
  cookieFromStored,
  type SessionCookie,
  storedFromCookie,
} from "./session-cookie.js";
import {
  TOKEN_LIFE_MS,
  type TokenCookie,
  type TokenSlots,
  VersionTokens,
} from "./version-tokens.js";

/** A request and its response, as Node's servers or the fetch API provide them. */
export interface SessionHost {
  readonly cookies: RequestCookies;
  /** The version cookies that this client can get. @default the adapter's */
  readonly slots?: TokenSlots;
  /** The handler keeps one object, which becomes a new session after `destroy` and `regenerate`. */
  readonly isOneObject: boolean;
  isSecure(): boolean;
  /** Gives the handler its session; undefined after `destroy`. */
  publish(session: Session | undefined): void;
  /** What the handler has in place of its session now. */
  published(): unknown;
  /** Whether headers can still be set. */
  isHeadOpen(): boolean;
  /** The response's headers as the handler left them. */
  fields(): ResponseFields;
  /** Sets `Session-Mesh-Stale` (P5, P9). */
  markStale(): void;
  /** Reports a failed write, and returns the response for the client. */
  answerTo(failure: SessionFailure): SubstituteAnswer;
}

/** Send the handler's response with these cookies, or replace it. */
export type HeadVerdict =
  | { readonly send: true; readonly setCookies: readonly string[] }
  | { readonly send: false; readonly answer: SubstituteAnswer };

/**
 * - `stored`: read from the mesh, or written by this request.
 * - `new`: not stored yet.
 * - `unknown`: like `new`, but under the cookie's id, which an unreachable node may hold (P9).
 * - `retired`: a concurrent request just regenerated the id. Writes are dropped, no cookie is set (M13).
 */
type Status = "stored" | "new" | "unknown" | "retired";

const NO_ACKS: AckResult = { acks: 0, degraded: false };
const GONE: CommitOutcome = { status: "gone", acks: 0, degraded: false };

/** One request's session, from the cookie that came to the cookies that are set. */
export class HttpSession {
  readonly #adapter: Omit<SessionAdapter<never>, "answerTo">;
  readonly #sessions: Sessions;
  readonly #host: SessionHost;
  readonly #tokens: VersionTokens;

  // The current session. `load` sets these, and `regenerate` replaces them.
  #session: Session | undefined;
  #handle!: SessionHandle;
  #status: Status = "new";
  #cookie!: SessionCookie;
  #cookieRead!: CookieAttributes;
  #hasWritten = false;

  /** The id in the request's cookie. */
  #incoming: VerifiedId | undefined;
  #isIncomingDestroyed = false;
  /** Revisions that the user has seen and no member has. */
  #lost: VersionVector = [];
  /** The cookie of a session that this request ended. */
  #endedCookie: SessionCookie | undefined;
  /** Saves and logouts that the response waits for. */
  #pending: Set<Promise<unknown>> | undefined;
  #degraded: AckResult | undefined;
  /** A logout that failed must not be answered as a success. */
  #logoutError: unknown;

  constructor(adapter: Omit<SessionAdapter<never>, "answerTo">, host: SessionHost) {
    this.#adapter = adapter;
    this.#sessions = adapter.mesh.sessions;
    this.#host = host;
    const { secrets } = adapter.settings;
    const slots = host.slots ?? adapter.slots;
    this.#tokens = new VersionTokens(host.cookies.tokens, { secrets, slots });
  }

  /** Finds and publishes the session. Returns a promise only if peers have to be asked. */
  load(): void | Promise<void> {
    const candidates: VerifiedId[] = [];
    for (const value of this.#host.cookies.sessions) {
      const verified = this.#adapter.ids.verify(value);
      if (verified) candidates.push(verified);
    }
    if (candidates.length === 0) return this.#beginNew();
    // After `domain` or `path` was changed, a browser sends the old cookie too, and sends it first.
    for (const candidate of candidates) {
      const here = this.#sessions.open(candidate.id);
      if (here.status !== "found" && candidates.length > 1) continue;
      if (here.status === "destroyed") return this.#adopt(candidate, here);
      const revisions = here.status === "found" ? here.session.revisions : [];
      const isMiss = here.status === "unknown" || here.status === "expired";
      const isBehind =
        this.#tokens.hasSeenMore || this.#tokens.seenBeyond(candidate.id, revisions).length > 0;
      return isMiss || isBehind
        ? this.#fetch([candidate], revisions)
        : this.#adopt(candidate, here);
    }
    return this.#fetch(candidates, []);
  }

  async #fetch(candidates: readonly VerifiedId[], revisions: VersionVector): Promise<void> {
    const { hasSeenMore } = this.#tokens;
    const loading = candidates.map(async (candidate) => {
      const seen = this.#tokens.seenBeyond(candidate.id, revisions);
      return { candidate, result: await this.#sessions.load(candidate.id, { seen, hasSeenMore }) };
    });
    const loaded = await Promise.all(loading);
    const withStatus = (status: LoadResult["status"]) =>
      loaded.find(({ result }) => result.status === status);
    const chosen = withStatus("found") ?? withStatus("unknown") ?? loaded[0];
    if (chosen) this.#adopt(chosen.candidate, chosen.result);
  }

  #adopt(incoming: VerifiedId, result: LoadResult): void {
    const { id } = incoming;
    this.#incoming = incoming;
    if (result.staleness !== undefined || result.status === "unknown") {
      this.#lost = result.staleness?.lost ?? [];
      this.#adapter.mesh.note("stale-served", id);
      this.#host.markStale();
    }
    switch (result.status) {
      case "found":
        return this.#begin(result.session, "stored");
      case "unknown":
        this.#adapter.mesh.note("miss-incomplete", id);
        return this.#begin(this.#sessions.createUnder(id, this.#lifetime()), "unknown");
      case "destroyed": {
        this.#isIncomingDestroyed = true;
        // The cookie is not cleared: a slow response must not wipe that of a newer login.
        const { regeneratedAtMs: atMs } = result;
        const ageMs = this.#adapter.mesh.nowMs() - atMs;
        const isRetired = atMs > 0 && ageMs < this.#sessions.regenerateGraceMs;
        return isRetired ? this.#begin(this.#sessions.create(), "retired") : this.#beginNew();
      }
      default:
        return this.#beginNew();
    }
  }

  #beginNew(): void {
    this.#begin(this.#sessions.create(this.#lifetime()), "new");
  }

  #lifetime(): { readonly idleMs?: number } {
    const { maxAge } = this.#adapter.settings.cookie;
    return maxAge === null ? {} : { idleMs: maxAge };
  }

  #begin(handle: SessionHandle, status: Status): void {
    this.#handle = handle;
    this.#status = status;
    this.#hasWritten = false;
    this.#readCookie();
    if (this.#session) showAttributes(this.#session, handle.value);
    else this.#session = new Session(this, handle.value);
    this.#host.publish(this.#session);
  }

  #readCookie(): void {
    this.#cookie = cookieFromStored(this.#handle.value.cookie, this.#adapter.settings.cookie);
    this.#cookieRead = this.#cookie.attributes();
  }

  /**
   * Writes the handler's changes. Call it once, before the first byte of the response, and hold the
   * response while the result is pending (P1). Never throws or rejects.
   */
  beforeHead(): HeadVerdict | Promise<HeadVerdict> {
    try {
      const writing = this.#isPublished() ? this.#write() : undefined;
      const refuse = (error: unknown): HeadVerdict => this.#refuse(error);
      if (this.#pending?.size) {
        if (writing) void this.#track(writing);
        return Promise.all(this.#pending).then(() => this.#verdict(), refuse);
      }
      if (!writing) return this.#verdict();
      return writing.then((result) => {
        if (result.degraded) this.#degraded = result;
        return this.#verdict();
      }, refuse);
    } catch (error) {
      return this.#refuse(error);
    }
  }

  /** Commits the difference, or touches an unchanged session. Returns the acknowledgements to await. */
  #write(): Promise<AckResult> | undefined {
    if (this.#status === "retired") return undefined;
    if (this.#cookie.isOver) {
      // A lifetime of zero is a logout.
      void this.destroy();
      return undefined;
    }
    const isForced = this.#status !== "stored" && this.#adapter.settings.saveUninitialized;
    if (!isForced && this.#isBlank()) return undefined;
    this.#collect();
    const written = this.#handle.write(this.#commitOptions(!isForced));
    this.#noteCommit(this.#handle, written);
    return written.acknowledged;
  }

  /** Whether the session is new and has no attribute. A changed cookie alone creates no session. */
  #isBlank(): boolean {
    return (
      this.#handle.isNew && Object.values(this.#session ?? {}).every((value) => value === undefined)
    );
  }

  /** Hands the attributes of `req.session`, and its cookie, to the handle. */
  #collect(): void {
    const before = this.#handle.value;
    const value: SessionValue = { ...this.#session };
    for (const name in before) {
      if (name !== "cookie" && RESERVED.has(name)) value[name] = before[name];
    }
    const cookie = storedFromCookie(this.#cookie, before.cookie, this.#adapter.settings.cookie);
    if (cookie !== undefined) value.cookie = cookie;
    this.#handle.value = value;
  }

  #commitOptions(onlyIfChanged: boolean): CommitOptions {
    return {
      touch: true,
      acks: this.#adapter.settings.acks,
      idleMs: this.#newIdleMs(),
      onlyIfChanged,
    };
  }

  /** The idle time to write, if the cookie's `maxAge` differs from the session's. */
  #newIdleMs(): number | undefined {
    const maxAge = this.#cookie.originalMaxAge;
    if (maxAge === null)
      return this.#cookieRead.maxAge === null ? undefined : this.#adapter.mesh.limits.idleMs;
    const idleMs = Math.max(1, Math.round(maxAge));
    return idleMs === this.#handle.idleMs ? undefined : idleMs;
  }

  #noteCommit(handle: SessionHandle, outcome: Pick<CommitOutcome, "status" | "limit">): void {
    if (outcome.status === "full") throw SessionWriteError.full(outcome.limit ?? "sessionsMax");
    // The handler may have regenerated the session while a save was pending.
    if (outcome.status !== "committed" || handle !== this.#handle) return;
    this.#hasWritten = true;
    this.#status = "stored";
  }

  /** Decides on the response once everything is acknowledged. */
  #verdict(): HeadVerdict | Promise<HeadVerdict> {
    try {
      if (this.#logoutError !== undefined) throw this.#logoutError;
      if (this.#degraded) this.#requireAcks(this.#degraded);
      const isPublished = this.#isPublished();
      const cookies = this.#sessionCookies(isPublished);
      if (!isPublished) return { send: true, setCookies: cookies };
      if (cookies.length > 0 && this.#canDeferCookies()) return { send: true, setCookies: [] };
      const hasCookie = this.id === this.#incoming?.id || cookies.length > 0;
      const isLive = this.#status === "stored" && !this.#handle.isDestroyed;
      return isLive && hasCookie ? this.#withTokens(cookies) : { send: true, setCookies: cookies };
    } catch (error) {
      return this.#refuse(error);
    }
  }

  #requireAcks({ acks, degraded }: AckResult): void {
    if (degraded && this.#adapter.settings.onDegraded === "fail")
      throw SessionWriteError.degraded(acks);
  }

  /** The header that sets or clears the session cookie, if one is due. */
  #sessionCookies(isPublished: boolean): string[] {
    const { name } = this.#adapter.settings;
    this.#cookie.renew();
    if (!isPublished || !this.#isCookieDue()) {
      const ended = this.#endedCookie;
      return ended ? [ended.clearingHeader(name, this.#host.isSecure())] : [];
    }
    const isSecure = this.#host.isSecure();
    if (!isSecure && this.#cookie.needsTls(name)) {
      this.#adapter.cookieWithheld();
      return [];
    }
    return [this.#cookie.header(name, this.#adapter.ids.sign(this.id), isSecure)];
  }

  #isCookieDue(): boolean {
    if (this.#status === "new" || this.#status === "retired" || this.#handle.isDestroyed)
      return false;
    const incoming = this.#incoming;
    if (this.id !== incoming?.id || incoming.isStale || this.#adapter.settings.rolling) return true;
    return (
      this.#hasWritten && (this.#cookie.expires !== null || !this.#cookie.has(this.#cookieRead))
    );
  }

  /** A response for shared caches stays cacheable if its request changed nothing. */
  #canDeferCookies(): boolean {
    if (this.hasChanged || this.id !== this.#incoming?.id) return false;
    return isForSharedCaches(this.#host.fields());
  }

  /** Adds version cookies for what other nodes may lack. Without a free one, waits for those nodes. */
  #withTokens(setCookies: string[]): HeadVerdict | Promise<HeadVerdict> {
    const verdict: HeadVerdict = { send: true, setCookies };
    const handle = this.#handle;
    const unshared = handle.unshared();
    if (unshared.revisions.length === 0 || this.#canDeferCookies()) return verdict;
    const { revisions } = handle;
    const issued = this.#tokens.issue(handle.id, { unshared, revisions, lost: this.#lost });
    const lifeMs = unshared.isCut ? this.#adapter.mesh.limits.goneAfterMs : TOKEN_LIFE_MS;
    const add = (token: TokenCookie): void => {
      const isSecure = this.#host.isSecure();
      setCookies.push(this.#cookie.companionHeader(token, { isSecure, lifeMs }));
    };
    issued.cookies.forEach(add);
    if (issued.isWhole) return verdict;
    return handle
      .share(unshared)
      .then(({ degraded }) => {
        if (degraded) add(this.#tokens.more);
        return verdict;
      })
      .catch((error: unknown) => this.#refuse(error));
  }

  /**
   * Commits what changed after the headers. Call it when such a response ends or its client leaves,
   * and hold the end while the result is pending. Never throws or rejects.
   */
  beforeEnd(): undefined | Promise<void> {
    try {
      if (this.#hasUnsavedChanges()) {
        this.#adapter.mesh.note("changed-after-headers", this.id);
        this.#track(this.#commit()).catch((error: unknown) => this.#reportLate(error));
      }
    } catch (error) {
      this.#reportLate(error);
    }
    return this.#pending?.size ? Promise.allSettled(this.#pending).then(() => {}) : undefined;
  }

  /**
   * For a failed handler whose response cannot carry cookies: saves a stored session and waits for
   * every peer. A new session is dropped, because its user could not return to it.
   */
  async leave(): Promise<void> {
    try {
      if (this.#isPublished() && this.#status === "stored") {
        if (this.#hasUnsavedChanges()) await this.#track(this.#commit());
        await this.#handle.share(this.#handle.unshared());
      }
    } catch (error) {
      this.#reportLate(error);
    }
    await Promise.allSettled(this.#pending ?? []);
  }

  /** Whether the request wrote or ended its session, so that the client must get the cookies. */
  get hasChanged(): boolean {
    return this.#endedCookie !== undefined || this.#hasWritten;
  }

  // The members from here to `#end` implement those of `Session`.

  get id(): string {
    return this.#handle.id;
  }

  get cookie(): SessionCookie {
    return this.#cookie;
  }

  touch(): void {
    this.#cookie.renew();
    if (this.#status === "stored") this.#handle.touch();
  }

  async save(): Promise<CommitOutcome> {
    const outcome = await this.#track(this.#commit());
    this.#requireAcks(outcome);
    return outcome;
  }

  async reload(): Promise<void> {
    const handle = this.#handle;
    const isFound = await handle.reload();
    const session = handle === this.#handle && !handle.isDestroyed ? this.#session : undefined;
    if (!session || !(isFound || this.#status === "unknown")) throw goneError();
    if (isFound) this.#status = "stored";
    else handle.value = {};
    this.#readCookie();
    showAttributes(session, handle.value);
  }

  counter(path: readonly string[]): CounterHandle {
    const handle = this.#handle;
    const counter = handle.counter(...path);
    const [name = ""] = path;
    const inStep = <T>(step: () => T): T => {
      const session = this.#session;
      if (!session || handle !== this.#handle) return step();
      this.#collect();
      const result = step();
      if (Object.hasOwn(handle.value, name)) showAttribute(session, name, handle.value[name]);
      return result;
    };
    return {
      increment: (by?: number) => inStep(() => counter.increment(by)),
      decrement: (by?: number) => inStep(() => counter.decrement(by)),
      reset: () => inStep(() => counter.reset()),
      get value(): number {
        return inStep(() => counter.value);
      },
    };
  }

  destroy(): Promise<AckResult> {
    return this.#end(false);
  }

  async regenerate(): Promise<AckResult> {
    if (this.#host.isHeadOpen()) return this.#end(true);
    const error = new Error(errorText("SM_REGENERATE_TOO_LATE", {}));
    this.#reportLate(error);
    throw error;
  }

  /** Ends this session, and whatever else may live under the cookie's id on any node (P3). */
  #end(regenerated: boolean): Promise<AckResult> {
    const ids = new Set<string>();
    if (!this.#handle.isNew) ids.add(this.id);
    if (this.#incoming && !this.#isIncomingDestroyed) ids.add(this.#incoming.id);
    this.#isIncomingDestroyed = true;
    if (this.#status !== "retired" && this.#host.cookies.sessions.length > 0) {
      this.#endedCookie = this.#cookie;
    }
    // Peers acknowledge in order, so the last acknowledgement covers the earlier ones.
    let ended = Promise.resolve(NO_ACKS);
    for (const id of ids) {
      ended = this.#track(this.#sessions.destroy(id, { regenerated }));
      ended.catch((error: unknown) => (this.#logoutError = error));
    }
    if (this.#session && !this.#host.isOneObject) {
      Session.detach(this.#session, endedSession(this.#handle, this.#cookie, ended));
      this.#session = undefined;
    }
    if (regenerated || this.#host.isOneObject) this.#beginNew();
    else this.#host.publish(undefined);
    return ended;
  }

  /** Commits while the handler is running, and shows it what other requests have written. */
  async #commit(): Promise<CommitOutcome> {
    if (this.#status === "retired" || !this.#session) return GONE;
    const handle = this.#handle;
    this.#collect();
    const committing = handle.commit(this.#commitOptions(false));
    showAttributes(this.#session, handle.value);
    const outcome = await committing;
    this.#noteCommit(handle, outcome);
    return outcome;
  }

  #hasUnsavedChanges(): boolean {
    if (!this.#isPublished() || this.#status === "retired" || this.#isBlank()) return false;
    this.#collect();
    return this.#handle.hasChanged();
  }

  /** False if the handler destroyed its session, deleted it or set it to null. */
  #isPublished(): boolean {
    const published = this.#host.published();
    if (published === undefined || published === null) return false;
    if (published === this.#session) return true;
    throw new TypeError(errorText("SM_SESSION_REPLACED", {}));
  }

  /** Makes the response wait for `work`. */
  #track<T extends AckResult>(work: Promise<T>): Promise<T> {
    const tracked = work.then((result) => {
      if (result.degraded) this.#degraded = result;
      return result;
    });
    const pending = (this.#pending ??= new Set()).add(tracked);
    const done = (): void => void pending.delete(tracked);
    tracked.then(done, done);
    return tracked;
  }

  #refuse(error: unknown): HeadVerdict {
    return { send: false, answer: this.#host.answerTo(failureOf(error, false)) };
  }

  #reportLate(error: unknown): void {
    this.#host.answerTo(failureOf(error, true));
  }
}

type SessionMethods = Pick<
  HttpSession,
  "id" | "cookie" | "touch" | "save" | "reload" | "destroy" | "regenerate" | "counter"
>;

/** A handler can keep its old `req.session` after a logout. That object must not reach the next session. */
function endedSession(
  handle: SessionHandle,
  cookie: SessionCookie,
  ended: Promise<AckResult>,
): SessionMethods {
  return {
    id: handle.id,
    cookie,
    touch: () => cookie.renew(),
    save: () => Promise.resolve(GONE),
    reload: () => Promise.reject(goneError()),
    destroy: () => ended,
    regenerate: () => ended,
    counter: (path) => handle.counter(...path),
  };
}

function goneError(): Error {
  return new Error(errorText("SM_SESSION_GONE", {}));
}

/** Called when done, with the error if there was one. */
export type Callback = (error?: unknown) => void;

/** The members of `Session`. Stored attributes with these names are kept but hidden. */
const RESERVED: ReadonlySet<string> = new Set([
  "id",
  "cookie",
  "touch",
  "resetMaxAge",
  "save",
  "reload",
  "destroy",
  "regenerate",
  "counter",
]);

/** One session as a request sees it. Its own enumerable properties are the attributes. */
export class Session {
  #methods: SessionMethods;

  constructor(methods: SessionMethods, value: SessionValue) {
    this.#methods = methods;
    for (const name of Object.keys(value)) showAttribute(this, name, value[name]);
  }

  /** Separates an ended session from its request. */
  static detach(session: Session, methods: SessionMethods): void {
    session.#methods = methods;
  }

  /** The raw id. It is the user's key: don't log it. */
  get id(): string {
    return this.#methods.id;
  }

  /** The cookie's attributes; `cookie.maxAge` is the session's idle time too. */
  get cookie(): SessionCookie {
    return this.#methods.cookie;
  }

  /** Counts the idle time from now; done by itself for every request that has the session. */
  touch(): this {
    this.#methods.touch();
    return this;
  }

  /** Counts `cookie.maxAge` from now. */
  resetMaxAge(): this {
    this.cookie.renew();
    return this;
  }

  /**
   * Writes what has changed, and waits for the acknowledgements asked for. Done by itself before the
   * response's headers go. A session that was destroyed meanwhile stays so: `status` is "gone".
   */
  save(): Promise<CommitOutcome>;
  save(callback: Callback): this;
  save(callback?: Callback): this | Promise<CommitOutcome> {
    return this.#answer(this.#methods.save(), callback);
  }

  /** Reads the session again and drops what was not saved. Fails when it is gone. */
  reload(): Promise<void>;
  reload(callback: Callback): this;
  reload(callback?: Callback): this | Promise<void> {
    return this.#answer(this.#methods.reload(), callback);
  }

  /** Ends the session on every node, for good (P3), waits until they know, and clears the cookie. */
  destroy(): Promise<AckResult>;
  destroy(callback: Callback): this;
  destroy(callback?: Callback): this | Promise<AckResult> {
    return this.#answer(this.#methods.destroy(), callback);
  }

  /**
   * Ends this session and starts an empty one under a new id at once. Resolves when the other nodes
   * know that the old one has ended (M13). Call it at every login.
   */
  regenerate(): Promise<AckResult>;
  regenerate(callback: Callback): this;
  regenerate(callback?: Callback): this | Promise<AckResult> {
    return this.#answer(this.#methods.regenerate(), callback);
  }

  /**
   * The number at `path` as a counter, whose concurrent increments add up (M8):
   * `req.session.counter("views").increment()`.
   */
  counter(...path: string[]): CounterHandle {
    return this.#methods.counter(path);
  }

  #answer<T>(work: Promise<T>, callback: Callback | undefined): this | Promise<T> {
    if (callback === undefined) {
      // Not awaiting a save is common: the response's own commit meets the same error and reports it.
      work.catch(() => {});
      return work;
    }
    work.then(
      () => process.nextTick(callback),
      (error: unknown) => process.nextTick(callback, error),
    );
    return this;
  }
}

/** Assigning to a reserved name throws, except that a method may be wrapped. */
for (const name of RESERVED) {
  const { get, value: method } = Object.getOwnPropertyDescriptor(Session.prototype, name) ?? {};
  Object.defineProperty(Session.prototype, name, {
    configurable: true,
    get: get ?? ((): unknown => method),
    set(this: Session, value: unknown) {
      const isWrapper = method !== undefined && typeof value === "function";
      if (!isWrapper) throw new TypeError(errorText("SM_RESERVED_ATTRIBUTE", { name }));
      Object.defineProperty(this, name, { configurable: true, writable: true, value });
    },
  });
}

/** Makes the attributes of `session` those of `value`, except the ones whose names are methods. */
function showAttributes(session: Session, value: SessionValue): void {
  for (const name of Object.keys(session)) {
    if (!Object.hasOwn(value, name)) Reflect.deleteProperty(session, name);
  }
  for (const name of Object.keys(value)) showAttribute(session, name, value[name]);
}

/** Gives `session` the attributes of `value` in place of its own. A name that is taken is a TypeError. */
export function replaceAttributes(session: Session, value: object): void {
  const taken = Object.keys(value).find((name) => RESERVED.has(name));
  if (taken !== undefined) {
    throw new TypeError(errorText("SM_RESERVED_ATTRIBUTE", { name: taken }));
  }
  showAttributes(session, value as SessionValue);
}

function showAttribute(session: Session, name: string, value: unknown): void {
  if (!(name in session)) (session as unknown as SessionValue)[name] = value;
  else if (!RESERVED.has(name)) setOwn(session, name, value);
}
