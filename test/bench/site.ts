/** Two app servers that share sessions, and users who check every page against their own writes. */
import { readdirSync, readFileSync } from "node:fs";
import type { Journals } from "./journals.js";
import { Line } from "./lines.js";
import { cpuMicrosOf, flatOut } from "./workload.js";

/** Whether a response has arrived whole. */
const PAGE = {
  test(text: string): boolean {
    const bodyAt = text.indexOf("\r\n\r\n") + 4;
    const length = /^content-length: (\d+)/im.exec(text.slice(0, bodyAt))?.[1];
    return length ? text.length >= bodyAt + Number(length) : text.endsWith("\r\n0\r\n\r\n");
  },
};

/** How often the user has written, in a page or in JSON. */
const WRITES = /(?:<p>|"changes":)(\d+)/;

const COOKIE = /^set-cookie: ([^=]+)=([^;\r]*)(?:.*max-age=(\d+))?/gim;

/** Only Tomcat's site has `write-in-place` and `view`, and only Express' has lists. */
export type Action =
  | "login"
  | "read"
  | "write"
  | "write-in-place"
  | "view"
  | `list/${string}/${number}`;

/** The server of a sticky user. */
export const homeOf = (user: number): number => (user >> 1) % 2;

/** Makes the requests of one action, and returns the last page. With a form, `ask` posts. */
export type Browsing = (
  ask: (path: string, form?: string) => Promise<string>,
  action: Action,
  notes: { token?: string },
) => Promise<string>;

export interface SiteOptions {
  /** By default, an action is one GET of its name. */
  readonly browse?: Browsing;
  /** To each server. */
  readonly connectionsMax?: number;
  /** A busy machine may miss a deadline. With more failures than this, the site is broken. */
  readonly failedMax?: number;
  /** The URLs of the sidecars' admin ports. */
  readonly admins?: readonly string[];
  readonly journals?: Journals;
  /** A store whose processes come and go, so that `pids` cannot list them. */
  readonly database?: { cpuMicros(): number };
}

interface User {
  readonly cookies: Map<string, { readonly value: string; readonly untilMs: number }>;
  writes: number;
  token?: string;
  /** A user waits for one page before asking for the next. */
  lastPage: Promise<unknown>;
}

/** The connections to one server. The one that was used last is used first, as by a proxy. */
class Connections {
  readonly #idle: Line[] = [];
  readonly #waiting: ((line: Line) => void)[] = [];
  #count = 0;

  constructor(
    readonly port: number,
    readonly max: number,
  ) {}

  async get(text: string): Promise<string> {
    let line = this.#idle.pop() ?? (await this.#another());
    const page = await line.send({ text, reply: PAGE });
    if (page.includes("Connection: close")) line = await Line.open(this.port);
    const next = this.#waiting.shift();
    if (next) next(line);
    else this.#idle.push(line);
    return page;
  }

  #another(): Promise<Line> {
    if (this.#count === this.max) return new Promise((take) => this.#waiting.push(take));
    this.#count += 1;
    return Line.open(this.port);
  }
}

export class Site {
  /** Pages that lacked one of their user's writes. */
  wrongCount = 0;
  /** Error pages. Their requests are sent again. */
  failedCount = 0;
  readonly #servers: readonly Connections[];
  readonly #users: User[] = [];

  /** `pids` are those of the app servers and of their stores. */
  constructor(
    readonly name: string,
    ports: readonly number[],
    readonly pids: readonly number[],
    readonly options: SiteOptions = {},
  ) {
    this.#servers = ports.map((port) => new Connections(port, options.connectionsMax ?? 32));
  }

  /** Logs users in until there are `count` of them. */
  async logIn(count: number): Promise<void> {
    const first = this.#users.length;
    await flatOut(8, count - first, (at) => this.visit(first + at, homeOf(first + at), "login"));
  }

  /** Resolves with the page's latency in milliseconds. */
  visit(number: number, server: number, action: Action): Promise<number> {
    const user = (this.#users[number] ??= {
      cookies: new Map(),
      writes: 0,
      lastPage: Promise.resolve(),
    });
    const page = user.lastPage.then(() => this.#act(user, server, action));
    user.lastPage = page;
    return page;
  }

  /** The processor time so far, without the JVMs' compilers, which a long run would not see. */
  cpuMicros(): number {
    const database = this.options.database?.cpuMicros() ?? 0;
    return database + cpuMicrosOf(this.pids) - cpuMicrosOf(this.pids.flatMap(compilersOf));
  }

  /** The writes so far that too few nodes confirmed in time. */
  async degraded(): Promise<number> {
    let count = 0;
    for (const admin of this.options.admins ?? []) {
      const metrics = await (await fetch(new URL("/metrics", admin))).text();
      count += Number(/^\w+acks_settled_total.*degraded.* (\d+)$/m.exec(metrics)?.[1] ?? 0);
    }
    return count;
  }

  async #act(user: User, server: number, action: Action): Promise<number> {
    const ask = (path: string, form?: string) => this.#ask(user, server, path, form);
    const startMs = performance.now();
    const page = await (this.options.browse?.(ask, action, user) ?? ask(`/${action}`));
    const shown = Number(WRITES.exec(page)?.[1] ?? -Infinity);
    const isWrite = !/^(login|read|list\/read\/\d+)$/.test(action);
    if (shown < user.writes + Number(isWrite)) this.wrongCount += 1;
    user.writes = Math.max(0, shown);
    return performance.now() - startMs;
  }

  async #ask(user: User, server: number, path: string, form?: string): Promise<string> {
    const cookies = [...user.cookies]
      .filter(([, { untilMs }]) => untilMs > performance.now())
      .map(([name, { value }]) => `${name}=${value}`);
    const head = `${path} HTTP/1.1\r\nHost: localhost\r\nCookie: ${cookies.join("; ")}\r\n`;
    const type = "Content-Type: application/x-www-form-urlencoded";
    const page = await this.#servers[server]!.get(
      form === undefined
        ? `GET ${head}\r\n`
        : `POST ${head}${type}\r\nContent-Length: ${form.length}\r\n\r\n${form}`,
    );
    if (!/^HTTP\/1.1 (200|302)/.test(page)) {
      if (++this.failedCount > (this.options.failedMax ?? 200))
        throw new Error(`${this.name} answers:\n${page}`);
      return this.#ask(user, server, path, form);
    }
    for (const [, name = "", value = "", seconds = Infinity] of page.matchAll(COOKIE)) {
      user.cookies.set(name, { value, untilMs: performance.now() + 1_000 * Number(seconds) });
    }
    return page;
  }
}

/** A page that lacked a write fails the run. */
export function reportFaults(...sites: readonly Site[]): void {
  for (const { name, wrongCount, failedCount } of sites) {
    console.warn(
      `${name}: ${failedCount} pages failed, and ${wrongCount} lacked a write of their user`,
    );
    if (wrongCount > 0) process.exitCode = 1;
  }
}

function compilersOf(pid: number): string[] {
  const threads = readdirSync(`/proc/${pid}/task`).map((id) => `${pid}/task/${id}`);
  return threads.filter((thread) => {
    try {
      return /^C[12] Compiler/.test(readFileSync(`/proc/${thread}/comm`, "utf8"));
    } catch {
      // The thread has ended, which a compiler's does not.
      return false;
    }
  });
}
