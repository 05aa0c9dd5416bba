/** Sites that follow a recipe keep merging, through busy pages, event streams and restarts. */
import { createPrng, type Prng } from "../../../../packages/core/src/context.js";
import { expect, test } from "vitest";
import { FUZZ_SEED } from "../../../kit/fuzz/seeds.js";
import { type Connection, type Session, type Site, startSite, withoutZeros } from "./site.js";

const USERS = 24;
const USER_GAP_MS = 400;
const PAGES = 2;
const PAGE_MS = 2_000;
const RESTARTS = 6;

interface Shape {
  readonly format: "json" | "php";
  /** On each of two machines. */
  readonly workers: number;
  readonly isSticky?: boolean;
  readonly hasStreams?: boolean;
  /** What ends all connections of a machine while requests run. */
  readonly fault?: "restart" | "broken connections";
}

/**
 * What a connection's requests have read of one key. Their saves must merge while it is current: until
 * the connection breaks, reads another value, or serves a request whose own read is outdated.
 */
interface Read {
  readonly text: string;
}

interface Worker {
  readonly machine: number;
  connection: Connection;
  readonly reads: Map<string, Read>;
  isBusy: boolean;
}

/** Users and workers, in simulated time. */
class Traffic {
  readonly counts = { checked: 0, unchecked: 0, logoutsHeld: 0 };
  readonly #site: Site;
  readonly #shape: Shape;
  readonly #random: Prng = createPrng(FUZZ_SEED);
  readonly #events: { atMs: number; run(): unknown }[] = [];
  readonly #workers: Worker[] = [];

  constructor(site: Site, shape: Shape) {
    this.#site = site;
    this.#shape = shape;
    for (let at = 0; at < 2 * shape.workers; at++) this.#startWorker(at % 2);
  }

  async run(): Promise<void> {
    for (let user = 0; user < USERS; user++) this.#visit(user);
    for (let count = 1; count <= RESTARTS && this.#shape.fault; count++) {
      this.#at((count * USERS * USER_GAP_MS) / RESTARTS, () => this.#disconnect(count % 2));
    }
    while (this.#events.length > 0) await this.#events.shift()!.run();
  }

  /** A user logs in, opens pages with parallel requests, and logs out during a slow request. */
  #visit(user: number): void {
    let atMs = user * USER_GAP_MS;
    this.#at(atMs, async () => {
      const { connection } = this.#workerFor(user);
      if (this.#shape.format === "php") await connection.read(`sess:${user}`);
      // Passport saves twice.
      for (const _ of [1, 2]) await connection.write(`sess:${user}`, { user: 1 });
    });
    for (let page = 0; page < PAGES; page++, atMs += PAGE_MS) {
      for (let part = 0; part < 6; part++) {
        const change = this.#random.chance(0.6) ? { [`part${page}${part}`]: 1 } : undefined;
        this.#request(user, atMs + 100 + this.#upTo(40), 5 + this.#upTo(100), change);
      }
      this.#request(user, atMs + 300, 200 + this.#upTo(1_500), { [`slow${page}`]: 1 });
      if (this.#shape.hasStreams) this.#request(user, atMs + 400, Infinity);
    }
    this.#request(user, atMs, 1_000, { report: 1 });
    this.#request(user, atMs + 100, 10, { user: 0 });
    this.#request(user, atMs + 200, 10);
  }

  #request(user: number, atMs: number, lastsMs: number, change?: Session): void {
    const key = `sess:${user}`;
    this.#at(atMs, async () => {
      const worker = this.#workerFor(user);
      const session = (await worker.connection.read(key))!;
      const text = JSON.stringify(Object.keys(session).sort());
      if (worker.reads.get(key)?.text !== text) worker.reads.set(key, { text });
      const read = worker.reads.get(key);
      worker.isBusy = this.#shape.format === "php";
      if (lastsMs === Infinity) return;
      this.#at(atMs + lastsMs, async () => {
        const isCurrent = worker.reads.get(key) === read;
        if (!isCurrent) worker.reads.delete(key);
        worker.isBusy = false;
        const before = this.#site.held(key);
        if (!change) return worker.connection.renew(key);
        await worker.connection.write(key, { ...session, ...change });
        this.counts[isCurrent ? "checked" : "unchecked"] += 1;
        if (!isCurrent) return undefined;
        if (session["user"] && !before?.["user"]) this.counts.logoutsHeld += 1;
        return expect(this.#site.held(key), key).toEqual(withoutZeros({ ...before, ...change }));
      });
    });
  }

  /** A worker of PHP serves one request at a time, and more are started on demand. */
  #workerFor(user: number): Worker {
    const machine = this.#shape.isSticky ? user % 2 : this.#random.pick([0, 1]);
    const free = this.#workers.filter((each) => each.machine === machine && !each.isBusy);
    return free.length > 0 ? this.#random.pick(free) : this.#startWorker(machine);
  }

  #startWorker(machine: number): Worker {
    const connection = this.#site.connect(machine);
    const worker: Worker = { machine, connection, reads: new Map(), isBusy: false };
    this.#workers.push(worker);
    return worker;
  }

  /** The running requests save on new connections. */
  #disconnect(machine: number): void {
    if (this.#shape.fault === "restart") this.#site.restart(machine);
    for (const worker of this.#workers.filter((each) => each.machine === machine)) {
      worker.connection = this.#site.connect(machine);
      worker.reads.clear();
    }
  }

  #upTo(max: number): number {
    return this.#random.range(0, max);
  }

  #at(atMs: number, run: () => unknown): void {
    const later = this.#events.findIndex((event) => event.atMs > atMs);
    this.#events.splice(later < 0 ? this.#events.length : later, 0, { atMs, run });
  }
}

test.each<Shape>([
  { format: "json", workers: 1, hasStreams: true, fault: "restart" },
  { format: "json", workers: 2, isSticky: true },
  { format: "json", workers: 4, isSticky: true, hasStreams: true, fault: "restart" },
  { format: "json", workers: 4, hasStreams: true, fault: "broken connections" },
  { format: "php", workers: 4, fault: "restart" },
])("each save changes only its own attributes, and nothing is logged: %j", async (shape) => {
  const site = await startSite("Redis", shape.format);
  const traffic = new Traffic(site, shape);
  await traffic.run();
  expect(site.warnings()).toEqual([]);
  expect(traffic.counts.checked).toBeGreaterThan(traffic.counts.unchecked);
  expect(traffic.counts.logoutsHeld).toBeGreaterThan(0);
});
