/** The columns of the part `events`, and their table in the manual. */
import type { SiteManager } from "../../../apps/demo/src/tomcat/session-managers.js";
import { informative, type Result } from "../result.js";
import { markdownTable, type Run } from "../runs.js";
import { EVENTS } from "./events.js";
import type { Played } from "./play.js";
import type { Harm } from "./users.js";

/** The titles of the columns. Each is a part of its own, so that it can run alone. */
export const COLUMNS: Readonly<Record<SiteManager, string>> = {
  mesh: "session-mesh",
  standard: "sticky sessions alone",
  delta: "DeltaManager",
  "delta-sync": "synchronous DeltaManager",
  filestore: "shared directory",
};

const HARMS: readonly (readonly [keyof Harm, one: string, many: string])[] = [
  ["failed", "failed request", "failed requests"],
  ["loggedOut", "user logged out", "users logged out"],
  ["lost", "change lost", "changes lost"],
  ["undone", "logout undone", "logouts undone"],
];

export function resultsOf(manager: SiteManager, played: Played): Result[] {
  const peer = { name: "", value: Number.NaN };
  return Object.entries(played).flatMap(([title, counts]) =>
    Object.entries(counts).map(([kind, ours]) => ({
      ...informative({ name: `${title}: ${kind}`, unit: "", ours, peer }),
      peer: null,
      cells: [COLUMNS[manager], title, kind],
    })),
  );
}

/** Has the columns that have runs. */
export function eventsTable(runs: readonly Run[]): string {
  const all = runs.flatMap(({ results }) => results);
  const columns = Object.values(COLUMNS).filter((title) =>
    all.some(({ cells }) => cells?.[0] === title),
  );
  const cell = (column: string, event: string): string => {
    const harms = HARMS.flatMap(([kind, one, many]) => {
      const found = all.filter(({ cells }) => cells?.join() === [column, event, kind].join());
      if (found.length === 0) throw new Error(`No saved run of ${column} has "${event}".`);
      const counts = found.map(({ ours }) => ours);
      const [least, most] = [Math.min(...counts), Math.max(...counts)];
      if (most === 0) return [];
      return `${least === most ? most : `${least}–${most}`} ${most === 1 ? one : many}`;
    });
    return harms.join(", ") || "none";
  };
  return markdownTable([
    ["event", ...columns],
    ...EVENTS.map(({ title }) => [title, ...columns.map((column) => cell(column, title))]),
  ]);
}
