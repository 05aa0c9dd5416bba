/** The table of the part `events` in the manual. */
import { informative, type Result } from "../result.js";
import { markdownTable, type Run } from "../runs.js";
import { applies, type Column, COLUMNS } from "./columns.js";
import { EVENTS, type SiteEvent } from "./events.js";
import type { Played } from "./play.js";
import type { Anomalies } from "./users.js";

const ANOMALIES: readonly (readonly [keyof Anomalies, one: string, many: string])[] = [
  ["outageSeconds", "s outage", "s outage"],
  ["failed", "failed request", "failed requests"],
  ["loggedOut", "user logged out", "users logged out"],
  ["lost", "change lost", "changes lost"],
  ["undone", "logout undone", "logouts undone"],
  ["wrongTotals", "wrong total", "wrong totals"],
];

export function resultsOf(column: Column, played: Played): Result[] {
  const peer = { name: "", value: Number.NaN };
  return Object.entries(played).flatMap(([title, counts]) =>
    Object.entries(counts).map(([kind, ours]) => ({
      ...informative({ name: `${title}: ${kind}`, unit: "", ours, peer }),
      peer: null,
      cells: [COLUMNS[column], title, kind],
    })),
  );
}

/** Has the columns that have runs. */
export function eventsTable(runs: readonly Run[]): string {
  const runsOf = (column: Column) =>
    runs.filter(({ results }) => results[0]?.cells?.[0] === COLUMNS[column]);
  const columns = (Object.keys(COLUMNS) as Column[]).filter((each) => runsOf(each).length > 0);
  const cell = (event: SiteEvent, column: Column): string =>
    applies(event, column) ? anomaliesOf(event.title, column, runsOf(column)) : "has no store";
  return markdownTable([
    ["event", ...columns.map((column) => COLUMNS[column])],
    ...EVENTS.map((event) => [event.title, ...columns.map((column) => cell(event, column))]),
  ]);
}

/** Says so if some of these runs could not play the event. */
export function anomaliesOf(title: string, column: Column, runs: readonly Run[]): string {
  const countsOf = (kind: keyof Anomalies): number[] =>
    runs
      .flatMap(({ results }) => results)
      .filter(
        ({ cells }) => cells?.[0] === COLUMNS[column] && cells[1] === title && cells[2] === kind,
      )
      .map(({ ours }) => ours);
  const playedCount = countsOf("failed").length;
  if (playedCount === 0) return "not measured";
  const anomalies = ANOMALIES.flatMap(([kind, one, many]) => {
    const [least, most] = [Math.min(...countsOf(kind)), Math.max(...countsOf(kind))];
    if (most <= 0) return [];
    return `${least === most ? most : `${least}–${most}`} ${most === 1 ? one : many}`;
  });
  const note = playedCount < runs.length ? ` (${playedCount} of ${runs.length} runs)` : "";
  return (anomalies.join(", ") || "none") + note;
}
