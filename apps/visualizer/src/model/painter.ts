/**
 * Makes the picture of the present, fact by fact. Cheap: tens of thousands of facts a second are a small
 * part of each frame, so nothing is copied but what a checkpoint holds.
 *
 * A picture is a view of the painter's state: read it when it is drawn, and take a new one for the next
 * frame.
 */
import type { Millis } from "@session-mesh/core";
import { Divergences } from "./divergences.js";
import type { Fact } from "./fact.js";
import { Marks } from "./marks.js";
import type { Picture } from "./picture.js";
import { type Checkpoint, Scene } from "./scene.js";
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
  get timeline(): Pick<Picture, "marks" | "series"> {
    return { marks: this.#marks.all, series: this.#series };
  }

  /** When nodes began to differ for longer than it takes a write to arrive. */
  get divergedAtMs(): readonly Millis[] {
    return this.#divergences.beganAtMs;
  }

  /** Applies facts in order. */
  apply(facts: readonly Fact[]): void {
    for (const fact of facts) this.hear(fact);
  }

  hear(fact: Fact): void {
    this.pass(fact.atMs);
    this.#scene.hear(fact);
    this.#series.hear(fact);
    this.#marks.hear(fact);
  }

  /** The picture at `nowMs`, when all that happened until then was applied. */
  paint(nowMs: Millis = this.nowMs): Picture {
    this.pass(nowMs);
    return { ...this.#scene.show(nowMs), ...this.timeline };
  }

  /** The state of the present, to go back to. */
  save(): Checkpoint {
    return this.#scene.save();
  }

  /** Time passed, and nothing happened. */
  pass(nowMs: Millis): void {
    const { diverged } = this.#scene.sessions;
    this.#scene.pass(nowMs);
    this.#series.advance(this.nowMs, diverged.size);
    this.#divergences.advance(this.nowMs, diverged);
  }
}
