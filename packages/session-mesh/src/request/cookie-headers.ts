/**
 * Our cookies in HTTP headers: reading them, signing the id, and setting them safely.
 *
 * A signed id is `s:<id>.<HMAC-SHA256>`, as in express-session. `Set-Cookie` does not stop a shared
 * cache from giving a response to the next visitor (RFC 9111, 7.3); only `private` and `no-store`
 * do.
 */
import { sign, unsign } from "cookie-signature";
import { RecentMap } from "../sessions/recent-map.js";
import { isVersionCookieName } from "./version-cookies.js";

/**
 * How many session cookies are read. A browser has one for each domain and path that was ever used.
 */
const SESSIONS_MAX = 4;

/** Our cookies in one request. */
export interface RequestCookies {
  /** The values of the session cookie in the order in which they came, decoded. */
  readonly sessions: readonly string[];
  /** The version cookies by name, decoded; the first of each name. */
  readonly versionCookies: ReadonlyMap<string, string>;
}

const NO_SESSIONS: readonly string[] = [];
const NO_VERSION_COOKIES: ReadonlyMap<string, string> = new Map();

/** Reads a request's Cookie header; `name` is the session cookie's. */
export function requestCookies(header: string | undefined, name: string): RequestCookies {
  if (header === undefined) return { sessions: NO_SESSIONS, versionCookies: NO_VERSION_COOKIES };
  const sessions: string[] = [];
  let versionCookies: Map<string, string> | undefined;
  for (let at = header.indexOf(name); at >= 0;) {
    const end = endOf(header, at);
    const equals = header.indexOf("=", at + name.length);
    if (isStartOfPair(header, at) && equals >= 0 && equals < end) {
      const each = header.slice(at, equals).trimEnd();
      if (each === name) {
        if (sessions.length < SESSIONS_MAX) sessions.push(decoded(header.slice(equals + 1, end)));
      } else if (isVersionCookieName(each, name) && !versionCookies?.has(each)) {
        versionCookies ??= new Map();
        // Java's CookieManager puts a value in quotes if its cookie has `Max-Age`.
        versionCookies.set(each, decoded(header.slice(equals + 1, end)).replaceAll('"', ""));
      }
    }
    at = header.indexOf(name, end);
  }
  return { sessions, versionCookies: versionCookies ?? NO_VERSION_COOKIES };
}

/** Where the pair that `at` lies in ends. */
function endOf(header: string, at: number): number {
  const end = header.indexOf(";", at);
  return end < 0 ? header.length : end;
}

/** Whether nothing but white space lies between `at` and the pair before. */
function isStartOfPair(header: string, at: number): boolean {
  let before = at - 1;
  while (before >= 0 && (header[before] === " " || header[before] === "\t")) before -= 1;
  return before < 0 || header[before] === ";";
}

/** Undoes `encodeURIComponent`. Malformed text stays as it is. */
function decoded(text: string): string {
  const value = text.trim();
  if (!value.includes("%")) return value;
  try {
    return decodeURIComponent(value);
  } catch {
    return value;
  }
}

const PREFIX = "s:";

/**
 * How many verified cookies are cached, to save computing their signatures. Each takes 300 bytes.
 */
const VERIFIED_MAX = 16_384;

/** A session id whose signature was verified. */
export interface VerifiedId {
  /** The id under which the session is stored. */
  readonly id: string;
  /** The id in the cookie, if it differs from `id`. */
  readonly inCookie?: string;
  /**
   * The cookie was signed with an older secret, and must be set again before that secret is
   * removed.
   */
  readonly isStale: boolean;
}

/** Signs and verifies ids. Of several secrets the first signs and any verifies. */
export class SignedIds {
  readonly #secrets: readonly string[];
  readonly #verified = new RecentMap<string, VerifiedId>(VERIFIED_MAX);

  constructor(secrets: readonly string[]) {
    this.#secrets = secrets;
  }

  /** The cookie's value for `id`. */
  sign(id: string): string {
    return PREFIX + sign(id, this.#secrets[0] as string);
  }

  /** The id in a cookie's value, if any of the secrets signed it. */
  verify(value: string): VerifiedId | undefined {
    const known = this.#verified.get(value);
    if (known) return known;
    const verified = this.#unsign(value);
    // Invalid cookies must not evict valid ones.
    if (verified) this.#verified.set(value, verified);
    return verified;
  }

  #unsign(value: string): VerifiedId | undefined {
    if (!value.startsWith(PREFIX)) return undefined;
    const signed = value.slice(PREFIX.length);
    for (const [index, secret] of this.#secrets.entries()) {
      const id = unsign(signed, secret);
      if (id !== false && id !== "") return { id, isStale: index > 0 };
    }
    return undefined;
  }
}

