/** Smoke-tests a page, because Tomcat reports an application as started even if no page works. */

const REDIRECTS_MAX = 5;

/** The timeout for the old release's page, which may have to be compiled first. */
export const OLD_PAGE_MS = 30_000;

/** The result of requesting a page. */
export interface PageAnswer {
  /** Undefined if there was no answer in time. */
  readonly status: number | undefined;
  /** Every connector redirected to the same URL under HTTPS, so the page was not tested. */
  readonly wantsHttps?: boolean;
  /** Where its redirects within the application end. */
  readonly target?: { readonly path: string; readonly status: number | undefined };
}

/** The page by which a release is judged. */
export interface Page {
  readonly path: string;
  /** It was named with `--path`. */
  readonly isNamed: boolean;
  /** The page's response before the deploy. Undefined if no release was serving. */
  readonly before: PageAnswer | undefined;
}

/** `unproven`: the page does not work, but that is not known to be the release's fault. */
export interface Verdict {
  readonly kind: "works" | "unproven" | "fails";
  readonly text: string;
  readonly status?: number | undefined;
}

/** `given` may or may not begin with the application's path. */
export function pathOfPage(appPath: string, given = ""): string {
  const root = appPath.replace(/\/?$/, "/");
  const path = given.trim().replace(/^\/?/, "/");
  return `${path}/`.startsWith(root) ? path : root + path.slice(1);
}

/** Whether a status shows a working application. 401 and 403 do: the page only needs a login. */
const isWorkingStatus = (status: number | undefined): boolean =>
  status !== undefined && (status < 400 || status === 401 || status === 403);

/** Whether the request got a server error or no response. */
export const isError = (status: number | undefined): boolean =>
  status === undefined || status >= 500;

/** Whether the answer shows a working page. */
export const works = (answer: PageAnswer | undefined): boolean =>
  answer !== undefined && !answer.wantsHttps && isWorkingStatus(answer.status);

const textOf = (path: string, status: number | undefined): string =>
  status === undefined ? `${path} does not answer` : `${path} answers ${status}`;

export function judgePage(
  { path, isNamed, before }: Page,
  now: PageAnswer,
  isForced = false,
): Verdict {
  const { status, target } = now;
  if (now.wantsHttps) {
    const kind = isNamed && !isForced ? "fails" : "unproven";
    return { kind, status, text: `${path} only redirects to https` };
  }
  if (target && !isWorkingStatus(target.status)) {
    const last = (before?.target ?? before)?.status;
    const isWorse =
      (works(before) && isWorkingStatus(last)) ||
      (isError(target.status) && last !== target.status);
    const text = `${path} redirects, and ${textOf(target.path, target.status)}`;
    return { kind: isWorse ? "fails" : "unproven", status: target.status, text };
  }
  const seen = { status, text: textOf(path, status) };
  if (isNamed) return { kind: status !== undefined && status < 400 ? "works" : "fails", ...seen };
  if (isWorkingStatus(status)) return { kind: "works", ...seen };
  const isNewError = isError(status) && (!before || before.status !== status);
  const hadPage = isWorkingStatus(before?.status);
  return { kind: hadPage || isNewError ? "fails" : "unproven", ...seen };
}

/** Where to send a request. With `site`, it imitates a TLS-terminating proxy for that host name. */
export interface Endpoint {
  readonly connector: string;
  readonly site?: string;
}

/** One GET. */
export type Get = (
  endpoint: Endpoint,
  path: string,
) => Promise<{ status: number | undefined; location?: string | undefined }>;

interface TargetApplication {
  readonly connectors: readonly string[];
  readonly host: string;
  /** The application's context path. */
  readonly path: string;
}

/**
 * Requests a page as a user behind the proxy would. Follows redirects only within the application.
 */
export async function fetchPage(
  app: TargetApplication,
  page: string,
  get: Get,
): Promise<PageAnswer> {
  const root = pathOfPage(app.path);
  const untried = [...app.connectors];
  let endpoint: Endpoint = { connector: untried[0] ?? "" };
  let first: PageAnswer | undefined;
  for (let path = page, redirects = 0; ;) {
    const { status, location = "" } = await get(endpoint, path);
    const answer = first ? { ...first, target: { path, status } } : { status };
    const from = new URL(`http://${endpoint.site ?? app.host}${path}`);
    const isRedirect = status !== undefined && status >= 300 && status < 400 && location !== "";
    if (!isRedirect || !URL.canParse(location, from.href)) return answer;
    const to = new URL(location, from);
    const isSamePage =
      to.pathname.replace(/;.*/, "") === from.pathname && to.search === from.search;
    if (to.protocol === "https:" && isSamePage) {
      const connector = untried.shift();
      if (connector === undefined) return first ?? { status, wantsHttps: true };
      endpoint = { connector, site: to.hostname };
      continue;
    }
    const isInside = to.hostname === from.hostname && to.pathname.startsWith(root);
    if (!isInside || (redirects += 1) > REDIRECTS_MAX) return answer;
    // Tomcat adds a slash without asking the application.
    if (to.pathname !== `${from.pathname}/`) first ??= { status };
    path = to.pathname + to.search;
  }
}
