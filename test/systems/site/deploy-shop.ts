/** The shop of examples/tomcat: its WARs, the load balancer before it, and its users. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Browser, freePort, Program } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";
import { think } from "../../kit/sites/thinking.js";
import { guideBlock, type Site } from "../../kit/sites/machines.js";

const USER_COUNT = 8;
const THINKING_MS = 100;
const PATIENCE_MS = 40_000;
const SOURCES = ["examples/tomcat/src/main/java/shop", "test/systems/site/shop"];
const MISSING_LISTENER = "<listener><listener-class>shop.Missing</listener-class></listener>";

/** Writes shop-1.war, shop-2.war and so on, and shop-broken.war, which fails to start. */
export function buildWars(folder: string, count: number): void {
  const app = join(folder, "shop");
  mkdirSync(join(app, "WEB-INF/classes"), { recursive: true });
  // A file of the tests replaces the example's of the same name.
  const sources = new Map(
    SOURCES.flatMap((path) =>
      readdirSync(join(ROOT, path)).map((name) => [name, join(ROOT, path, name)] as const),
    ),
  ).values();
  const classes = ["-cp", "/usr/share/tomcat10/lib/*", "-d", join(app, "WEB-INF/classes")];
  execFileSync("javac", ["-J-XX:TieredStopAtLevel=1", ...classes, ...sources]);
  for (const version of [...Array.from({ length: count }, (_, index) => index + 1), "broken"]) {
    writeFileSync(
      join(app, "WEB-INF/web.xml"),
      `<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0"><context-param>
        <param-name>version</param-name><param-value>${version}</param-value>
      </context-param>${version === "broken" ? MISSING_LISTENER : ""}</web-app>`,
    );
    execFileSync("jar", [
      "--create",
      "--file",
      join(folder, `shop-${version}.war`),
      "-C",
      app,
      ".",
    ]);
  }
}

/** Writes the guide's addresses as those of the site's first two machines. */
export function withAddresses(text: string): string {
  return text.replaceAll("10.0.0.5", "10.0.0.1").replaceAll("10.0.0.6", "10.0.0.2");
}

/** HAProxy with a backend of the guides, which repeats no request. It listens on loopback. */
export async function startBalancer(
  site: Site,
  folder: string,
  backend = withAddresses(guideBlock("haproxy")),
) {
  const port = await freePort();
  const file = join(folder, "haproxy.cfg");
  writeFileSync(
    file,
    `defaults
  mode http
  timeout client 300s
frontend site
  bind 127.0.0.1:${port}
  default_backend shop
${backend.replaceAll(/^ *server .*/gm, `$& namespace ${site.network.hub.namespace}`)}`,
  );
  const program = new Program("setpriv", [
    "--pdeathsig",
    "KILL",
    "/usr/sbin/haproxy",
    "-db",
    "-f",
    file,
  ]);
  const url = `http://127.0.0.1:${port}`;
  await program.untilAnswers(`${url}/shop/cart`, 200);
  return { url, program };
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
