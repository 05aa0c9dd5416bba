/** What an operator looks for. It travels in headers, because proxies log URLs. */
import type { IncomingMessage } from "node:http";
import { unescape } from "node:querystring";
import { isSessionId, type SessionId } from "@session-mesh/core";
import { errorMessage } from "../messages/errors.js";
import { ID_LENGTH_MIN, withoutRouting } from "../values/routed-cookies.js";
import { COOKIES_MAX } from "./sessions/lookup.js";

/** One of our ids, or of Tomcat's, between any other characters. */
const EMBEDDED_ID = /(?<![\w-])(?:[\w-]{48}|[\dA-F]{32})(?![\w-])/g;

/** From version 11.2, the cookie of @fastify/session holds `[id, generation]` as JSON in base64url. */
const FASTIFY_VALUE = /@fastify\/session:v1\.([\w-]+)/g;

/** A user, a cookie, or the name of a stored session. */
export interface SessionQuery {
  readonly user: string | undefined;
  /** Limits `user` to one of Tomcat's applications. */
  readonly application?: string | undefined;
  readonly cookie: string;
  readonly name?: SessionId | undefined;
  /** Whether the peers are asked too. */
  readonly isEverywhere: boolean;
}

/** Reads the query of a request. Throws if it has none. */
export function queryOf(request: IncomingMessage): SessionQuery {
  const { headers, url = "" } = request;
  const parameters = new URLSearchParams(url.split("?")[1]);
  const isEverywhere = parameters.has("everywhere");
  // A name is a keyed hash, which may be logged.
  const name = parameters.get("session");
  if (isSessionId(name)) return { user: undefined, cookie: "", name, isEverywhere };
  const user = unescape(String(headers["x-session-user"] ?? "")) || undefined;
  const cookie = unescape(String(headers["x-session-cookie"] ?? ""));
  if ((user === undefined) === (cookie === "")) {
    throw new TypeError(errorMessage("SM_HTTP_QUERY", {}));
  }
  return { user, application: applicationOf(request), cookie, isEverywhere };
}

/** The application of Tomcat to which a request is limited. */
export function applicationOf({ headers }: IncomingMessage): string | undefined {
  return unescape(String(headers["x-session-application"] ?? "")) || undefined;
}

/**
 * The ids that a text may mean: an id, a cookie's value, `name=value`, or a whole header. It may be
 * quoted or URL-encoded, or be part of a URL or of a row from a browser's tools.
 */
export function idsIn(text: string): string[] {
  const words = unescape(text)
    .split(/[\s;,"'`]+/)
    .filter((word) => word.length >= ID_LENGTH_MIN);
  const pairs = new Set([...text.split(";", COOKIES_MAX), ...words.slice(0, COOKIES_MAX)]);
  const ids = [...pairs].flatMap((pair) => {
    const value = pair.slice(pair.indexOf("=") + 1);
    return [pair, value].flatMap((each) => {
      const plain = unescape(each.trim().replace(/^"|"$/g, ""));
      const [bare, ...others] = withoutRouting(plain);
      // A signature follows the last dot, and Tomcat's route the first one.
      const unsigned = [plain, bare].map((it) => it.replace(/^s:/, "").replace(/\.[^.]*$/, ""));
      return [plain, ...unsigned, /^([\w-]+)\./.exec(bare)?.[1] ?? bare, ...others];
    });
  });
  ids.push(...(unescape(text).match(EMBEDDED_ID)?.slice(0, COOKIES_MAX) ?? []));
  // A short part, such as "dark", could match an unrelated key.
  const long = ids.filter((id) => id.length >= ID_LENGTH_MIN);
  return [...new Set([text, ...fastifyIdsIn(unescape(unescape(text))), ...long])];
}

function fastifyIdsIn(text: string): string[] {
  return [...text.matchAll(FASTIFY_VALUE)].slice(0, COOKIES_MAX).flatMap(([, encoded = ""]) => {
    try {
      const [id, generation] = JSON.parse(String(Buffer.from(encoded, "base64url"))) as unknown[];
      return [id, generation].filter((part) => typeof part === "string");
    } catch {
      // An incomplete copy is an id that no node has.
      return [];
    }
  });
}
