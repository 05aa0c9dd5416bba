/**
 * A run in which crawlers fill the nodes. A full node may end a session only if it began empty, is a
 * day old, and nobody came back for it. While it holds such a session, it refuses no new one (P14).
 */
import type { Millis } from "@session-mesh/core";
import { Excuses, type Simulator } from "@session-mesh/sim";
import type { AppsOptions } from "./draw.js";
import { HOUR_MS, LIMITS, Site } from "./returns/site.js";
import type { VirtualProcesses } from "./virtual-process.js";

const DAY_MS: Millis = 24 * HOUR_MS;
const IDLE_MS: Millis = 10 * DAY_MS;
const SESSIONS_MAX = 32;
const STEPS = 30;
const SETTLED_MS: Millis = 8_000;

interface Visitor {
  readonly id: string;
  readonly cameAtMs: Millis;
  /** The session began with data, or was found again. */
  isReal: boolean;
}

export class CrawlersRun {
  readonly #simulator: Simulator;
  readonly #site: Site;
  readonly #nodes: number;
  readonly #excuses = new Excuses();
  readonly #visitors: Visitor[] = [];
  #idCount = 0;

  constructor(simulator: Simulator, processes: VirtualProcesses, options: AppsOptions) {
    const limits = { ...LIMITS, sessionsMax: SESSIONS_MAX };
    this.#simulator = simulator;
    this.#site = new Site(simulator, processes, options, limits);
    this.#nodes = options.nodes;
  }

  get counts(): Record<string, number> {
    return { ...this.#site.counts, ...this.#excuses.counts };
  }

  async play(): Promise<void> {
    const site = this.#site;
    const { cluster, random } = site;
    site.boot(this.#nodes);
    await site.runFor(3_000);
    for (let i = 0; i < SESSIONS_MAX + 4; i++) await this.#arrive(random.pick(cluster.names));
    for (let i = 0; i < 4; i++) await this.#comeBack();
    await this.#checkAll();

    site.note("all machines are off for a day");
    for (const name of cluster.names) cluster.crash(name);
    await site.runFor(DAY_MS + HOUR_MS);
    for (const name of cluster.names) cluster.start(name);
    await site.runFor(SETTLED_MS);
    await this.#checkRoom();

    const [one = "", ...rest] = random.shuffle(cluster.names);
    for (const other of random.chance(0.7) ? rest : []) {
      site.network.cut(one, other);
      site.network.cut(other, one);
    }
    for (let step = 0; step < STEPS; step++) {
      await (random.chance(0.6) ? this.#arrive(random.pick(cluster.names)) : this.#comeBack());
      await site.runFor(random.pick([0, 0, 50, 1_000]));
    }
    site.network.heal();
    await this.#checkAll();
  }

  /** A first request. Returns whether it got a session. */
  async #arrive(machine: string): Promise<boolean> {
    const id = `visitor-${(this.#idCount += 1)}`;
    const isReal = this.#site.random.chance(0.2);
    this.#simulator.note(machine, `${id} arrives${isReal ? ", and fills a cart" : ""}`);
    const { status } = await this.#site.call(machine, ({ mesh }) => {
      const birth = { idleMs: IDLE_MS, isNew: true, isFirstVisit: true };
      const session = mesh.sessions.createUnder(id, birth);
      session.value = isReal ? { cart: ["tea"] } : { flash: {} };
      return session.commit();
    });
    if (status === "committed")
      this.#visitors.push({ id, cameAtMs: this.#simulator.nowMs, isReal });
    return status === "committed";
  }

  /** A later request, which only reads, as a socket's handshake does. */
  async #comeBack(): Promise<void> {
    const { cluster, random } = this.#site;
    const [machine, visitor] = [random.pick(cluster.names), random.pick(this.#visitors)];
    const { status } = await this.#site.call(machine, ({ mesh }) => mesh.sessions.load(visitor.id));
    this.#simulator.note(machine, `${visitor.id} comes back: ${status}`);
    if (status === "found") visitor.isReal = true;
  }

  #mayEnd({ isReal, cameAtMs }: Visitor): boolean {
    return !isReal && this.#simulator.nowMs - cameAtMs >= DAY_MS;
  }

  async #checkRoom(): Promise<void> {
    const machine = this.#site.random.pick(this.#site.cluster.names);
    const hasUnused = this.#visitors.some((visitor) => this.#mayEnd(visitor));
    this.#simulator.checked("P14");
    if ((await this.#arrive(machine)) || !hasUnused) return;
    this.#simulator.fail(
      "P14 unused",
      `on ${machine}: a visitor is refused beside unused sessions`,
    );
  }

  /** Looks at every session on every machine, without using it. */
  async #checkAll(): Promise<void> {
    await this.#site.runFor(SETTLED_MS);
    for (const visitor of this.#visitors) {
      const lacking: string[] = [];
      for (const machine of this.#site.cluster.names) {
        const leftMs = await this.#site.call(machine, async ({ mesh: { sessions, records } }) => {
          const copy = records.get(sessions.nameOf(visitor.id), "envelope");
          return copy.status === "held" ? copy.expiresAtMs - records.nowMs() : 0;
        });
        if (leftMs < IDLE_MS - 2 * DAY_MS) lacking.push(machine);
      }
      this.#simulator.checked("P14");
      if (lacking.length === 0) continue;
      const excuse = "full: an empty session was a day old, and nobody had come back for it";
      if (this.#excuses.use(excuse, this.#mayEnd(visitor))) continue;
      this.#simulator.fail("P14 unused", `on ${lacking.join()}: ${visitor.id} has ended early`);
    }
  }
}
