/**
 * What all requests of one app share, in any framework: the checked options, cookie signing, and
 * the answer to a failed write.
 */
import { type IncomingMessage, STATUS_CODES } from "node:http";
import { AttributeSelection, type MergeRules, UnsupportedValueError } from "@session-mesh/core";
import { logLine } from "../messages/log-lines.js";
import { errorText, meshError, RETRY_AFTER } from "../messages/mesh-error.js";
import type { Mesh } from "../node/mesh.js";
import { type MeshOrPromise, whenStarted } from "../node/require-mesh.js";
import { drawAcceptedId } from "../values/firewall-rules.js";
import { requireOptions } from "../values/required.js";
import { checkCookieLife } from "./long-cookies.js";
import { STORE_PREFIX } from "../sessions/session-ids.js";
import { mergeRulesOf, type Together } from "../sessions/together.js";
import {
  type CookieAttributes,
  cookieFromStored,
  DEFAULT_COOKIE,
  IS_VALID,
  SessionCookie,
  whyRejected,
} from "./session-cookie.js";
import { SignedIds, type VerifiedId } from "./cookie-headers.js";
import { ProcessCookieSlots } from "./version-cookies.js";

/** A response that replaces the handler's. */
export interface SubstituteAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array;
}

/** Why a session could not be written as asked. */
export interface SessionFailure {
  /**
   * `degraded`: too few peers acknowledged the write, and `onDegraded` is "fail". The write may
   * still take effect. `full`: the mesh is at its limit of sessions or bytes, and nothing was
   * written (P14). `unsupported-value`: the session holds a value that cannot be stored, and
   * nothing was written. `unexpected`: any other error, such as a closed mesh.
   */
  readonly code: "degraded" | "full" | "unsupported-value" | "unexpected";
  /** The HTTP status for the client, unless the headers were already sent. */
  readonly status: 500 | 503;
  /** Names the cause and the remedy. Meant for logs: it may name attributes of the session. */
  readonly error: Error;
  /** Whether the response's headers were already sent, so that no answer can be chosen. */
  readonly isTooLate: boolean;
}

/** Options that all HTTP adapters share; `Incoming` is what the framework calls a request. */
export interface SessionOptions<Incoming = IncomingMessage> {
  /**
   * Signs the cookie. In a list, the first secret signs and all verify, so put a new one in front.
   */
  readonly secret: string | readonly string[] | undefined;
  /** The cookie's name. @default "sm.sid" */
  readonly name?: string;
  /**
   * The length of a new id. An id of 32 characters does not contain its creation time. @default 48
   */
  readonly idLength?: 32 | 48;
  /** The cookie's attributes, see {@link CookieAttributes}; `maxAge` is the session's idle time too. */
  readonly cookie?: Partial<CookieAttributes>;
  /**
   * How many peers must hold a write before the response's headers are sent. @default the mesh's
   * `acks`
   */
  readonly acks?: number | "all";
  /**
   * What the client gets if too few peers acknowledge. "serve" sends the normal response. "fail"
   * sends a 503, although the write may still take effect. With "fail" and a number in `acks`, a
   * cluster of two servers refuses writes during each deploy. With `acks: "all"`, it does so only
   * while one of them has crashed or is cut off. @default "serve"
   */
  readonly onDegraded?: "serve" | "fail";
  /**
   * Sets the cookie on every response that has a session, which restarts `maxAge`. @default false
   */
  readonly rolling?: boolean;
  /** Also stores empty sessions, and sets their cookie. @default false */
  readonly saveUninitialized?: boolean;
  /**
   * Groups of attributes in which the changes of overlapping requests are never mixed, such as
   * `[["cart", "total"]]`. With "all", the whole session is one group. @default []
   */
  readonly together?: Together;
  /** The `prefix` of the `MeshStore` whose sessions this app takes over. @default "sess:" */
  readonly storePrefix?: string;
  /** Trusts `X-Forwarded-Proto`. Under Express, set `trust proxy` instead. @default false */
  readonly proxy?: boolean;
  /**
   * Called whenever a session cannot be written, and may return the response to send. By default
   * the client gets a plain response, and all failures except `degraded` go to `console.error`.
   */
  readonly onFailure?: (failure: SessionFailure, req: Incoming) => SubstituteAnswer | void;
}

