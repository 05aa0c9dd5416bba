/** What an operator looks for. It travels in headers, because proxies log URLs. */
import type { IncomingMessage } from "node:http";
import { unescape } from "node:querystring";
import { errorMessage } from "../messages/errors.js";
import { ID_LENGTH_MIN, withoutRouting } from "../values/routed-cookies.js";

/** How many cookies of one header are tried. Up to 28 of them are version cookies. */
const COOKIES_MAX = 64;

/** A user, or else a cookie. */
export interface SessionQuery {
  readonly user: string | undefined;
  /** Limits `user` to one of Tomcat's applications. */
  readonly application?: string | undefined;
  readonly cookie: string;
  /** Whether the peers are asked too. */
  readonly isEverywhere: boolean;
}

/** Reads the query of a request. Throws if it has none. */
export function queryOf({ headers, url = "" }: IncomingMessage): SessionQuery {
  const user = unescape(String(headers["x-session-user"] ?? "")) || undefined;
  const application = unescape(String(headers["x-session-application"] ?? "")) || undefined;
  const cookie = unescape(String(headers["x-session-cookie"] ?? ""));
  if ((user === undefined) === (cookie === "")) {
    throw new TypeError(errorMessage("SM_HTTP_QUERY", {}));
  }
  return { user, application, cookie, isEverywhere: url.endsWith("?everywhere") };
}

/** The ids that a text may mean: an id, a cookie's value, `name=value`, or a whole header. */
export function idsIn(text: string): string[] {
  const ids = text.split(";", COOKIES_MAX).flatMap((pair) => {
    const value = pair.slice(pair.indexOf("=") + 1);
    return [pair, value].flatMap((each) => {
      const plain = unescape(each.trim().replace(/^"|"$/g, ""));
      const [bare, ...others] = withoutRouting(plain);
      // A signature follows the last dot, and Tomcat's route the first one.
      const unsigned = [plain, bare].map((it) => it.replace(/^s:/, "").replace(/\.[^.]*$/, ""));
      return [plain, ...unsigned, /^([\w-]+)\./.exec(bare)?.[1] ?? bare, ...others];
    });
  });
  // A short part, such as "dark", could match an unrelated key.
  return [...new Set([text, ...ids.filter((id) => id.length >= ID_LENGTH_MIN)])];
}
