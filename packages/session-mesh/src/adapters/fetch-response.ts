/**
 * Turns what a fetch handler returned or threw into a response with the session's cookies. An app
 * may use one `Response` or `Headers` for all its users, so cookies are only added to a copy.
 */
import type { EarlyCookie } from "../request/early-cookie.js";
import { passToNextPage } from "./next-proxy.js";
import type { SessionRequest, Visit } from "../request/visit.js";

/** Some frameworks bring a Response of their own. */
export function isResponse(value: unknown): value is Response {
  const { status, headers } = (value ?? {}) as Partial<Response>;
  return typeof status === "number" && typeof headers?.append === "function";
}

/** Returns `response` with its cookies, or a substitute if the session could not be written. */
export async function answered(
  visit: Visit,
  request: SessionRequest,
  response: Response,
  early?: EarlyCookie,
): Promise<Response> {
  if (!canCarryCookies(request, response)) {
    await visit.leave();
    return response;
  }
  const verdict = await visit.finish(response.headers);
  if (!verdict.send) {
    await response.body?.cancel();
    const { status, headers, body } = verdict.answer;
    const init = { status, headers: new Headers(headers) };
    return new Response(body as ConstructorParameters<typeof Response>[0], init);
  }
  const given = early ? response.headers.getSetCookie() : [];
  const [kept, added] = early?.finish(given, verdict.setCookies) ?? [given, verdict.setCookies];
  const hasCopy = kept.length < given.length;
  if (added.length === 0 && !visit.isStale && !hasCopy) return response;
  const headers = new Headers(response.headers);
  if (hasCopy) {
    headers.delete("set-cookie");
    for (const cookie of kept) headers.append("set-cookie", cookie);
  }
  visit.addFields(headers, added);
  passToNextPage(request, headers, added);
  // A copy of a NextResponse keeps its `cookies`.
  const Copy = "cookies" in response ? (response.constructor as typeof Response) : Response;
  const { status, statusText } = response;
  return new Copy(response.body, { status, statusText, headers });
}

/** Deno's response to an upgrade cannot be copied, and Bun has already sent its own. */
function canCarryCookies(request: SessionRequest, { status }: Response): boolean {
  if (status !== 200) return status > 200;
  return process.versions["bun"] === undefined || request.headers.get("upgrade") === null;
}

/** Next's `redirect()` and `notFound()` throw errors with these digests. */
const NEXT_REDIRECT = /^NEXT_REDIRECT;\w+;(.*);(3\d\d);$/s;
const NEXT_STATUS = /^NEXT_HTTP_ERROR_FALLBACK;(4\d\d)$/;

/**
 * Converts a redirect or an HTTP error that Next or SvelteKit has thrown into its response.
 * Undefined for any other thrown value.
 */
export function responseFor(thrown: unknown): Response | undefined {
  const { digest, status, location } = (thrown ?? {}) as Record<string, unknown>;
  if (typeof digest === "string") {
    const [, url, code] = NEXT_REDIRECT.exec(digest) ?? [];
    if (url !== undefined) return redirection(Number(code), url);
    const [, refusal] = NEXT_STATUS.exec(digest) ?? [];
    return refusal === undefined ? undefined : new Response(null, { status: Number(refusal) });
  }
  const isRedirect = typeof status === "number" && status >= 300 && status <= 308;
  return isRedirect && typeof location === "string" ? redirection(status, location) : undefined;
}

/** `Response.redirect` takes no relative URL. */
function redirection(status: number, location: string): Response {
  return new Response(null, { status, headers: { location } });
}
