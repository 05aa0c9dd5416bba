/** The only code of `verify` that sends requests: GET, to one origin, at a bounded rate. */
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "@session-mesh/core";
import type { BrowserCookies } from "./browser-cookies.js";

/** Between any two requests, of all users together. */
const PAUSE_MS: Millis = 100;

/** Longer than Tomcat holds a request while a WAR starts. */
const ANSWER_MS: Millis = 60_000;

const REDIRECTS_MAX = 5;

/** The rest of a larger page is not read. */
const BODY_BYTES_MAX = 8 * 2 ** 20;

const UNKNOWN_AUTHORITY = /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/;

const HEADERS = {
  accept: "text/html,*/*;q=0.8",
  "accept-encoding": "identity",
  "accept-language": "en",
  "cache-control": "no-cache",
  "user-agent": "session-mesh-verify",
};

interface SiteAnswer {
  /** 0 if no whole response came. */
  readonly status: number;
  readonly body?: Buffer;
  readonly headers?: IncomingMessage["headers"];
  /** Why the user has no page. It quotes nothing that could contain a cookie. */
  readonly failure?: string;
}

/** Where a visit has ended, after its redirects. */
export interface Page extends SiteAnswer {
  readonly url: URL;
  readonly hasNewSession: boolean;
}

export class Site {
  readonly url: URL;
  requests = 0;
  longestWaitMs: Millis = 0;
  readonly #abandon: AbortSignal;
  #paused: Promise<void> = Promise.resolve();

  constructor(url: URL, abandon: AbortSignal) {
    this.url = url;
    this.#abandon = abandon;
  }

  /** Undefined if the visit was abandoned. */
  async visit(jar: BrowserCookies): Promise<Page | undefined> {
    let { url } = this;
    let hasNewSession = false;
    for (let redirects = 0; ; redirects++) {
      await (this.#paused = this.#paused.then(() => delay(PAUSE_MS)));
      const startMs = performance.now();
      const answer = await get(url, jar.headerFor(url), this.#abandon);
      this.longestWaitMs = Math.max(this.longestWaitMs, Math.round(performance.now() - startMs));
      if (this.#abandon.aborted) return undefined;
      this.requests += 1;
      const { status, headers: { location, "set-cookie": setCookies = [] } = {} } = answer;
      if (jar.keep(url, setCookies)) hasNewSession = true;
      const page = { ...answer, url, hasNewSession };
      if (status < 300) return page;
      if (status >= 400 || !location || !URL.canParse(location, url.href))
        return { ...page, failure: `status ${status}` };
      url = new URL(location, url);
      if (url.origin !== this.url.origin)
        return { ...page, failure: `status ${status} to another origin, ${url.origin}` };
      if (redirects === REDIRECTS_MAX)
        return { ...page, failure: `status ${status}, too many redirects` };
    }
  }
}

/** Each request has its own connection. Browsers repeat one that a kept connection drops. */
async function get(url: URL, cookie: string, abandon: AbortSignal): Promise<SiteAnswer> {
  const timeout = AbortSignal.timeout(ANSWER_MS);
  const options = {
    agent: false,
    headers: cookie ? { ...HEADERS, cookie } : HEADERS,
    signal: AbortSignal.any([abandon, timeout]),
  };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      (url.protocol === "https:" ? https : http).get(url, options, resolve).on("error", reject);
    });
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > BODY_BYTES_MAX) break;
    }
    const { statusCode: status = 0, headers } = response;
    return { status, headers, body: Buffer.concat(chunks) };
  } catch (error) {
    const { code = "broken connection" } = error as NodeJS.ErrnoException;
    const reason = timeout.aborted ? `within ${ANSWER_MS / 1_000} s` : `(${code})`;
    const remedy = UNKNOWN_AUTHORITY.test(code)
      ? "; to trust its certificate, set NODE_EXTRA_CA_CERTS"
      : "";
    return { status: 0, failure: `no complete answer ${reason}${remedy}` };
  }
}
