/** What befalls a cluster: kills, deploys, stops of all at once, and cuts, one after the other. */
import { setTimeout as sleep } from "node:timers/promises";
import type { CutKind } from "@session-mesh/rig";
import type { Chance } from "./chance.js";
import type { Cluster } from "./cluster.js";

export class Nemesis {
  readonly #cluster: Cluster;
  readonly #chance: Chance;

  constructor(cluster: Cluster, chance: Chance) {
    this.#cluster = cluster;
    this.#chance = chance;
  }

  /** One fault from its beginning to its end; every node runs afterwards. */
  async strike(): Promise<void> {
    const kinds = [this.#crash, this.#deploy, this.#rollingDeploy, this.#crashAfterDeploy];
    kinds.push(this.#cut, this.#longCut, this.#crashInCut, this.#deployInCut);
    if (this.#cluster.nodes.length > 2) kinds.push(this.#two);
    // Without storage, little is left to be checked after all have stopped.
    if (this.#cluster.options.hasStorage) kinds.push(this.#stopAll, this.#powerCut, this.#endInCut);
    else if (this.#chance.occurs(0.1)) kinds.push(this.#stopAll);
    await this.#chance.pick(kinds).call(this);
  }

  async #crash(node = this.#node()): Promise<void> {
    await this.#cluster.kill(node);
    await sleep(this.#pauseMs());
    await this.#cluster.start(node);
  }

  async #deploy(node = this.#node()): Promise<void> {
    await this.#cluster.stop(node);
    if (this.#chance.occurs(0.5)) await sleep(this.#pauseMs());
    await this.#cluster.start(node);
  }

  /** Two nodes are away at the same time, or one after the other. */
  async #two(): Promise<void> {
    const [one, other] = this.#chance.shuffled(this.#cluster.nodes);
    await Promise.all([
      this.#chance.occurs(0.5) ? this.#crash(one) : this.#deploy(one),
      sleep(this.#pauseMs()).then(() => this.#deploy(other)),
    ]);
  }

  /** A node that is ready must hold what the next one takes with it. */
  async #crashAfterDeploy(): Promise<void> {
    const [one, other] = this.#chance.shuffled(this.#cluster.nodes) as [number, number];
    await this.#cluster.stop(one);
    await this.#cluster.start(one);
    await this.#cluster.ready(one);
    await this.#crash(other);
  }

  /** As deploy scripts do: the next node when the last is ready. */
  async #rollingDeploy(): Promise<void> {
    for (const node of this.#cluster.nodes) {
      await this.#cluster.stop(node);
      await this.#cluster.start(node);
      await this.#cluster.ready(node);
    }
  }

  async #cut(): Promise<void> {
    await this.#splitFor(this.#chance.between(300, 4_000));
  }

  async #longCut(): Promise<void> {
    await this.#splitFor(this.#cluster.options.idleMs * this.#chance.between(1.3, 2));
  }

  async #crashInCut(): Promise<void> {
    await Promise.all([
      this.#cut(),
      sleep(this.#chance.between(0, 2_000)).then(() => this.#crash()),
    ]);
  }

  async #deployInCut(): Promise<void> {
    await Promise.all([
      this.#longCut(),
      sleep(this.#chance.between(0, 2_000)).then(() => this.#deploy()),
    ]);
  }

  async #stopAll(): Promise<void> {
    await Promise.all(this.#cluster.nodes.map((node) => this.#cluster.stop(node)));
    await this.#startAgain();
  }

  async #powerCut(): Promise<void> {
    await Promise.all(this.#cluster.nodes.map((node) => this.#cluster.kill(node)));
    await this.#startAgain();
  }

  /** Every node stops with what the others do not have. */
  async #endInCut(): Promise<void> {
    const isPowerCut = this.#chance.occurs(0.5);
    const end = (node: number): Promise<unknown> =>
      isPowerCut ? this.#cluster.kill(node) : this.#cluster.stop(node);
    await this.#split();
    await sleep(this.#pauseMs());
    await Promise.all(this.#cluster.nodes.map(end));
    await this.#cluster.heal({ isFresh: true });
    await this.#startAgain();
  }

  async #startAgain(): Promise<void> {
    for (const node of this.#chance.shuffled(this.#cluster.nodes)) {
      if (this.#chance.occurs(0.5)) await sleep(this.#pauseMs());
      await this.#cluster.start(node);
    }
  }

  async #splitFor(durationMs: number): Promise<void> {
    await this.#split();
    await sleep(durationMs);
    await this.#cluster.heal({ isFresh: this.#chance.occurs(0.5) });
  }

  async #split(): Promise<void> {
    const nodes = this.#chance.shuffled(this.#cluster.nodes);
    const side = nodes.slice(0, Math.floor(this.#chance.between(1, nodes.length)));
    const kind: CutKind = this.#chance.occurs(0.5) ? "stall" : "refuse";
    await this.#cluster.cut(side, kind, { isOneWay: this.#chance.occurs(0.25) });
  }

  #node(): number {
    return this.#chance.pick(this.#cluster.nodes);
  }

  #pauseMs(): number {
    return this.#chance.between(0, 4_000);
  }
}
