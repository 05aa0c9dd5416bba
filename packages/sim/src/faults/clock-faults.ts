/**
 * Faults of wall clocks: within the margin, where every promise holds, and far beyond it, where a
 * node is not ready.
 */
import type { Millis } from "@session-mesh/core";
import { type Fault, type FaultContext, pickRun, type InjectedFault } from "./fault.js";
import type { NodeClock } from "../world/node-clock.js";

const HOUR_MS: Millis = 3_600_000;
const TEN_MINUTES_MS: Millis = 600_000;

/** Builds a fault that affects one clock. */
function ofClock(
  name: string,
  inject: (context: FaultContext, clock: NodeClock) => Omit<InjectedFault, "targets"> | undefined,
): Fault {
  return {
    name,
    inject: (context) => {
      const machine = pickRun(context)?.machine;
      if (machine === undefined) return undefined;
      const injected = inject(context, context.cluster.clockOf(machine));
      return injected && { targets: machine, ...injected };
    },
  };
}

/** Moves a clock beyond the margin, if the seed allows that. */
function setFarOff({ bounds }: FaultContext, clock: NodeClock, offsetMs: Millis) {
  if (!bounds.areClocksFarOff || clock.farOffMs !== undefined) return undefined;
  clock.farOffMs = offsetMs;
  return { undo: () => (clock.farOffMs = undefined) };
}

const mildOffset = ({ random, bounds }: FaultContext): Millis =>
  random.range(-bounds.jumpMsMax, bounds.jumpMsMax + 1);

export const CLOCK_FAULTS: readonly Fault[] = [
  ofClock("clock-jump", (context, clock) => {
    const offsetMs = mildOffset(context);
    if (offsetMs === clock.offsetMs) return undefined;
    clock.offsetMs = offsetMs;
    return {};
  }),
  ofClock("clock-leap", (context, clock) =>
    setFarOff(context, clock, context.random.pick([-HOUR_MS, HOUR_MS])),
  ),
  ofClock("clock-ahead", (context, clock) => setFarOff(context, clock, TEN_MINUTES_MS)),
  ofClock("clock-strobe", (context, clock) => {
    const { bounds, random } = context;
    const offsetMs = bounds.areClocksFarOff
      ? random.range(-HOUR_MS, HOUR_MS + 1)
      : mildOffset(context);
    if (clock.strobe || offsetMs === clock.offsetMs) return undefined;
    clock.strobe = { offsetMs, periodMs: random.range(20, 400) };
    return { undo: () => (clock.strobe = undefined) };
  }),
];
