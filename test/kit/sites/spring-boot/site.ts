/** Two sidecars, copies of a Spring Boot application beside them, and their users. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  freePort,
  MINUTES,
  Program,
  QUICK_JVM,
  READINESS_PATH,
  scratchDirectory,
} from "@session-mesh/rig";
import { type Answer, Browser } from "session-mesh/testing";
import type { LinkedSidecars } from "../../sidecars/linked-sidecars.js";
import { type Sidecar, startPatientSidecars } from "../../sidecars/sidecars.js";

export const PASSWORD = "the-password-of-the-sidecars";

/** Why nothing here can run, if so. */
export const missing = ["mvn", "haproxy"]
  .find((program) => spawnSync(program, ["-v"]).error)
  ?.concat(" is missing");
if (missing) process.stderr.write(`Spring Boot is not tested: ${missing}\n`);

export type Properties = Readonly<Record<string, string | number | boolean>>;

export interface App {
  readonly url: string;
  readonly port: number;
  readonly program: Program;
}

export class Site {
  readonly sidecars: readonly Sidecar[];
  readonly #password: string | undefined;
  readonly #jvm: readonly string[];
  readonly #scratch = scratchDirectory();
  readonly #programs: Program[] = [];

  private constructor(sidecars: readonly Sidecar[], jvm: readonly string[], password?: string) {
    this.#password = password;
    this.sidecars = sidecars;
    this.#jvm = jvm;
  }

  static async open(jvm: readonly string[] = QUICK_JVM): Promise<Site> {
    const redis = { listen: "127.0.0.1:0", password: PASSWORD };
    return new Site(await startPatientSidecars(2, { redis }), jvm, PASSWORD);
  }

  /** With sidecars that the caller has started. `close` stops them. */
  static beside(sidecars: readonly Sidecar[], password: string, jvm = QUICK_JVM): Site {
    return new Site(sidecars, jvm, password);
  }

  /** With sidecars that `links` can cut off from each other. They have no password. */
  static async openLinked(links: LinkedSidecars): Promise<Site> {
    const patient = { ackDeadlineMs: 10_000, limits: { redialDelayMsMax: 200 } };
    return new Site([await links.start(patient), await links.start(patient)], QUICK_JVM);
  }

  redisPort(machine: number): number {
    return (this.sidecars[machine]!.address as { port: number }).port;
  }

