/**
 * A browser's version cookies, which core's `VersionCookies` fills. For the checker, the jar also
 * records everything that the user has seen.
 */
import {
  joinVectors,
  type Millis,
  REMOVED_COOKIE_VALUE,
  VERSION_COOKIES_MAX,
  type CookieCodec,
  type VersionCookie,
  type VersionVector,
  type WriterId,
} from "@session-mesh/core";
import type { SessionRecord } from "../model/ledger.js";
import type { NodePort } from "./node-port.js";

/** The library's version cookies have space for this many writers with small counts. */
const WRITERS_MAX = 3;

/** Unsigned version cookies. The runs with apps use the library's signed ones. */
export const UNSIGNED_CODEC: CookieCodec = {
  encode: (revisions, id) =>
    revisions.length > 2 * WRITERS_MAX ? undefined : [id, ...revisions].join(" "),
  decode: (value) => ({ value, revisions: value.split(" ").slice(1).map(Number) }),
  isSignedFor: ({ value }, id) => value.startsWith(`${id} `),
};

/** A response on its way to the user. */
export interface Response {
  /** All that it shows of the session, including its own write. */
  readonly revisions: VersionVector;
  readonly wrote: VersionVector;
  /** The revisions for which it has no cookie, because all `members` are said to hold them. */
  readonly shared: VersionVector;
  readonly members: readonly NodePort[];
  /** Changes that the user has seen and that are lost for good. */
  readonly lost: VersionVector;
  readonly cookies: readonly VersionCookie[];
  readonly lifeMs: Millis;
}

/** One user's memory of one session. */
export class Jar {
  /** Everything that the user has written or seen. */
  wrote: VersionVector = [];
  seen: VersionVector = [];
  lost: VersionVector = [];
  /** When the first cookie runs out. */
  expiresAtMs: Millis = Infinity;
  readonly #versionCookiesMax: number;
  #record: SessionRecord | undefined;
  readonly #cookies = new Map<string, { readonly value: string; readonly untilMs: Millis }>();
  /** The members reported to hold a revision that needed no version cookie. */
  readonly #shared = new Map<
    WriterId,
    { rev: number; members: readonly NodePort[]; atMs: Millis }
  >();

  /** Cookies of earlier sessions leave space for `versionCookiesMax` more. */
  constructor(versionCookiesMax: number) {
    this.#versionCookiesMax = versionCookiesMax;
  }

  /** Clears the jar if the id belongs to another session by now. Returns whether it did. */
  openFor(record: SessionRecord | undefined): boolean {
    const isOther = this.#record !== undefined && this.#record !== record;
    if (isOther) {
      this.wrote = this.seen = this.lost = [];
      this.#cookies.clear();
      this.#shared.clear();
    }
    this.#record = record;
    return isOther;
  }

  /** A response arrived. */
  take(response: Response, nowMs: Millis): void {
    const { members, lifeMs } = response;
    this.seen = joinVectors(this.seen, response.revisions);
    this.wrote = joinVectors(this.wrote, response.wrote);
    this.lost = joinVectors(this.lost, response.lost);
    for (const [writer, rev] of pairsOf(response.shared)) {
      const known = this.#shared.get(writer);
      if (!known || known.rev <= rev) this.#shared.set(writer, { rev, members, atMs: nowMs });
    }
    for (const { name, value } of response.cookies) {
      if (value === REMOVED_COOKIE_VALUE) this.#cookies.delete(name);
      else this.#cookies.set(name, { value, untilMs: nowMs + lifeMs });
      this.expiresAtMs = Math.min(this.expiresAtMs, nowMs + lifeMs);
    }
  }

  /** The cookies that a request brings, by name. */
  cookies(nowMs: Millis): Map<string, string> {
    const cookies = new Map<string, string>();
    for (let i = this.#versionCookiesMax; i < VERSION_COOKIES_MAX; i++)
      cookies.set(`${i}-earlier`, "");
    for (const [name, { value, untilMs }] of this.#cookies) {
      if (untilMs > nowMs) cookies.set(name, value);
    }
    return cookies;
  }

  /** Whether a node reported that all members held this revision. */
  isShared(writer: WriterId, rev: number): boolean {
    return (this.#shared.get(writer)?.rev ?? 0) >= rev;
  }

  /** Whether a node reported that `run` held this revision, and `run` has not dropped it since. */
  isReportedToHold(run: NodePort, writer: WriterId, rev: number): boolean {
    const known = this.#shared.get(writer);
    if (!known || known.rev < rev || !known.members.includes(run)) return false;
    return known.atMs > (this.#record?.collectedAtMs.get(run) ?? Number.NEGATIVE_INFINITY);
  }
}

/** The writers of a vector with their counts. */
export function pairsOf(vector: VersionVector): (readonly [WriterId, number])[] {
  const pairs: (readonly [WriterId, number])[] = [];
  for (let i = 0; i < vector.length; i += 2) {
    pairs.push([vector[i] as WriterId, vector[i + 1] as number]);
  }
  return pairs;
}
