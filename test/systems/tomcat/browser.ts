/** The kit's browser, with the paths and the session cookie of the Tomcat test app. */
import { Browser as AnyBrowser } from "session-mesh/testing";
import type { Tomcat } from "../../kit/sites/tomcats.js";

/** What came back. */
export interface Page {
  readonly status: number;
  readonly text: string;
  readonly headers: Headers;
}

export class Browser {
  readonly cookies: Map<string, string>;
  readonly #browser: AnyBrowser;
  readonly #headers: Record<string, string>;

  /** Sends `headers` with each request. */
  constructor(browser = new AnyBrowser(), headers: Record<string, string> = {}) {
    this.#headers = headers;
    this.#browser = browser;
    this.cookies = browser.cookies;
  }

  /** Asks for `/do/<path>`, or for a path that begins with a slash. */
  async get(tomcat: Tomcat, path: string, form?: Readonly<Record<string, string>>): Promise<Page> {
    const response = await this.open(tomcat, path, form);
    return { status: response.status, text: await response.text(), headers: response.headers };
  }

  /** The same, answered as soon as the headers are there. */
  async open(
    tomcat: Tomcat,
    path: string,
    form?: Readonly<Record<string, string>>,
  ): Promise<Response> {
    const url = tomcat.url + (path.startsWith("/") ? path : `/do/${path}`);
    const post = form && { method: "POST", body: new URLSearchParams(form) };
    return this.#browser.fetch(url, { headers: this.#headers, ...post });
  }

  /** The same user in another tab that has not seen anything since. */
  copy(): Browser {
    return new Browser(this.#browser.copy(), this.#headers);
  }

  /** The same browser, for requests whose connection no later one may use. */
  withoutKeepAlive(): Browser {
    return new Browser(this.#browser, { ...this.#headers, Connection: "close" });
  }

  /** Another program with the user's cookies. Its requests take no turns with the user's. */
  otherClient(): Browser {
    return new Browser(this.#browser.copy(), { ...this.#headers, "User-Agent": "another client" });
  }

  /** The id of the session. */
  get id(): string | undefined {
    return this.cookies.get("JSESSIONID");
  }
}
