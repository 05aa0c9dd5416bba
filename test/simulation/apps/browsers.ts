/** Users with browsers. They log in, move between servers, and use old cookies after a logout. */
import type { Millis, Prng } from "@session-mesh/core";
import type { AppRequest, Cluster, NodeRun, Simulator, UserView } from "@session-mesh/sim";
import type { App, SentRequest, SentResponse } from "./integrations/app.js";
import type { VirtualProcesses } from "./virtual-process.js";
import { MIXED, mixtureIn } from "./whole-values.js";

export interface BrowserOptions {
  readonly browsers: number;
  /** The mean pause between two clicks. */
  readonly pauseMs: Millis;
  readonly thinkMs: Millis;
  /** How likely the balancer sends a user to the same server as before. */
  readonly stickiness: number;
  /** How likely a click sends six requests at once, which uses up the names of version cookies. */
  readonly burstRate: number;
  /** The share of ordinary clicks that write. */
  readonly writeRate: number;
  /** How likely a user leaves a page before its response arrives. */
  readonly abortRate: number;
  /** How likely a response makes the browser ask every server, and discard what they answer. */
  readonly prefetchRate: number;
  readonly logoutRate: number;
  /** The share of logouts that replace the id, as a login does. */
  readonly regenerateShare: number;
  readonly revokeRate: number;
  /** How likely a user stays away, for between half and one and a half `absenceMs`. */
  readonly absenceRate: number;
  readonly absenceMs: Millis;
  readonly idleMs: Millis;
}

interface Login {
  readonly id: string;
  readonly cookie: string | undefined;
  /** After that, its cookie comes without version cookies, like one that was copied. */
  isLoggedOut: boolean;
}

interface Browser {
  readonly number: number;
  readonly user: string;
  readonly jar: Map<string, { value: string; untilMs: Millis }>;
  /** Oldest first. */
  readonly logins: Login[];
  isLoggedIn: boolean;
  server?: NodeRun | undefined;
  /** The cookie of a session without a user, in which the next login happens. */
  guestCookie?: string | undefined;
}

interface Parts {
  readonly simulator: Simulator;
  readonly cluster: Cluster;
  readonly processes: VirtualProcesses;
  readonly view: UserView;
  appOn(run: NodeRun): App;
  /** A promise rejected, which the event loop would not pass on. */
  failed(error: unknown): void;
}

const BURST_REQUESTS = 6;
const OLD_COOKIE_RATE = 0.25;
const RECENT_LOGINS = 3;

/** A response takes up to this long, so responses overtake each other. */
const RETURN_MS_MAX: Millis = 8;

export class Browsers {
  /** Requests that brought the cookie of a full jar. */
  fullJarCount = 0;
  /** Responses that had read an assigned value. */
  wholeCount = 0;
  readonly #parts: Parts;
  readonly #options: BrowserOptions;
  readonly #random: Prng;
  readonly #browsers: Browser[] = [];
  #markCount = 0;
  #isRunning = true;

  constructor(parts: Parts, options: BrowserOptions) {
    this.#parts = parts;
    this.#options = options;
    this.#random = parts.simulator.fork();
    for (let number = 0; number < options.browsers; number++) {
      const user = `user ${number % 2}`;
      const browser = { number, user, jar: new Map(), logins: [], isLoggedIn: false };
      this.#browsers.push(browser);
      this.#clickLater(browser);
    }
  }

  stop(): void {
    this.#isRunning = false;
  }

  /** Sends the latest cookies to a server in the moment in which it is back. */
  greet(machine: string): void {
    const { simulator, cluster } = this.#parts;
    for (const browser of this.#browsers) {
      for (const login of browser.logins.slice(-RECENT_LOGINS)) {
        simulator.after(0, () => {
          const run = cluster.runOn(machine);
          if (run?.isServing) this.#send(browser, run, "view", login);
        });
      }
    }
  }

