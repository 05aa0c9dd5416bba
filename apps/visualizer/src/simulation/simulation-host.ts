/**
 * Handles the page's requests in the simulation worker.
 *
 * A frame that takes long is cut short: the run then falls behind its pace, and the page stays quick.
 */
import type { Millis } from "@session-mesh/core";
import { Simulation } from "./simulation.js";
import { factsOfSeed } from "./suite.js";
import type { Answer, Ask } from "./messages.js";

/** The processor time that one frame may take. */
const FRAME_COST_MS_MAX: Millis = 12;

/** The virtual time between two checks of the frame's budget. */
const SLICE_MS: Millis = 4;

/** The processor time for one step of a replay. The next step continues from there. */
const LOOK_BACK_COST_MS_MAX: Millis = 1_000;
const LOOK_BACK_SLICE_MS: Millis = 100;

export class SimulationHost {
  readonly #say: (answer: Answer) => void;
  readonly #costMs: () => Millis;
  #simulation: Simulation | undefined;
  /** A replay of the run, for inspecting an earlier moment. */
  #past: Simulation | undefined;
  /** Virtual time that is due. A run advances in whole milliseconds. */
  #dueMs: Millis = 0;
  #toldActions = -1;

  /** `costMs` is a clock for the frame's budget. It does not affect the run. */
  constructor(say: (answer: Answer) => void, costMs: () => Millis) {
    this.#say = say;
    this.#costMs = costMs;
  }

  receive(ask: Ask): void {
    if (ask.ask === "open") {
      this.#simulation = new Simulation(ask.plan);
      this.#past = undefined;
      this.#simulation.runUntil(ask.atMs);
      this.#toldActions = -1;
      return this.#emit(this.#simulation);
    }
    if (ask.ask === "suite") {
      return this.#say({ answer: "suite", facts: factsOfSeed(ask.seed, ask.override) });
    }
    const simulation = this.#simulation;
    if (!simulation) return;
    if (ask.ask === "act") simulation.act(ask.action);
    else if (ask.ask === "look") {
      const { atMs = simulation.nowMs } = ask;
      const then = atMs < simulation.nowMs ? this.#backThen(simulation, atMs) : simulation;
      const copies = then?.look(ask.session) ?? [];
      this.#say({ answer: "look", number: ask.number, copies });
    } else {
      this.#pass(simulation, ask.passMs);
      this.#emit(simulation);
    }
  }

  /** Replays the run up to a moment. Undefined until the replay has reached it. */
  #backThen({ plan, actions }: Simulation, atMs: Millis): Simulation | undefined {
    const known = this.#past;
    const isOnTheWay = known && known.nowMs <= atMs && known.actions.length === actions.length;
    const past = isOnTheWay ? known : new Simulation({ ...plan, actions });
    this.#past = past;
    const beganAtMs = this.#costMs();
    for (let beforeMs = -1; past.nowMs < atMs && past.nowMs > beforeMs;) {
      if (this.#costMs() - beganAtMs > LOOK_BACK_COST_MS_MAX) return undefined;
      beforeMs = past.nowMs;
      past.runUntil(Math.min(atMs, beforeMs + LOOK_BACK_SLICE_MS));
      past.takeBatch();
    }
    return past;
  }

  #pass(simulation: Simulation, passMs: Millis): void {
    this.#dueMs += passMs;
    const beganAtMs = this.#costMs();
    while (this.#dueMs >= 1) {
      const sliceMs = Math.min(SLICE_MS, Math.floor(this.#dueMs));
      simulation.runUntil(simulation.nowMs + sliceMs);
      this.#dueMs -= sliceMs;
      if (this.#costMs() - beganAtMs < FRAME_COST_MS_MAX) continue;
      this.#dueMs = 0;
      return;
    }
  }

  #emit(simulation: Simulation): void {
    const batch = simulation.takeBatch();
    const { actions } = simulation;
    const areNew = actions.length !== this.#toldActions;
    this.#toldActions = actions.length;
    this.#say({ answer: "frame", batch, ...(areNew && { actions }) });
  }
}
