/** A simulation, and what the page shows of it, without a browser. */
import type { Fact } from "../../model/fact.js";
import { History } from "../../model/history.js";
import type { DatedAction, Plan } from "../../simulation/plan.js";
import { addressOf, planIn } from "../../simulation/run-address.js";
import { Simulation } from "../../simulation/simulation.js";
import { attributesOf } from "../../sources/changes.js";
import { type Fields, type Moment, upNodes } from "../../sources/moment.js";
import type { Action } from "../../sources/source.js";
import { Values } from "../../sources/values.js";
import { missingValues, sideWritesOf } from "../panels/session/side-changes.js";
import type { SideWrites } from "../panels/session/tints.js";

export class Visit {
  readonly facts: Fact[] = [];
  refusal: string | undefined;
  readonly #simulation: Simulation;
  readonly #history = new History({ factsMax: Infinity, factsMin: Infinity });
  readonly #values: Values;
  readonly #name: string;
  #id = "";

  /** `name`: the session that the page shows. */
  constructor(plan: Plan, name: string, values = new Values()) {
    this.#values = values;
    this.#simulation = new Simulation(plan);
    this.#name = name;
  }

  at(atMs: number): Moment {
    this.#simulation.runUntil(atMs);
    const { facts, names = {}, refusal } = this.#simulation.takeBatch();
    this.refusal ??= refusal;
    this.#id ||= Object.keys(names).find((id) => names[id] === this.#name) ?? "";
    this.facts.push(...facts);
    this.#history.receive({ nowMs: atMs, facts });
    this.#history.follow();
    const shown = this.#shown();
    const copies = this.#id ? this.#simulation.look(this.#id) : [];
    if (shown.session) this.#values.remember(shown.session, copies);
    return { ...shown, copies };
  }

  /** An earlier moment, as after a click on the time slider. */
  seek(atMs: number): Moment {
    this.#history.seek(atMs);
    const { viewModel, session } = this.#shown();
    if (!session) return { viewModel, session, copies: [] };
    const up = upNodes(viewModel).map(({ name }) => name);
    if (!this.#values.hasAll(session, up)) {
      this.#values.remember(session, this.#lookBack(atMs));
    }
    return { viewModel, session, copies: this.#values.copiesOf(session) };
  }

  /** The lines below the session's table, once their values have loaded. */
  sideWrites({ viewModel, copies }: Moment): SideWrites[] {
    const shown = { viewModel, values: this.#values, theme: "light" } as const;
    // The common copy, and then the copies at the heal.
    for (let count = 0; count < 2; count++) {
      const missing = missingValues(shown, this.#id);
      if (missing) this.#values.remember(missing.session, this.#lookBack(missing.atMs));
    }
    return sideWritesOf(shown, this.#id, copies);
  }

  /** The run that a shared link opens. */
  get shared(): Plan {
    const { plan, actions } = this.#simulation;
    const link = addressOf({ ...plan, actions }, { atMs: 0, build: "" });
    return planIn(new URL(link, "https://example.org")).plan;
  }

  #shown(): Omit<Moment, "copies"> {
    const viewModel = this.#history.viewModel((id) => id === this.#id);
    return { viewModel, session: viewModel.sessions.get(this.#id) };
  }

  #lookBack(atMs: number) {
    const replay = new Simulation(this.shared);
    replay.runUntil(Math.floor(atMs));
    return replay.look(this.#name);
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
