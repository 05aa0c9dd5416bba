/**
 * Compares every response with what its user was told before, and every exit code with what was
 * promised. It knows the promises and what it sees from outside, and nothing of how they are kept.
 */
import type { Browser, Page, Reply } from "./browser.js";
import type { AppServer, Cluster, ClusterListener, Copy } from "./cluster.js";
import { type Fact, Facts } from "./facts.js";
import type { EndedSession, KnownSession, Visitor } from "./visitor.js";

/** How long after the last trouble all nodes are equal: "within seconds" (P8). */
const SETTLED_MS = 6_000;

/** What must have been quiet before a stop for its exit code to be certain. */
const QUIET_MS = 3_000;

/** A node that gets nothing for `joinGraceMs`, 10 s, is ready without. */
const FILLING_MS_MAX = 9_000;

/** The longest that a node may take to leave: `deadlineMs`, 25 s, and a moment. */
const LEAVING_MS_MAX = 27_000;

/** A node that leaves answers whatever reaches it in the time that balancers have to notice. */
const NOTICE_MS = 300;

/** One request, its server, and the nodes that could acknowledge it. */
export interface Asked {
  readonly path: "/" | "/cart" | "/login" | "/logout";
  readonly item: string | undefined;
  readonly server: AppServer;
  readonly sentAtMs: number;
  readonly peers: readonly Copy[];
  /** The cookies that it was asked with. */
  readonly cookies: Browser;
}

interface Answered {
  readonly server: AppServer;
  readonly reply: Reply;
}

type Life = "none" | "live" | "over" | "in doubt";

