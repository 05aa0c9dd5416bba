/** The README's figures, as the manual's tables have them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { sectionOf } from "../../test/kit/manual.js";
import { ROOT } from "../../test/kit/sources.js";

export const README: string = join(ROOT, "README.md");
export const CHART: string = join(ROOT, "docs/guides/images/costs.svg");

const BENCHMARKS = "docs/reference/BENCHMARKS.md";
const SIZING = "docs/guides/STORAGE-AND-SIZING.md";

/** The sections of Benchmarks that the chart shows. */
const SITES = ["Tomcat", "Spring Boot", "Express"];

/** The columns that the chart compares with, and their names in it. */
const PEERS: Readonly<Record<string, string>> = {
  DeltaManager: "DeltaManager",
  "Spring Session": "Spring Session on Redis",
  "Spring Session JDBC": "Spring Session on PostgreSQL",
  "connect-redis": "connect-redis",
};

/** One bar of the chart. */
export interface Cost {
  readonly site: string;
  readonly clicks: string;
  readonly figure: string;
  /** Both times, with their unit. */
  readonly ours: string;
  readonly theirs: string;
  /** Our time, divided by the peer's. */
  readonly ratio: number;
  readonly label: string;
}

export function costs(): Cost[] {
  return SITES.flatMap((heading) => costsIn(heading, rowsOf(BENCHMARKS, heading)));
}

/** The bars of one table. Its column "ratio" belongs to its first peer. */
export function costsIn(heading: string, table: readonly Record<string, string>[]): Cost[] {
  const rows = table.filter((row) => row["users"] === "sticky");
  const peers = Object.keys(rows[0] ?? {}).filter((column) => column in PEERS);
  if (peers.length === 0) throw new Error(`"${heading}" needs a peer and sticky users.`);
  const msOf = (time: string): number => {
    if (!/^[\d,.]+ ms$/.test(time)) throw new Error(`"${time}" in "${heading}" is not in ms.`);
    return Number.parseFloat(time.replaceAll(",", ""));
  };
  return peers.flatMap((peer, at) =>
    rows.map((row) => {
      const { clicks = "", figure = "", "session-mesh": ours = "", [peer]: theirs = "" } = row;
      const quotient = (msOf(ours) / msOf(theirs)).toPrecision(2);
      const ratio = at === 0 ? row["ratio"] : quotient;
      if (!(Number(ratio) > 0)) throw new Error(`"${ratio}" in "${heading}" is not a ratio.`);
      const site = `${heading} vs. ${PEERS[peer]}`;
      return { site, clicks, figure, ours, theirs, ratio: Number(ratio), label: `${ratio}×` };
    }),
  );
}

/** What a screen reader says for a bar. */
export function describe({ site, clicks, figure, ours, theirs, label }: Cost): string {
  return `${site}, ${clicks}, ${figure}: ${ours} against ${theirs}, ${label}`;
}

/** Returns the README with the current figures. Each is found by the words before it. */
export function withFigures(readme = readFileSync(README, "utf8")): string {
  const cells = String.raw` \| ).*(?= \|$)`;
  const memory = String.raw` )[\d,]+ MiB`;
  const figures = [
    ["if all clicks write", cells, capacity()],
    ["a deploy, one click at a time", cells, additions("a deploy, with one click")],
    ["a second click during a slow one", cells, additions("a deploy, with a second click")],
    ["a partition, one click at a time", cells, additions("a network partition")],
    ["failed requests\\*", cells, losses("requests failed")],
    ["undone logouts\\*", cells, losses("logouts undone")],
    ["peaks at", memory, cell(SIZING, "Sizing", "10,000 of 4 KB", "highest")],
    ["Redis holds them in", memory, cell(SIZING, "Sizing", "10,000 of 4 KB", "Redis")],
  ] as const;
  return figures.reduce((text, [words, form, figure]) => {
    const place = new RegExp(`(?<=${words.replace(/[\\*]/g, "\\$&")}${form}`, "m");
    if (!place.test(text)) throw new Error(`README.md has no figure after "${words}".`);
    return text.replace(place, figure);
  }, readme);
}

function capacity(): string {
  const of = (column: string) => cell(BENCHMARKS, "A peak, and a large attribute", "warm", column);
  return `${of("session-mesh")} | ${of("synchronous DeltaManager")}`;
}

function additions(test: string): string {
  const of = (column: string) => cell(BENCHMARKS, "Lost additions to a cart", test, column);
  const all = of("additions");
  return `${of("session-mesh, sticky")} of ${all} | ${of("DeltaManager, sticky")} of ${all}`;
}

function losses(kind: string): string {
  const of = (column: string) => cell(BENCHMARKS, "Losses beside DeltaManager", kind, column);
  return `${of("session-mesh")} | ${of("DeltaManager")}`;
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
