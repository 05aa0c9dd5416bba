/** The kit's browser, with the paths and the session cookie of the Tomcat test app. */
import { Browser as AnyBrowser } from "session-mesh/testing";
import type { Tomcat } from "./tomcats.js";

/** What came back. */
export interface Page {
  readonly status: number;
  readonly text: string;
  readonly headers: Headers;
}

export class Browser {
  readonly cookies: Map<string, string>;
  readonly #browser: AnyBrowser;

  constructor(browser = new AnyBrowser()) {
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
    return this.#browser.fetch(url, form && { method: "POST", body: new URLSearchParams(form) });
  }

  /** The same user in another tab that has not seen anything since. */
  copy(): Browser {
    return new Browser(this.#browser.copy());
  }

  /** The id of the session. */
  get id(): string | undefined {
    return this.cookies.get("JSESSIONID");
  }
}
