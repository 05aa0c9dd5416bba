/**
 * Judges real processes with `UserView`, the checker that judges simulated apps. It is told the
 * requests, the responses and the faults, and nothing of what a node holds.
 */
import { DEFAULT_LIMITS } from "@session-mesh/core";
import { FaultSchedule, type TraceEvent, SETTLED_MS, UserView } from "@session-mesh/sim";

/** Real machines are slower than simulated ones, so each of the checker's margins is longer. */
const SLOWNESS = 1.5;

/** How long after the last fault the checker expects all nodes to have every write. */
export const CALM_AFTER_MS = SETTLED_MS * SLOWNESS;

/** A busy machine can miss a read's deadline, and the response then says so. This is only counted. */
const STALE_WHILE_HEALTHY = "a healthy cluster marks a response as stale";

export interface JudgeOptions {
  readonly idleMs: number;
  readonly hasStorage?: boolean;
  /** express-session with `MeshStore`, which has no version cookies and marks no response itself. */
  readonly isStore?: boolean;
  readonly log?: (line: string) => void;
}

export class Judge {
  readonly view: UserView;
  readonly violations: string[] = [];
  readonly #options: JudgeOptions;
  readonly #schedule = new FaultSchedule();
  #originMs = performance.now();
  #staleWhileHealthyCount = 0;

  /** Create it when all `machines` run and are ready. */
  constructor(machines: readonly string[], options: JudgeOptions) {
    const { idleMs, hasStorage = false, isStore = false } = options;
    this.#options = options;
    for (const node of machines) this.#record({ type: "node-started", node }, 0);
    const nowMs = (): number => this.#nowMs;
    const timeline = {
      get nowMs() {
        return nowMs();
      },
      fail: (anomaly: string, detail: string): void => {
        if (anomaly === STALE_WHILE_HEALTHY) this.#staleWhileHealthyCount += 1;
        else this.violated(anomaly, detail);
      },
    };
    this.view = new UserView(timeline, this.#schedule, {
      marksStale: !isStore,
      waitsForAll: !isStore,
      keepsId: true,
      renewsOnRead: true,
      isRecreatedByLateWrite: false,
      hasLastingCookies: true,
      idleMs: idleMs / SLOWNESS,
      goneAfterMs: DEFAULT_LIMITS.goneAfterMs / SLOWNESS,
      regenerateGraceMs: DEFAULT_LIMITS.regenerateGraceMs / SLOWNESS,
      isDurable: hasStorage,
      forgetsLogouts: false,
    });
  }

  /** What was checked, and which anomalies the contract allowed. */
  get counts(): Record<string, number> {
    return { ...this.view.counts, "stale responses while healthy": this.#staleWhileHealthyCount };
  }

  /**
   * The anomalies that a fault excused. A scripted test expects none where its faults allow none.
   */
  get excused(): string[] {
    return Object.keys(this.view.counts).filter((name) => name.includes(": "));
  }

  violated(promise: string, detail: string): void {
    this.violations.push(`${promise}: ${detail}`);
    // One bug breaks many promises, and the first one is worth reading.
    if (this.violations.length === 1) this.#options.log?.(`VIOLATED ${promise}: ${detail}`);
  }

  machine(node: string, what: "started" | "draining" | "ended" | "crashed"): void {
    this.#record({ type: `node-${what}`, node });
  }

  cut(senders: readonly string[], receivers: readonly string[]): void {
    for (const from of senders) {
      for (const to of receivers) this.#record({ type: "path-cut", from, to });
    }
  }

  healed(): void {
    this.#record({ type: "path-mended" });
  }

  /** All nodes are known to be equal, so the checker's time skips ahead to where it expects that. */
  skipToCalm(): void {
    this.#originMs -= CALM_AFTER_MS;
  }

  get #nowMs(): number {
    return (performance.now() - this.#originMs) / SLOWNESS;
  }

  #record(
    fault: { type: TraceEvent["type"]; node?: string; from?: string; to?: string },
    atMs = this.#nowMs,
  ): void {
    this.#schedule.record({ ...fault, atMs } as TraceEvent & { atMs: number });
  }
}
