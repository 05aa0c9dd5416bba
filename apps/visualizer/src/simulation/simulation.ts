/**
 * A cluster of real replicas under virtual time, to which a visitor does things.
 */
import { assert, type Millis } from "@session-mesh/core";
import {
  type Cluster,
  type Network,
  type NodeRun,
  SimulationFailure,
  type Simulator,
} from "@session-mesh/sim";
import type { Fact } from "../model/fact.js";
import type { Batch, CopyLook, Deed } from "../sources/source.js";
import { lookAt } from "./copies.js";
import type { DatedDeed, Plan } from "./plan.js";
import { Requests } from "./requests.js";
import { Roamers } from "./simulated-users.js";
import { SessionNames } from "./session-names.js";
import { Witness } from "./promise-checker.js";
import { cutBetween, mendBetween, part } from "./cuts.js";
import { NODES_MAX, slow, worldOf } from "./world.js";

/** A deployed node is away for so long. */
const DEPLOY_DOWN_MS: Millis = 1_500;

export class Simulation {
  readonly plan: Plan;
  readonly #simulator: Simulator;
  readonly #network: Network;
  readonly #cluster: Cluster;
  readonly #requests: Requests;
  readonly #roamers: Roamers;
  readonly #names = new SessionNames();
  /** Those of the plan that are done, and the visitor's own among them. */
  readonly #done: DatedDeed[] = [];
  readonly #ahead: DatedDeed[];
  #facts: Fact[] = [];
  #isOver: boolean;

  constructor(plan: Plan) {
    this.plan = plan;
    this.#ahead = [...plan.deeds];
    const world = worldOf(plan, (fact) => this.#facts.push(fact));
    this.#simulator = world.simulator;
    this.#network = world.network;
    this.#cluster = world.cluster;
    this.#isOver = world.failure !== undefined;
    // Sessions of the suite may end at any moment, on each node in its own time: no two copies of
    // them can be compared without its checkers.
    const witness = plan.suite ? undefined : new Witness(world);
    this.#requests = new Requests(witness);
    this.#roamers = new Roamers({ ...world, names: this.#names, requests: this.#requests });
  }

  get nowMs(): Millis {
    return this.#simulator.nowMs;
  }

  /** Everything that was done, and everything that the plan still holds. */
  get deeds(): readonly DatedDeed[] {
    return [...this.#done, ...this.#ahead];
  }

  /** Lets time pass until a whole millisecond; what the plan holds is done on the way. */
  runUntil(untilMs: Millis): void {
    if (this.#isOver) return;
    assert(Number.isInteger(untilMs), `${untilMs} is not a whole number of milliseconds`);
    for (let next = this.#ahead[0]; next && next.atMs <= untilMs; next = this.#ahead[0]) {
      this.#ahead.shift();
      this.#passUntil(next.atMs);
      this.act(next.deed);
    }
    this.#passUntil(untilMs);
  }

  /** Between deeds of one moment nothing happens, as when they were done. */
  #passUntil(untilMs: Millis): void {
    if (untilMs > this.nowMs && !this.#isOver) this.#guard(() => this.#simulator.runUntil(untilMs));
  }

  /** Does it now, and remembers that it was done. */
  act(deed: Deed): void {
    if (this.#isOver) return;
    this.#done.push({ atMs: this.nowMs, deed });
    this.#guard(() => this.#do(deed));
  }

  /** Reports a broken promise and ends the run. */
  #guard(run: () => void): void {
    try {
      run();
    } catch (error) {
      if (!(error instanceof SimulationFailure)) throw error;
      this.#isOver = true;
      const { checker, detail } = error.failure;
      this.#simulator.tell({ type: "violation", checker, detail });
    }
  }

  /** What happened since the last call. */
  takeBatch(): Batch {
    const facts = this.#facts;
    this.#facts = [];
    const names = this.#names.takeNews();
    return { nowMs: this.nowMs, facts, ...(names && { names }) };
  }

  /** A session on every node. */
  look(session: string): CopyLook[] {
    return lookAt(this.#cluster, this.#names.idOf(session));
  }

  #do(deed: Deed): void {
    const network = this.#network;
    switch (deed.do) {
      case "cut":
        return cutBetween(network, deed.a, deed.b);
      case "mend":
        return mendBetween(network, deed.a, deed.b);
      case "part":
        return part(network, this.#cluster.names, deed.groups);
      case "heal":
        return network.mend();
      case "network":
        return slow(network, deed.latencyMs, deed.lossRate);
      case "users":
        return this.#roamers.setCount(deed.count);
      case "add":
        return this.#add();
      default:
        if (this.#cluster.has(deed.node)) this.#doOn(deed);
    }
  }

  #doOn(deed: Extract<Deed, { readonly node: string }>): void {
    const cluster = this.#cluster;
    const run = cluster.runOn(deed.node);
    switch (deed.do) {
      case "kill":
        return cluster.crash(deed.node);
      case "start":
        if (!run) cluster.start(deed.node);
        return;
      case "pause":
        return cluster.pause(deed.node);
      case "resume":
        return cluster.resume(deed.node);
      case "deploy":
        return cluster.deploy(deed.node, { downMs: DEPLOY_DOWN_MS });
      case "clock":
        cluster.clockOf(deed.node).offsetMs = deed.aheadMs;
        return this.#simulator.note(deed.node, `its clock is ${deed.aheadMs / 1_000} s ahead`);
      default:
        if ("session" in deed && run && !run.isPaused) this.#request(run, deed);
    }
  }

  #request(run: NodeRun, deed: Extract<Deed, { readonly session: string }>): void {
    const session = this.#names.idOf(deed.session);
    if (deed.do === "log-out") return this.#requests.logOut(run, session);
    if (deed.do === "push") {
      return this.#requests.change(run, session, (value) => {
        const list = value[deed.list];
        if (Array.isArray(list)) list.push(deed.item);
        else value[deed.list] = [deed.item];
      });
    }
    return this.#requests.change(run, session, (value) => {
      for (const [name, wanted] of Object.entries(deed.patch)) {
        if (wanted === null) delete value[name];
        else value[name] = wanted;
      }
    });
  }

  #add(): void {
    const { names } = this.#cluster;
    if (names.length >= NODES_MAX) return;
    let number = names.length + 1;
    while (names.includes(`n${number}`)) number += 1;
    this.#cluster.add(`n${number}`);
    this.#cluster.start(`n${number}`);
  }
}
