/**
 * Refuses an `--override` whose keys, faults or nodes do not exist: its run would pass without them.
 * The simulator itself skips such names, so that old links and recordings still open.
 */
import type { SwarmOptions } from "@session-mesh/sim";
import type { AppsOptions } from "./apps/draw.js";
import { type Command, UsageError } from "./arguments.js";
import type { Simulation } from "./bundle.js";

/** Every seed's cluster has at least this many nodes. */
const NODES_MIN = 2;

type Keys<T> = Record<keyof NonNullable<T>, true>;
type FaultPart = "nemesis" | "network" | "disks" | "wrongClock";

/** The keys of a run's options, and of those parts that inject faults. */
const KEYS: Keys<Omit<SwarmOptions & AppsOptions, FaultPart>> & {
  [Part in FaultPart]: Keys<SwarmOptions[Part]>;
} = {
  nodes: true,
  faultsMs: true,
  workload: true,
  bulkSessions: true,
  clockErrorMsMax: true,
  driftMax: true,
  limits: true,
  keepsNodeIds: true,
  seeding: true,
  seedsMax: true,
  workers: true,
  areDeadlinesFixed: true,
  isReadinessIgnored: true,
  integration: true,
  keys: true,
  returns: true,
  crawlers: true,
  acks: true,
  keyAcks: true,
  calmMs: true,
  users: true,
  nemesis: {
    only: true,
    sequence: true,
    weights: true,
    pauseMs: true,
    durationMsMax: true,
    pauseMsMax: true,
    jumpMsMax: true,
    areClocksFarOff: true,
    isSealed: true,
    nodesMax: true,
  },
  network: {
    latencyMs: true,
    jitterMs: true,
    bytesPerMs: true,
    lossRate: true,
    dialFailureRate: true,
    sendBufferBytesMax: true,
  },
  disks: {
    latencyMs: true,
    jitterMs: true,
    failureRate: true,
    isReadGradually: true,
    hasNoJournal: true,
    durability: true,
  },
  wrongClock: { machine: true, offsetMs: true },
};

export function checkOverrideNames(
  command: Command & { kind: "seed" | "seeds" },
  { FAULTS, drawOptions }: Pick<Simulation, "FAULTS" | "drawOptions">,
): void {
  requireKeys(command.override ?? {}, KEYS);
  const { nemesis, wrongClock, nodes } = command.override ?? {};
  const lists = [nemesis?.only ?? [], nemesis?.sequence ?? [], Object.keys(nemesis?.weights ?? {})];
  if (!lists.every(Array.isArray)) {
    throw new UsageError(
      '--override takes faults as a list, such as {"nemesis":{"only":["crash"]}}',
    );
  }
  requireKnown(
    "fault",
    lists.flat(),
    FAULTS.map(({ name }) => name),
  );
  if (wrongClock?.machine === undefined) return;
  const length = nodes ?? (command.kind === "seed" ? drawOptions(command.seed).nodes : NODES_MIN);
  requireKnown(
    "node",
    [wrongClock.machine],
    Array.from({ length }, (_, at) => `n${at + 1}`),
  );
}

function requireKeys(given: object, known: Readonly<Record<string, true | object>>): void {
  requireKnown("key", Object.keys(given), Object.keys(known));
  for (const [key, value] of Object.entries(given)) {
    const inner = known[key];
    if (inner === true || value === null) continue;
    if (typeof value !== "object" || Array.isArray(value)) {
      throw new UsageError(`--override takes an object for "${key}", not ${JSON.stringify(value)}`);
    }
    requireKeys(value, { ...inner });
  }
}

function requireKnown(kind: string, given: readonly unknown[], known: readonly unknown[]): void {
  for (const name of given) {
    if (known.includes(name)) continue;
    const unknown = `--override names the unknown ${kind} ${JSON.stringify(name)}`;
    throw new UsageError(`${unknown}. The ${kind}s are ${known.join(", ")}.`);
  }
}