export class Checker implements ClusterListener {
  readonly visitors: Visitor[] = [];
  readonly violations: string[] = [];
  readonly counts = { answers: 0, failures: 0, stale: 0, staleInCalm: 0, returns: 0, doubts: 0 };
  readonly #cluster: Cluster;
  readonly #facts = new Facts();
  readonly #wereReady = new WeakSet<AppServer>();
  /** Since a node was ready last, one that stopped has said that sessions may be lost. */
  #isLossTold = false;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    cluster.listener = this;
  }

  violated(promise: string, detail: string, visitor?: Visitor): void {
    this.violations.push(`${promise}: ${detail}`);
    // One bug breaks many promises; the first one is worth reading.
    if (this.violations.length > 1) return;
    this.#cluster.say(`VIOLATED ${promise}: ${detail}`);
    for (const line of visitor?.history ?? []) this.#cluster.say(`  ${visitor?.name}: ${line}`);
  }

  /** To be called several times a second. */
  tick(): void {
    if (!this.#cluster.isCalm(SETTLED_MS)) return;
    this.#facts.areEqual(this.#cluster.servers.map(({ copy }) => copy));
  }

  ready(server: AppServer): void {
    if (this.#wereReady.has(server)) return;
    this.#wereReady.add(server);
    this.#isLossTold = false;
    const { network, servers, healedAtMs } = this.#cluster;
    const peers = servers.filter((peer) => peer !== server && peer.leavingSinceMs === undefined);
    const isWhole = !network.isCut && healedAtMs < server.startedAtMs - QUIET_MS;
    const isInTime = Date.now() - server.startedAtMs < FILLING_MS_MAX;
    if (!isWhole || !isInTime || !peers.every(({ isReady }) => isReady)) return;
    const copies = peers.map(({ copy }) => copy);
    this.#facts.filled(server.copy, copies);
  }

  ended(server: AppServer, code: number | null): void {
    const { servers, network } = this.#cluster;
    const staying = servers.filter(
      ({ leavingSinceMs, node }) =>
        leavingSinceMs === undefined && network.isWhole(node, server.node),
    );
    if (code === 0) {
      const copies = staying.map(({ copy }) => copy);
      this.#facts.handedOver(server.memory, [...copies, server.copy]);
      this.#facts.handedOver(server.copy, copies);
    }
    if (server.leavingSinceMs !== undefined && code !== null) {
      this.#judgeExit(server, {
        code,
        isAlone: staying.length === 0,
        isLast: servers.length === 0,
      });
    }
    server.memory.isGone = true;
  }

  /** The server answered. */
  answered(visitor: Visitor, asked: Asked, reply: Reply): void {
    const { page, status, isStale } = reply;
    const { server, path } = asked;
    this.counts.answers += 1;
    if (isStale) this.counts.stale += 1;
    if (isStale && this.#cluster.isCalm(SETTLED_MS)) this.counts.staleInCalm += 1;
    if (status !== 200) {
      this.violated(
        "P6",
        `${server.name} answers ${path} of ${visitor.name} with ${status}`,
        visitor,
      );
      return;
    }
    const risen = page.items.find((item) => visitor.past.has(item));
    if (risen !== undefined) {
      const what = `${risen}, which is of a session that is over`;
      this.violated("P3 or P4", `${server.name} shows ${visitor.name} ${what}`, visitor);
    }
    const life = this.#lifeOf(visitor, asked);
    visitor.askedAtMs = Date.now();
    if (path === "/login" || path === "/logout") this.#sessionEnds(visitor, asked, { page, life });
    else if (life === "live") this.#compare(visitor, asked, reply);
    else if (life !== "none") {
      if (life === "over") {
        this.counts.returns += 1;
        for (const item of visitor.session?.items.keys() ?? []) visitor.past.add(item);
      } else this.counts.doubts += 1;
      this.#forget(visitor);
    }
    this.#learn(visitor, asked, page);
  }

  /** No answer came: what was asked for happened or not. */
  failed(visitor: Visitor, asked: Asked): void {
    this.counts.failures += 1;
    const { server, path, sentAtMs } = asked;
    const { servers } = this.#cluster;
    const isAnyStaying = servers.some(({ leavingSinceMs }) => leavingSinceMs === undefined);
    const wasOpen = sentAtMs - (server.leavingSinceMs ?? sentAtMs) < NOTICE_MS;
    if (!server.isKilled && wasOpen && isAnyStaying) {
      this.violated(
        "P7",
        `${server.name} left ${path} of ${visitor.name} without an answer`,
        visitor,
      );
    }
    visitor.askedAtMs = Date.now();
    if (asked.path === "/" || asked.path === "/cart") return;
    this.#forget(visitor);
    visitor.leave();
  }

  /** Checks a request with the cookies of a session that its user has ended. */
  cameBack(visitor: Visitor, ended: EndedSession, { server, reply }: Answered): void {
    const { page } = reply;
    if (!ended.logout.isSureAt(server.copy)) return;
    const risen = page.items.find((item) => ended.items.has(item));
    // The id of a session that had expired before its logout may be given out again, empty.
    if (risen === undefined && (page.id !== ended.id || !ended.wasLive)) return;
    const what = `${visitor.name}'s session ${ended.id.slice(0, 6)} after its logout`;
    this.violated(
      "P3",
      `${server.name} serves ${what}: ${page.items.join(", ") || "empty"}`,
      visitor,
    );
  }

  #judgeExit(server: AppServer, exit: { code: number; isAlone: boolean; isLast: boolean }): void {
    const { code, isAlone, isLast } = exit;
    const { leavingSinceMs = 0, name } = server;
    const tookMs = Date.now() - leavingSinceMs;
    if (tookMs > LEAVING_MS_MAX) this.violated("P7", `${name} took ${tookMs} ms to leave`);
    const hasStorage = this.#cluster.options.hasStorage === true;
    const { network, troubledAtMs } = this.#cluster;
    const wasQuiet = !network.isCut && troubledAtMs < leavingSinceMs - QUIET_MS;
    if (code !== 0 && wasQuiet && (!isAlone || hasStorage)) {
      const why = isAlone ? "its disk has everything" : "the others stay";
      this.violated("P7", `${name} exits ${code}, though ${why}`);
    }
    if (code !== 0) this.#isLossTold = true;
    const asked = { sentAtMs: Date.now() };
    const live = this.visitors.filter((visitor) => this.#lifeOf(visitor, asked) === "live");
    if (isLast && !hasStorage && !this.#isLossTold && live.length > 0) {
      this.violated("P7", `all exit 0, though ${live.length} sessions are lost with ${name}`);
    }
  }

  #lifeOf({ session, askedAtMs }: Visitor, { sentAtMs }: Pick<Asked, "sentAtMs">): Life {
    if (!session) return "none";
    const { idleMs } = this.#cluster.options;
    if (sentAtMs - askedAtMs > idleMs * 1.05 + 1_000) return "over";
    const exists = [...session.items.values()].some((fact) => !fact.mayBeLost);
    const used = session.uses.filter(({ fact }) => !fact.mayBeLost).map(({ atMs }) => atMs);
    const isUsed = Date.now() - Math.max(0, ...used) < idleMs * 0.9;
    return exists && isUsed ? "live" : "in doubt";
  }

  /** A live session keeps its id and shows what was put into it, or the response says that it does not. */
  #compare(visitor: Visitor, { server }: Asked, { page, isStale }: Reply): void {
    const session = visitor.session as KnownSession;
    const where = `${server.name}, which has run for ${Date.now() - server.startedAtMs} ms,`;
    if (page.id !== session.id) {
      const ids = `${page.id.slice(0, 6)} instead of ${session.id.slice(0, 6)}`;
      const promise = "No user with a live session is given another id";
      this.violated(promise, `${where} gives ${visitor.name} ${ids}`, visitor);
      return this.#forget(visitor);
    }
    const lacking = [...session.items].filter(
      ([item, fact]) => !page.items.includes(item) && !fact.mayBeLost,
    );
    // A node that heard of no use for the idle time shows nothing of what has expired there.
    const sinceMs = Date.now() - this.#cluster.options.idleMs * 0.9;
    const isAliveHere = session.uses.some(
      ({ fact, atMs }) => atMs > sinceMs && fact.isSureAt(server.copy),
    );
    if (!isAliveHere) for (const [, fact] of lacking) fact.hideAt(server.copy);
    const [lost] = lacking.find(([, fact]) => fact.isSureAt(server.copy)) ?? [];
    if (lost !== undefined) this.violated("P1", `${where} has lost ${lost}`, visitor);
    else if (lacking.length > 0 && !isStale && this.#cluster.options.isStore !== true) {
      const items = lacking.map(([item]) => item).join(", ");
      this.violated("P5", `${where} does not show ${items} and does not say so`, visitor);
    }
  }

  #sessionEnds(visitor: Visitor, asked: Asked, { page, life }: { page: Page; life: Life }): void {
    const { session } = visitor;
    if (session) {
      for (const item of session.items.keys()) visitor.past.add(item);
      const logout = this.#told(asked, asked.path === "/logout" ? page : undefined);
      const { id } = session;
      const items = new Set(session.items.keys());
      const isLogout = asked.path === "/logout";
      const wasLive = life === "live";
      visitor.end({ id, items, logout, isLogout, wasLive, cookies: asked.cookies });
    }
    this.#forget(visitor);
  }

  /** What the response told is held against the next ones. */
  #learn(visitor: Visitor, asked: Asked, page: Page): void {
    const { item, server, sentAtMs } = asked;
    if (item === undefined) {
      if (!visitor.session) return;
      const fact = this.#facts.add({ by: server.memory, acks: 0, others: [] });
      return this.#used(visitor.session, fact, sentAtMs);
    }
    if (!page.items.includes(item) || !visitor.browser.isIn(page.id)) {
      const promise = "A visitor gets a session that keeps what is put into it";
      this.violated(
        promise,
        `${server.name} answers ${visitor.name} without ${item} or a cookie`,
        visitor,
      );
      return;
    }
    visitor.session ??= { id: page.id, items: new Map(), uses: [] };
    const fact = this.#told(asked, page);
    visitor.session.items.set(item, fact);
    this.#used(visitor.session, fact, sentAtMs);
  }

  #told({ server, peers }: Asked, page: Page | undefined): Fact {
    const acks = page?.acks ?? 0;
    const now = this.#cluster.servers.map(({ copy }) => copy);
    const others = [...new Set([...peers, ...now])].filter((copy) => copy !== server.copy);
    return this.#facts.add({ by: server.copy, acks, others });
  }

  #used(session: KnownSession, fact: Fact, atMs: number): void {
    const sinceMs = Date.now() - this.#cluster.options.idleMs;
    const written = new Set(session.items.values());
    const old = session.uses.filter((use) => use.atMs < sinceMs);
    this.#facts.forget(old.map((use) => use.fact).filter((each) => !written.has(each)));
    session.uses = [...session.uses.filter((use) => use.atMs >= sinceMs), { fact, atMs }];
  }

  #forget(visitor: Visitor): void {
    const { session } = visitor;
    if (!session) return;
    this.#facts.forget([...session.items.values(), ...session.uses.map(({ fact }) => fact)]);
    visitor.session = undefined;
  }
}
