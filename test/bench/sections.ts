/** The sections of Benchmarks whose tables are made from saved runs, and how they are rewritten. */
import { COLUMNS } from "./events/columns.js";
import { eventsTable } from "./events/table.js";
import { figure, markdownTable, middle, type Run, tableOf } from "./runs.js";

export interface Section {
  readonly heading: string;
  /** The parts whose runs it needs, if they are not just the one of its own name. */
  readonly parts?: readonly string[];
  /** In their order on the page. */
  tables(runs: readonly Run[]): string[];
}

/** The medians of the result whose name ends in these words: ours, and then each peer's. */
function medians(runs: readonly Run[], ending: string): number[] {
  const found = runs.flatMap(({ results }) => results).filter(({ name }) => name.endsWith(ending));
  if (found.length === 0) throw new Error(`No saved run has a figure for "${ending}".`);
  const peers = [...new Set(found.map(({ peerName }) => peerName))];
  const scale = found[0]!.unit === "µs" ? 1 / 1_000 : 1;
  return [
    found.map(({ ours }) => ours),
    ...peers.map((name) => found.filter((each) => each.peerName === name).map(({ peer }) => peer!)),
  ].map((values) => scale * middle(values));
}

const inMs = (runs: readonly Run[], ending: string): string[] =>
  medians(runs, ending).map((ms) => `${figure(ms)} ms`);

const counts = (runs: readonly Run[], ending: string): string[] =>
  medians(runs, ending).map((count) => Math.round(count).toLocaleString("en-US"));

function peakTables(runs: readonly Run[]): string[] {
  const sites = ["session-mesh", "synchronous DeltaManager"];
  const [peak, large] = ["twice the capacity", "200 KB at each click"];
  const ours = (name: string): string => counts(runs, `${peak}: ${name}`)[0]!;
  const capacities = {
    "just after a start: the first 5,000 clicks of 1,000 users": "just after a start",
    "warm: the same users, directly before the peak": "warm",
    "the first click of 10,000 users after minutes of idleness, among 20,000 sessions": "idleness",
    "the second round of these users": "second round",
    [large]: `${large}: capacity`,
  };
  return [
    markdownTable([
      ["capacity, in clicks a second", ...sites],
      ...Object.entries(capacities).map(([title, ending]) => [title, ...counts(runs, ending)]),
    ]),
    markdownTable([
      ["load", "figure", ...sites],
      [peak, "median latency", ...inMs(runs, `${peak}: median`)],
      [peak, "p99 latency", ...inMs(runs, `${peak}: p99`)],
      [peak, "failed clicks", ...counts(runs, `${peak}: failed`)],
      [peak, "degraded writes", `${ours("degraded writes")} of ${ours("clicks")}`, "not reported"],
      [large, "median latency", ...inMs(runs, `${large}: median`)],
      [large, "p99 latency", ...inMs(runs, `${large}: p99`)],
      [large, "processor time", ...inMs(runs, `${large}: processor time`)],
      [large, "failed clicks", ...counts(runs, `${large}: failed`)],
    ]),
  ];
}

function listTable(runs: readonly Run[]): string {
  return markdownTable([
    ["processor time for a list of", "session-mesh", "connect-redis"],
    ...runs[0]!.results.map(({ name }) => [name.replace("atomic()", "`$&`"), ...inMs(runs, name)]),
  ]);
}

function collectionsTable(runs: readonly Run[]): string {
  return markdownTable([
    ["processor time of a page that", "`MeshCollections.list`", "`ArrayList`", "ratio"],
    ...runs[0]!.results.map(({ name }) => {
      const [ours = 0, theirs = 0] = medians(runs, name);
      return [name.replace("get(i)", "`$&`"), ...inMs(runs, name), figure(ours / theirs)];
    }),
  ]);
}

