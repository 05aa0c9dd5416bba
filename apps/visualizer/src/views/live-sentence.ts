/** The headline of a live cluster. */
import type { Millis } from "@session-mesh/core";
import { alarmsOf } from "../model/alarms.js";
import { cutsText, type Health, type Member, sidesText } from "../model/health.js";
import type { Picture } from "../model/picture.js";
import { secondsOf } from "./time.js";

/** For this long, a node that shut down is expected back. */
const DEPLOY_MS: Millis = 60_000;

/** Says what is wrong, the worst first. */
export function liveSentence(health: Health, picture: Pick<Picture, "sessions" | "nowMs">): string {
  const { members, sides, cuts } = health;
  if (!members.some(({ status }) => status)) return silenceText(health);
  const inState = (wanted: Member["state"]) => members.filter(({ state }) => state === wanted);
  const parts: string[] = [];
  const list = (title: string, some: readonly Member[]): void => {
    if (some.length > 0) parts.push(`${title} ${some.map(({ name }) => name).join(", ")}.`);
  };
  const since = health.cutAtMs === undefined ? "" : ` since ${secondsOf(health.cutAtMs)}`;
  if (sides.length > 1) parts.push(`Parted${since || " (start unknown)"}: ${sidesText(health)}.`);
  else if (cuts.length > 0) parts.push(`No direct link${since}: ${cutsText(health)}.`);
  list("Down:", inState("down"));
  list("Running, but refused:", inState("refused"));
  list("Draining:", inState("draining"));
  const left = inState("left").filter(({ goneAtMs = 0 }) => picture.nowMs - goneAtMs < DEPLOY_MS);
  list("Shut down for a deploy or a scale-down:", left);
  const versions = new Set(members.flatMap(({ status }) => status?.version ?? []));
  if (versions.size > 1) parts.push(`A deploy is under way: ${[...versions].join(" and ")} run.`);
  const alarms = alarmsOf(health).filter(({ id }) => id !== "node-down" && id !== "link-cut");
  const blamed = new Set(alarms.map(({ node }) => node));
  for (const { name } of inState("refused")) blamed.delete(name);
  if (blamed.size > 0) parts.push(`Alarms on ${[...blamed].join(", ")}.`);
  const running = inState("running");
  if (parts.length === 0) {
    parts.push(running.length === 1 ? "One node runs, alone." : `All ${running.length} nodes run.`);
  }
  list(
    "This page gets no answer from",
    running.filter(({ status }) => !status),
  );
  return [...parts, sessionsText(health, picture.sessions)].join(" ").trim();
}

function silenceText({ members, failed }: Health): string {
  if (failed.some(({ failure }) => failure?.isToken)) {
    return "The token is wrong or missing. Put the admin token after #token= in the address, and reload.";
  }
  if (members.length > 0)
    return "No node answers: all are down, or this page is cut off from them.";
  const [first] = failed;
  if (!first) return "Connecting to the cluster …";
  return `No node answers at ${first.admin} (${first.failure?.text}). Check the address, and that the node runs.`;
}

function sessionsText({ members, sides, problems }: Health, sessions: Picture["sessions"]): string {
  const statuses = members.flatMap(({ status }) => status ?? []);
  if (statuses.length < 2) return "";
  let count = 0;
  for (const { isDiverged, copies } of sessions.values()) {
    if (!isDiverged) continue;
    if (new Set(statuses.map(({ node }) => copies.get(node) ?? "destroyed")).size > 1) count += 1;
  }
  // In a large cluster, the page knows only the sessions that changed recently.
  const knowsAll = statuses.every(
    ({ held, sessions: { hot, cold } }) => held && hot + cold <= sessions.size,
  );
  const isParted = sides.length > 1 || members.some(({ state }) => state === "refused");
  if (count > 0) {
    if (!isParted) return `Sessions on their way: ${count}.`;
    return `${knowsAll ? "" : "At least "}${count} ${count === 1 ? "session differs" : "sessions differ"}.`;
  }
  if (!knowsAll && new Set(statuses.map(({ fingerprint }) => fingerprint)).size > 1) return "";
  if (isParted) return "No session differs yet.";
  const hasStranger = problems.some(({ id }) => id === "node-refused" || id === "seed-unreachable");
  const allAnswer =
    !hasStranger && members.every(({ state, status }) => status || state === "left");
  return `Every session is the same ${allAnswer ? "everywhere" : "on the nodes that answer"}.`;
}
