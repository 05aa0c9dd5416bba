/** The README's figures, as the manual's tables have them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { sectionOf } from "../../test/kit/manual.js";
import { ROOT } from "../../test/kit/sources.js";

const BENCHMARKS = "docs/reference/BENCHMARKS.md";
const SIZING = "docs/guides/STORAGE-AND-SIZING.md";

export const README: string = join(ROOT, "README.md");
export const BENCHMARKS_FILE: string = join(ROOT, BENCHMARKS);
export const CHART: string = join(ROOT, "docs/guides/images/costs.svg");

/** The sections of Benchmarks that the chart shows, and the alternatives' names by their columns. */
const SITES = {
  Tomcat: {
    DeltaManager: "DeltaManager",
    "Redisson's defaults": "Redisson, defaults",
    Redisson: "Redisson, in place",
  },
  "Spring Boot": { "Spring Session": "Spring with Redis" },
  Express: { "connect-redis": "connect-redis" },
} as const;

export const OURS = "session-mesh";

/** The chart's two columns. */
export const FIGURES = ["median latency", "processor time"] as const;

/** The columns of the events' table that the README has room for. */
const EVENT_COLUMNS = [
  "event",
  "session-mesh",
  "sticky sessions alone",
  "synchronous DeltaManager",
  "shared directory",
  "Redis",
];

/** The beginnings of its rows. */
const EVENT_ROWS = [
  "a rolling deploy",
  "a deploy while clicks overlap",
  "a deploy that adds a method",
  "one whole machine dies",
  "the session store dies",
  "a network partition",
  "a power failure",
];

type Row = Readonly<Record<string, string>>;

/** One bar. */
export interface Cost {
  /** Such as "Tomcat, sticky, all write". */
  readonly traffic: string;
  readonly store: string;
  readonly figure: string;
  /** With its unit. */
  readonly time: string;
}

export function costs(): Cost[] {
  const sites = Object.keys(SITES) as (keyof typeof SITES)[];
  return sites.flatMap((site) => costsIn(site, rowsOf(BENCHMARKS, site)));
}

/** The bars of one table's ordinary clicks. Only Tomcat has them without stickiness too. */
export function costsIn(site: keyof typeof SITES, table: readonly Row[]): Cost[] {
  const rows = table
    .filter(({ clicks = "" }) => clicks.endsWith("write"))
    .filter(({ users }) => users === "sticky" || site === "Tomcat")
    .filter(({ figure }) => FIGURES.some((name) => name === figure));
  if (rows.length === 0) throw new Error(`"${site}" has no rows for the chart.`);
  return rows.flatMap((row) =>
    Object.entries({ [OURS]: OURS, ...SITES[site] }).map(([column, store]) => {
      const { clicks, users, figure = "", [column]: time = "" } = row;
      msOf(time);
      return { traffic: `${site}, ${clicks}, ${users}`, store, figure, time };
    }),
  );
}

export function msOf(time: string): number {
  if (!/^[\d,.]+ ms$/.test(time)) throw new Error(`"${time}" in ${BENCHMARKS} is not in ms.`);
  return Number.parseFloat(time.replaceAll(",", ""));
}

/** What a screen reader says for a bar. */
export function describe({ traffic, store, figure, time }: Cost): string {
  return `${traffic}, ${figure}: ${store} ${time}`;
}

/** Whether the chart's times are single runs, as the lines below their tables say. */
export function runsOfCosts(): string {
  const isSingle = (site: string) => sectionOf(BENCHMARKS, site).includes("in a single run");
  const singles = Object.keys(SITES).filter(isSingle).length;
  if (singles === 0) return "Medians of several runs";
  return singles === Object.keys(SITES).length ? "Single runs" : "Partly single runs";
}

type Figure = readonly [wordsBefore: string, form: RegExp, text: string];

const NUMBER = /[\d,]+/;
const MEMORY = /[\d,]+ MiB/;

/** Returns the README with the current figures. */
export function withFigures(readme = readFileSync(README, "utf8")): string {
  const capacity = (column: string) => cell(BENCHMARKS, "A fresh start", "the median", column);
  const memory = (row: string, column: string) => cell(SIZING, "Sizing", row, column);
  const [runs = ""] =
    /(?<=^\*Measured in )[^,]+/m.exec(sectionOf(BENCHMARKS, "What users notice")) ?? [];
  return filledIn(readme, [
    ["| event |", /.*(?:\n\|.*)*/, eventsTable().slice("| event | ".length)],
    ["met this harm in", /[^.,:]*runs?/, runs],
    ["Tomcats serve", NUMBER, capacity("session-mesh")],
    ["on two cores, and", NUMBER, capacity("synchronous DeltaManager")],
    ["a sidecar peaks at", MEMORY, memory("10,000 of 4 KB, at full speed", "sidecar")],
    ["where Redis takes", MEMORY, memory("10,000 of 4 KB, 150", "Redis")],
  ]);
}

/** Each figure is found by the words before it. */
function filledIn(page: string, figures: readonly Figure[]): string {
  return figures.reduce((text, [words, form, figure]) => {
    const place = new RegExp(`(?<=${words.replaceAll("|", "\\|")} )${form.source}`);
    if (!place.test(text)) throw new Error(`The page has no figure after "${words}".`);
    return text.replace(place, figure);
  }, page);
}

function eventsTable(): string {
  const line = (cells: readonly (string | undefined)[]): string => `| ${cells.join(" | ")} |`;
  return [
    line(EVENT_COLUMNS),
    `|${"---|".repeat(EVENT_COLUMNS.length)}`,
    ...EVENT_ROWS.map((row) =>
      line(EVENT_COLUMNS.map((column) => cell(BENCHMARKS, "What users notice", row, column))),
    ),
  ].join("\n");
}

/** The one cell below a heading whose row, joined by commas, and column begin with these words. */
function cell(page: string, heading: string, row: string, column: string): string {
  const [found, ...others] = rowsOf(page, heading)
    .filter((cells) => Object.values(cells).join(", ").startsWith(row))
    .flatMap((cells) => Object.entries(cells).filter(([name]) => name.startsWith(column)));
  if (found && others.length === 0) return found[1];
  throw new Error(`"${heading}" in ${page} needs one cell in row "${row}" and column "${column}".`);
}

/** The rows of all tables below a heading, each by the names of its columns. */
function rowsOf(page: string, heading: string): Record<string, string>[] {
  const tables = sectionOf(page, heading).match(/(^\|.*\n?)+/gm) ?? [];
  return tables.flatMap((table) => {
    const lines = table.trim().split("\n");
    const [names = [], , ...rows] = lines.map((line) => line.split("|").slice(1, -1));
    return rows.map((cells) =>
      Object.fromEntries(names.map((name, at) => [name.trim(), cells[at]?.trim() ?? ""])),
    );
  });
}
