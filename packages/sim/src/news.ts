/**
 * Measures how one piece of news spreads: when each node learned it, over how many hops, how often
 * it was told, and what was sent meanwhile.
 */
import type { Bytes, Millis } from "@session-mesh/core";
import type { Network } from "./world/network.js";
import type { Simulator } from "./world/simulator.js";

/** How a piece of news spread. Times are since it began. */
export interface Spread {
  /** Until half of the nodes knew it. */
  readonly halfMs: Millis;
  /** The time until all nodes knew it; undefined if some never did. */
  readonly allMs: Millis | undefined;
  /** The most links that the news crossed to reach a node. 1 is first hand. */
  readonly hopsMax: number;
  /** How many frames with the news a node received, on average. */
  readonly receipts: number;
  /** All frames that the news has caused, including those that carried it, and their bytes. */
  readonly frames: number;
  readonly bytes: Bytes;
}

/** What a measurement of news needs. */
export interface NewsPort {
  readonly simulator: Simulator;
  readonly network: Network;
  /** Whether a frame is sent because of the news. */
  isCounted(frame: Uint8Array): boolean;
  /** Whether a frame carries the news. */
  carriesNews(frame: Uint8Array): boolean;
}

/** One piece of news, from now on until {@link News.end}. */
export class News {
  readonly #port: NewsPort;
  readonly #audience: ReadonlySet<string>;
  readonly #beganAtMs: Millis;
  /** When each node knew, and by how many hops. */
  readonly #knows = new Map<string, { readonly afterMs: Millis; readonly hops: number }>();
  #sender: string | undefined;
  #receipts = 0;
  #frames = 0;
  #bytes: Bytes = 0;

  /** `audience` are the machines that must learn the news. */
  constructor(port: NewsPort, audience: Iterable<string>) {
    this.#port = port;
    this.#audience = new Set(audience);
    this.#beganAtMs = port.simulator.nowMs;
    port.network.onSend = (_from, _to, frame) => this.#sent(frame);
    port.network.onReceive = (from, to, frame) => {
      this.#sender = from.machine;
      if (this.#audience.has(to.machine) && port.carriesNews(frame)) this.#receipts += 1;
    };
  }

  get isKnownToAll(): boolean {
    return this.#knows.size === this.#audience.size;
  }

  /**
   * Records that a machine has learned the news, by its own observation or from the current frame.
   */
  learned(machine: string, { isFirstHand }: { isFirstHand: boolean }): void {
    if (!this.#audience.has(machine) || this.#knows.has(machine)) return;
    const sender = isFirstHand ? undefined : this.#knows.get(this.#sender ?? "");
    const afterMs = this.#port.simulator.nowMs - this.#beganAtMs;
    this.#knows.set(machine, { afterMs, hops: 1 + (sender?.hops ?? (isFirstHand ? 0 : 1)) });
  }

  /** Stops counting, and says how it spread. */
  end(): Spread {
    this.#port.network.onSend = undefined;
    this.#port.network.onReceive = undefined;
    const known = [...this.#knows.values()];
    const half = known[Math.ceil(this.#audience.size / 2) - 1];
    return {
      halfMs: half?.afterMs ?? Number.POSITIVE_INFINITY,
      allMs: this.isKnownToAll ? known.at(-1)?.afterMs : undefined,
      hopsMax: Math.max(0, ...known.map(({ hops }) => hops)),
      receipts: this.#receipts / this.#audience.size,
      frames: this.#frames,
      bytes: this.#bytes,
    };
  }

  #sent(frame: Uint8Array): void {
    if (!this.#port.isCounted(frame)) return;
    this.#frames += 1;
    this.#bytes += frame.length;
  }
}