/** A response's header fields, as fetch's `Headers` has them; names in lower case. */
export interface ResponseFields {
  keys(): Iterable<string>;
  get(name: string): string | null;
  set(name: string, value: string): void;
  append(name: string, value: string): void;
  delete(name: string): void;
}

/** A directive and its value; a quoted value may hold commas. */
const DIRECTIVE = /([^\s,"=]+)(?:\s*=\s*("[^"]*"|[^\s,]*))?/g;

/** Fields that a CDN follows in place of Cache-Control (RFC 9213, and older ones). */
const TARGETED = /^(?:(?:[\w-]+-)?cdn-cache-control|surrogate-control|x-accel-expires)$/;

/** In Surrogate-Control, this asks for processing such as ESI, and says nothing of storing. */
const PROCESSING = /\bcontent\s*=\s*(?:"[^"]*"|[^\s,;]*)(?:\s*;\s*[^\s,]+)?/gi;

/** Whether the app offers this response to shared caches: it is then the same for everyone. */
export function isForSharedCaches(fields: ResponseFields): boolean {
  if (targetedFields(fields).some((name) => isOffer(fields, name))) return true;
  const directives = directivesOf(fields);
  const isShared = directives.some(({ name }) => name === "public" || name === "s-maxage");
  return isShared && !isKeptOut(directives) && !isNeverFresh(directives);
}

/** Whether a field for CDNs lets them serve the response to others. */
function isOffer(fields: ResponseFields, name: string): boolean {
  if (name === "x-accel-expires") return !/^\s*(?:@?0+|off)\s*$/i.test(fields.get(name) ?? "");
  const directives = directivesOf(fields, name);
  return directives.length > 0 && !isKeptOut(directives) && !isNeverFresh(directives);
}

/** Whether a shared cache must ask the app before every use. */
function isNeverFresh(directives: readonly Directive[]): boolean {
  const find = (wanted: string) => directives.find(({ name }) => name === wanted);
  if (find("no-cache")?.hasValue === false || find("no-store-remote")) return true;
  const age = find("s-maxage") ?? find("max-age");
  return /=\s*"?0+"?$/.test(age?.text ?? "") && !find("stale-while-revalidate");
}

/** Adds cookies to a response, which shared caches may not store from then on. */
export function addCookies(fields: ResponseFields, cookies: readonly string[]): void {
  if (cookies.length === 0) return;
  keepFromSharedCaches(fields);
  for (const cookie of cookies) fields.append("Set-Cookie", cookie);
}

/** Forbids shared caches to store this response. The app's directives for browsers are kept. */
function keepFromSharedCaches(fields: ResponseFields): void {
  // Without its own field, a CDN follows Cache-Control, unless it is set up to ignore that.
  for (const name of targetedFields(fields)) {
    const isNginx = name === "x-accel-expires";
    const mayStore = isNginx ? isOffer(fields, name) : !isKeptOut(directivesOf(fields, name));
    if (!mayStore) continue;
    const processing = fields.get(name)?.match(PROCESSING);
    // Varnish ignores Cache-Control in a response that has Surrogate-Control.
    if (processing) fields.set(name, [...processing, "no-store"].join(", "));
    else fields.delete(name);
  }
  const directives = directivesOf(fields);
  if (directives.length === 0) return fields.set("Cache-Control", "private");
  if (isKeptOut(directives)) return;
  const kept = directives.filter(({ name }) => !["public", "s-maxage", "private"].includes(name));
  fields.set("Cache-Control", ["private", ...kept.map(({ text }) => text)].join(", "));
}

interface Directive {
  readonly name: string;
  readonly text: string;
  readonly hasValue: boolean;
}

function directivesOf(fields: ResponseFields, header = "cache-control"): readonly Directive[] {
  const field = fields.get(header);
  if (field === null) return [];
  const caching = header === "surrogate-control" ? field.replace(PROCESSING, "") : field;
  return [...caching.matchAll(DIRECTIVE)].map(([text, name = "", value]) => {
    return { name: name.toLowerCase(), text, hasValue: value !== undefined };
  });
}

/** `private="set-cookie"` is not enough: many caches ignore the form with a value. */
function isKeptOut(directives: readonly Directive[]): boolean {
  return directives.some(({ name, hasValue }) => {
    return name === "no-store" || (name === "private" && !hasValue);
  });
}

function targetedFields(fields: ResponseFields): string[] {
  return [...fields.keys()].filter((name) => TARGETED.test(name));
}
