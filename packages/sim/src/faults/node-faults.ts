/**
 * Faults of nodes: crashes at any point, power that fails, pauses, and a name that is given twice.
 */
import { type Fault, type FaultContext, pickRun, revive, type InjectedFault } from "./fault.js";
import type { NodeRun } from "../world/node-run.js";

/** Builds a fault that affects one running node. */
function ofRun(
  name: string,
  inject: (context: FaultContext, run: NodeRun) => Omit<InjectedFault, "targets"> | undefined,
): Fault {
  return {
    name,
    inject: (context) => {
      const run = pickRun(context);
      const injected = run && inject(context, run);
      return run && injected && { targets: run.machine, ...injected };
    },
  };
}

/** Crashes after an input was applied, and before all of its frames are sent. */
function crashWithin(context: FaultContext, run: NodeRun): Omit<InjectedFault, "targets"> {
  const { cluster, random } = context;
  const { machine } = run;
  run.crashAfter(random.range(0, 20), () => {
    cluster.crash(machine, { lossy: random.chance(0.5) });
    context.happened("crash-within");
    context.simulator.after(context.durationMs(), () => {
      if (context.isRunning()) revive(context, machine);
    });
  });
  return { undo: () => run.cancelCrash(), isCountedLater: true };
}

/** A second process with the name of a running one, as after a copied configuration. */
function twin(context: FaultContext, run: NodeRun): Omit<InjectedFault, "targets"> | undefined {
  const { cluster } = context;
  const isFull = cluster.names.length >= context.bounds.nodesMax;
  if (isFull || cluster.isTwin(run.machine)) return undefined;
  const name = context.newName();
  cluster.add(name, {}, run.node);
  cluster.start(name);
  const undo = (): void => {
    if (!cluster.has(name)) return;
    cluster.crash(name);
    cluster.remove(name);
  };
  return { undo };
}

/** All machines lose power at once, and restart after different delays. */
function powerCut(context: FaultContext): InjectedFault | undefined {
  const { cluster, random, simulator } = context;
  const { names } = cluster;
  if (cluster.runs().length < names.length) return undefined;
  for (const name of names) cluster.crash(name, { silent: true });
  const boot = (name: string): void => {
    const delayMs = random.chance(0.5) ? 0 : context.durationMs();
    simulator.after(delayMs, () => context.isRunning() && revive(context, name));
  };
  return { targets: "all", undo: () => names.forEach(boot) };
}

export const NODE_FAULTS: readonly Fault[] = [
  ofRun("crash", (context, { machine }) => {
    context.cluster.crash(machine, { lossy: context.random.chance(0.5) });
    return { undo: () => revive(context, machine) };
  }),
  ofRun("power-loss", (context, { config }) => {
    const workers = context.cluster.runs().filter((run) => run.config.zone === config.zone);
    for (const { machine } of workers) context.cluster.crash(machine, { silent: true });
    return { undo: () => workers.forEach(({ machine }) => revive(context, machine)) };
  }),
  ofRun("crash-within", crashWithin),
  ofRun("pause", (context, run) => {
    context.cluster.pause(run.machine);
    const undo = (): void => {
      if (run.isAlive && run.isPaused) context.cluster.resume(run.machine);
    };
    return { undo, lastsMs: context.random.range(100, context.bounds.pauseMsMax) };
  }),
  ofRun("twin", twin),
  { name: "power-cut", isRare: true, inject: powerCut },
];
