/** Faults of paths: partitions of every shape, and paths that are slow. */
import type { Millis } from "@session-mesh/core";
import type { Fault, FaultContext, InjectedFault } from "./fault.js";

type Path = readonly [from: string, to: string];

const bothWays = (a: string, b: string): Path[] => [
  [a, b],
  [b, a],
];

/** All paths between two groups. */
function between(left: readonly string[], right: readonly string[]): Path[] {
  return left.flatMap((a) => right.flatMap((b) => bothWays(a, b)));
}

/** Whether a cut of these paths would affect an open link. */
function hasOpenLinks({ network }: FaultContext, paths: readonly Path[]): boolean {
  return paths.some(([from, to]) => network.linksBetween(from, to).length > 0);
}

/** Cuts paths until the returned function is called. */
function cut({ network }: FaultContext, paths: readonly Path[]): () => void {
  for (const [from, to] of paths) network.cut(from, to);
  return () => {
    for (const [from, to] of paths) network.heal(from, to);
  };
}

function partition(context: FaultContext, paths: readonly Path[]): InjectedFault | undefined {
  if (!hasOpenLinks(context, paths)) return undefined;
  return {
    targets: paths.map(([from, to]) => `${from}>${to}`).join(" "),
    undo: cut(context, paths),
  };
}

function halvesOf({ cluster, random }: FaultContext): Path[] {
  const names = random.shuffle(cluster.names);
  const leftCount = random.range(1, Math.max(2, names.length));
  return between(names.slice(0, leftCount), names.slice(leftCount));
}

/** A ring in which each node reaches a different majority. */
function majoritiesOf({ cluster, random }: FaultContext): Path[] {
  const circle = random.shuffle(cluster.names);
  const { length } = circle;
  const reach = Math.ceil(Math.floor(length / 2) / 2);
  return circle.flatMap((a, i) =>
    circle.flatMap((b, j): Path[] => {
      const distance = Math.min((j - i + length) % length, (i - j + length) % length);
      return distance > reach ? [[a, b]] : [];
    }),
  );
}

function bridgeOf({ cluster, random }: FaultContext): Path[] {
  const [, ...names] = random.shuffle(cluster.names);
  const half = names.length >> 1;
  return between(names.slice(0, half), names.slice(half));
}

function pairOf({ cluster, random }: FaultContext): Path {
  const [a = "", b = ""] = random.shuffle(cluster.names);
  return [a, b];
}

/** Cuts and heals the same paths again and again, and counts from the third cut on. */
function flap(context: FaultContext, paths: readonly Path[]): InjectedFault | undefined {
  if (!hasOpenLinks(context, paths)) return undefined;
  const { random, simulator } = context;
  let heal: (() => void) | undefined;
  let cuts = 0;
  let isOver = false;
  const flap = (): void => {
    if (isOver) return;
    if (heal) heal();
    heal = heal ? undefined : cut(context, paths);
    cuts += Number(heal !== undefined);
    if (cuts === 3 && heal) context.happened("flapping");
    simulator.after(random.range(50, 700), flap);
  };
  flap();
  const undo = (): void => {
    isOver = true;
    heal?.();
  };
  return { targets: `${paths.length} paths`, undo, isCountedLater: true };
}

/** A cut that lasts until the other side counts as gone. */
function longPartition(context: FaultContext): InjectedFault | undefined {
  const { simulator, cluster, random } = context;
  const { suspicionMs, goneAfterMs } = cluster.limits;
  const neededMs: Millis = suspicionMs + goneAfterMs;
  const lastsMs: Millis = neededMs + random.range(200, 2_000);
  const paths = halvesOf(context);
  if (lastsMs > 60_000 || !hasOpenLinks(context, paths)) return undefined;
  const heal = cut(context, paths);
  const sinceMs = simulator.nowMs;
  const undo = (): void => {
    heal();
    if (simulator.nowMs - sinceMs >= neededMs) context.happened("long-partition");
  };
  return { targets: `${paths.length} paths`, undo, lastsMs, isCountedLater: true };
}

/** Gives the paths between two machines another speed. */
function slow(
  context: FaultContext,
  speed: { latencyMs: Millis; jitterMs: Millis; bytesPerMs: number },
) {
  const paths = bothWays(...pairOf(context));
  if (!hasOpenLinks(context, paths)) return undefined;
  const undos = paths.map(([from, to]) => context.network.paths.setSpeed(from, to, speed));
  return { targets: paths[0]?.join(" ") ?? "", undo: () => undos.forEach((undo) => undo()) };
}

export const NETWORK_FAULTS: readonly Fault[] = [
  { name: "halves", inject: (context) => partition(context, halvesOf(context)) },
  {
    name: "isolation",
    inject: (context) => {
      const [alone = "", ...others] = context.random.shuffle(context.cluster.names);
      return partition(context, between([alone], others));
    },
  },
  { name: "majorities", inject: (context) => partition(context, majoritiesOf(context)) },
  {
    name: "bridge",
    inject: (context) =>
      context.cluster.names.length < 4 ? undefined : partition(context, bridgeOf(context)),
  },
  {
    name: "hole",
    inject: (context) =>
      context.cluster.names.length < 3
        ? undefined
        : partition(context, bothWays(...pairOf(context))),
  },
  { name: "one-way", inject: (context) => partition(context, [pairOf(context)]) },
  {
    name: "flapping",
    inject: (context) =>
      flap(context, context.random.chance(0.5) ? halvesOf(context) : bothWays(...pairOf(context))),
  },
  { name: "long-partition", inject: longPartition },
  {
    name: "slow-link",
    inject: (context) =>
      slow(context, {
        latencyMs: context.random.range(5, 200),
        jitterMs: 20,
        bytesPerMs: context.random.range(1, 30),
      }),
  },
  {
    name: "jitter",
    inject: (context) => slow(context, { latencyMs: 0, jitterMs: 500, bytesPerMs: 10_000 }),
  },
  {
    name: "slowness",
    inject: ({ network }) => {
      const before = network.options;
      if (before.latencyMs >= 200) return undefined;
      network.options = { ...before, latencyMs: 200, jitterMs: 300, bytesPerMs: 20 };
      return { targets: "all", undo: () => (network.options = before) };
    },
  },
];
