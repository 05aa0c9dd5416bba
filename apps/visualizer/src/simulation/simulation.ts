/** A cluster of real replicas in virtual time, which the visitor controls. */
import { assert, type Millis } from "@session-mesh/core";
import {
  type Cluster,
  type Network,
  type NodeRun,
  SimulationFailure,
  type Simulator,
} from "@session-mesh/sim";
import type { Fact } from "../model/fact.js";
import type { Batch, CopyLook, Action } from "../sources/source.js";
import { lookAt } from "./copies.js";
import { type DatedAction, NODES_MAX, type Plan } from "./plan.js";
import { Requests } from "./requests.js";
import { SimulatedUsers } from "./simulated-users.js";
import { SessionNames } from "./session-names.js";
import { PromiseChecker } from "./promise-checker.js";
import { cutBetween, healBetween, part } from "./cuts.js";
import { Deploys } from "./deploys.js";
import { slow, worldOf } from "./world.js";

export class Simulation {
  readonly plan: Plan;
  readonly #simulator: Simulator;
  readonly #network: Network;
  readonly #cluster: Cluster;
  readonly #requests: Requests;
  readonly #users: SimulatedUsers;
  readonly #deploys: Deploys;
  readonly #names = new SessionNames();
  /** The actions so far, from the plan and from the visitor. */
  readonly #done: DatedAction[] = [];
  readonly #ahead: DatedAction[];
  #facts: Fact[] = [];
  #refusal: string | undefined;
  #isOver: boolean;

  constructor(plan: Plan) {
    this.plan = plan;
    this.#ahead = [...plan.actions];
    const world = worldOf(plan, (fact) => this.#facts.push(fact));
    this.#simulator = world.simulator;
    this.#network = world.network;
    this.#cluster = world.cluster;
    this.#isOver = world.failure !== undefined;
    // Sessions of the suite expire at different moments on different nodes,
    // so only the suite's own checkers can compare them.
    const checker = plan.suite ? undefined : new PromiseChecker(world);
    this.#requests = new Requests(checker, (refusal) => (this.#refusal = refusal));
    this.#deploys = new Deploys(world, (told) => this.#facts.push({ atMs: this.nowMs, ...told }));
    this.#users = new SimulatedUsers({ ...world, names: this.#names, requests: this.#requests });
  }

  get nowMs(): Millis {
    return this.#simulator.nowMs;
  }

  /** All past and planned actions. */
  get actions(): readonly DatedAction[] {
    return [...this.#done, ...this.#ahead];
  }

  /** Advances to a whole millisecond, and applies the planned actions on the way. */
  runUntil(untilMs: Millis): void {
    if (this.#isOver) return;
    assert(Number.isInteger(untilMs), `${untilMs} is not a whole number of milliseconds`);
    for (let next = this.#ahead[0]; next && next.atMs <= untilMs; next = this.#ahead[0]) {
      this.#ahead.shift();
      this.#passUntil(next.atMs);
      this.act(next.action);
    }
    this.#passUntil(untilMs);
  }

  /** Actions of the same moment run without events in between, as they did originally. */
  #passUntil(untilMs: Millis): void {
    if (untilMs > this.nowMs && !this.#isOver) this.#guard(() => this.#simulator.runUntil(untilMs));
  }

  /** Applies an action now, and records it. */
  act(action: Action): void {
    if (this.#isOver) return;
    this.#done.push({ atMs: this.nowMs, action });
    this.#guard(() => this.#do(action));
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
    const refusal = this.#refusal;
    this.#refusal = undefined;
    return { nowMs: this.nowMs, facts, ...(names && { names }), ...(refusal && { refusal }) };
  }

  /** A session on every node. */
  look(session: string): CopyLook[] {
    return lookAt(this.#cluster, this.#names.idOf(session));
  }

  #do(action: Action): void {
    const network = this.#network;
    if ("a" in action && !(this.#cluster.has(action.a) && this.#cluster.has(action.b))) return;
    switch (action.do) {
      case "cut":
        return cutBetween(network, action.a, action.b);
      case "mend":
        return healBetween(network, action.a, action.b);
      case "part":
        return part(network, this.#cluster.names, action.groups);
      case "heal":
        return network.heal();
      case "network":
        return slow(network, action.latencyMs, action.lossRate);
      case "users":
        return this.#users.setCount(action.count);
      case "add":
        return this.#add();
      default:
        if (this.#cluster.has(action.node)) this.#doOn(action);
    }
  }

  #doOn(action: Extract<Action, { readonly node: string }>): void {
    const cluster = this.#cluster;
    const run = cluster.runOn(action.node);
    switch (action.do) {
      case "kill":
        if (run) this.#deploys.cancel(action.node);
        return cluster.crash(action.node);
      case "start":
        if (!run) cluster.start(action.node);
        return;
      case "pause":
        if (run && !run.isPaused) cluster.pause(action.node);
        return;
      case "resume":
        if (!run?.isPaused) return;
        cluster.resume(action.node);
        // The page takes a node that goes on for one that runs.
        if (run.isAlive && run.isDraining)
          this.#simulator.tell({ type: "node-draining", node: action.node });
        return;
      case "deploy":
        return this.#deploys.ask(action.node);
      case "clock":
        cluster.clockOf(action.node).offsetMs = action.aheadMs;
        return this.#simulator.note(action.node, `its clock is ${action.aheadMs / 1_000} s ahead`);
      default:
        if ("session" in action && run && !run.isPaused) this.#request(run, action);
    }
  }

  #request(run: NodeRun, action: Extract<Action, { readonly session: string }>): void {
    const session = this.#names.idOf(action.session);
    if (action.do === "log-out") return this.#requests.logOut(run, session);
    if (action.do === "push") {
      return this.#requests.change(run, session, (value) => {
        const list = value[action.list];
        if (Array.isArray(list)) list.push(action.item);
        else value[action.list] = [action.item];
      });
    }
    return this.#requests.change(run, session, (value) => {
      for (const [name, wanted] of Object.entries(action.patch)) {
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
