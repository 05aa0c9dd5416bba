/**
 * Next's `proxy.ts` runs before the page of the same request. Its response says in headers that the
 * request goes on, and with which headers; `NextResponse.next({ request })` writes the same ones.
 */

const OVERRIDES = "x-middleware-override-headers";
const OVERRIDE = "x-middleware-request-";

/** If `response` lets a request go on, gives that request the cookies that the response sets. */
export function passToNextPage(
  source: { readonly headers: Headers },
  response: Headers,
  setCookies: readonly string[],
): void {
  // Only Next takes these headers off again. Any other server would send them to the browser.
  if (!("nextUrl" in source)) return;
  const request = source.headers;
  const goesOn = response.has("x-middleware-next") || response.has("x-middleware-rewrite");
  if (!goesOn || setCookies.length === 0) return;
  // Next drops the request's headers that are not listed.
  const listed = response.get(OVERRIDES)?.split(",");
  if (!listed) for (const [name, value] of request) response.set(OVERRIDE + name, value);
  const names = new Set(listed ?? request.keys());
  // If the app has removed the request's cookies, the page must not get ours either.
  if (!names.has("cookie") && request.has("cookie")) return;
  response.set(OVERRIDES, [...names.add("cookie")].join(","));
  response.set(`${OVERRIDE}cookie`, withCookies(response.get(`${OVERRIDE}cookie`), setCookies));
  // This header takes the place of the page's own, which forbids storing a user's page.
  if (response.get("cache-control") === "private")
    response.set("cache-control", "private, no-store");
}

/** The Cookie header that a browser would send after receiving `setCookies`. */
function withCookies(header: string | null, setCookies: readonly string[]): string {
  const nameOf = (pair: string): string => pair.slice(0, pair.indexOf("=")).trim();
  const added = setCookies.map((line) => line.split(";", 1)[0] as string);
  const replaced = new Set(added.map(nameOf));
  const kept = (header?.split(/;\s*/) ?? []).filter((pair) => !replaced.has(nameOf(pair)));
  return [...kept, ...added.filter((pair) => !pair.endsWith("="))].join("; ");
}
