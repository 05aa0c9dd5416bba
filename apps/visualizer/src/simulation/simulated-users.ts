/**
 * Simulated users. Each logs in, fills a cart on random nodes, logs out, and starts again as a new
 * user.
 */
import { type Millis, type Prng, type SessionId } from "@session-mesh/core";
import type { Cluster, NodeRun, Simulator } from "@session-mesh/sim";
import type { Requests } from "./requests.js";
import type { SessionNames } from "./session-names.js";

/** The dependencies of the users. */
export interface SimulatedUsersPort {
  readonly simulator: Simulator;
  readonly cluster: Cluster;
  readonly names: SessionNames;
  readonly requests: Requests;
}

const PEOPLE = [
  "ada",
  "alan",
  "barbara",
  "claude",
  "edsger",
  "frances",
  "grace",
  "leslie",
  "radia",
];
const GOODS = [
  "apples",
  "bread",
  "candles",
  "honey",
  "ink",
  "lamp",
  "paper",
  "soap",
  "tea",
  "wool",
];

/** Between two requests of one user. */
const THINKING_MS: readonly [Millis, Millis] = [400, 4_000];

/** Above this number, users slow down to keep the total request rate constant. */
const HASTY_COUNT = 40;

/** Spreads the users' first requests over this time. */
const ARRIVING_MS: Millis = 10;

/** The probability that a request is a logout. */
const LEAVING_RATE = 0.03;

const THEMES = ["dark", "light", "sepia"];

export class SimulatedUsers {
  readonly #port: SimulatedUsersPort;
  readonly #random: Prng;
  #wanted = 0;
  #present = 0;
  #visits = 0;

  constructor(port: SimulatedUsersPort) {
    this.#port = port;
    this.#random = port.simulator.fork();
  }

  /** Sets the number of users. Surplus users leave without logging out. */
  setCount(count: number): void {
    this.#wanted = count;
    for (let delayMs = 0; this.#present < count; delayMs += ARRIVING_MS) {
      this.#present += 1;
      this.#port.simulator.after(delayMs, () => this.#arrive());
    }
  }

  #arrive(): void {
    if (this.#isGone()) return;
    this.#visits += 1;
    const user = this.#random.pick(PEOPLE);
    const session = this.#port.names.idOf(`${user} ${this.#visits}`);
    const run = this.#balanced();
    if (!run) return this.#think(() => this.#arrive());
    this.#port.requests.change(run, session, (value) =>
      Object.assign(value, { user, cart: [], views: 1 }),
    );
    this.#think(() => this.#goOn(session));
  }

  #goOn(session: SessionId): void {
    if (this.#isGone()) return;
    const run = this.#balanced();
    if (run && this.#random.chance(LEAVING_RATE)) {
      this.#port.requests.logOut(run, session);
      // The next user comes at once, because one session less would look like a loss.
      return this.#arrive();
    }
    if (run) this.#shop(run, session);
    return this.#think(() => this.#goOn(session));
  }

  #shop(run: NodeRun, session: SessionId): void {
    const random = this.#random;
    const good = random.pick(GOODS);
    const theme = random.pick(THEMES);
    const does = random.range(0, 4);
    this.#port.requests.change(run, session, (value) => {
      value["views"] = Number(value["views"] ?? 0) + 1;
      const cart = Array.isArray(value["cart"]) ? value["cart"] : (value["cart"] = []);
      if (does === 0) value["theme"] = theme;
      else if (does === 1 && cart.length > 0) cart.shift();
      else if (cart.length < 8) cart.push(good);
    });
  }

  /** The load balancer's choice for a request. */
  #balanced(): NodeRun | undefined {
    const serving = this.#port.cluster.runs().filter((run) => run.isServing);
    return serving.length > 0 ? this.#random.pick(serving) : undefined;
  }

  #isGone(): boolean {
    if (this.#present <= this.#wanted) return false;
    this.#present -= 1;
    return true;
  }

  #think(then: () => void): void {
    const slowness = Math.max(1, this.#present / HASTY_COUNT);
    this.#port.simulator.after(this.#random.range(...THINKING_MS) * slowness, then);
  }
}
