/** Formats an event as a line of the trace. */
import type { EventBody } from "@session-mesh/core";

export function eventLine(event: EventBody): string {
  const { type, ...fields } = event;
  const details = Object.entries(fields).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return [type, ...details].join(" ");
}
