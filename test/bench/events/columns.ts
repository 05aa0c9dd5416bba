/** The session managers that the part `events` compares. */
import type { SiteEvent } from "./events.js";

/** The titles of the columns. Each is a part of its own, so that it can run alone. */
export const COLUMNS = {
  mesh: "session-mesh",
  checked: "with our health check",
  standard: "sticky sessions alone",
  delta: "DeltaManager",
  "delta-sync": "synchronous DeltaManager",
  filestore: "shared directory",
  redis: "Redis",
} as const;

export type Column = keyof typeof COLUMNS;

const WITH_STORE: readonly Column[] = ["mesh", "checked", "filestore", "redis"];

export function applies(event: SiteEvent, column: Column): boolean {
  return !event.needsStore || WITH_STORE.includes(column);
}
