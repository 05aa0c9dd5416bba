/** A browser that keeps cookies as browsers do, and asks any server that it is led to. */
import { type IncomingHttpHeaders, request } from "node:http";
import { Browser as CookieJar } from "session-mesh/testing";

/** What a server answered. */
export interface Reply {
  readonly status: number;
  readonly isStale: boolean;
  readonly page: Page;
}

/** What the shop shows: the session's id, and the user and the cart's items that are in it. */
export interface Page {
  readonly id: string;
  readonly items: readonly string[];
  /** How many other nodes confirmed what was written; undefined for a read. */
  readonly acks?: number;
  readonly degraded?: boolean;
}

/** Where a server listens: on a loopback port, or on a socket in a directory. */
export type Place =
  | { readonly host: string; readonly port: number }
  | { readonly socketPath: string };

const SESSION_COOKIES = ["sm.sid", "connect.sid"];

/** No promise allows an answer to take longer than this. */
const PATIENCE_MS = 10_000;

export class Browser {
  /** Those of the session's cookie when it was last set, as `["HttpOnly", "SameSite=Lax"]`. */
  attributes: readonly string[] = [];
  readonly #jar: CookieJar;

  constructor(jar = new CookieJar({ clock: Date })) {
    this.#jar = jar;
  }

  /** Another browser with the cookies of this one as they are now. */
  copy(): Browser {
    return new Browser(this.#jar.copy());
  }

  /** Whether it would come with the session of this id. */
  isIn(id: string): boolean {
    const value = SESSION_COOKIES.map((name) => this.#jar.cookies.get(name)).find(Boolean);
    return value !== undefined && decodeURIComponent(value).includes(id);
  }

  /** Rejects if no whole answer came: the server may have done what it was asked, or not. */
  async ask(place: Place, path: string, form?: object): Promise<Reply> {
    const { status, headers, body } = await ask(place, path, {
      cookie: this.#jar.cookieHeader,
      form,
    });
    this.#keep(headers["set-cookie"] ?? []);
    const page = status === 200 ? (JSON.parse(body) as Page) : { id: "", items: [] };
    return { status, isStale: headers["session-mesh-stale"] === "1", page };
  }

  #keep(lines: readonly string[]): void {
    this.#jar.keep(lines);
    const own = lines.findLast((line) =>
      SESSION_COOKIES.some((name) => line.startsWith(`${name}=`)),
    );
    if (own) this.attributes = own.split("; ").slice(1);
  }
}

interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** One request on a connection of its own. */
export function ask(
  place: Place,
  path: string,
  { cookie, form }: { cookie?: string; form?: object | undefined } = {},
): Promise<Answer> {
  const body = form && JSON.stringify(form);
  const headers = {
    ...(cookie && { cookie }),
    ...(body && { "content-type": "application/json", "content-length": Buffer.byteLength(body) }),
  };
  const method = form ? "POST" : "GET";
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(PATIENCE_MS);
    const options = { ...place, path, method, headers, agent: false, signal };
    const asked = request(options, (response) => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("error", reject);
      response.on("end", () => {
        const { statusCode: status = 0, headers } = response;
        resolve({ status, headers, body: Buffer.concat(chunks).toString() });
      });
    });
    asked.on("error", reject);
    asked.end(body);
  });
}
