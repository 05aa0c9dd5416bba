/** A browser that keeps cookies as browsers do, and asks any server that it is led to. */
import { type Received, send, type Sent } from "@session-mesh/rig";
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
    const { status, headers, text } = await ask(place, path, { jar: this.#jar, json: form });
    this.#noteAttributes(headers["set-cookie"] ?? []);
    const page = status === 200 ? (JSON.parse(text) as Page) : { id: "", items: [] };
    return { status, isStale: headers["session-mesh-stale"] === "1", page };
  }

  #noteAttributes(lines: readonly string[]): void {
    const own = lines.findLast((line) =>
      SESSION_COOKIES.some((name) => line.startsWith(`${name}=`)),
    );
    if (own) this.attributes = own.split("; ").slice(1);
  }
}

/** One request on a connection of its own. */
export function ask(place: Place, path: string, sent: Sent = {}): Promise<Received> {
  const origin = "port" in place ? `http://${place.host}:${place.port}` : "http://localhost";
  const connection = { ...place, agent: false };
  return send(origin + path, { ...sent, connection, timeoutMs: PATIENCE_MS });
}
