/** The sections of Benchmarks whose tables are made from saved runs, and how they are rewritten. */
import { COLUMNS } from "./events/columns.js";
import { eventsTable } from "./events/table.js";
import { expressEventsTable } from "./express-events.bench.js";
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

const whole = (count: number): string => Math.round(count).toLocaleString("en-US");

const counts = (runs: readonly Run[], ending: string): string[] => medians(runs, ending).map(whole);

const SITES = ["session-mesh", "synchronous DeltaManager"];

function startTable(runs: readonly Run[]): string {
  const results = runs.flatMap((run) => run.results);
  const slowest = [results.map(({ ours }) => ours), results.map(({ peer }) => peer!)];
  return markdownTable([
    ["capacity, in clicks a second", ...SITES],
    ["the median run", ...counts(runs, "just after a start")],
    ["the slowest run", ...slowest.map((rates) => whole(Math.min(...rates)))],
  ]);
}

function peakTables(runs: readonly Run[]): string[] {
  const [peak, large] = ["twice the capacity", "200 KB at each click"];
  const ours = (name: string): string => counts(runs, `${peak}: ${name}`)[0]!;
  const capacities = {
    "warm: 1,000 users, directly before the peak": "warm",
    "the first click of 10,000 users after minutes of idleness, among 20,000 sessions": "idleness",
    "the second round of these users": "second round",
    [large]: `${large}: capacity`,
  };
  return [
    markdownTable([
      ["capacity, in clicks a second", ...SITES],
      ...Object.entries(capacities).map(([title, ending]) => [title, ...counts(runs, ending)]),
    ]),
    markdownTable([
      ["load", "figure", ...SITES],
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
  "express-events": withTable("What users of Express notice", expressEventsTable),
  tomcat: withTable("Tomcat", tableOf),
  spring: withTable("Spring Boot", tableOf),
  "tomcat-start": withTable("A fresh start", startTable),
  "tomcat-peak": { heading: "A peak, and a large attribute", tables: peakTables },
  collections: withTable("Java collections", collectionsTable),
  express: withTable("Express", tableOf),
  list: withTable("A list in the session", listTable),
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
