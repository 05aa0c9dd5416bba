/** Parses the arguments of `npm run sim`. */
import { parseArgs } from "node:util";
import type { Override, SwarmOptions } from "@session-mesh/sim";
import { depthOf, parseScope, SCOPES, stepName, WAIT } from "./exhaustive/scopes.js";
import type { Job } from "./exhaustive/search.js";

/** The parsed arguments. */
export type Command =
  | {
      readonly kind: "seeds";
      readonly from: number;
      /** Infinite if only `--minutes` is given. */
      readonly seeds: number;
      readonly minutes: number | undefined;
      readonly report: string | undefined;
      readonly canary: string | undefined;
      readonly override: Override<SwarmOptions> | undefined;
      readonly shrinkSeconds: number;
      /** Leave out the runs of core. */
      readonly isApps: boolean;
      readonly listsAllowed: boolean;
    }
  | {
      readonly kind: "seed";
      readonly seed: number;
      readonly isApps: boolean;
      readonly record: string | undefined;
      readonly canary: string | undefined;
      readonly override: Override<SwarmOptions> | undefined;
    }
  | { readonly kind: "scenario"; readonly name: string; readonly record: string | undefined }
  | {
      readonly kind: "compare";
      readonly commit: string;
      readonly from: number;
      readonly seeds: number;
    }
  | { readonly kind: "exhaustive"; readonly jobs: readonly Job[] }
  | { readonly kind: "canaries" }
  | { readonly kind: "membership"; readonly sizes: readonly number[] }
  | { readonly kind: "year"; readonly days: number; readonly seed: number }
  | { readonly kind: "help" };

/** Invalid arguments. The message shows the correct usage. */
export class UsageError extends Error {}

/** How to use the command. */
export const USAGE = `npm run sim -- [what]

  --seeds N           runs N seeds (100), with all cores; exits 1 when a promise breaks
    --from S          the first of them (1)
    --minutes M       goes on for M minutes, however many seeds that are
    --allowed         lists the exceptions that the checks accepted
    --report FILE     writes the results as JSON, with the counts of each fault and path
    --shrink SECONDS  how long to look for a smaller run that still fails (20)
  --seed S            runs one seed and shows its trace, a line for each thing that happens
  --scenario NAME     plays the scenarios whose names hold NAME, with their traces
  --exhaustive        tries every short history of one session, with every order of deliveries
    --deep            with more operations, which takes about ten minutes
    --depth N         with up to N operations
    --scope A,B       only these scopes, such as list+keys
    --history STEPS   only these operations, as the report of a failure names them
  --canary NAME       builds a deliberate defect in: with --seed shows it, else hunts it
  --canary all        hunts all of them, and prints the table
  --compare COMMIT    gives that core and this one the same inputs, with --seeds (20) --from S (1)
  --membership N,N    measures membership alone, in clusters of so many nodes
  --year              plays a year of a shop, with --days (365) --seed S (1), and checks that it levels off

  --apps              only the runs with apps on the library and the sidecar; with --seed shows one
  --nodes N           clusters of N nodes, in place of what a seed draws
  --override JSON     other parts in place of what a seed draws, such as '{"workload":{"users":1}}'
  --record FILE       with --seed or --scenario: what happens, as lines of JSON

docs/internals/SIMULATOR.md explains the trace, the faults, the checkers and the recording.`;

/** Sessions live for 30 days, and two such spans must follow before anything can be level. */
const YEAR_DAYS_MIN = 90;

const NODES_MAX = 100;

const EXHAUSTIVE_OPTIONS = ["deep", "depth", "scope", "history"] as const;

/** Sizes that can be measured: fewer are all seeds, more need more memory than there is. */
const SIZE_MIN = 5;
const SIZE_MAX = 1_000;

/** Reads the words; throws a {@link UsageError}. */
export function parseCommand(words: readonly string[]): Command {
  const values = parsed(words);
  const { seed, scenario, canary, record, report, minutes, seeds, from } = values;
  if (values.help) return { kind: "help" };
  if (values.exhaustive) return { kind: "exhaustive", jobs: jobsOf(values) };
  const stray = EXHAUSTIVE_OPTIONS.find((name) => name in values);
  if (stray) throw new UsageError(`--${stray} needs --exhaustive`);
  if (values.year) {
    refuse(values, "year", ["days", "seed"]);
    const days = integer("days", values.days ?? "365");
    if (days < YEAR_DAYS_MIN)
      throw new UsageError(`--days takes ${YEAR_DAYS_MIN} or more, not ${days}`);
    return { kind: "year", days, seed: integer("seed", seed ?? "1") };
  }
  if (values.days !== undefined) throw new UsageError("--days needs --year");
  if (values.membership !== undefined) {
    refuse(values, "membership", []);
    return { kind: "membership", sizes: values.membership.split(",").map(sizeOf) };
  }
  if (values.compare !== undefined) {
    refuse(values, "compare", ["seeds", "from"]);
    return {
      kind: "compare",
      commit: values.compare,
      from: integer("from", from ?? "1"),
      seeds: integer("seeds", seeds ?? "20"),
    };
  }
  const isApps = values.apps === true;
  const override = overrideOf(values.override, values.nodes);
  if (scenario !== undefined) {
    refuse(values, "scenario", ["record"]);
    return { kind: "scenario", name: scenario, record };
  }
  if (seed !== undefined) {
    refuse(values, "seed", ["record", "canary", "override", "nodes", "apps"]);
    if (isApps) refuse(values, "apps", ["seed", "canary", "override", "nodes"]);
    return { kind: "seed", seed: integer("seed", seed), isApps, record, canary, override };
  }
  if (record !== undefined) throw new UsageError("--record needs --seed S or --scenario NAME");
  if (canary === "all") return { kind: "canaries" };
  return {
    kind: "seeds",
    isApps,
    listsAllowed: values.allowed === true,
    report,
    canary,
    override,
    from: integer("from", from ?? "1"),
    seeds: seeds === undefined ? (minutes === undefined ? 100 : Infinity) : integer("seeds", seeds),
    minutes: minutes === undefined ? undefined : positive("minutes", minutes),
    shrinkSeconds: positive("shrink", values.shrink ?? "20"),
  };
}

