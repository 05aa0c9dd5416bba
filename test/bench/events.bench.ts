/** What the users of a sticky Tomcat site notice of deploys and failures, with each manager. */
import type { Column } from "./events/columns.js";
import { EVENTS } from "./events/events.js";
import { playEvents, whyNoSite } from "./events/play.js";
import { resultsOf } from "./events/table.js";
import type { Result } from "./result.js";

export async function eventsBench(column: Column, users: number): Promise<Result[]> {
  const missing = await whyNoSite();
  if (missing === undefined) return resultsOf(column, await playEvents(column, EVENTS, users));
  console.warn(`The events are left out: ${missing}`);
  return [];
}