  /** Sends every cookie that a user ever had to every server. */
  visitAll(): void {
    const { simulator, cluster } = this.#parts;
    for (const browser of this.#browsers) {
      for (const login of browser.logins) {
        for (const run of cluster.runs()) {
          simulator.after(0, () => this.#send(browser, run, "view", login));
        }
      }
    }
  }

  #clickLater(browser: Browser): void {
    const { pauseMs, absenceRate, absenceMs } = this.#options;
    const isAway = this.#random.chance(absenceRate);
    const awayMs = isAway ? this.#random.range(absenceMs / 2, absenceMs * 1.5) : 0;
    this.#parts.simulator.after(awayMs + this.#random.range(1, 2 * pauseMs), () => {
      if (!this.#isRunning) return;
      this.#click(browser);
      this.#clickLater(browser);
    });
  }

  #click(browser: Browser): void {
    const { logoutRate, regenerateShare, revokeRate, burstRate, writeRate } = this.#options;
    const random = this.#random;
    const run = this.#pickServer(browser);
    const login = browser.logins.at(-1);
    if (!run) return;
    if (login && random.chance(OLD_COOKIE_RATE)) {
      this.#send(browser, run, "view", random.pick(browser.logins.slice(-RECENT_LOGINS)));
    } else if (!browser.isLoggedIn) {
      this.#send(browser, run, "login", undefined);
    } else if (random.chance(logoutRate)) {
      browser.isLoggedIn = false;
      this.#send(browser, run, random.chance(regenerateShare) ? "regenerate" : "logout", login);
      if (login) login.isLoggedOut = true;
      // A jar that is always full would hide the faults of the other cookies.
      const isAllOver = browser.logins.every(({ isLoggedOut }) => isLoggedOut);
      if (isAllOver && browser.number > 0) browser.jar.clear();
    } else if (random.chance(revokeRate)) {
      this.#send(browser, run, "revoke", login);
    } else if (random.chance(burstRate)) {
      for (let i = 0; i < BURST_REQUESTS; i++) this.#send(browser, run, "write", login);
    } else {
      this.#send(browser, run, random.chance(writeRate) ? "write" : "view", login);
    }
  }

  #pickServer(browser: Browser): NodeRun | undefined {
    const serving = this.#parts.cluster.runs().filter((run) => run.isServing);
    const isKept = this.#random.chance(this.#options.stickiness);
    if (isKept && browser.server && serving.includes(browser.server)) return browser.server;
    return (browser.server = serving.length === 0 ? undefined : this.#random.pick(serving));
  }

  #send(
    browser: Browser,
    run: NodeRun,
    kind: AppRequest["action"] | "prefetch",
    login?: Login,
  ): void {
    const action = kind === "prefetch" ? "view" : kind;
    const { simulator, processes, view, appOn, failed } = this.#parts;
    const live = [...(login?.isLoggedOut ? [] : browser.jar)].filter(
      ([, { untilMs }]) => untilMs > simulator.nowMs,
    );
    if (live.some(([name]) => name.endsWith("-more"))) this.fullJarCount += 1;
    const thinkMs = this.#random.range(0, this.#options.thinkMs + 1);
    const returnMs = this.#random.range(0, RETURN_MS_MAX + 1);
    const request: SentRequest = {
      action,
      machine: run.machine,
      browser: browser.number,
      user: browser.user,
      id: login?.id,
      mark: `m${++this.#markCount}`,
      cookie: login ? login.cookie : browser.guestCookie,
      versionCookies: new Map(live.map(([name, { value }]) => [name, value])),
      oneOf: (ways) => this.#random.pick(ways),
      think: (ms = thinkMs) =>
        new Promise((resolve) => processes.after(run, ms, () => resolve(simulator.nowMs))),
    };
    if (!login) browser.guestCookie = undefined;
    const mayAbort = action === "write" || action === "view";
    const isAborted =
      kind === "prefetch" || (mayAbort && this.#random.chance(this.#options.abortRate));
    const answered = view.sent(request);
    const what = `${action} ${request.mark} of browser ${browser.number} ${login?.id ?? ""}`;
    simulator.note(run.machine, `gets ${what} with ${[...request.versionCookies.keys()].join()}`);
    const receive = (response: SentResponse): void => {
      simulator.note(
        run.machine,
        `answers ${what}${isAborted ? ", too late" : ""}: ${JSON.stringify(response)}`,
      );
      this.#checkWholes(what, response);
      answered(response, { isReceived: !isAborted });
      if (!isAborted) this.#receive(browser, request, response);
    };
    processes.after(run, 0, () => {
      appOn(run)(request).then(
        (response) => simulator.after(returnMs, () => receive(response)),
        failed,
      );
    });
  }

  #checkWholes(what: string, { wholes }: SentResponse): void {
    if (wholes?.org !== undefined) {
      this.wholeCount += 1;
      this.#parts.simulator.checked("P2");
    }
    const mixture = wholes && mixtureIn(wholes);
    if (mixture !== undefined) this.#parts.simulator.fail(MIXED, `${what} reads ${mixture}`);
  }

  #receive(browser: Browser, request: SentRequest, response: SentResponse): void {
    const { simulator } = this.#parts;
    const { id, cookie, versionCookies = [] } = response;
    for (const { name, value, lifeMs } of versionCookies) {
      browser.jar.set(name, { value, untilMs: simulator.nowMs + lifeMs });
    }
    if (request.action === "login" && id !== undefined && cookie !== undefined) {
      browser.logins.push({ id, cookie, isLoggedOut: false });
      browser.isLoggedIn = true;
    }
    const login = browser.logins.at(-1);
    if (id === undefined && cookie) browser.guestCookie = cookie;
    if (id === undefined && request.id === login?.id) browser.isLoggedIn = false;
    if (login && this.#isRunning && this.#random.chance(this.#options.prefetchRate)) {
      const others = this.#parts.cluster.runs().filter((run) => run.machine !== request.machine);
      for (const run of others) if (run.isServing) this.#send(browser, run, "prefetch", login);
    }
    // A redirect is followed at once, and can reach another server before the write does.
    const isRedirected = request.action !== "view" && this.#isRunning && this.#random.chance(0.3);
    const next = isRedirected ? this.#pickServer(browser) : undefined;
    if (next && login) this.#send(browser, next, "view", login);
  }
}