const OPTIONS = {
  seeds: { type: "string" },
  from: { type: "string" },
  minutes: { type: "string" },
  report: { type: "string" },
  shrink: { type: "string" },
  seed: { type: "string" },
  scenario: { type: "string" },
  canary: { type: "string" },
  compare: { type: "string" },
  membership: { type: "string" },
  nodes: { type: "string" },
  override: { type: "string" },
  record: { type: "string" },
  exhaustive: { type: "boolean" },
  deep: { type: "boolean" },
  depth: { type: "string" },
  scope: { type: "string" },
  history: { type: "string" },
  year: { type: "boolean" },
  days: { type: "string" },
  allowed: { type: "boolean" },
  apps: { type: "boolean" },
  help: { type: "boolean" },
} as const;

type Values = ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>["values"];

function parsed(words: readonly string[]): Values {
  try {
    return parseArgs({ args: [...words], options: OPTIONS, strict: true }).values;
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new UsageError(`${reason}\n\n${USAGE}`);
  }
}

function jobsOf(values: Values): Job[] {
  refuse(values, "exhaustive", EXHAUSTIVE_OPTIONS);
  for (const name of ["history", "depth"])
    if (name in values)
      refuse(
        values,
        name,
        ["exhaustive", "scope", "history", "depth"].filter((it) => it !== name),
      );
  const history = values.history?.split(",");
  if (history && values.scope === undefined) throw new UsageError("--history needs --scope NAME");
  const depth = values.depth === undefined ? undefined : integer("depth", values.depth);
  if (depth === 0) throw new UsageError("--depth takes 1 or more, not 0");
  return (values.scope?.split(",") ?? Object.keys(SCOPES)).map((name) => {
    const scope = parseScope(name);
    if (typeof scope === "string") throw new UsageError(scope);
    if (!history) return { scope: name, depth: depth ?? depthOf(name, values.deep === true) };
    const steps = scope.operations.flatMap((operation) =>
      Array.from({ length: scope.nodeCount }, (_, node) => stepName(node, operation)),
    );
    if (scope.waitsMax > 0) steps.push(WAIT);
    const unknown = history.find((step) => !steps.includes(step));
    if (unknown !== undefined)
      throw new UsageError(`--history takes ${steps.join(", ")}, not "${unknown}"`);
    // The deepest level has fewer checks, so the history ends above it.
    return { scope: name, depth: depth ?? history.length + 1, history };
  });
}

/** Refuses options that have no effect beside `--name`. */
function refuse(values: object, name: string, allowed: readonly string[]): void {
  const strange = Object.keys(values).filter((each) => each !== name && !allowed.includes(each));
  if (strange.length === 0) return;
  const others = allowed.map((each) => `--${each}`).join(", ") || "nothing else";
  throw new UsageError(`--${strange[0]} means nothing beside --${name}, which takes ${others}`);
}

function integer(name: string, text: string): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && Number.isSafeInteger(value)) return value;
  throw new UsageError(`--${name} takes a whole number, such as --${name} 42, not "${text}"`);
}

function sizeOf(text: string): number {
  const size = integer("membership", text);
  if (size >= SIZE_MIN && size <= SIZE_MAX) return size;
  throw new UsageError(`--membership takes ${SIZE_MIN} to ${SIZE_MAX} nodes, not ${size}`);
}

function positive(name: string, text: string): number {
  const value = Number(text);
  if (text !== "" && Number.isFinite(value) && value >= 0) return value;
  throw new UsageError(`--${name} takes a number, such as --${name} 5, not "${text}"`);
}

function overrideOf(
  text: string | undefined,
  nodesText: string | undefined,
): Override<SwarmOptions> | undefined {
  const override = text === undefined ? {} : objectOf(text);
  if (nodesText === undefined) return text === undefined ? undefined : override;
  const nodes = integer("nodes", nodesText);
  if (nodes < 2 || nodes > NODES_MAX) {
    throw new UsageError(`--nodes takes 2 to ${NODES_MAX}, not ${nodes}`);
  }
  return { nodes, seedsMax: nodes, ...override };
}

function objectOf(text: string): Override<SwarmOptions> {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === "object" && value !== null && !Array.isArray(value)) return value;
  } catch {
    // The error below covers this case.
  }
  throw new UsageError(`--override takes JSON in quotes, such as '{"nodes":3}', not ${text}`);
}
