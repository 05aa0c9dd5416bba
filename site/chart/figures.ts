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

/** The sections of Benchmarks that the chart shows, each with its column and that one's name. */
const SITES = {
  Tomcat: ["DeltaManager", "synchronous DeltaManager"],
  "Spring Boot": ["Spring Session", "Spring Session on Redis"],
  Express: ["connect-redis", "connect-redis"],
} as const;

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
  "a deploy while clicks overlap",
  "a deploy that adds a method",
  "one whole machine dies",
  "the session store dies",
  "a network partition",
  "a power failure",
];

type Row = Readonly<Record<string, string>>;

/** One pair of bars. */
export interface Cost {
  readonly site: string;
  readonly peer: string;
  readonly clicks: string;
  readonly figure: string;
  /** Both times, with their unit. */
  readonly ours: string;
  readonly theirs: string;
  /** Our time, divided by the peer's. */
  readonly ratio: number;
}

/** The chart's pairs: the medians of ordinary clicks, and these sites' worst ratio when sticky. */
export function costs(): { medians: Cost[]; worst: Cost } {
  const sites = Object.keys(SITES) as (keyof typeof SITES)[];
  const all = sites.flatMap((site) => costsIn(site, rowsOf(BENCHMARKS, site)));
  return {
    medians: all.filter((cost) => cost.figure === "median latency" && /write/.test(cost.clicks)),
    worst: all.reduce((worst, cost) => (cost.ratio > worst.ratio ? cost : worst)),
  };
}

/** The highest ratio of a sidecar's command to that of plain Redis. */
export function worstCommandRatio(): number {
  const ratios = rowsOf(BENCHMARKS, "The sidecar, beside Redis").map(
    (row) => msOf(row["session-mesh"] ?? "") / msOf(row["plain Redis"] ?? ""),
  );
  return Math.round(Math.max(...ratios));
}

/** The figures of sticky users in one table. */
export function costsIn(site: keyof typeof SITES, table: readonly Row[]): Cost[] {
  const [column, peer] = SITES[site];
  const rows = table.filter((row) => row["users"] === "sticky");
  if (rows.length === 0) throw new Error(`"${site}" needs sticky users.`);
  return rows.map((row) => {
    const { clicks = "", figure = "", "session-mesh": ours = "", [column]: theirs = "" } = row;
    const ratio = Number(row["ratio"]);
    if (!(ratio > 0)) throw new Error(`"${row["ratio"]}" in "${site}" is not a ratio.`);
    for (const time of [ours, theirs]) msOf(time);
    return { site, peer, clicks, figure, ours, theirs, ratio };
  });
}

export function msOf(time: string): number {
  if (!/^[\d,.]+ ms$/.test(time)) throw new Error(`"${time}" in ${BENCHMARKS} is not in ms.`);
  return Number.parseFloat(time.replaceAll(",", ""));
}

/** What a screen reader says for each bar of a pair. */
export function describe({ site, peer, clicks, figure, ours, theirs }: Cost): [string, string] {
  const what = `${site}, ${clicks}, ${figure}`;
  return [`${what}: session-mesh ${ours}`, `${what}: ${peer} ${theirs}`];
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
  const capacity = (column: string) =>
    cell(BENCHMARKS, "A peak, and a large attribute", "warm", column);
  const memory = (column: string) => cell(SIZING, "Sizing", "10,000 of 4 KB", column);
  const [runs = ""] =
    /(?<=^\*Measured in )[^,]+/m.exec(sectionOf(BENCHMARKS, "What users notice")) ?? [];
  return filledIn(readme, [
    ["| event |", /.*(?:\n\|.*)*/, eventsTable().slice("| event | ".length)],
    ["harm that they met in", /[^.,:]*runs?/, runs],
    ["two Tomcats serve", NUMBER, capacity("session-mesh")],
    ["clicks a second, and", NUMBER, capacity("synchronous DeltaManager")],
    ["each sidecar takes", MEMORY, memory("sidecar")],
    ["where Redis takes", MEMORY, memory("Redis")],
  ]);
}

/** Returns Benchmarks with the figures that follow from its own tables. */
export function withCostOfWrite(page = readFileSync(BENCHMARKS_FILE, "utf8")): string {
  const tomcat = costs().medians.filter(({ site }) => site === "Tomcat");
  const added = (side: "ours" | "theirs"): string => {
    const [reading, writing] = tomcat.map((cost) => msOf(cost[side])) as [number, number];
    return `${Number((writing - reading).toPrecision(2))} ms`;
  };
  const time = /[\d,.]+ ms/;
  return filledIn(page, [
    ["a write adds about", time, added("ours")],
    ["with session-mesh, and about", time, added("theirs")],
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

/** The one cell below a heading whose row and column begin with these words. */
function cell(page: string, heading: string, row: string, column: string): string {
  const [found, ...others] = rowsOf(page, heading)
    .filter((cells) => Object.values(cells)[0]?.startsWith(row))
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