function nodesTable(runs: readonly Run[]): string {
  const sizes = [2, 5, 10, 20];
  const row = (divisor: (size: number) => number) =>
    sizes.map((size) => `${figure(medians(runs, `on ${size} nodes`)[0]! / divisor(size))} ms`);
  return markdownTable([
    ["processor time of a write", ...sizes.map((size) => `${size} nodes`)],
    ["on all nodes together", ...row(() => 1)],
    ["on the average node", ...row((size) => size)],
  ]);
}

function idleTable(runs: readonly Run[]): string {
  const shares = (ending: string) => medians(runs, ending).map((share) => `${share.toFixed(1)} %`);
  return markdownTable([
    ["idle process", "share of one core"],
    ["a node of the library", shares("library")[0]!],
    ["a sidecar", shares("sidecar")[0]!],
    ["Redis", shares("sidecar")[1]!],
  ]);
}

function keysTable(runs: readonly Run[]): string {
  const figures = ["latency over the network", "latency on loopback", "processor time"];
  return markdownTable([
    ["command", "figure", "session-mesh", "plain Redis", "Redis with the same guarantee"],
    ...["GET", "SET with EX"].flatMap((command) =>
      figures.map((name) => [
        command,
        name.replace("the network", "a network"),
        ...inMs(runs, `${command}: ${name}`),
      ]),
    ),
  ]);
}

function transferTable(runs: readonly Run[]): string {
  const seconds = (at: number) => middle(runs.map(({ results }) => results[at]!.ours));
  return markdownTable([
    ["20,000 keys", "time"],
    ...["import", "export"].map((verb, at) => [
      `\`session-mesh ${verb}\``,
      `${figure(seconds(at))} s`,
    ]),
  ]);
}

const withTable = (heading: string, table: (runs: readonly Run[]) => string): Section => ({
  heading,
  tables: (runs) => [table(runs)],
});

/** By the name that `--only` takes. */
export const SECTIONS: Readonly<Record<string, Section>> = {
  events: {
    ...withTable("What users notice", eventsTable),
    parts: Object.keys(COLUMNS).map((manager) => `events-${manager}`),
  },
  tomcat: withTable("Tomcat", tableOf),
  spring: withTable("Spring Boot", tableOf),
  "tomcat-peak": { heading: "A peak, and a large attribute", tables: peakTables },
  collections: withTable("Java collections", collectionsTable),
  express: withTable("Express", tableOf),
  list: withTable("A list in the session", listTable),
  nodes: withTable("More nodes", nodesTable),
  idle: withTable("An idle node", idleTable),
  keys: withTable("The sidecar, beside Redis", keysTable),
  transfer: withTable("Commands on many keys", transferTable),
};

/** The line that ends a section. `runCounts` has the number of runs of each part. */
export function captionOf(runs: readonly Run[], runCounts: readonly number[]): string {
  const versions = [...new Set(runs.map(({ version }) => version))].join(" and ");
  const [least, most] = [Math.min(...runCounts), Math.max(...runCounts)];
  const count = least === most ? most : `${least} to ${most}`;
  return `*Measured in ${most === 1 ? "a single run" : `${count} runs`}, with ${versions}.*`;
}

/** Returns the page with new tables and a new caption below this heading. */
export function withSection(
  page: string,
  heading: string,
  tables: readonly string[],
  caption: string,
): string {
  const parts = page.split(/^(?=## )/m);
  const at = parts.findIndex((part) => part.startsWith(`## ${heading}\n`));
  const [table, oldCaption] = [/^\|.*(?:\n\|.*)*/gm, /^\*Measured in .*\*$/m];
  const old = parts[at] ?? "";
  if (old.match(table)?.length !== tables.length || !oldCaption.test(old)) {
    throw new Error(`"${heading}" needs ${tables.length} tables and a line "*Measured in …*".`);
  }
  const left = [...tables];
  parts[at] = old.replace(table, () => left.shift()!).replace(oldCaption, caption);
  return parts.join("");
}
