/**
 * What a request keeps when its session gets a new id: the cookies that it brought, the writes that
 * its response waits for, and the cookies that the response must set.
 */
import type { VersionVector } from "@session-mesh/core";
import { type AckResult, awaitAcks } from "../sessions/acks.js";
import type { MayDefer } from "../sessions/read-session.js";
import { unsharedOf } from "../sessions/write-session.js";
import {
  isForSharedCaches,
  type RequestCookies,
  type ResponseFields,
  type VerifiedId,
} from "./cookie-headers.js";
import type { CurrentId } from "./current-id.js";
import { findSession, type FoundSession } from "./find-session.js";
import { PendingWrites } from "./pending-writes.js";
import {
  type Adapter,
  failureOf,
  type SessionFailure,
  SessionWriteError,
  type SubstituteAnswer,
} from "./session-adapter.js";
import type { SessionCookie } from "./session-cookie.js";
import {
  REMOVED_COOKIE_VALUE,
  SignedVersionCookies,
  VERSION_COOKIE_LIFE_MS,
  type VersionCookie,
} from "./version-cookies.js";

/** A request and its response, as Node's servers or the fetch API provide them. */
export interface RequestHost {
  readonly cookies: RequestCookies;
  /** A version cookie is costly or impossible here, so the response waits for all peers instead. */
  readonly avoidsVersionCookies?: boolean;
  /**
   * The request is outside the cookie's path. A new session would replace one that it cannot see.
   */
  readonly isOutsidePath?: boolean;
  isSecure(): boolean;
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

const NO_ACKS: AckResult = { acks: 0, degraded: false };

export class RunningRequest {
  readonly adapter: Adapter;
  readonly #host: RequestHost;
  readonly #versionCookies: SignedVersionCookies;
  /** The id in the request's cookie. */
  #incoming: VerifiedId | undefined;
  /**
   * This request has destroyed the incoming session. If another request did, the peers may not know
   * yet.
   */
  #isIncomingDestroyed = false;
  /** No member had a live session under the incoming id, so the handler was shown no data. */
  #isIncomingUnseen = false;
  #isStale = false;
  /** Revisions that the user has seen and no member has. */
  #lost: VersionVector = [];
  /** The cookie of a session that this request ended. */
  #endedCookie: SessionCookie | undefined;
  #pending: PendingWrites | undefined;

  constructor(adapter: Adapter, host: RequestHost) {
    this.adapter = adapter;
    this.#host = host;
    const signing = { secrets: adapter.settings.secrets, slots: adapter.slots };
    this.#versionCookies = new SignedVersionCookies(host.cookies.versionCookies, signing);
  }

  // What the request has brought

  /** Returns a promise only if the read has to wait. Pass the result to `noteFound`. */
  find(mayDefer: MayDefer | undefined): FoundSession | Promise<FoundSession> {
    const { adapter } = this;
    return findSession({
      adapter,
      host: this.#host,
      versionCookies: this.#versionCookies,
      mayDefer,
    });
  }

  noteFound({ incoming, isIncomingUnseen = false, staleness }: FoundSession): void {
    this.#incoming = incoming;
    this.#isIncomingUnseen = isIncomingUnseen;
    if (staleness) {
      this.#lost = staleness.lost;
      this.#isStale = true;
    }
  }

  get isStale(): boolean {
    return this.#isStale;
  }

  hasBrought({ baseline }: CurrentId): boolean {
    return baseline.id === this.#incoming?.id;
  }

