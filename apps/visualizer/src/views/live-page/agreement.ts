/** Whether the copies of a live cluster's sessions agree, in words. */
import type { Millis } from "@session-mesh/core";
import { type Health, isAnswered } from "../../model/health.js";
import {
  heldSessions,
  isCopyKnown,
  isInTransit,
  isUnheard,
  type NodeViewModel,
  reportedCount,
  type ViewModel,
} from "../../model/view-model.js";
import { sidesOf } from "../../model/sides.js";
import type { LiveAnswer } from "./live-sentence.js";

/** On a busy site some write is always on its way. A real difference outlasts a few comparisons. */
const LASTING_MS: Millis = 3_000;

/**
 * It speaks of the sessions on the screen, and only of nodes whose copies were compared. A past
 * moment has no `health`.
 */
export function agreementOf(viewModel: ViewModel, health?: Pick<Health, "members">): LiveAnswer {
  const { nodes, nowMs, divergedSinceMs = nowMs } = viewModel;
  const unheard = [...nodes.values()].filter(isUnheard);
  const read = [...nodes.values()].filter((node) => node.state !== "down" && !isUnheard(node));
  // The copies on a node that starts or stops are not compared.
  const heard = read.filter((node) => !isInTransit(node));
  // The view model keeps what the nodes said last.
  if ((health && !isAnswered(health)) || heard.every(({ known }) => known === "none")) {
    return { mood: "unknown", sentence: "The sessions are unknown." };
  }
  const held = heldSessions(viewModel);
  // The view model's own count can be a frame older than its sessions.
  const divergedCount = held.filter(({ isDiverged }) => isDiverged).length;
  const differing = `The copies of ${sessionsText(divergedCount)} differ at the moment.`;
  const equal = held.filter(
    ({ copies, isDiverged }) =>
      !isDiverged && heard.every((node) => isCopyKnown(node, copies.get(node.name))),
  ).length;
  const isAll =
    equal + divergedCount >= held.length && heard.every(({ known }) => known !== "changed");
  const counted = sessionsText(Math.min(equal, reportedCount(viewModel) ?? equal));
  const which = isAll ? counted : `the ${counted} compared so far`;
  const moving = divergedCount > 0 ? ` Writes to ${divergedCount} more are on their way.` : "";
  const agreeing = `${namesOf(heard)} hold equal copies of ${which}.${moving}`;
  const isLasting = nowMs - divergedSinceMs >= LASTING_MS;
  // A member that the others have forgotten may have the only copy of a session on its disk.
  const down = health?.members.filter(({ state }) => state === "down") ?? [];
  const missing = [
    ...unheard,
    ...down.filter(({ name }) => !unheard.some((it) => it.name === name)),
  ];
  if (missing.length > 0) {
    const unknown = `The copies on ${namesOf(missing)} are unknown.`;
    if (heard.length > 1 && equal > 0 && !isLasting) {
      return { mood: "unknown", sentence: `${unknown} The others agree: ${agreeing}` };
    }
    return { mood: "unknown", sentence: divergedCount > 0 ? `${unknown} ${differing}` : unknown };
  }
  if (heard.length === 1) {
    return { mood: "unwell", sentence: `Only ${namesOf(heard)} holds the sessions.` };
  }
  if (isLasting) return { mood: "unwell", sentence: differing };
  if (sidesOf(viewModel).length > 1) {
    return { mood: "unwell", sentence: "New writes do not reach all nodes." };
  }
  if (equal === 0) {
    const sentence = divergedCount > 0 ? differing : "No session has been compared yet.";
    return { mood: "unknown", sentence };
  }
  return {
    mood: "well",
    sentence: `Sessions are safe: ${agreeing}`,
  };
}

function sessionsText(count: number): string {
  return count === 1 ? "1 session" : `${count} sessions`;
}

function namesOf(nodes: readonly Pick<NodeViewModel, "name">[]): string {
  return nodes.length > 2 ? `${nodes.length} nodes` : nodes.map(({ name }) => name).join(" and ");
}
