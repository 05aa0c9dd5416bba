/**
 * Splits the app servers into two halves, each behind its own balancer, and heals the cut.
 *
 * Users move to their side's balancer before the cut and back after the heal, with their cookies.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Balancer } from "@session-mesh/rig";
import type { Cluster, Slot } from "./cluster.js";
import type { Route } from "./users/storefront.js";

const BALANCER_PORT = 8180;
const POLL_MS = 20;
/** How long to wait for requests that were sent before the users moved. */
const IN_FLIGHT_DEADLINE_MS = 10_000;

/** Controls the partition and the users' routes. */
export class Partition {
  readonly #cluster: Cluster;
  readonly #common: Balancer;
  #sides: readonly [Balancer, Balancer] | undefined;
  #areUsersApart = false;
  #isCut = false;
  #relinkingCount = 0;
  #healedAtMs = Number.NEGATIVE_INFINITY;

  constructor(cluster: Cluster, common: Balancer) {
    this.#cluster = cluster;
    this.#common = common;
    // A visitor cuts and heals links too.
    cluster.cuts.listen((_a, _b, isCut) => {
      if (!isCut && !this.#isCut) void this.#relink();
    });
  }

  /** The route of a user. Each user is assigned to one side. */
  routeOf(userNumber: number): Route {
    const own = userNumber % 2;
    return {
      origin: () =>
        (this.#areUsersApart && this.#sides?.[own === 0 ? 0 : 1]?.url) || this.#common.url,
      otherSide: () => (this.#isCut ? this.#sides?.[own === 0 ? 1 : 0]?.url : undefined),
      wasCutSince: (sinceMs) => this.wasCutSince(sinceMs),
    };
  }

  /** See {@link Route}. */
  wasCutSince(sinceMs: number): boolean {
    const isCutByVisitor = this.#cluster.cuts.all.length > 0 || this.#relinkingCount > 0;
    return this.#isCut || isCutByVisitor || this.#healedAtMs >= sinceMs;
  }

  /** Routes users to their side and cuts the links between the sides. Resolves to the sides. */
  async cut(): Promise<readonly [readonly string[], readonly string[]]> {
    const { slots } = this.#cluster;
    const half = Math.ceil(slots.length / 2);
    const halves = [slots.slice(0, half), slots.slice(half)] as const;
    this.#sides = [await balancerOf(halves[0], 0), await balancerOf(halves[1], 1)];
    this.#areUsersApart = true;
    await this.#untilAnswered();
    this.#isCut = true;
    for (const slot of slots) slot.doing = halves[0].includes(slot) ? "on side 1" : "on side 2";
    const names = [namesOf(halves[0]), namesOf(halves[1])] as const;
    this.#cluster.cuts.part(names);
    return names;
  }

  /** Heals the cut. Resolves when all nodes are linked and users are back on the common balancer. */
  async heal(): Promise<void> {
    this.#cluster.cuts.heal();
    await this.#cluster.untilLinked();
    for (const slot of this.#cluster.slots) slot.doing = "";
    this.#healedAtMs = performance.now();
    this.#isCut = false;
    this.#areUsersApart = false;
  }

  close(): void {
    for (const side of this.#sides ?? []) side.close();
  }

  /** A healed link counts as cut until the servers have dialled again, or the wait runs out. */
  async #relink(): Promise<void> {
    this.#relinkingCount += 1;
    await Promise.allSettled([this.#cluster.untilLinked()]);
    this.#relinkingCount -= 1;
    this.#healedAtMs = performance.now();
  }

  async #untilAnswered(): Promise<void> {
    const startedAtMs = performance.now();
    const isBusy = (): boolean =>
      this.#common.upstreams.some(({ inFlightCount }) => inFlightCount > 0);
    do await sleep(POLL_MS);
    while (isBusy() && performance.now() - startedAtMs < IN_FLIGHT_DEADLINE_MS);
  }
}

async function balancerOf(slots: readonly Slot[], side: number): Promise<Balancer> {
  const balancer = new Balancer();
  await balancer.listen(BALANCER_PORT + side);
  for (const slot of slots) {
    if (slot.process) slot.sideUpstream = balancer.add(slot.name, slot.process.origin);
  }
  while (balancer.upstreams.some(({ isReady }) => !isReady)) await sleep(POLL_MS);
  return balancer;
}

function namesOf(slots: readonly Slot[]): string[] {
  return slots.map(({ name }) => name);
}
