/**
 * Access control for the admin endpoints, based on one request's head and its socket.
 *
 *   Host     this machine by name, an IP address, or in `hosts`: a page whose name was made to point
 *            here (DNS rebinding) carries its own name
 *   Origin   none, the same as Host, in `origins`, or another member's admin
 *   token    where one is set; else only from loopback, and not through a proxy
 *
 * The visualizer's own files need no token, because a browser that opens a page cannot send one,
 * and the files hold no data. The requests that the page then makes do need the token.
 */
import { createHash, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import { errorMessage } from "../messages/errors.js";
import { isLoopbackHost } from "../values/addresses.js";

/** What is allowed beside loopback. */
export interface AccessRules {
  /** The accepted tokens. Without any, only requests from loopback are allowed. */
  readonly tokens: readonly string[];
  /** Host names, without a port. */
  readonly hosts: readonly string[];
  /** As browsers write them: `https://ops.example.com`. */
  readonly origins: readonly string[];
}

/** Why a request is refused, as an HTTP answer. */
interface AccessRefusal {
  readonly status: 400 | 401 | 403;
  readonly error: string;
}

/** Headers that proxies add. */
const PROXY_HEADERS = ["forwarded", "x-forwarded-for", "x-real-ip", "via"] as const;

const HOST = /^(\[[0-9a-f:.]+\]|[^\s:/@[\]]+)(?::\d{1,5})?$/i;

const MAPPED_IPV4 = /^::ffff:(?=\d+\.)/i;

/** Judges requests by one set of rules. */
export class Access {
  readonly #isMember: (origin: string) => boolean;
  readonly #tokenHashes: readonly Buffer[];
  readonly #hosts: ReadonlySet<string>;
  readonly #origins: ReadonlySet<string>;

  /**
   * `isMember` tells whether an origin is another member's admin, whose page reads from all nodes.
   */
  constructor({ tokens, hosts, origins }: AccessRules, isMember: (origin: string) => boolean) {
    this.#isMember = isMember;
    this.#tokenHashes = tokens.map(hashOf);
    this.#hosts = new Set(hosts.map((host) => host.toLowerCase()));
    this.#origins = new Set(origins.map((origin) => origin.toLowerCase()));
  }

  /** Why `request` is refused; undefined when it is not. */
  judge(request: IncomingMessage): AccessRefusal | undefined {
    return this.#judgeSite(request) ?? this.#judgeReader(request);
  }

  /** The same check for public files and preflight requests, which need no token. */
  judgeOpen(request: IncomingMessage): AccessRefusal | undefined {
    const isGuarded = this.#tokenHashes.length > 0;
    return this.#judgeSite(request) ?? (isGuarded ? undefined : this.#judgeLocal(request));
  }

  /** Whether a request comes from this machine, as far as can be told. */
  isLocal({ headers, socket }: IncomingMessage): boolean {
    const address = socket.remoteAddress?.replace(MAPPED_IPV4, "") ?? "";
    return PROXY_HEADERS.every((name) => headers[name] === undefined) && isLoopbackHost(address);
  }

  /** The origin of another site that may read the answer. */
  foreignOrigin({ headers }: IncomingMessage): string | undefined {
    const { origin } = headers;
    if (origin === undefined || isSame(origin, headers.host)) return undefined;
    const isKnown = this.#origins.has(origin.toLowerCase()) || this.#isMember(origin);
    return isKnown ? origin : undefined;
  }

  #judgeSite(request: IncomingMessage): AccessRefusal | undefined {
    return this.#judgeHost(request) ?? this.#judgeOrigin(request);
  }

  #judgeHost({ headers }: IncomingMessage): AccessRefusal | undefined {
    const bracketed = HOST.exec(headers.host ?? "")?.[1];
    if (bracketed === undefined)
      return { status: 400, error: errorMessage("SM_HTTP_HOST_MALFORMED", {}) };
    const host = bracketed.replace(/^\[|\]$/g, "").toLowerCase();
    if (isLoopbackHost(host) || isIP(host) !== 0 || this.#hosts.has(host)) return undefined;
    return refuse(errorMessage("SM_HTTP_HOST", {}));
  }

  #judgeOrigin(request: IncomingMessage): AccessRefusal | undefined {
    const { origin, host } = request.headers;
    if (origin === undefined || isSame(origin, host)) return undefined;
    if (this.foreignOrigin(request) !== undefined) return undefined;
    return refuse(errorMessage("SM_HTTP_ORIGIN", {}));
  }

  #judgeReader(request: IncomingMessage): AccessRefusal | undefined {
    if (this.#tokenHashes.length === 0) return this.#judgeLocal(request);
    const given = /^Bearer +(\S+)$/i.exec(request.headers.authorization ?? "")?.[1];
    if (given !== undefined && this.#isToken(given)) return undefined;
    return { status: 401, error: errorMessage("SM_HTTP_TOKEN", {}) };
  }

  #judgeLocal(request: IncomingMessage): AccessRefusal | undefined {
    if (this.isLocal(request)) return undefined;
    return refuse(errorMessage("SM_HTTP_LOCAL_ONLY", {}));
  }

  #isToken(given: string): boolean {
    const hash = hashOf(given);
    // Every token is compared, so that the timing does not reveal which one matched.
    return this.#tokenHashes.map((known) => timingSafeEqual(known, hash)).includes(true);
  }
}

function isSame(origin: string, host = ""): boolean {
  return URL.canParse(origin) && new URL(origin).host === host.toLowerCase();
}

function refuse(error: string): AccessRefusal {
  return { status: 403, error };
}

function hashOf(token: string): Buffer {
  return createHash("sha256").update(token).digest();
}
