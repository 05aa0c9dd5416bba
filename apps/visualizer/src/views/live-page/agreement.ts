/** Whether the copies of a live cluster's sessions agree, in words. */
import type { Millis } from "@session-mesh/core";
import { isCopyKnown, isUnheard, type NodePicture, type Picture } from "../../model/picture.js";
import { sidesOf } from "../parts/chapter.js";
import type { LiveAnswer } from "./live-sentence.js";

/** On a busy site some write is always on its way. A real difference outlasts a few comparisons. */
const LASTING_MS: Millis = 3_000;

/** It speaks of the sessions on the screen, and only of nodes whose copies were compared. */
export function agreementOf(picture: Picture): LiveAnswer {
  const { nodes, sessions, divergedCount, nowMs, divergedSinceMs = nowMs } = picture;
  const unheard = [...nodes.values()].filter(isUnheard);
  const heard = [...nodes.values()].filter((node) => node.state !== "down" && !isUnheard(node));
  if (heard.every(({ known }) => known === "none")) {
    return { mood: "unknown", sentence: "The sessions are unknown." };
  }
  const held = [...sessions.values()].filter(({ copies }) =>
    heard.some(({ name }) => (copies.get(name) ?? "destroyed") !== "destroyed"),
  );
  const differing = `The copies of ${sessionsText(divergedCount)} differ at the moment.`;
  if (unheard.length > 0) {
    const unknown = `The copies on ${namesOf(unheard)} are unknown.`;
    return { mood: "unknown", sentence: divergedCount > 0 ? `${unknown} ${differing}` : unknown };
  }
  if (heard.length === 1) {
    return { mood: "unwell", sentence: `Only ${namesOf(heard)} holds the sessions.` };
  }
  if (nowMs - divergedSinceMs >= LASTING_MS) return { mood: "unwell", sentence: differing };
  if (sidesOf(picture).length > 1) {
    return { mood: "unwell", sentence: "New writes do not reach all nodes." };
  }
  const equal = held.filter(
    ({ copies, isDiverged }) =>
      !isDiverged && heard.every((node) => isCopyKnown(node, copies.get(node.name))),
  ).length;
  if (equal === 0) {
    const sentence = divergedCount > 0 ? differing : "No session has been compared yet.";
    return { mood: "unknown", sentence };
  }
  const isAll =
    equal + divergedCount >= held.length && heard.every(({ known }) => known !== "changed");
  const which = isAll ? sessionsText(equal) : `the ${sessionsText(equal)} compared so far`;
  const moving = divergedCount > 0 ? ` Writes to ${divergedCount} more are on their way.` : "";
  return {
    mood: "well",
    sentence: `Sessions are safe: ${namesOf(heard)} hold equal copies of ${which}.${moving}`,
  };
}

function sessionsText(count: number): string {
  return count === 1 ? "1 session" : `${count} sessions`;
}

function namesOf(nodes: readonly NodePicture[]): string {
  return nodes.length > 2 ? `${nodes.length} nodes` : nodes.map(({ name }) => name).join(" and ");
}
