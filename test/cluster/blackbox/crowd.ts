/**
 * Users who log in, put things into their carts, log out, stay away for longer than their session
 * lives, come back with old cookies, and meet another server with every request.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Chance } from "./chance.js";
import type { Asked, Checker } from "./checker.js";
import type { Reply } from "./browser.js";
import type { AppServer, Cluster } from "./cluster.js";
import { type EndedSession, Visitor } from "./visitor.js";

type Noted = Pick<Asked, "path" | "item" | "server" | "sentAtMs">;

const HISTORY_LENGTH_MAX = 20;

export class Crowd {
  readonly #cluster: Cluster;
  readonly #checker: Checker;
  readonly #chance: Chance;
  readonly #lives: Promise<void>[] = [];
  #isOver = false;

  constructor(cluster: Cluster, checker: Checker, chance: Chance) {
    this.#cluster = cluster;
    this.#checker = checker;
    this.#chance = chance;
  }

  /** Users who do nothing by themselves. */
  invite(count: number): Visitor[] {
    const from = this.#checker.visitors.length + 1;
    const invited = Array.from({ length: count }, (_, index) => new Visitor(`user${from + index}`));
    this.#checker.visitors.push(...invited);
    return invited;
  }

  /** Lets users do what they like until {@link Crowd.end}. */
  roam(visitors: readonly Visitor[]): void {
    // Half of the users go only to ready servers; the others to any that listens.
    const lives = visitors.map((visitor, index) => {
      return this.#live(visitor, { asksReadiness: index % 2 === 0 });
    });
    this.#lives.push(...lives);
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#lives);
  }

  /** Reads each live session on every server, and checks that ended ones are gone. */
  async lookEverywhere(): Promise<void> {
    const looks = this.#checker.visitors.map(async (visitor) => {
      for (const server of this.#cluster.servers) {
        await this.ask(visitor, server, "/");
        for (const ended of visitor.endings) await this.lookBack(visitor, server, ended);
      }
    });
    await Promise.all(looks);
  }

  /** As another tab does that still has the cookies of a session that its user has ended. */
  async lookBack(visitor: Visitor, server: AppServer, ended: EndedSession): Promise<void> {
    const asked: Noted = { path: "/", item: "(old cookie)", server, sentAtMs: Date.now() };
    const cookies = ended.cookies.copy();
    const reply = await cookies.ask(server.port, "/").catch(() => undefined);
    if (!reply) return;
    this.#note(visitor, asked, reply);
    if (reply.status === 200) this.#checker.cameBack(visitor, ended, { server, reply });
  }

  /** One request, judged. False if the server refused the connection, so that another can be asked. */
  async ask(
    visitor: Visitor,
    server: AppServer,
    path: Asked["path"],
    item?: string,
  ): Promise<boolean> {
    const peers = this.#cluster.servers.map(({ copy }) => copy);
    const cookies = visitor.browser.copy();
    const asked: Asked = { path, item, server, sentAtMs: Date.now(), peers, cookies };
    const form = path === "/" ? undefined : { item, user: item };
    try {
      const reply = await visitor.browser.ask(server.port, path, form);
      this.#note(visitor, asked, reply);
      this.#checker.answered(visitor, asked, reply);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ECONNREFUSED") return false;
      this.#note(visitor, asked, String(error));
      this.#checker.failed(visitor, asked);
    }
    return true;
  }

  #note(visitor: Visitor, asked: Noted, reply: Reply | string): void {
    const { path, item = "", server, sentAtMs } = asked;
    const took = `${this.#cluster.timeOf(sentAtMs)} +${Date.now() - sentAtMs} ms`;
    const answer = typeof reply === "string" ? reply : describe(reply);
    visitor.history.push(`${took}  ${server.name} ${path} ${item} → ${answer}`);
    if (visitor.history.length > HISTORY_LENGTH_MAX) visitor.history.shift();
  }

  async #live(visitor: Visitor, balancer: { asksReadiness: boolean }): Promise<void> {
    const chance = this.#chance;
    while (!this.#isOver) {
      const staysAway = chance.isSo(0.03) && visitor.session !== undefined;
      const { idleMs } = this.#cluster.options;
      const pauseMs = staysAway ? idleMs * 1.05 + 1_200 : chance.between(20, 500);
      await sleep(pauseMs);
      await this.#act(visitor, balancer);
    }
  }

  async #act(visitor: Visitor, { asksReadiness }: { asksReadiness: boolean }): Promise<void> {
    const { servers } = this.#cluster;
    const offered = servers.filter(({ isReady, isListening }) =>
      asksReadiness ? isReady : isListening,
    );
    const dice = this.#chance.next();
    for (const server of this.#chance.shuffled(offered)) {
      if (dice < 0.15) return this.#comeBack(visitor, server);
      if (await this.#step(visitor, server, dice)) return;
    }
  }

  #step(visitor: Visitor, server: AppServer, dice: number): Promise<boolean> {
    const isLoggedIn = visitor.session !== undefined;
    if (dice < 0.18 && isLoggedIn) return this.ask(visitor, server, "/logout");
    const item = visitor.nextItem();
    if (dice < 0.21 || (!isLoggedIn && dice < 0.5))
      return this.ask(visitor, server, "/login", item);
    return dice < 0.6 ? this.ask(visitor, server, "/cart", item) : this.ask(visitor, server, "/");
  }

  /** Uses the cookies of an ended session: to read, or to write if the user has no other. */
  async #comeBack(visitor: Visitor, server: AppServer): Promise<void> {
    if (visitor.endings.length === 0) return;
    // Mostly the same one: if its logout was undone somewhere, that keeps it alive.
    const ended = this.#chance.pick(
      visitor.endings.slice(0, this.#chance.isSo(0.7) ? 1 : undefined),
    );
    const isKnown = ended.wasLive && ended.logout.isSureAt(server.copy);
    const mayBegin = !visitor.session && ended.isLogout && isKnown;
    if (!mayBegin || this.#chance.isSo(0.7)) return this.lookBack(visitor, server, ended);
    visitor.browser = ended.cookies.copy();
    await this.ask(visitor, server, "/cart", visitor.nextItem());
  }
}

function describe({ status, isStale, page }: Reply): string {
  const { id, items, acks } = page;
  const marks = [isStale ? "stale" : "", acks === undefined ? "" : `${acks} acks`].filter(Boolean);
  return [status, id.slice(0, 6) || "no session", ...marks, `[${items.join(" ")}]`].join(" ");
}
