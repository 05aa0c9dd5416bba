/** Repeated runs of a part: each is a file, and together they give a table of the manual. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { median, type Result } from "./result.js";

export interface Run {
  /** The part and its settings. Only runs with equal ones are combined. */
  readonly settings: string;
  /** Such as "version 0.18". */
  readonly version: string;
  /** Pages failed, or lacked a write of their user. */
  readonly hasFaults: boolean;
  readonly results: readonly Result[];
}

/** Returns the path of the new file. */
export function saveRun(folder: string, part: string, run: Run): string {
  mkdirSync(folder, { recursive: true });
  const path = join(folder, `${part}.${new Date().toISOString().replaceAll(":", "-")}.json`);
  writeFileSync(path, JSON.stringify(run, null, 2));
  return path;
}

/** Oldest first. */
export function loadRuns(folder: string, part: string, settings: string): Run[] {
  return readdirSync(folder)
    .filter((name) => name.startsWith(`${part}.`) && name.endsWith(".json"))
    .sort()
    .map((name) => JSON.parse(readFileSync(join(folder, name), "utf8")) as Run)
    .filter((run) => run.settings === settings);
}

/** A Markdown table of the medians of a site's clicks. */
export function tableOf(runs: readonly Run[]): string {
  const inTable = runs.flatMap(({ results }) => results).filter(({ cells }) => cells);
  const [peer = "", ...further] = new Set(inTable.map(({ peerName }) => peerName));
  const head = ["clicks", "users", "figure", "session-mesh", peer, "ratio", "range of the ratio"];
  const rows = byName(inTable).map((results) => {
    const beside = (name: string) => results.filter(({ peerName }) => peerName === name);
    const theirs = (name: string): number => middle(beside(name).map((each) => each.peer!));
    const ours = middle(beside(peer).map((each) => each.ours));
    const ratios = beside(peer).map(({ ratio }) => ratio);
    const range = [Math.min(...ratios), Math.max(...ratios)].map(figure).join(" to ");
    const { cells, unit } = results[0]!;
    return [
      ...cells!,
      ...[ours, theirs(peer)].map((value) => `${figure(value)} ${unit}`),
      figure(ours / theirs(peer)),
      runs.length === 1 ? "one run" : range,
      ...further.map((name) => `${figure(theirs(name))} ${unit}`),
    ];
  });
  return markdownTable([[...head, ...further], ...rows]);
}

/** Each run's figures that have no row in such a table, such as the machine's load. */
export function notesOf(runs: readonly Run[]): string[] {
  const all = runs.flatMap(({ results }) => results);
  if (!all.some(({ cells }) => cells)) return [];
  return byName(all.filter(({ cells }) => !cells)).map(
    (results) => `${results[0]!.name}: ${results.map(({ ours }) => figure(ours)).join(", ")}`,
  );
}

/** The first row is the head. */
export function markdownTable(rows: readonly (readonly string[])[]): string {
  const [head, ...lines] = rows.map((row) => `| ${row.join(" | ")} |`);
  return [head, `|${"---|".repeat(rows[0]!.length)}`, ...lines].join("\n");
}

function byName(results: readonly Result[]): Result[][] {
  const names = new Set(results.map(({ name }) => name));
  return [...names].map((name) => results.filter((result) => result.name === name));
}

/** The median. With an even number of runs, it lies between the two in the middle. */
export function middle(values: readonly number[]): number {
  return (median(values) - median(values.map((value) => -value))) / 2;
}

/** Two significant digits, but every digit of a whole number. */
export function figure(value: number): string {
  return value >= 9.95 ? Math.round(value).toLocaleString("en-US") : value.toPrecision(2);
}
