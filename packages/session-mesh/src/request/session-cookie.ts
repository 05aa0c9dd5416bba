/**
 * The cookie of one session: its attributes, and how long it lives.
 *
 * Where a session's cookie differs from the options (a "remember me" of 30 days, say), the difference
 * is stored in the session under the name `cookie`; sessions that don't differ store nothing.
 */
import { stringifySetCookie } from "cookie";
import { errorText } from "../messages/mesh-error.js";

/** The options of the session cookie, as in express-session. Times are in milliseconds. */
export interface CookieAttributes {
  /**
   * How long the cookie and an idle session live. With null, the cookie ends when the browser
   * closes.
   */
  readonly maxAge: number | null;
  readonly path: string;
  readonly domain: string | undefined;
  readonly httpOnly: boolean;
  /** With `"auto"`, the cookie is secure if the connection is. */
  readonly secure: boolean | "auto";
  readonly sameSite: boolean | "lax" | "strict" | "none";
  readonly partitioned: boolean;
  readonly priority: "low" | "medium" | "high" | undefined;
}

/** The defaults: until the browser closes, whole site, no script, same site, secure where possible. */
export const DEFAULT_COOKIE: CookieAttributes = {
  maxAge: null,
  path: "/",
  domain: undefined,
  httpOnly: true,
  secure: "auto",
  sameSite: "lax",
  partitioned: false,
  priority: undefined,
};

const MILLIS_PER_SECOND = 1_000;

/** A longer lifetime is shortened to a century, so that its end is a valid date. */
const MAX_AGE_MS_MAX = 36_500 * 86_400_000;

/** The formatted attributes of version cookies, which are the same for most responses. */
const companions = new WeakMap<
  CookieAttributes,
  { isSecure: boolean; lifeMs: number; text: string }
>();

/** The attributes that are assigned as they are. */
const PLAIN = [
  "path",
  "domain",
  "httpOnly",
  "secure",
  "sameSite",
  "partitioned",
  "priority",
] as Exclude<keyof CookieAttributes, "maxAge">[];

/**
 * `req.session.cookie`. Changes take effect when the response's headers are sent. Assigning an
 * invalid value throws a TypeError.
 */
export class SessionCookie {
  declare path: string;
  declare domain: string | undefined;
  declare httpOnly: boolean;
  declare secure: boolean | "auto";
  declare sameSite: boolean | "lax" | "strict" | "none";
  declare partitioned: boolean;
  declare priority: "low" | "medium" | "high" | undefined;
  /** Never changed in place: most cookies share the object of the app's options. */
  #attributes: CookieAttributes;
  #expires: Date | null = null;

