/** What needs an operator's attention, and what to do about it. */
import type { Health, Member, Problem, Verdict } from "./health.js";
import { cutsText, sidesText } from "./health.js";

/** One node cannot tell these apart. The page does, from the views of all nodes. */
const LOST_PEERS: readonly string[] = ["node-down", "link-cut"];

const UNREACHED: readonly string[] = [...LOST_PEERS, "node-restarting", "node-unknown"];

/** All alarms of a cluster, each once however many nodes report it. */
export function alarmsOf(health: Health): Problem[] {
  const alarms = new Map<string, Problem>();
  for (const alarm of [
    ...health.members.flatMap((member) => alarmsOfNode(member)),
    ...lostPeers(health),
  ]) {
    // Both sides of a refusal report it, in different words.
    const key = `${alarm.id} ${alarm.node} ${alarm.id === "node-refused" ? "" : alarm.remedy}`;
    if (!alarms.has(key)) alarms.set(key, alarm);
  }
  return [...alarms.values()];
}

export function downAlarm({ name, isUnlisted }: Member): Problem {
  const text = isUnlisted
    ? `${name} was a member, and the nodes that run now have not heard from it.`
    : `${name} answers neither this page nor another node.`;
  const end = isUnlisted ? "reload this page" : `run \`session-mesh forget ${name}\``;
  const remedy = `Start it, or check its machine and network. If it is gone for good, ${end}.`;
  return { id: "node-down", node: name, text, remedy };
}

function lostPeers(health: Health): Problem[] {
  const down = health.members.filter(({ state }) => state === "down");
  const alarms = down.map(downAlarm);
  if (health.cuts.length > 0) {
    const isPartition = health.sides.length > 1;
    alarms.unshift({
      id: isPartition ? "node-down" : "link-cut",
      node: "",
      text: isPartition
        ? `A network partition separates these running nodes: ${sidesText(health)}.`
        : `These nodes run but have no link: ${cutsText(health)}.`,
      remedy: "Check the network and the firewall between them. Do not restart them.",
    });
  }
  return alarms;
}

/** What a node reports, except lost peers. `verdict` speaks for a node that the page cannot read. */
export function alarmsOfNode({ name, state, status }: Member, verdict?: Verdict): Problem[] {
  if (!status) {
    // A node that stops or starts is reported by its state.
    const relayed = state === "running" ? (verdict?.problems ?? []) : [];
    return relayed.filter(({ id, node }) => node === name && !UNREACHED.includes(id));
  }
  if (status.report) {
    return status.report.problems.filter(
      ({ id }) => !LOST_PEERS.includes(id) && !(id === "node-not-ready" && state === "draining"),
    );
  }
  // Nodes that are watched over WebRTC send no report.
  const alarms: Problem[] = [];
  const add = (id: string, text: string, remedy: string): void =>
    void alarms.push({ id, node: name, text: `${name} ${text}.`, remedy });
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
