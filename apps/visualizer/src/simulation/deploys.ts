/**
 * Deploys one server at a time, as `session-mesh deploy` does. A server stops only when no other
 * is stopping or starting, and one that it reaches is ready to take its sessions.
 */
import type { Millis } from "@session-mesh/core";
import type { StreamEvent } from "../model/fact.js";
import type { Watched } from "./promise-checker.js";

/** The downtime of a node in a deploy. */
const DOWN_MS: Millis = 1_500;

/** How often a waiting deploy asks whether the others are ready. */
const REVIEW_MS: Millis = 100;

export class Deploys {
  readonly #world: Watched;
  readonly #emit: (streamEvent: StreamEvent) => void;
  /** The nodes that wait, in order, with what the page was last told that they wait for. */
  readonly #waiting = new Map<string, string | undefined>();
  /** The nodes whose deploy has begun, until their new process starts. */
  readonly #begun = new Set<string>();
  #isReviewDue = false;

  constructor(world: Watched, emit: (streamEvent: StreamEvent) => void) {
    this.#world = world;
    this.#emit = emit;
  }

  ask(node: string): void {
    const run = this.#world.cluster.runOn(node);
    if (!run || run.isDraining || this.#waiting.has(node)) return;
    this.#waiting.set(node, undefined);
    this.#review();
  }

  /** Call it before a node's process is killed. */
  cancel(node: string): void {
    this.#begun.delete(node);
    this.#stopWaiting(node);
  }

  #review(): void {
    for (const [node, told] of this.#waiting) {
      const waitsFor = this.#obstaclesOf(node);
      if (!waitsFor) this.#begin(node);
      else if (waitsFor.join() !== told) {
        this.#waiting.set(node, waitsFor.join());
        this.#emit({ type: "deploy-waits", node, waitsFor });
      }
    }
    if (this.#waiting.size === 0 || this.#isReviewDue) return;
    this.#isReviewDue = true;
    this.#world.simulator.after(REVIEW_MS, () => {
      this.#isReviewDue = false;
      this.#review();
    });
  }

  /** The nodes that must become ready first. Empty if none is in reach; undefined if it may begin. */
  #obstaclesOf(node: string): string[] | undefined {
    const { cluster, network } = this.#world;
    if (cluster.runOn(node)?.isPaused) return [node];
    const others = cluster.names.filter((name) => name !== node);
    const busy = others.filter((name) => {
      const run = cluster.runOn(name);
      return this.#begun.has(name) || (run && !run.isPaused && !run.isServing);
    });
    if (busy.length > 0) return busy;
    const canTakeOver = (name: string): boolean =>
      cluster.runOn(name)?.isServing === true &&
      !network.paths.isCut(node, name) &&
      !network.paths.isCut(name, node);
    return others.some(canTakeOver) ? undefined : [];
  }

  #begin(node: string): void {
    this.#stopWaiting(node);
    this.#begun.add(node);
    this.#world.cluster.deploy(node, { downMs: DOWN_MS, done: () => this.#begun.delete(node) });
  }

  #stopWaiting(node: string): void {
    const wasTold = this.#waiting.get(node) !== undefined;
    this.#waiting.delete(node);
    if (wasTold) this.#emit({ type: "deploy-waits", node, waitsFor: undefined });
  }
}
