/**
 * Deploys of one node, of all at once or in turn, with or without a drain, to another version and
 * back. Also adds and removes machines.
 */
import { DIGEST_VERSION } from "@session-mesh/core";
import type { Dialect } from "../world/dialect.js";
import { type Fault, type FaultContext, pickRun, type InjectedFault } from "./fault.js";
import { nextVersion } from "../next/next-version.js";
import type { NodeRun } from "../world/node-run.js";

/** How long a deploy waits for one node before it goes on with the next. */
const NODE_DEADLINE_MS = 20_000;

const POLL_MS = 200;

/** How long a whole cluster stands still. */
const STOPPED_MS = 1_000;

const downMsOf = ({ random }: FaultContext): number => random.range(100, 3_000);

function deployOne(context: FaultContext, skipsDrain: boolean): InjectedFault | undefined {
  const name = pickRun(context)?.machine;
  if (name === undefined) return undefined;
  context.cluster.deploy(name, { downMs: downMsOf(context), skipsDrain });
  return { targets: name };
}

/** Replaces one node after the other, each as soon as the one before it serves again. */
function roll(
  context: FaultContext,
  names: readonly string[],
  replace: (name: string) => void,
): void {
  const { cluster, simulator } = context;
  const [name, ...rest] = names;
  if (name === undefined) return;
  const runOn = (): NodeRun | undefined => (cluster.has(name) ? cluster.runOn(name) : undefined);
  const before = runOn();
  if (before && !before.isPaused && !before.isDraining) replace(name);
  const untilMs = simulator.nowMs + NODE_DEADLINE_MS;
  const wait = (): void => {
    if (!context.isRunning()) return;
    const run = runOn();
    const isBack = run !== before && run?.isServing === true;
    if (isBack || simulator.nowMs > untilMs) roll(context, rest, replace);
    else simulator.after(POLL_MS, wait);
  };
  wait();
}

/** A deploy of the whole cluster; it counts once the second node is replaced. */
function rolling(
  context: FaultContext,
  how: { name: string; replace: (name: string) => void },
): InjectedFault {
  const names = context.random.shuffle(context.cluster.names);
  let replaced = 0;
  roll(context, names, (name) => {
    how.replace(name);
    replaced += 1;
    if (replaced === 2) context.happened(how.name);
  });
  return { targets: names.join(" "), isCountedLater: true };
}

/** All nodes at once, none of which can drain to another. */
function deployAll(context: FaultContext): InjectedFault | undefined {
  const { cluster } = context;
  const runs = cluster.runs().filter((run) => !run.isPaused && !run.isDraining);
  if (runs.length < 2) return undefined;
  for (const { machine } of runs) cluster.deploy(machine, { downMs: downMsOf(context) });
  return { targets: runs.map(({ machine }) => machine).join(" ") };
}

/** All nodes stop in order, and start again when none has run for a while. */
function stopAll(context: FaultContext): InjectedFault | undefined {
  const { cluster, random } = context;
  const runs = cluster.runs().filter((run) => !run.isPaused && !run.isDraining);
  // Without disks all sessions are lost, as is promised.
  if (runs.length < cluster.names.length || runs.some(({ disk }) => !disk)) return undefined;
  for (const { machine } of runs) {
    cluster.deploy(machine, { downMs: STOPPED_MS + random.range(0, STOPPED_MS) });
  }
  return { targets: "all" };
}

/** Installs a version on some machines in turn, with or without a drain. */
function install(
  context: FaultContext,
  name: string,
  dialect: Dialect | undefined,
): InjectedFault | undefined {
  const { cluster, random } = context;
  const isOther = (machine: string): boolean => cluster.installed(machine) !== dialect;
  const names = random.shuffle(cluster.names.filter(isOther));
  if (names.length === 0) return undefined;
  const some = names.slice(0, random.range(1, names.length + 1));
  const replace = (machine: string): void => {
    cluster.install(machine, dialect);
    cluster.deploy(machine, { downMs: 300, skipsDrain: random.chance(0.2) });
    context.happened(name);
  };
  roll(context, some, replace);
  return { targets: some.join(" "), isCountedLater: true };
}

function scaleUp(context: FaultContext): InjectedFault | undefined {
  const { cluster, random, bounds } = context;
  if (cluster.names.length >= bounds.nodesMax) return undefined;
  const name = context.newName();
  cluster.add(name, { offsetMs: random.range(-bounds.jumpMsMax, bounds.jumpMsMax + 1) });
  cluster.start(name);
  return { targets: name };
}

/** Drains a node for good. At least two nodes with distinct names stay. */
function scaleDown(context: FaultContext): InjectedFault | undefined {
  const { cluster } = context;
  const name = pickRun(context)?.machine;
  if (name === undefined || cluster.isTwin(name)) return undefined;
  const staying = cluster.names.filter(
    (each) => !cluster.isTwin(each) && cluster.runOn(each)?.isDraining !== true,
  );
  if (staying.length <= 2) return undefined;
  cluster.drain(name, () => {
    cluster.remove(name);
    context.happened("scale-down");
  });
  return { targets: name, isCountedLater: true };
}

/** Versions with other messages, and with other digests. */
const NEXT = nextVersion();
const NEXT_DIGESTS = nextVersion({ digestVersion: DIGEST_VERSION + 1 });

export const DEPLOY_FAULTS: readonly Fault[] = [
  { name: "deploy", inject: (context) => deployOne(context, false) },
  { name: "hasty-deploy", inject: (context) => deployOne(context, true) },
  {
    name: "rolling-deploy",
    inject: (context) =>
      rolling(context, {
        name: "rolling-deploy",
        replace: (name) => context.cluster.deploy(name, { downMs: downMsOf(context) }),
      }),
  },
  {
    name: "rolling-kill",
    inject: (context) =>
      rolling(context, {
        name: "rolling-kill",
        replace: (name) => {
          context.cluster.crash(name);
          context.simulator.after(downMsOf(context), () => {
            if (context.cluster.has(name) && !context.cluster.runOn(name))
              context.cluster.start(name);
          });
        },
      }),
  },
  { name: "deploy-all", isRare: true, inject: deployAll },
  { name: "stop-all", isRare: true, inject: stopAll },
  { name: "upgrade", inject: (context) => install(context, "upgrade", NEXT) },
  {
    name: "upgrade-digests",
    inject: (context) => install(context, "upgrade-digests", NEXT_DIGESTS),
  },
  { name: "downgrade", inject: (context) => install(context, "downgrade", undefined) },
  { name: "scale-up", inject: scaleUp },
  { name: "scale-down", inject: scaleDown },
];