  static {
    for (const name of PLAIN) {
      Object.defineProperty(SessionCookie.prototype, name, {
        enumerable: true,
        get(this: SessionCookie) {
          return this.#attributes[name];
        },
        set(this: SessionCookie, given: unknown) {
          const value = name === "domain" ? hostOf(given) : given;
          if (value !== undefined && !IS_VALID[name](value)) {
            const shown = JSON.stringify(given) ?? String(given);
            throw new TypeError(errorText("SM_COOKIE_VALUE", { name, value: shown }));
          }
          if (value !== this.#attributes[name])
            this.#attributes = { ...this.#attributes, [name]: value };
        },
      });
    }
  }

  constructor(attributes: CookieAttributes) {
    this.#attributes = attributes;
    // These two setters normalize their values.
    if (attributes.domain !== undefined) this.domain = attributes.domain;
    this.maxAge = attributes.maxAge;
  }

  /**
   * The full lifetime that `maxAge` is reset to. Null if the cookie ends when the browser closes.
   */
  get originalMaxAge(): number | null {
    return this.#attributes.maxAge;
  }

  set originalMaxAge(maxAge: number | null) {
    this.maxAge = maxAge;
  }

  /** When the cookie expires. Null if it ends when the browser closes. */
  get expires(): Date | null {
    return this.#expires;
  }

  set expires(date: Date | number | string | null | undefined | false) {
    const isDated = date !== null && date !== undefined && date !== false;
    this.maxAge = isDated ? new Date(date).getTime() - Date.now() : null;
  }

  /**
   * Milliseconds until the cookie expires, or null if it ends when the browser closes. Setting it
   * also sets the session's idle time.
   */
  get maxAge(): number | null {
    return this.#expires === null ? null : this.#expires.getTime() - Date.now();
  }

  set maxAge(maxAge: number | null | undefined) {
    if (
      typeof maxAge === "number" ? Number.isNaN(maxAge) : maxAge !== null && maxAge !== undefined
    ) {
      throw new TypeError(errorText("SM_COOKIE_VALUE", { name: "maxAge", value: String(maxAge) }));
    }
    const lifeMs = maxAge ?? null;
    const boundedMs = lifeMs && Math.max(Math.min(lifeMs, MAX_AGE_MS_MAX), -MAX_AGE_MS_MAX);
    if (boundedMs !== this.#attributes.maxAge)
      this.#attributes = { ...this.#attributes, maxAge: boundedMs };
    this.renew();
  }

  /** Counts `maxAge` from now. */
  renew(): void {
    const lifeMs = this.#attributes.maxAge;
    this.#expires = lifeMs === null ? null : new Date(Date.now() + lifeMs);
  }

  /** Whether the app has set the cookie to expire at once, which also ends the session. */
  get isOver(): boolean {
    return this.#attributes.maxAge !== null && this.#attributes.maxAge <= 0;
  }

  /** Whether browsers drop this cookie when it comes over plain HTTP. */
  needsTls(name: string): boolean {
    if (this.secure === true || this.partitioned || this.sameSite === "none") return true;
    return /^__(?:host|secure|http)-/i.test(name);
  }

  /** A copy of the current attributes. */
  attributes(): CookieAttributes {
    return { ...this.#attributes };
  }

  /** Whether the cookie has exactly these attributes. */
  has(attributes: CookieAttributes): boolean {
    const own = this.#attributes;
    if (own === attributes) return true;
    return (
      own.maxAge === attributes.maxAge && PLAIN.every((name) => own[name] === attributes[name])
    );
  }

  /** The Set-Cookie header that gives the client `value`. `isSecure` decides what `"auto"` means. */
  header(name: string, value: string, isSecure: boolean): string {
    const expires = this.#expires;
    const seconds = expires && Math.ceil((expires.getTime() - Date.now()) / MILLIS_PER_SECOND);
    return stringifySetCookie({
      ...this.#scope(name, isSecure),
      value,
      ...(expires === null ? {} : { expires, maxAge: Math.max(0, seconds ?? 0) }),
    });
  }

  /** The Set-Cookie header that makes the client forget this cookie. */
  clearingHeader(name: string, isSecure: boolean): string {
    const epoch = { expires: new Date(0), maxAge: 0 };
    return stringifySetCookie({ ...this.#scope(name, isSecure), value: "", ...epoch });
  }

  /**
   * The Set-Cookie header of an HttpOnly cookie that has this cookie's scope and lives for
   * `lifeMs`.
   */
  companionHeader(
    { name, value }: { readonly name: string; readonly value: string },
    { isSecure, lifeMs }: { readonly isSecure: boolean; readonly lifeMs: number },
  ): string {
    let known = companions.get(this.#attributes);
    if (known?.isSecure !== isSecure || known.lifeMs !== lifeMs) {
      const maxAge = Math.ceil(lifeMs / MILLIS_PER_SECOND);
      const empty = { ...this.#scope(name, isSecure), httpOnly: true, value: "", maxAge };
      known = { isSecure, lifeMs, text: stringifySetCookie(empty).slice(name.length + 1) };
      companions.set(this.#attributes, known);
    }
    return `${name}=${encodeURIComponent(value)}${known.text}`;
  }

  /** For logs and `JSON.stringify`, as express-session shows it. */
  toJSON(): Record<string, unknown> {
    const { maxAge: originalMaxAge, ...attributes } = this.attributes();
    return { originalMaxAge, expires: this.#expires, ...attributes };
  }

  #scope(name: string, isSecure: boolean) {
    const { path, domain, httpOnly, sameSite, partitioned, priority } = this.#attributes;
    const secure = this.secure === "auto" ? isSecure : this.secure;
    const optional = { ...(domain && { domain }), ...(priority && { priority }) };
    return { name, path, httpOnly, secure, sameSite, partitioned, ...optional };
  }
}

/** Why browsers reject a cookie with these options, if they do (RFC 6265bis, 5.7; CHIPS). */
export function whyRejected(name: string, cookie: CookieAttributes): string | undefined {
  const prefix = /^__(?:host-http|host|secure|http)-/i.exec(name)?.[0];
  const named = `a name that begins with ${prefix}`;
  if (/^__host-/i.test(name)) {
    if (cookie.domain) return `${named} allows no \`domain\``;
    if (cookie.path !== "/") return `${named} allows no \`path\` but "/"`;
  }
  if (/http/i.test(prefix ?? "") && !cookie.httpOnly) return `${named} needs \`httpOnly\``;
  if (cookie.secure !== false) return undefined;
  if (prefix !== undefined) return `${named} needs \`secure\``;
  return cookie.partitioned ? "`partitioned` needs `secure`" : undefined;
}

/** What is stored of a cookie: the attributes that differ from the options, under their names. */
export type StoredCookie = Readonly<Record<string, unknown>>;

/** The cookie of a stored session. Values of the wrong type, which no adapter wrote, are ignored. */
export function cookieFromStored(stored: unknown, defaults: CookieAttributes): SessionCookie {
  if (stored === undefined) return new SessionCookie(defaults);
  const attributes: Record<string, unknown> = { ...defaults };
  if (typeof stored === "object" && stored !== null) {
    for (const name of Object.keys(DEFAULT_COOKIE) as (keyof CookieAttributes)[]) {
      const key = name === "maxAge" && isOfStore(stored) ? "originalMaxAge" : name;
      const value = Object.hasOwn(stored, key) ? (stored as StoredCookie)[key] : undefined;
      if (value !== undefined && IS_VALID[name](value)) attributes[name] = value;
    }
  }
  return new SessionCookie(attributes as unknown as CookieAttributes);
}

/** What to store of `cookie`, keeping what a newer version stored; undefined for nothing. */
export function storedFromCookie(
  cookie: SessionCookie,
  stored: unknown,
  defaults: CookieAttributes,
): StoredCookie | undefined {
  if (stored === undefined && cookie.has(defaults)) return undefined;
  const attributes = cookie.attributes();
  if (isOfStore(stored)) {
    if (cookie.has(cookieFromStored(stored, defaults).attributes())) return stored;
    const { maxAge: originalMaxAge, secure, ...rest } = attributes;
    return { ...stored, ...rest, ...(secure !== "auto" && { secure }), originalMaxAge };
  }
  const result: Record<string, unknown> = {
    ...(typeof stored === "object" && stored !== null ? stored : {}),
  };
  for (const name of Object.keys(DEFAULT_COOKIE) as (keyof CookieAttributes)[]) {
    if (attributes[name] === defaults[name]) Reflect.deleteProperty(result, name);
    else result[name] = attributes[name] ?? null;
  }
  return Object.keys(result).length === 0 ? undefined : result;
}

/** `MeshStore` stores every attribute, as express-session names it. */
function isOfStore(stored: unknown): stored is StoredCookie {
  return typeof stored === "object" && stored !== null && "originalMaxAge" in stored;
}

// RFC 6265, 4.1.1, as the package `cookie` has it.
const HOST = /^\.?[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*$/i;
const PATH = /^[\x20-\x3a\x3d-\x7e]*$/;

/**
 * Normalizes a domain. People copy it from a URL with its port, but a cookie's domain has no port.
 */
function hostOf(domain: unknown): unknown {
  return typeof domain === "string" ? domain.trim().replace(/:\d*$/, "") : domain;
}

const isText = (form: RegExp) => (value: unknown) => typeof value === "string" && form.test(value);
const isBoolean = (value: unknown): boolean => typeof value === "boolean";

/** Whether a value is valid for an attribute of the cookie. */
export const IS_VALID: Readonly<Record<keyof CookieAttributes, (value: unknown) => boolean>> = {
  maxAge: (value) => value === null || Number.isFinite(value),
  path: isText(PATH),
  domain: (value) => value === "" || isText(HOST)(value),
  httpOnly: isBoolean,
  secure: (value) => isBoolean(value) || value === "auto",
  sameSite: (value) => isBoolean(value) || ["lax", "strict", "none"].includes(value as string),
  partitioned: isBoolean,
  priority: (value) => ["low", "medium", "high"].includes(value as string),
};
