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
const REPLAY_COST_MS_MAX: Millis = 200;
const REPLAY_SLICE_MS: Millis = 100;

export class SimulationHost {
  readonly #say: (answer: Answer) => void;
  readonly #costMs: () => Millis;
  #simulation: Simulation | undefined;
  /** A replay of the run, for inspecting an earlier moment. */
  #past: Simulation | undefined;
  /** Virtual time that is due. A run advances in whole milliseconds. */
  #dueMs: Millis = 0;
  #toldActions = -1;
  /** The moment at which the run is opened, until it is reached. */
  #opensAtMs: Millis | undefined;

  /** `costMs` is a clock for the frame's budget. It does not affect the run. */
  constructor(say: (answer: Answer) => void, costMs: () => Millis) {
    this.#say = say;
    this.#costMs = costMs;
  }

  receive(ask: Ask): void {
    if (ask.ask === "open") {
      this.#simulation = new Simulation(ask.plan);
      this.#past = undefined;
      this.#toldActions = -1;
      this.#opensAtMs = ask.atMs;
      return this.#open(this.#simulation, ask.atMs);
    }
    if (ask.ask === "suite") {
      return this.#say({ answer: "suite", facts: factsOfSeed(ask.seed, ask.override) });
    }
    const simulation = this.#simulation;
    if (!simulation) return;
    if (ask.ask === "act") simulation.act(ask.action);
    else if (ask.ask === "look") {
      const { atMs = simulation.nowMs } = ask;
      const then = atMs < simulation.nowMs ? this.#pastOf(simulation, atMs) : simulation;
      const replayedShare = then === simulation ? 1 : this.#replay(then, atMs);
      if (then !== simulation) then.takeBatch();
      const copies = replayedShare === 1 ? then.look(ask.session) : [];
      this.#say({ answer: "look", number: ask.number, copies, replayedShare });
    } else if (this.#opensAtMs !== undefined) this.#open(simulation, this.#opensAtMs);
    else {
      this.#pass(simulation, ask.passMs);
      this.#emit(simulation);
    }
  }

  #open(simulation: Simulation, atMs: Millis): void {
    const share = this.#replay(simulation, atMs);
    if (share === 1) this.#opensAtMs = undefined;
    this.#emit(simulation, share);
  }

  /** A replay of the run that has not passed this moment. */
  #pastOf({ plan, actions }: Simulation, atMs: Millis): Simulation {
    const known = this.#past;
    const isOnTheWay = known && known.nowMs <= atMs && known.actions.length === actions.length;
    this.#past = isOnTheWay ? known : new Simulation({ ...plan, actions });
    return this.#past;
  }

  /** Takes one step towards a moment. Returns the share of the way that is done. */
  #replay(simulation: Simulation, atMs: Millis): number {
    const beganAtMs = this.#costMs();
    for (;;) {
      const beforeMs = simulation.nowMs;
      simulation.runUntil(Math.min(atMs, beforeMs + REPLAY_SLICE_MS));
      // A run that has broken a promise stands still.
      if (simulation.nowMs >= atMs || simulation.nowMs === beforeMs) return 1;
      if (this.#costMs() - beganAtMs > REPLAY_COST_MS_MAX) return simulation.nowMs / atMs;
    }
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

  #emit(simulation: Simulation, openedShare = 1): void {
    const batch = { ...simulation.takeBatch(), ...(openedShare < 1 && { openedShare }) };
    const { actions } = simulation;
    const areNew = actions.length !== this.#toldActions;
    this.#toldActions = actions.length;
    this.#say({ answer: "frame", batch, ...(areNew && { actions }) });
  }
}
