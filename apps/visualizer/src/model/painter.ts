/**
 * Builds the view model of the present from facts. It copies only for checkpoints, so that it can
 * apply tens of thousands of facts a second.
 *
 * A view model shares the painter's state. Take a new one for each frame.
 */
import type { Millis } from "@session-mesh/core";
import { Divergences } from "./divergences.js";
import type { Fact } from "./fact.js";
import { Marks } from "./marks.js";
import { isUnheard, type ViewModel } from "./view-model.js";
import { type Checkpoint, Scene } from "./scene.js";
import type { IsKept } from "./session-scene.js";
import { StepSeries } from "./step-series.js";

export class Painter {
  readonly #scene = new Scene();
  readonly #marks = new Marks(() => this.#scene.mesh.sides());
  readonly #series = new StepSeries();
  readonly #divergences = new Divergences();

  get nowMs(): Millis {
    return this.#scene.nowMs;
  }

  /** The marks and plots of the whole run. */
  get timeline(): Pick<ViewModel, "marks" | "series"> {
    return { marks: this.#marks.all, series: this.#series };
  }

  /** When nodes began to differ for longer than it takes a write to arrive. */
  get divergedAtMs(): readonly Millis[] {
    return this.#divergences.beganAtMs;
  }

  /** Applies facts in order. */
  apply(facts: readonly Fact[]): void {
    for (const fact of facts) this.receive(fact);
  }

  receive(fact: Fact): void {
    this.pass(fact.atMs);
    this.#scene.receive(fact);
    this.#series.receive(fact);
    this.#marks.receive(fact);
  }

  /** The view model at `nowMs`, when all that happened until then was applied. */
  paint(nowMs: Millis = this.nowMs, isKept?: IsKept): ViewModel {
    this.pass(nowMs);
    return { ...this.#scene.show(nowMs, isKept), ...this.timeline };
  }

  /** Saves a checkpoint. */
  save(): Checkpoint {
    return this.#scene.save();
  }

  /** Advances the time without a fact. */
  pass(nowMs: Millis): void {
    const { diverged } = this.#scene.sessions;
    this.#scene.pass(nowMs);
    this.#series.advance(this.nowMs, this.#countDiverged);
    this.#divergences.advance(this.nowMs, diverged);
  }

  readonly #countDiverged = (): number | null => {
    const { size } = this.#scene.sessions.diverged;
    const { nodes, up } = this.#scene.mesh;
    const isUnknown = (nodes.size > 0 && up.length === 0) || [...nodes.values()].some(isUnheard);
    return size === 0 && isUnknown ? null : size;
  };
}
