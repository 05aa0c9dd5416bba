/** What needs an operator's attention, and what to do about it. */
import { cutsText, type Health, type Member } from "./health.js";

/** One problem. */
export interface Alarm {
  /** Its paragraph in the monitoring guide. */
  readonly anchor: string;
  readonly text: string;
  readonly remedy: string;
}

/** All alarms of a cluster. */
export function alarmsOf(health: Health): Alarm[] {
  const down = health.members.filter(({ state }) => state === "down");
  const alarms = down.map(({ name }) => ({
    anchor: "node-down",
    text: `${name} answers neither this page nor another node.`,
    remedy: "Start it, or check its machine and network.",
  }));
  if (health.cuts.length > 0) {
    alarms.push({
      anchor: "node-down",
      text: `These nodes run but have no link: ${cutsText(health)}.`,
      remedy: "Check the network and the firewall between them. Do not restart them.",
    });
  }
  return [...alarms, ...health.members.flatMap(alarmsOfNode)];
}

/** What a node reports, except missing peers: only the views of all nodes tell a cut from a crash. */
export function alarmsOfNode({ name, state, status }: Member): Alarm[] {
  if (!status) return [];
  if (status.report) {
    return status.report.problems
      .filter(({ id }) => id !== "node-down" && !(id === "node-not-ready" && state === "draining"))
      .map(({ id, text, remedy }) => ({ anchor: id, text, remedy }));
  }
  // Older nodes and those watched over WebRTC send no report.
  const alarms: Alarm[] = [];
  const add = (anchor: string, text: string, remedy: string): void =>
    void alarms.push({ anchor, text: `${name} ${text}.`, remedy });
  if (status.storage.isFailing)
    add("storage-failing", "cannot write to its disk", "Make room or replace the disk.");
  if (!status.isClockSafe) add("clock-off", "has a wrong clock", "Set it with NTP.");
  if (status.unreadableCount > 0)
    add("unreadable-sessions", "cannot read some sessions", "Run one version on all nodes.");
  for (const { address, detail } of status.refusals)
    add("node-refused", `cannot link with ${address}`, detail);
  for (const { node, isBehind } of status.members) {
    if (isBehind) add("peer-behind", `waits for ${node} to accept changes`, "Check its load.");
  }
  return alarms;
}
