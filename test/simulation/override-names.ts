/**
 * Refuses an `--override` whose faults or nodes do not exist, because its run would pass without them.
 * The simulator itself skips such names, so that old links and recordings still open.
 */
import { type Command, UsageError } from "./arguments.js";
import type { Simulation } from "./bundle.js";

/** Every seed's cluster has at least this many nodes. */
const NODES_MIN = 2;

export function checkOverrideNames(
  command: Command & { kind: "seed" | "seeds" },
  { FAULTS, drawOptions }: Pick<Simulation, "FAULTS" | "drawOptions">,
): void {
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

function requireKnown(kind: string, given: readonly unknown[], known: readonly unknown[]): void {
  for (const name of given) {
    if (known.includes(name)) continue;
    const unknown = `--override names the unknown ${kind} ${JSON.stringify(name)}`;
    throw new UsageError(`${unknown}. The ${kind}s are ${known.join(", ")}.`);
  }
}
