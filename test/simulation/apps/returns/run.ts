/** A run in which machines and clocks go away and return, and nothing may be lost or revived. */
import type { Millis } from "@session-mesh/core";
import type { Simulator } from "@session-mesh/sim";
import type { AppsOptions } from "../draw.js";
import type { VirtualProcesses } from "../virtual-process.js";
import { EVENTS } from "./events.js";
import { changeIdleTimes } from "./idle-times.js";
import { Site } from "./site.js";

const EVENTS_PER_RUN = 2;
const HEALED_MS: Millis = 8_000;

export class ReturnsRun {
  readonly #simulator: Simulator;
  readonly #site: Site;
  readonly #nodes: number;

  constructor(simulator: Simulator, processes: VirtualProcesses, options: AppsOptions) {
    this.#simulator = simulator;
    this.#site = new Site(simulator, processes, options);
    this.#nodes = options.nodes;
  }

  get counts(): Record<string, number> {
    return this.#site.counts;
  }

  async play(): Promise<void> {
    const site = this.#site;
    const { cluster, random } = site;
    site.boot(this.#nodes);
    await site.runFor(3_000);
    await site.create(cluster.names);
    for (let i = 0; i < EVENTS_PER_RUN; i++) {
      const [name, event] = random.pick(Object.entries(EVENTS));
      const [one = "", ...rest] = random.shuffle(cluster.names);
      site.note(`${name} (${one})`);
      site.count(name);
      this.#simulator.injected("long absences");
      await event(site, one, rest);
      await site.runFor(HEALED_MS);
      await site.check();
    }
    await changeIdleTimes(site);
  }
}
