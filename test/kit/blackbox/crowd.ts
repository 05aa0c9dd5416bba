/**
 * Users who log in, put things into their carts, log out, stay away for longer than their session
 * lives, come back with old cookies, and meet another server with every request. The judge is told
 * of every request and response.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { AppRequest } from "@session-mesh/sim";
import type { Browser, Place, Reply } from "./browser.js";
import type { Chance } from "./chance.js";
import type { Judge } from "./judge.js";
import { type EndedSession, Visitor } from "./visitor.js";

/** A process that runs app.js. */
export interface Server {
  readonly name: string;
  readonly place: Place;
  readonly isListening: boolean;
  /** As its balancer knows it. */
  readonly isReady: boolean;
  /** Whether a request that was sent at this time may stay unanswered. */
  mayDrop(sentAtMs: number): boolean;
}

export interface CrowdOptions {
  /** The processes that run. */
  readonly servers: () => readonly Server[];
  readonly chance: Chance;
  /** The longest pause between two requests of a user. */
  readonly pauseMs: number;
  /** If it is set, users now and then stay away for longer than this. */
  readonly idleMs?: number;
  /** How many bytes each write overwrites, beside the item that it adds. */
  readonly bulkBytes?: number;
}

const ACTIONS = {
  "/": "view",
  "/cart": "write",
  "/login": "regenerate",
  "/logout": "logout",
} as const;

type Path = keyof typeof ACTIONS;

/** A request, with the cookies that it takes along and the session that they name. */
interface Question {
  readonly path: Path;
  readonly item?: string | undefined;
  readonly browser: Browser;
  readonly id: string | undefined;
}

export class Crowd {
  readonly visitors: Visitor[] = [];
  readonly counts = { reads: 0, writes: 0, unanswered: 0, stale: 0 };
  readonly #judge: Judge;
  readonly #options: CrowdOptions;
  readonly #lives: Promise<void>[] = [];
  #isOver = false;

  constructor(judge: Judge, options: CrowdOptions) {
    this.#judge = judge;
    this.#options = options;
  }

  /** Users who do nothing by themselves. */
  invite(count: number): Visitor[] {
    const from = this.visitors.length + 1;
    const invited = Array.from({ length: count }, (_, index) => new Visitor(from + index));
    this.visitors.push(...invited);
    return invited;
  }

  /** Lets users do what they like until {@link Crowd.end}. */
  roam(visitors: readonly Visitor[]): void {
    this.#lives.push(...visitors.map((visitor) => this.#live(visitor)));
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#lives);
  }

  /** Reads each live session on every server, and each ended one too. */
  async lookEverywhere(): Promise<void> {
    const looks = this.visitors.map(async (visitor) => {
      for (const server of this.#options.servers()) {
        await this.ask(visitor, server, "/");
        for (const ended of visitor.endings) await this.#askAgain(visitor, server, ended, "/");
      }
    });
    await Promise.all(looks);
  }

  /** One request of a user. Resolves with its reply, if one came. */
  async ask(
    visitor: Visitor,
    server: Server,
    path: Path,
    item?: string,
  ): Promise<Reply | undefined> {
    const { browser, session } = visitor;
    const id = session && browser.isIn(session.id) ? session.id : undefined;
    const cookies = browser.copy();
    const reply = await this.#send(visitor, server, { path, item, browser, id });
    if (path === "/logout" && id !== undefined) visitor.loggedOut({ id, cookies });
    else if (path === "/login" && !reply) visitor.leave();
    else if (reply && item !== undefined) {
      const { page } = reply;
      if (page.items.includes(item) && browser.isIn(page.id)) visitor.wrote(page.id, item);
      else this.#judge.violated("a write gets no session", `${item} on ${server.name}`);
    }
    return reply;
  }