  /** The id as the client knows it. */
  idInCookie(current: CurrentId): string {
    return (this.hasBrought(current) && this.#incoming?.inCookie) || current.baseline.id;
  }

  // What the response waits for

  /** The saves and logouts that have not finished. Undefined if there are none. */
  get running(): ReadonlySet<Promise<unknown>> | undefined {
    return this.#pending?.running.size ? this.#pending.running : undefined;
  }

  /** Makes the response wait for `work`. */
  track<T extends AckResult>(work: Promise<T>): Promise<T> {
    return (this.#pending ??= new PendingWrites()).add(work);
  }

  /** Ends a session, and any other session that a node may hold under the cookie's id (P3). */
  destroy({ baseline, status, cookie }: CurrentId, regenerated: boolean): Promise<AckResult> {
    const ids = new Set<string>();
    if (!baseline.birth) ids.add(baseline.id);
    if (this.#incoming && !this.#isIncomingDestroyed) ids.add(this.#incoming.id);
    this.#isIncomingDestroyed = true;
    this.#isStale = false;
    if (status !== "retired" && this.#host.cookies.sessions.length > 0) this.#endedCookie = cookie;
    // Peers acknowledge in order, so the last acknowledgement covers the earlier ones.
    let ended = Promise.resolve(NO_ACKS);
    const sessions = this.adapter.mesh.sessions.exact;
    for (const id of ids) {
      const isUnseen = this.#isIncomingUnseen && id === this.#incoming?.id;
      ended = this.track(sessions[isUnseen ? "destroyUnseen" : "destroy"](id, { regenerated }));
      ended.catch((error: unknown) => this.failLogout(error));
    }
    return ended;
  }

  /** Makes the response fail, because a logout or login has. */
  failLogout(error: unknown): void {
    (this.#pending ??= new PendingWrites()).logoutError = error;
  }

  /** Throws if a write keeps the response from being a success. `acknowledged` is the last write's. */
  requireSuccess(acknowledged: AckResult = NO_ACKS): void {
    if (this.#pending?.logoutError !== undefined) throw this.#pending.logoutError;
    this.requireAcks(this.#pending?.degraded ?? acknowledged);
  }

  requireAcks({ acks, degraded }: AckResult): void {
    if (degraded && this.adapter.settings.onDegraded === "fail")
      throw SessionWriteError.degraded(acks);
  }

  refuse(error: unknown): HeadVerdict {
    return { send: false, answer: this.#host.answerTo(failureOf(error, false)) };
  }

  reportLate(error: unknown): void {
    this.#host.answerTo(failureOf(error, true));
  }

  // The response's cookies

  /** Sends the response with its cookies. `isPublished`: the handler still has its session. */
  verdict(current: CurrentId, isPublished: boolean): HeadVerdict | Promise<HeadVerdict> {
    const cookies = this.sessionCookies(current, isPublished);
    if (!isPublished) return { send: true, setCookies: cookies };
    if (cookies.length > 0 && this.#canDeferCookies(current)) return { send: true, setCookies: [] };
    const hasCookie = this.hasBrought(current) || cookies.length > 0;
    return current.isLive && hasCookie
      ? this.#withVersionCookies(current, cookies)
      : { send: true, setCookies: cookies };
  }

  /** The header that sets or clears the session cookie, if one is due. */
  sessionCookies(current: CurrentId, isPublished: boolean): string[] {
    const { name } = this.adapter.settings;
    const { cookie } = current;
    cookie.renew();
    if (!isPublished || !this.#isCookieDue(current)) {
      const ended = this.#endedCookie;
      return ended ? [ended.clearingHeader(name, this.#host.isSecure())] : [];
    }
    const isSecure = this.#host.isSecure();
    if (!isSecure && cookie.needsTls(name)) {
      this.adapter.cookieWithheld();
      return [];
    }
    return [cookie.header(name, this.adapter.ids.sign(this.idInCookie(current)), isSecure)];
  }

  #isCookieDue(current: CurrentId): boolean {
    const { status, baseline, cookie, hasWritten } = current;
    if (status === "new" || status === "retired" || baseline.isDestroyed) return false;
    if (!this.hasBrought(current)) return true;
    const isAlwaysDue = this.#incoming?.isStale || this.adapter.settings.rolling;
    if (current.isCookieChanged) return isAlwaysDue || hasWritten;
    const isRenewed = isAlwaysDue || (hasWritten && cookie.expires !== null);
    return isRenewed && !current.isCookieOutdated;
  }

  /** A response for shared caches stays cacheable if its request changed nothing. */
  #canDeferCookies(current: CurrentId): boolean {
    if (current.hasWritten || this.#endedCookie || !this.hasBrought(current)) return false;
    return isForSharedCaches(this.#host.fields());
  }

  /**
   * Adds version cookies for revisions that other nodes may lack. If none can be set, waits for
   * those nodes.
   */
  #withVersionCookies(
    current: CurrentId,
    setCookies: string[],
  ): HeadVerdict | Promise<HeadVerdict> {
    const verdict: HeadVerdict = { send: true, setCookies };
    const unshared = unsharedOf(current.baseline);
    if (unshared.revisions.length === 0 || this.#canDeferCookies(current)) return verdict;
    const { context, id, revisions } = current.baseline;
    const use = this.#host.avoidsVersionCookies ? "avoided" : "set";
    const shown = { unshared, revisions, lost: this.#lost };
    const { cookies, afterWait } = this.#versionCookies.plan(id, shown, use);
    const isLasting = unshared.isCut || use === "avoided";
    const lifeMs = isLasting ? this.adapter.mesh.limits.goneAfterMs : VERSION_COOKIE_LIFE_MS;
    const add = (versionCookie: VersionCookie): void => {
      const isSecure = this.#host.isSecure();
      const isRemoved = versionCookie.value === REMOVED_COOKIE_VALUE;
      const options = { isSecure, lifeMs: isRemoved ? 0 : lifeMs };
      setCookies.push(current.cookie.companionHeader(versionCookie, options));
    };
    cookies.forEach(add);
    if (!afterWait) return verdict;
    return (use === "avoided" ? current.share() : awaitAcks(context, unshared.seq, { acks: "all" }))
      .then((outcome) => {
        afterWait(outcome, unsharedOf(current.baseline)).forEach(add);
        return verdict;
      })
      .catch((error: unknown) => this.refuse(error));
  }
}
