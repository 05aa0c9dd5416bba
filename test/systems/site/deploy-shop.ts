/** The shop of examples/tomcat: its WARs, the load balancer before it, and its users. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Browser, compileJava, packJar, TOMCAT_HOME } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";
import { think } from "../../kit/sites/thinking.js";

const USER_COUNT = 8;
const THINKING_MS = 100;
const PATIENCE_MS = 40_000;
const SOURCES = ["examples/tomcat/src/main/java/shop", "test/systems/site/shop"];
const MISSING_LISTENER = "<listener><listener-class>shop.Missing</listener-class></listener>";

/** Writes shop-1.war, shop-2.war and so on, and shop-broken.war, which fails to start. */
export function buildWars(folder: string, count: number): void {
  const app = join(folder, "shop");
  // A file of the tests replaces the example's of the same name.
  const sources = SOURCES.map((path) => join(ROOT, path));
  compileJava(join(app, "WEB-INF/classes"), { sources, classPath: [`${TOMCAT_HOME}/lib/*`] });
  for (const version of [...Array.from({ length: count }, (_, index) => index + 1), "broken"]) {
    writeFileSync(
      join(app, "WEB-INF/web.xml"),
      `<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0"><context-param>
        <param-name>version</param-name><param-value>${version}</param-value>
      </context-param>${version === "broken" ? MISSING_LISTENER : ""}</web-app>`,
    );
    packJar(app, join(folder, `shop-${version}.war`));
  }
}

/** Writes the guide's addresses as those of the site's first two machines. */
export function withAddresses(text: string): string {
  return text.replaceAll("10.0.0.5", "10.0.0.1").replaceAll("10.0.0.6", "10.0.0.2");
}

/** One request of a user. */
export interface Visit {
  readonly startMs: number;
  readonly tookMs: number;
  /** Undefined if the user got the right page. */
  readonly fault: string | undefined;
}

/** Users who GET and POST in turn, and check that their cart has all that they added. */
export class Users {
  readonly visits: Visit[] = [];
  readonly #running = new Set<AbortController>();
  readonly #loops: Promise<void>[];
  readonly #patienceMs: number;
  #isOver = false;

  constructor(url: string, patienceMs = PATIENCE_MS) {
    this.#patienceMs = patienceMs;
    this.#loops = Array.from({ length: USER_COUNT }, () => this.#shop(url));
  }

  /** The users give up their running requests, which then do not count. */
  reload(): void {
    for (const request of this.#running) request.abort("reload");
  }

  async leave(): Promise<Visit[]> {
    this.#isOver = true;
    await Promise.all(this.#loops);
    return this.visits;
  }

  async #shop(url: string): Promise<void> {
    const browser = new Browser();
    // A POST that the user has given up may add its item at any later time, or never.
    let [least, most] = [0, 0];
    for (let isPost = true; !this.#isOver; isPost = !isPost) {
      const request = new AbortController();
      const timer = setTimeout(() => request.abort(), this.#patienceMs);
      this.#running.add(request);
      const post = isPost ? { method: "POST", body: new URLSearchParams({ add: "1" }) } : {};
      const startMs = performance.now();
      const { status, text } = await browser
        .get(`${url}/shop/cart`, { ...post, signal: request.signal })
        .catch((error: unknown) => ({ status: 0, text: String(error) }));
      clearTimeout(timer);
      this.#running.delete(request);
      if (isPost) most += 1;
      const count = Number(text);
      const isRight = status === 200 && count >= least + Number(isPost) && count <= most;
      const fault = isRight ? undefined : `${status} ${text.slice(0, 200)} in place of ${most}`;
      if (isRight) least = count;
      if (request.signal.reason !== "reload") {
        this.visits.push({ startMs, tookMs: performance.now() - startMs, fault });
      }
      await think(THINKING_MS);
    }
  }
}
