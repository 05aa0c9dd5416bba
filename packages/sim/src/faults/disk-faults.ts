/** Faults of disks: slow, full, torn, empty, or restored from an old image. */
import type { Disk } from "../world/disk.js";
import { type Fault, type FaultContext, pickRun, revive, type InjectedFault } from "./fault.js";

/** Builds a fault that affects the disk of a running node. */
function ofDisk(
  name: string,
  inject: (
    context: FaultContext,
    machine: string,
    disk: Disk,
  ) => Omit<InjectedFault, "targets"> | undefined,
): Fault {
  return {
    name,
    inject: (context) => {
      const machine = pickRun(context)?.machine;
      const disk = machine === undefined ? undefined : context.cluster.diskOf(machine);
      if (machine === undefined || !disk) return undefined;
      const injected = inject(context, machine, disk);
      return injected && { targets: machine, ...injected };
    },
  };
}

/** The machine stops, and restarts with a changed disk. */
function crashAnd(
  context: FaultContext,
  { machine, disk }: { machine: string; disk: Disk },
  corrupt: () => void,
): Omit<InjectedFault, "targets"> {
  context.cluster.crash(machine, { silent: context.random.chance(0.5) });
  corrupt();
  context.damaged(disk);
  return { undo: () => revive(context, machine) };
}

/** The disk is restored from an earlier snapshot. */
function restoreOldImage(
  context: FaultContext,
  machine: string,
  disk: Disk,
): Omit<InjectedFault, "targets"> | undefined {
  if (disk.isEmpty) return undefined;
  const image = disk.image();
  context.simulator.after(context.durationMs(), () => {
    const { cluster } = context;
    if (!context.isRunning() || !cluster.has(machine) || !cluster.runOn(machine)) return;
    const { undo } = crashAnd(context, { machine, disk }, () => disk.replace(image));
    context.happened("old-disk");
    context.simulator.after(
      context.random.range(100, 2_000),
      () => context.isRunning() && undo?.(),
    );
  });
  return { isCountedLater: true };
}

export const DISK_FAULTS: readonly Fault[] = [
  ofDisk("slow-disk", (context, _machine, disk) => {
    const before = disk.options;
    if (before.latencyMs >= 300) return undefined;
    disk.options = { ...before, latencyMs: 300, jitterMs: 300 };
    return { undo: () => (disk.options = before) };
  }),
  ofDisk("full-disk", (_field, _machine, disk) => {
    if (disk.problem !== undefined) return undefined;
    disk.problem = "no space left on device";
    return { undo: () => (disk.problem = undefined) };
  }),
  ofDisk("torn-disk", (context, machine, disk) =>
    disk.isEmpty ? undefined : crashAnd(context, { machine, disk }, () => disk.tear(0.5)),
  ),
  ofDisk("empty-disk", (context, machine, disk) =>
    disk.isEmpty ? undefined : crashAnd(context, { machine, disk }, () => disk.replace(new Map())),
  ),
  ofDisk("old-disk", restoreOldImage),
];
