/**
 * A user's browser: a cookie jar, and requests through the balancer that are counted.
 */
import { type Received, send, SERVER_HEADER } from "@session-mesh/rig";
import { Browser as CookieJar } from "session-mesh/testing";
import type { Tally } from "../outcome/tally.js";
import type { Storefront } from "./storefront.js";

/** The result of a request. */
export interface Answer {
  /** `interrupted`: the process was killed under it, and nothing was acknowledged. */
  readonly outcome: "answered" | "failed" | "interrupted";
  readonly status: number;
  readonly body: unknown;
  /** Where a redirect leads. */
  readonly location: string | undefined;
  /** Which server answered last. */
  readonly server: string;
  /** To how many servers the balancer sent it. */
  readonly attempts: number;
  /** The server marked the response as stale (P5, P9). */
  readonly isMarkedStale: boolean;
}

/** The options of a request. */
interface Access {
  readonly form?: Readonly<Record<string, string>>;
  /** Replaces the jar's cookies. The response then does not change the jar. */
  readonly cookie?: string;
  /** Overrides the user's usual origin. */
  readonly origin?: string;
}

/** The header of a stale response. */
const STALE_HEADER = "session-mesh-stale";
const FAILED: Answer = {
  outcome: "failed",
  status: 0,
  body: undefined,
  location: undefined,
  server: "",
  attempts: 1,
  isMarkedStale: false,
};

/** One browser. Its tabs share the jar. */
export class Browser {
  readonly #origin: () => string;
  readonly #tally: Tally;
  readonly #storefront: Storefront;
  readonly #jar = new CookieJar({ clock: Date });

  constructor(
    origin: () => string,
    { tally, storefront }: { tally: Tally; storefront: Storefront },
  ) {
    this.#origin = origin;
    this.#tally = tally;
    this.#storefront = storefront;
  }

  /** The session cookie alone, without the version cookies. */
  get sessionCookie(): string {
    const name = this.#storefront.sessionCookie;
    const value = this.#jar.cookies.get(name);
    return value === undefined ? "" : `${name}=${value}`;
  }

  get(path: string, asking: Access = {}): Promise<Answer> {
    return this.#send("GET", path, asking);
  }

  post(
    path: string,
    form: Readonly<Record<string, string>> = {},
    asking: Access = {},
  ): Promise<Answer> {
    return this.#send("POST", path, { form, ...asking });
  }

  /** Counts an answer that is not what was expected as a failed request. */
  expect(answer: Answer, statuses: readonly number[], what: string): boolean {
    if (answer.outcome !== "answered") return false;
    if (statuses.includes(answer.status)) return true;
    this.#tally.fail(`${what}: answered ${answer.status}`);
    return false;
  }

  async #send(method: "GET" | "POST", path: string, asking: Access): Promise<Answer> {
    const { form, cookie, origin = this.#origin() } = asking;
    const startedAtMs = performance.now();
    this.#tally.requests += 1;
    try {
      const received = await send(new URL(path, origin).href, { form, cookie, jar: this.#jar });
      const answer = answerOf(received, {
        isInterrupted: this.#storefront.isInterrupted(received, startedAtMs),
        attempts: this.#storefront.attemptsOf(received),
      });
      this.#tally.requestMs.add(performance.now() - startedAtMs);
      this.#count(`${method} ${path}`, answer);
      return answer;
    } catch (error) {
      if (this.#storefront.isInterrupted(undefined, startedAtMs)) {
        this.#tally.interrupted += 1;
        return { ...FAILED, outcome: "interrupted" };
      }
      this.#tally.fail(`${method} ${path}: ${String(error)}`);
      return FAILED;
    }
  }

  #count(request: string, { outcome, status, body }: Answer): void {
    if (outcome === "interrupted") this.#tally.interrupted += 1;
    if (outcome !== "failed") return;
    this.#tally.fail(`${request}: answered ${status} ${JSON.stringify(body)}`);
  }
}

function answerOf(
  { status, headers, text }: Received,
  { isInterrupted, attempts }: { isInterrupted: boolean; attempts: number },
): Answer {
  const isJson = headers["content-type"]?.startsWith("application/json") === true;
  return {
    outcome: isInterrupted ? "interrupted" : status >= 500 ? "failed" : "answered",
    status,
    body: isJson ? JSON.parse(text) : text,
    location: headers.location,
    server: String(headers[SERVER_HEADER] ?? ""),
    attempts,
    isMarkedStale: headers[STALE_HEADER] === "1",
  };
}
