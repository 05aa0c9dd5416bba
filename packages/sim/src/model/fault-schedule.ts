/** The faults of a run and their times, as an operator would have noted them. It asks no node. */
import type { Millis } from "@session-mesh/core";
import type { Recorder } from "../trace/trace-event.js";

/** After a fault is over, nodes have this long to reconnect and catch up (P8). */
export const SETTLED_MS: Millis = 4_000;

/** A time in which machines could not reach each other. `untilMs` is infinite while it lasts. */
interface Outage {
  readonly kind: "cut" | "pause" | "down";
  readonly machines: readonly string[];
  readonly fromMs: Millis;
  untilMs: Millis;
}

/** One process on a machine. */
export interface Process {
  readonly machine: string;
  readonly startedAtMs: Millis;
  drainedFromMs: Millis | undefined;
  endedAtMs: Millis;
  /** It was told to stop while all others ran and could be reached, so it drained (P7). */
  hasDrained: boolean;
}

/** Which spells to look for. By default, all kinds on all machines. */
interface Filter {
  readonly kinds?: readonly Outage["kind"][];
  /** At least one of these machines is affected. */
  readonly of?: readonly string[];
}

export class FaultSchedule {
  readonly #outages: Outage[] = [];
  readonly #processes: Process[] = [];

  record(traceEvent: Parameters<Recorder>[0]): void {
    const { atMs } = traceEvent;
    switch (traceEvent.type) {
      case "path-cut":
        return this.#begin("cut", [traceEvent.from, traceEvent.to], atMs);
      case "path-mended": {
        const { from, to } = traceEvent;
        return this.#end("cut", from === undefined || to === undefined ? [] : [from, to], atMs);
      }
      case "links-reset": {
        const machines = [traceEvent.a, traceEvent.b];
        return void this.#outages.push({ kind: "cut", machines, fromMs: atMs, untilMs: atMs });
      }
      case "node-paused":
        return this.#begin("pause", [traceEvent.node], atMs);
      case "node-resumed":
        return this.#end("pause", [traceEvent.node], atMs);
      case "node-started":
        return this.#started(traceEvent.node, atMs);
      case "node-draining":
        this.processOn(traceEvent.node).drainedFromMs = atMs;
        return;
      case "node-crashed":
      case "node-ended":
        return this.#ended(traceEvent.node, atMs, traceEvent.type === "node-ended");
      default:
    }
  }

  get machines(): string[] {
    return [...new Set(this.#processes.map(({ machine }) => machine))];
  }

  /** The latest process on a machine. */
  processOn(machine: string): Process {
    return this.#processes.findLast((each) => each.machine === machine) as Process;
  }

  endedSince(sinceMs: Millis): Process[] {
    return this.#processes.filter(({ endedAtMs }) => endedAtMs >= sinceMs && endedAtMs < Infinity);
  }

  /** Whether such a fault lasted at any moment from `fromMs` to `untilMs`. */
  hasFault(fromMs: Millis, untilMs: Millis, { kinds, of }: Filter = {}): boolean {
    return this.#outages.some(
      (outage) =>
        outage.untilMs >= fromMs &&
        outage.fromMs <= untilMs &&
        (kinds?.includes(outage.kind) ?? true) &&
        (of?.some((machine) => outage.machines.includes(machine)) ?? true),
    );
  }

  /** Whether a machine was paused in that time, and all others were down when the pause began. */
  wasPausedAlone(machine: string, fromMs: Millis, untilMs: Millis): boolean {
    const isAloneAt = (atMs: Millis): boolean =>
      this.machines.every(
        (each) => each === machine || this.hasFault(atMs, atMs, { kinds: ["down"], of: [each] }),
      );
    return this.#outages
      .filter(({ kind, machines }) => kind === "pause" && machines.includes(machine))
      .some(
        (pause) => pause.untilMs >= fromMs && pause.fromMs <= untilMs && isAloneAt(pause.fromMs),
      );
  }

  /** The times so far in which faults followed each other without time to reconnect. */
  spells(nowMs: Millis): { fromMs: Millis; untilMs: Millis }[] {
    const spells: { fromMs: Millis; untilMs: Millis }[] = [];
    for (const outage of this.#outages) {
      const untilMs = Math.min(outage.untilMs, nowMs);
      const last = spells.at(-1);
      if (last && outage.fromMs <= last.untilMs + SETTLED_MS)
        last.untilMs = Math.max(last.untilMs, untilMs);
      else spells.push({ fromMs: outage.fromMs, untilMs });
    }
    return spells;
  }

  longestOutageMs(nowMs: Millis): Millis {
    return Math.max(0, ...this.spells(nowMs).map(({ fromMs, untilMs }) => untilMs - fromMs));
  }

  #started(machine: string, atMs: Millis): void {
    // The first start counts as the end of an outage.
    if (!this.#processes.some((each) => each.machine === machine)) {
      this.#begin("down", [machine], atMs);
    }
    this.#end("down", [machine], atMs);
    this.#processes.push({
      machine,
      startedAtMs: atMs,
      drainedFromMs: undefined,
      endedAtMs: Infinity,
      hasDrained: false,
    });
  }

  #ended(machine: string, atMs: Millis, isOrderly: boolean): void {
    const ended = this.processOn(machine);
    const { drainedFromMs = Number.NEGATIVE_INFINITY } = ended;
    const isAlone = this.#processes.every(
      (each) => each.drainedFromMs !== undefined || each.endedAtMs < Infinity,
    );
    ended.hasDrained = isOrderly && !isAlone && !this.hasFault(drainedFromMs - SETTLED_MS, atMs);
    ended.endedAtMs = atMs;
    this.#end("pause", [machine], atMs);
    this.#begin("down", [machine], atMs);
  }

  #begin(kind: Outage["kind"], machines: readonly string[], fromMs: Millis): void {
    this.#outages.push({ kind, machines, fromMs, untilMs: Infinity });
  }

  /** Ends the spells of these machines, or of all if none is named. */
  #end(kind: Outage["kind"], machines: readonly string[], atMs: Millis): void {
    for (const outage of this.#outages) {
      const hasSameMachines = machines.every((machine, at) => outage.machines[at] === machine);
      if (outage.kind === kind && outage.untilMs === Infinity && hasSameMachines)
        outage.untilMs = atMs;
    }
  }
}