  /** As another tab does that still has the cookies of a session that its user has ended. */
  async #askAgain(
    visitor: Visitor,
    server: Server,
    ended: EndedSession,
    path: Path,
  ): Promise<void> {
    const item = path === "/" ? undefined : visitor.nextItem();
    await this.#send(visitor, server, { path, item, browser: ended.cookies.copy(), id: ended.id });
  }

  /** A write that gets a new id is two things to the judge: a miss of the old id, and a login. */
  async #send(visitor: Visitor, server: Server, question: Question): Promise<Reply | undefined> {
    const { path, item, browser, id } = question;
    const { view } = this.#judge;
    const request: Omit<AppRequest, "action" | "id"> = {
      machine: server.name,
      browser: visitor.number,
      user: visitor.name,
      mark: item ?? "",
    };
    const answerOld =
      id === undefined ? undefined : view.sent({ ...request, action: ACTIONS[path], id });
    const answerNew = view.sent({ ...request, action: "login", id: undefined });
    const peerCount = this.#options.servers().length - 1;
    const bulk = item?.padEnd(this.#options.bulkBytes ?? 0, "x");
    const reply = await this.#receive(
      server,
      browser,
      path,
      path === "/" ? undefined : { item, bulk },
    );
    if (!reply) return undefined;

    const { page, isStale } = reply;
    this.counts[item === undefined ? "reads" : "writes"] += 1;
    if (isStale) this.counts.stale += 1;
    // On a busy machine a node can suspect a running peer, and a logout then does not wait for it.
    const degraded = page.degraded === true || (path === "/logout" && (page.acks ?? 0) < peerCount);
    const confirmed = page.acks === undefined ? undefined : { acks: page.acks, degraded };
    const how = { isReceived: true };
    if (page.id === id) {
      answerOld?.(
        { id, marks: page.items.filter((each) => each !== item), isStale, confirmed },
        how,
      );
      return reply;
    }
    answerOld?.({ id: undefined, marks: [], isStale }, how);
    if (item !== undefined) answerNew({ id: page.id, marks: [], isStale, confirmed }, how);
    return reply;
  }

  async #receive(
    server: Server,
    browser: Browser,
    path: Path,
    form?: object,
  ): Promise<Reply | undefined> {
    const sentAtMs = Date.now();
    try {
      const reply = await browser.ask(server.place, path, form);
      if (reply.status === 200) return reply;
      this.#judge.violated("P6", `${server.name} answers ${path} with ${reply.status}`);
    } catch (error) {
      this.counts.unanswered += 1;
      if (!server.mayDrop(sentAtMs)) {
        this.#judge.violated("P7", `${server.name} left ${path} unanswered: ${String(error)}`);
      }
    }
    return undefined;
  }

  async #live(visitor: Visitor): Promise<void> {
    const { chance, idleMs, pauseMs, servers } = this.#options;
    // Half of the users go only to ready servers; the others to any that listens.
    const isOffered = (server: Server): boolean =>
      visitor.number % 2 === 0 ? server.isReady : server.isListening;
    while (!this.#isOver) {
      const staysAway = idleMs !== undefined && chance.occurs(0.03) && visitor.session;
      await sleep(staysAway ? idleMs * 1.05 + 1_200 : chance.between(20, pauseMs));
      const [server] = chance.shuffled(servers().filter(isOffered));
      if (server) await this.#act(visitor, server);
    }
  }

  async #act(visitor: Visitor, server: Server): Promise<unknown> {
    const { chance } = this.#options;
    const dice = chance.next();
    const { session, endings } = visitor;
    if (dice < 0.15 && endings.length > 0) {
      // Mostly the same one: if its logout was undone somewhere, that keeps it alive.
      const ended = chance.pick(endings.slice(0, chance.occurs(0.7) ? 1 : undefined));
      return this.#askAgain(visitor, server, ended, chance.occurs(0.7) ? "/" : "/cart");
    }
    if (dice < 0.15 || dice >= 0.6) return this.ask(visitor, server, "/");
    if (dice < 0.18 && session) return this.ask(visitor, server, "/logout");
    const isLogin = dice < 0.21 || (!session && dice < 0.5);
    return this.ask(visitor, server, isLogin ? "/login" : "/cart", visitor.nextItem());
  }
}
