/**
 * Random bursts of overlapping requests on three nodes. Whatever the faults, repairs must end, the
 * nodes must converge, and no repair may undo a logout.
 */
import { createPrng, type Prng } from "@session-mesh/core";
import { type Dialect, type Scenario, scenario } from "@session-mesh/sim";
import type { Handler, Live } from "../kit/races.js";

export interface RaceOptions {
  readonly faults: readonly ("partitions" | "restarts" | "clocks")[];
  /** The release that the third node runs. */
  readonly previous?: Dialect | undefined;
}

/** What a run has exercised. */
export interface RaceCounts {
  repairs: number;
  logouts: number;
}

const NODES = ["n1", "n2", "n3"];
const USERS = 6;
const ROUNDS = 5;
const ROLES = ["guest", "admin", "guest", "editor"];

/** Half of the users are stored as objects, and half as text. */
const userOf = (at: number, token: number): unknown => (at % 2 ? { id: 7, token } : `7 ${token}`);

class Races {
  readonly counts: RaceCounts = { repairs: 0, logouts: 0 };
  readonly #mesh: Scenario;
  readonly #random: Prng;
  readonly #options: RaceOptions;
  #requestCommits = 0;
  #serial = 0;
  /** For each session, the latest clocks of a request's write of `user`, and of its deletion. */
  readonly #clocks = new Map<string, { written: number; deleted: number }>();

  constructor(seed: number, options: RaceOptions) {
    this.#random = createPrng(seed);
    this.#options = options;
    const skewMs = (): number => (this.#has("clocks") ? this.#random.range(-3_000, 3_000) : 0);
    this.#mesh = scenario({
      nodes: 3,
      seed,
      network: { latencyMs: 10, jitterMs: 30 },
      clocks: Object.fromEntries(NODES.map((node) => [node, skewMs()])),
      disks: {},
    });
    if (!options.previous) return;
    this.#mesh.crash("n3").cluster.install("n3", options.previous);
    this.#mesh.restart("n3").untilReady("n3");
  }

  play(): RaceCounts {
    const mesh = this.#mesh;
    for (let round = 0; round < ROUNDS; round++) {
      const sessions = Array.from({ length: USERS }, (_, at) => `user ${round}.${at}`);
      sessions.forEach((session, at) => {
        mesh.write("n1", session, { user: userOf(at, 0), org: 0, role: "guest" } as Live);
      });
      mesh.settle({ within: "60s" }).run("1s");
      const before = this.#commits() - this.#requestCommits;
      if (this.#has("partitions") && this.#random.chance(0.6)) this.#isolate();
      sessions.forEach((session, at) => this.#burst(session, at));
      if (this.#has("restarts")) this.#restart();
      mesh.heal().run("20s").settle({ within: "60s" });
      const commits = this.#commits();
      mesh.run("15s").that("repairs have ended", this.#commits() === commits);
      this.counts.repairs += commits - this.#requestCommits - before;
      for (const session of sessions) this.#checkLogout(session);
    }
    const { repairs } = this.counts;
    mesh.that("there are fewer repairs than requests", repairs < this.#requestCommits);
    return this.counts;
  }

  #has(fault: RaceOptions["faults"][number]): boolean {
    return this.#options.faults.includes(fault);
  }

  #commits(): number {
    return this.#mesh.events.filter(({ event }) => event.type === "session-committed").length;
  }

  #isolate(): void {
    const alone = this.#random.pick(NODES);
    this.#mesh.partition(
      [alone],
      NODES.filter((node) => node !== alone),
    );
    if (this.#random.chance(0.5)) this.#mesh.run("10s");
  }

  #restart(): void {
    const node = this.#random.pick(NODES);
    this.#mesh
      .run(`${this.#random.range(0, 60)}ms`)
      .crash(node)
      .run("1s")
      .restart(node);
  }

  /** Requests start and end in a random order. The last may be a logout. */
  #burst(session: string, at: number): void {
    const running: (() => void)[] = [];
    const pause = (): unknown => this.#mesh.run(`${this.#random.range(0, 15)}ms`);
    for (let left = this.#random.range(2, 6); left > 0; left--) {
      running.push(this.#start(session, this.#drawHandler(at)));
      if (this.#random.chance(0.7)) running.splice(this.#random.range(0, running.length), 1)[0]?.();
      pause();
    }
    for (const finish of running) finish();
    pause();
    if (this.#random.chance(0.7)) this.#start(session, (s) => delete s.user)();
  }

  #drawHandler(at: number): Handler {
    const serial = ++this.#serial;
    const org = this.#random.range(0, ROLES.length);
    const refresh: Handler = (s) => s.user && (s.user = userOf(at, serial));
    return this.#random.pick<Handler>([
      refresh,
      (s) => refresh(s) && (s[`choice ${serial}`] = true),
      (s) => refresh(s) && (s.lastSeen = serial),
      (s) => Object.assign(s, { org, role: ROLES[org] }) && delete s.rights,
      (s) => (s.rights ??= ["read", `of ${s.org}`]),
      (s) => (s.role = `owner of ${s.org}`),
      (s) => (s.cart ??= []).push(serial),
    ]);
  }

  /** Reads now. The result runs the handler and saves. */
  #start(session: string, handler: Handler): () => void {
    const request = this.#mesh.request(this.#random.pick(NODES), session);
    return () => {
      const live = request.session as Live;
      const userIn = (): string | undefined =>
        JSON.stringify(JSON.parse(JSON.stringify(live)).user);
      const read = userIn();
      handler(live);
      const saved = userIn();
      if (request.save().status !== "committed") return;
      this.#requestCommits += 1;
      if (saved !== read) this.#noteClock(session, saved === undefined ? "deleted" : "written");
    };
  }

  #noteClock(session: string, what: "written" | "deleted"): void {
    const last = this.#mesh.events.findLast(({ event }) => event.type === "session-committed");
    const hlc = last?.event.type === "session-committed" ? last.event.stamp.hlc : 0;
    const clocks = this.#clocks.get(session) ?? { written: 0, deleted: 0 };
    this.#clocks.set(session, { ...clocks, [what]: Math.max(clocks[what], hlc) });
  }

  /** Without repairs, a deletion that is later than every write of the user wins (M3). */
  #checkLogout(session: string): void {
    const { written = 0, deleted = 0 } = this.#clocks.get(session) ?? {};
    // A repair takes the clock just after a write, which this version's logouts leave free.
    if (deleted <= written + 1) return;
    this.counts.logouts += 1;
    const read = this.#mesh.read("n1", session);
    const isOut = read.status === "found" && !("user" in read.value);
    this.#mesh.that(`${session} stays logged out`, isOut);
  }
}

/** Plays seeds from 1 on, and sums their counts. Throws if a check fails. */
export function playRaces(seeds: number, options: RaceOptions): RaceCounts {
  const sum = { repairs: 0, logouts: 0 };
  for (let seed = 1; seed <= seeds; seed++) {
    try {
      const { repairs, logouts } = new Races(seed, options).play();
      sum.repairs += repairs;
      sum.logouts += logouts;
    } catch (cause) {
      throw new Error(`Seed ${seed} of the races failed: ${String(cause)}`, { cause });
    }
  }
  return sum;
}
