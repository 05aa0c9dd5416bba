/** A simulation, and what the page shows of it, without a browser. */
import { Painter } from "../../model/painter.js";
import type { Fact } from "../../model/fact.js";
import type { DatedAction, Plan } from "../../simulation/plan.js";
import { Simulation } from "../../simulation/simulation.js";
import { attributesOf } from "../../sources/changes.js";
import type { Fields, Moment } from "../../sources/moment.js";
import type { Action } from "../../sources/source.js";

export class Visit {
  readonly facts: Fact[] = [];
  refusal: string | undefined;
  readonly #simulation: Simulation;
  readonly #painter = new Painter();
  readonly #name: string;
  #id = "";

  /** `name`: the session that the page shows. */
  constructor(plan: Plan, name: string) {
    this.#simulation = new Simulation(plan);
    this.#name = name;
  }

  at(atMs: number): Moment {
    this.#simulation.runUntil(atMs);
    const { facts, names = {}, refusal } = this.#simulation.takeBatch();
    this.refusal ??= refusal;
    this.#id ||= Object.keys(names).find((id) => names[id] === this.#name) ?? "";
    this.facts.push(...facts);
    this.#painter.apply(facts);
    const viewModel = this.#painter.paint(atMs, (id) => id === this.#id);
    const copies = this.#id ? this.#simulation.look(this.#id) : [];
    return { viewModel, session: viewModel.sessions.get(this.#id), copies };
  }

  act(action: Action): void {
    this.#simulation.act(action);
  }

  /** The nodes that have a process, straight from the simulator. */
  get up(): string[] {
    const copies = this.#simulation.look(this.#id || this.#name);
    return copies.flatMap(({ node, status }) => (status === "unreachable" ? [] : node));
  }

  get done(): DatedAction[] {
    return this.#simulation.actions.filter(({ atMs }) => atMs <= this.#simulation.nowMs);
  }

  /** The fields on each node that has the session, straight from the replicas. */
  get table(): Record<string, Fields> {
    const found = this.#simulation
      .look(this.#id || this.#name)
      .filter(({ status }) => status === "found");
    return Object.fromEntries(found.map((copy) => [copy.node, attributesOf(copy)]));
  }
}