/** Checked options, with their defaults. */
export interface SessionSettings extends Required<
  Omit<SessionOptions, "secret" | "cookie" | "acks" | "onFailure" | "together">
> {
  readonly secrets: readonly string[];
  readonly cookie: CookieAttributes;
  readonly acks: number | "all" | undefined;
  readonly rules: MergeRules | "fields";
}

// RFC 6265: a cookie's name is a token.
const TOKEN = /^[!#$%&'*+\-.^_`|~0-9A-Za-z]+$/;

/** Shorter secrets can be guessed. */
const SECRET_LENGTH_MIN = 16;

const OPTIONS: readonly (keyof SessionOptions)[] = [
  "secret",
  "name",
  "idLength",
  "cookie",
  "acks",
  "onDegraded",
  "rolling",
  "saveUninitialized",
  "together",
  "storePrefix",
  "proxy",
  "onFailure",
];

/** The valid values of each `cookie` option, for error messages. */
const ATTRIBUTES: Readonly<Record<keyof CookieAttributes, string>> = {
  maxAge: "a positive number of milliseconds or null",
  path: 'a text that begins with "/"',
  domain: "a host name",
  httpOnly: "true or false",
  secure: 'true, false or "auto"',
  sameSite: '"lax", "strict", "none", true or false',
  partitioned: "true or false",
  priority: '"low", "medium" or "high"',
};

/** Checks the options and fills in defaults. Throws a {@link MeshError} that names the remedy. */
function sessionSettings<Incoming>(options: SessionOptions<Incoming>): SessionSettings {
  requireOptions(options, OPTIONS, "meshSession");
  const { name = "sm.sid", idLength = 48, acks, onDegraded = "serve", onFailure } = options;
  const { rolling = false, saveUninitialized = false, proxy = false } = options;
  const { storePrefix = STORE_PREFIX } = options;
  check(typeof storePrefix === "string", "storePrefix", "must be a text");
  const secrets = typeof options.secret === "string" ? [options.secret] : (options.secret ?? []);
  const isSecret = (secret: unknown): boolean => typeof secret === "string" && secret !== "";
  check(
    Array.isArray(secrets) && secrets.length > 0 && secrets.every(isSecret),
    "secret",
    "must be a random text, the same on every node; if it comes from an environment variable, check " +
      "that it is set",
  );
  warnOfShort(secrets[0] as string);
  check(
    typeof name === "string" && TOKEN.test(name),
    "name",
    "must be a cookie name: letters, digits, - . _",
  );
  check(
    acks === undefined || acks === "all" || (Number.isInteger(acks) && acks >= 0),
    "acks",
    'must be "all" or a whole number of at least 0',
  );
  check(idLength === 32 || idLength === 48, "idLength", "must be 32 or 48");
  check(onDegraded === "serve" || onDegraded === "fail", "onDegraded", 'must be "serve" or "fail"');
  for (const flag of ["rolling", "saveUninitialized", "proxy"] as const) {
    const value = options[flag];
    check(value === undefined || typeof value === "boolean", flag, "must be true or false");
  }
  check(
    onFailure === undefined || typeof onFailure === "function",
    "onFailure",
    "must be a function",
  );
  requireOptions(options.cookie ?? {}, Object.keys(ATTRIBUTES), "`cookie`");
  const cookie = { ...DEFAULT_COOKIE, ...definedOnly(options.cookie ?? {}) };
  checkCookie(cookie);
  const flags = { onDegraded, rolling, saveUninitialized, proxy, storePrefix } as const;
  return { name, idLength, secrets, cookie, acks, rules: mergeRulesOf(options.together), ...flags };
}

/** Only a warning, because existing cookies may depend on the secret. */
function warnOfShort(secret: string): void {
  if (secret.length >= SECRET_LENGTH_MIN) return;
  process.emitWarning(
    logLine("SM_SHORT_SECRET", { length: secret.length, least: SECRET_LENGTH_MIN }),
    { type: "SessionMeshWarning", code: "SESSION_MESH_SHORT_SECRET" },
  );
}

function checkCookie(cookie: CookieAttributes): void {
  const { maxAge, path, secure, sameSite } = cookie;
  for (const [name, form] of Object.entries(ATTRIBUTES) as [keyof CookieAttributes, string][]) {
    const value = cookie[name];
    const isValid = value === undefined || name === "domain" || IS_VALID[name](value);
    check(isValid, `cookie.${name}`, `must be ${form}`);
  }
  check(maxAge === null || maxAge > 0, "cookie.maxAge", `must be ${ATTRIBUTES.maxAge}`);
  check(path.startsWith("/"), "cookie.path", `must be ${ATTRIBUTES.path}`);
  check(
    sameSite !== "none" || secure !== false,
    "cookie.sameSite",
    'cannot be "none" without `cookie.secure`: browsers would reject the cookie',
  );
  try {
    new SessionCookie(cookie).clearingHeader("any", true);
  } catch (error) {
    check(false, "cookie", `is not valid: ${String(error)}`);
  }
}

function definedOnly<T extends object>(options: T): Partial<T> {
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as Partial<T>;
}

function check(isValid: boolean, option: string, problem: string): void {
  if (!isValid) throw meshError("SM_INVALID_OPTION", { option, problem });
}

/** The error that `save()` throws and `onFailure` receives. Its message names the remedy. */
export class SessionWriteError extends Error {
  override readonly name = "SessionWriteError";
  readonly code: "degraded" | "full";
  /**
   * The error handlers of Express, Fastify and Koa use `status` and `headers` for their response.
   */
  readonly status = 503;
  readonly headers: Readonly<Record<string, string>>;

  private constructor(code: "degraded" | "full", message: string) {
    super(message);
    this.code = code;
    this.headers = code === "full" ? RETRY_AFTER : {};
  }

  /** The mesh is at a limit (P14). Nothing was written. */
  static full(limit: string): SessionWriteError {
    return new SessionWriteError("full", errorText("SM_SESSION_LIMIT", { limit }));
  }

  /** Too few peers acknowledged the write. It may still take effect. */
  static degraded(acks: number): SessionWriteError {
    return new SessionWriteError("degraded", errorText("SM_WRITE_DEGRADED", { acks }));
  }
}

/** What `thrown` means for the response. */
export function failureOf(thrown: unknown, isTooLate: boolean): SessionFailure {
  const error = thrown instanceof Error ? thrown : new Error(String(thrown));
  let code: SessionFailure["code"] = "unexpected";
  if (error instanceof SessionWriteError) code = error.code;
  else if (error instanceof UnsupportedValueError) code = "unsupported-value";
  return {
    code,
    status: error instanceof SessionWriteError ? error.status : 500,
    error,
    isTooLate,
  };
}

/** The default response. It has no details, since an error may name attributes of the session. */
function plainAnswer({ code, status }: SessionFailure): SubstituteAnswer {
  return {
    status,
    headers: {
      "Content-Type": "text/plain; charset=utf-8",
      "Cache-Control": "no-store",
      ...(code === "full" && RETRY_AFTER),
    },
    body: `${STATUS_CODES[status]}\n`,
  };
}

/** What an adapter knows of a request's connection. */
export interface Connection {
  /** Whether it is known to be secure: by its socket, its URL, or the framework's own trust in a proxy. */
  readonly isSecure: boolean;
  /** The request's `X-Forwarded-Proto`, believed with the option `proxy`. */
  readonly forwardedProto: string | readonly string[] | null | undefined;
}

/** The adapter of any framework. */
export type Adapter = Omit<SessionAdapter<never>, "answerTo">;

/** One for each call of `meshSession`. `Incoming` is the framework's request type. */
export class SessionAdapter<Incoming> {
  /** Requests wait for this while the mesh starts. */
  starting: Promise<void> | undefined;
  mesh!: Mesh;
  readonly settings: SessionSettings;
  readonly ids: SignedIds;
  /** The names of this process's version cookies. */
  readonly slots: ProcessCookieSlots;
  readonly #onFailure: SessionOptions<Incoming>["onFailure"];
  readonly #proxyRemedy: string;
  #hasWarned = false;
  #wasOutsidePath = false;

  /**
   * Throws a MeshError when an option is wrong. `proxyRemedy` says how to tell this framework that
   * a proxy terminates TLS.
   */
  constructor(mesh: MeshOrPromise, options: SessionOptions<Incoming>, proxyRemedy: string) {
    this.settings = sessionSettings(options);
    this.#onFailure = options.onFailure;
    this.#proxyRemedy = proxyRemedy;
    this.ids = new SignedIds(this.settings.secrets);
    this.slots = new ProcessCookieSlots(this.settings.name);
    this.starting = whenStarted(mesh, "meshSession", (started) => this.#attach(started));
  }

  #attach(mesh: Mesh): void {
    const { name, cookie, secrets, storePrefix: prefix, idLength } = this.settings;
    this.mesh = mesh;
    const client = { keeper: "adapter", prefix, signsIds: idLength === 48 } as const;
    mesh.inspector.clients.set(`adapter ${idLength} ${prefix}`, client);
    this.starting = undefined;
    const reason = whyRejected(name, cookie);
    if (reason !== undefined) mesh.warn(logLine("SM_COOKIE_REJECTED", { reason }));
    checkCookieLife(mesh, cookie.maxAge);
    mesh.sessions.undated.watch(`meshSession ${cookie.maxAge}`, {
      idleMs: mesh.limits.idleMs,
      selection: new AttributeSelection(["cookie"]),
      matches: (value) => cookieFromStored(value["cookie"], cookie).originalMaxAge === null,
    });
    mesh.noteCookieSecrets(secrets);
  }

  /** Whether browsers send the cookie to this URL or path (RFC 6265, 5.1.4). */
  covers(url: string): boolean {
    const { path } = this.settings.cookie;
    if (path === "/") return true;
    const asked = url.replace(/^https?:\/\/[^/]*|[?#].*/gi, "");
    return asked === path || asked.startsWith(path.endsWith("/") ? path : `${path}/`);
  }

  /** Whether the client's connection is secure, by the best knowledge of the app. */
  isSecure({ isSecure, forwardedProto }: Connection): boolean {
    if (isSecure || !this.settings.proxy) return isSecure;
    const [first = ""] = String(forwardedProto ?? "").split(",");
    return first.trim().toLowerCase() === "https";
  }

  /**
   * The id under which `MeshStore` may have stored a cookie's session. For an id that this cluster
   * made, it is returned only if this node has that session.
   */
  storePlaceOf(cookie: VerifiedId): VerifiedId | undefined {
    const { sessions } = this.mesh;
    if (sessions.knows(cookie.id)) return undefined;
    const id = this.settings.storePrefix + cookie.id;
    const isPossible = sessions.knows(id) || !sessions.isOwnId(cookie.id);
    return isPossible ? { ...cookie, id, inCookie: cookie.id } : undefined;
  }

  /** A new session's id. */
  createId(): string {
    // The first 32 characters are random; the rest says when the id was made.
    const draw = (): string => this.mesh.sessions.createId().slice(0, this.settings.idLength);
    return drawAcceptedId(draw, (id) => this.ids.sign(id));
  }

  /** Warns once that a handler outside the cookie's path got a session that is not saved. */
  outsidePath(): void {
    if (this.#wasOutsidePath) return;
    this.#wasOutsidePath = true;
    this.mesh.warn(logLine("SM_OUTSIDE_COOKIE_PATH", { path: this.settings.cookie.path }));
  }

  /** Warns once that the session cookie was not set, because browsers would have dropped it. */
  cookieWithheld(): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    process.emitWarning(logLine("SM_COOKIE_WITHHELD", { trust: this.#proxyRemedy }), {
      type: "SessionMeshWarning",
      code: "SESSION_MESH_SECURE_COOKIE",
    });
  }

  /** The answer to a client whose session could not be written: the app's own, or a plain one. */
  answerTo(
    failure: SessionFailure,
    incoming: Incoming,
    log: (error: Error) => void = (error) => console.error(error),
  ): SubstituteAnswer {
    try {
      if (this.#onFailure !== undefined) {
        return this.#onFailure(failure, incoming) ?? plainAnswer(failure);
      }
      if (failure.code !== "degraded") log(failure.error);
    } catch (thrown) {
      console.error(thrown);
    }
    return plainAnswer(failure);
  }
}