  write(name: string, text: string): string {
    writeFileSync(join(this.#scratch.path, name), text);
    return join(this.#scratch.path, name);
  }

  /** What `session-mesh grant` would write on that machine, as Spring's properties. */
  granted(machine: number) {
    return {
      "session-mesh.port": this.redisPort(machine),
      "session-mesh.key-file": this.write(`key-${machine}`, "a key that both machines have\n"),
      "session-mesh.password-file": this.#password
        ? this.write(`password-${machine}`, this.#password)
        : "",
      "session-mesh.sealed": true,
    };
  }

  /** Resolves once the application has started. Names with -D before them go to the JVM. */
  async start(jar: string, machine: number, properties: Properties = {}): Promise<App> {
    const port = Number(properties["server.port"] ?? (await freePort()));
    const defaults = linesOf(this.granted(machine)).join("\n");
    const lines = linesOf({
      "server.address": "127.0.0.1",
      "server.port": port,
      "session-mesh.defaults-file": this.write(`defaults-${machine}`, defaults),
      // A busy machine must not look like an outage.
      "session-mesh.timeout-ms": 10_000,
      ...properties,
    });
    const flags = lines.filter((line) => line.startsWith("-D"));
    const words = lines.filter((line) => !flags.includes(line)).map((line) => `--${line}`);
    const jvm = [...this.#jvm, ...flags, `-Djava.io.tmpdir=${this.#scratch.path}`];
    const program = this.#run("java", [...jvm, "-jar", jar, ...words]);
    await program.untilPrinted(/Started Shop/, 5 * MINUTES);
    return { url: `http://127.0.0.1:${port}`, port, program };
  }

  startBoth(jar: string, properties = (_machine: number): Properties => ({})): Promise<[App, App]> {
    return Promise.all([this.start(jar, 0, properties(0)), this.start(jar, 1, properties(1))]);
  }

  /** HAProxy without stickiness, and without retries, which would hide a failed request. */
  async balance(apps: readonly App[], check = "check inter 1s fall 2 rise 1") {
    const port = await freePort();
    const config = `defaults
  mode http
  retries 0
  timeout connect 10s
  timeout check 10s
  timeout client 60s
  timeout server 60s
listen shop
  bind 127.0.0.1:${port}
  balance roundrobin
  option http-server-close
  option httpchk GET ${READINESS_PATH}
  http-response set-header Served-By %s
${apps.map((app) => `  server ${app.port} 127.0.0.1:${app.port} ${check}\n`).join("")}`;
    const url = `http://127.0.0.1:${port}`;
    await this.#run("haproxy", ["-db", "-f", this.write("haproxy.cfg", config)]).untilAnswers(url);
    return url;
  }

  /** Leaves the sidecars running. */
  async stopApps(): Promise<void> {
    await Promise.all(this.#programs.splice(0).map((each) => each.stop()));
  }

  async close(): Promise<void> {
    await this.stopApps();
    await Promise.all(this.sidecars.map((each) => each.stop()));
    this.#scratch.remove();
  }

  #run(command: string, words: readonly string[]): Program {
    const program = new Program(command, words);
    this.#programs.push(program);
    return program;
  }
}

const linesOf = (properties: Properties): string[] =>
  Object.entries(properties).map(([name, value]) => `${name}=${value}`);

/** A user of the shop. Each request goes to the next of `urls`. */
export class Shopper {
  readonly browser = new Browser();
  urls: readonly string[];
  #count = 0;
  #page = "";
  readonly #items: string[] = [];

  constructor(...urls: string[]) {
    this.urls = urls;
  }

  /** Posts `form` with the CSRF token of the last page. Throws at another status. */
  async ask(status: number, path: string, form?: Record<string, string>): Promise<Answer> {
    const url = this.urls[this.#count++ % this.urls.length] + path;
    const token = /name="_csrf"[^>]* value="([^"]+)"/.exec(this.#page)?.[1] ?? "";
    const post = form && { method: "POST", body: new URLSearchParams({ ...form, _csrf: token }) };
    const answer = await this.browser.get(url, { headers: { accept: "text/html,*/*" }, ...post });
    if (answer.status !== status) throw new Error(`${url}: ${answer.status} ${answer.text}`);
    if (answer.text.includes("_csrf")) this.#page = answer.text;
    return answer;
  }

  /** Throws unless the login leads back to the saved request. */
  async logIn(username = "ada"): Promise<void> {
    await this.ask(302, "/cart?from=mail");
    await this.ask(200, "/login");
    const { headers } = await this.ask(302, "/login", { username, password: "demo" });
    const { pathname, search } = new URL(headers.get("location") ?? "", this.urls[0]);
    if (!search.startsWith("?from=mail"))
      throw new Error(`The login leads to ${pathname}${search}`);
    this.#items.length = 0;
    await this.ask(200, pathname + search);
  }

  /** Throws unless the next page has the flash attribute, and the cart all that was bought. */
  async buy(): Promise<Answer> {
    const item = `item${this.#items.length}`;
    this.#items.push(item);
    await this.ask(302, "/cart", { item });
    const page = await this.ask(200, "/cart");
    const wanted = [`Added ${item}.`, `Cart: [${this.#items.join(", ")}]`];
    if (wanted.every((text) => page.text.includes(text))) return page;
    throw new Error(`After buying ${item}, the page is ${page.text}`);
  }

  /** Throws if the cookies from before still open the cart. */
  async logOut(): Promise<void> {
    const before = this.browser.copy();
    await this.ask(302, "/logout", {});
    for (const url of this.urls) {
      const { status } = await before.get(`${url}/cart`);
      if (status === 200) throw new Error(`${url} still knows the user`);
    }
  }
}
