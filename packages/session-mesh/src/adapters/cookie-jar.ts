/**
 * Cookies where a framework hands them out one by one instead of headers, as Next's `cookies()` and
 * SvelteKit's `event.cookies`.
 */
import { parseSetCookie } from "cookie";
import type { RequestCookies } from "./cookie-headers.js";
import { isTokenName, type TokenSlots } from "./version-tokens.js";

/** What a jar is told of a cookie, as the package `cookie` names it; `maxAge` in seconds. */
export interface JarAttributes {
  readonly path: string;
  readonly domain?: string;
  readonly maxAge?: number;
  readonly expires?: Date;
  readonly httpOnly: boolean;
  readonly secure: boolean;
  readonly sameSite?: boolean | "lax" | "strict" | "none";
  readonly partitioned?: boolean;
  readonly priority?: "low" | "medium" | "high";
}

/** A request's cookies by name, and a way to set those of its response. Values are decoded. */
export interface CookieJar {
  get(name: string): string | { readonly value: string } | undefined;
  set(name: string, value: string, attributes: JarAttributes): unknown;
  /** Without it a response waits until all peers have what its user has seen. */
  getAll?(): readonly { readonly name: string; readonly value: string }[];
}

/** The cookies in `jar` that are ours: the session's, called `name`, and those of `slots`. */
export function cookiesIn(jar: CookieJar, name: string, { more }: TokenSlots): RequestCookies {
  const valueOf = (each: string): string | undefined => {
    const found = jar.get(each);
    return typeof found === "object" ? found.value : found;
  };
  const session = valueOf(name);
  const all = jar.getAll?.() ?? [{ name: more.name, value: valueOf(more.name) ?? "" }];
  const tokens = all.filter((each) => isTokenName(each.name, name) && each.value !== "");
  return {
    sessions: session === undefined ? [] : [session],
    tokens: new Map(tokens.map((each) => [each.name, each.value])),
  };
}

/** Puts a Set-Cookie header into `jar`. */
export function setIn(jar: CookieJar, header: string): void {
  const { name, value, ...attributes } = parseSetCookie(header);
  const told = { path: "/", httpOnly: false, secure: false, ...attributes };
  jar.set(name, value ?? "", told as JarAttributes);
}
