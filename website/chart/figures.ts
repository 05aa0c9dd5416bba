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

/** The part of a table in Benchmarks that the README has room for. */
interface Excerpt {
  readonly heading: string;
  /** The README's name for the first column. */
  readonly title: string;
  readonly columns: readonly string[];
  /** The beginnings of its rows. */
  readonly rows: readonly string[];
}

const TOMCAT_EVENTS: Excerpt = {
  heading: "What users notice",
  title: "on two Tomcats",
  columns: [OURS, "sticky sessions alone", "synchronous DeltaManager", "Redis"],
  rows: [
    "a rolling deploy",
    "a deploy while clicks overlap",
    "a killed Tomcat",
    "the session store dies",
    "a network partition",
    "a power failure",
  ],
};

const EXPRESS_EVENTS: Excerpt = {
  heading: "What users of Express notice",
  title: "on three Express servers",
  columns: [OURS, "connect-redis"],
  rows: [
    "two tabs add to a cart,",
    "two tabs add to a cart with a stored total",
    "the session store dies",
    "a partition in which",
  ],
};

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

const MEMORY = /[\d,]+ MiB/;

/** Returns the README with the current figures. */
export function withFigures(readme = readFileSync(README, "utf8")): string {
  const memory = (column: string) => cell(SIZING, "Sizing", "10,000 of 4 KB, 150", column);
  const withCheck = cell(BENCHMARKS, TOMCAT_EVENTS.heading, "the session store dies", "with our");
  return filledIn(readme, [
    tableOf(TOMCAT_EVENTS),
    tableOf(EXPRESS_EVENTS),
    ["a dead sidecar causes", /[^.]+/, withCheck],
    ["on two cores serve", /\d+ to \d+/, capacityRange()],
    ["#sizing) needs", MEMORY, memory("sidecar")],
    ["where Redis takes", MEMORY, memory("Redis")],
  ]);
}

/** The lowest and the highest capacity under any load, in percent of DeltaManager's. */
function capacityRange(): string {
  const clicks = (text = ""): number => Number(text.replaceAll(",", ""));
  const percents = ["A fresh start", "A peak, and a large attribute"]
    .flatMap((heading) => rowsOf(BENCHMARKS, heading))
    .filter((row) => "capacity, in clicks a second" in row)
    .map((row) => Math.round((100 * clicks(row[OURS])) / clicks(row["synchronous DeltaManager"])));
  return `${Math.min(...percents)} to ${Math.max(...percents)}`;
}

/** Each figure is found by the words before it. */
function filledIn(page: string, figures: readonly Figure[]): string {
  return figures.reduce((text, [words, form, figure]) => {
    const place = new RegExp(`(?<=${words.replaceAll(/[|)]/g, "\\$&")} )${form.source}`);
    if (!place.test(text)) throw new Error(`The page has no figure after "${words}".`);
    return text.replace(place, figure);
  }, page);
}

function tableOf({ heading, title, columns, rows }: Excerpt): Figure {
  const line = (cells: readonly string[]): string => `${cells.join(" | ")} |`;
  const names = ["event", ...columns];
  const table = [
    line(columns),
    `|${"---|".repeat(names.length)}`,
    ...rows.map((row) => `| ${line(names.map((name) => cell(BENCHMARKS, heading, row, name)))}`),
  ];
  return [`| ${title} |`, /.*(?:\n\|.*)*/, table.join("\n")];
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
