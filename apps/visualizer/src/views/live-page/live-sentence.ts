/** The headline of a live cluster. */
import type { Millis } from "@session-mesh/core";
import { alarmsOf } from "../../model/alarms.js";
import {
  cutsText,
  type Health,
  isAboutToDrain,
  isAnswered,
  type Member,
  sidesText,
} from "../../model/health.js";
import type { ViewModel } from "../../model/view-model.js";
import { observedAt } from "../../sources/observed-node.js";
import type { Batch } from "../../sources/source.js";
import { secondsOf } from "../parts/time.js";

/** For this long, a node that shut down is expected back. */
const DEPLOY_MS: Millis = 60_000;

type Moment = Pick<ViewModel, "nodes" | "sessions" | "nowMs">;

/** The answer to "is it well?". */
export interface LiveAnswer {
  readonly mood: "well" | "notice" | "unwell" | "unknown";
  readonly sentence: string;
}

/** The verdict of `status`, unless the page knows more: both sides of a partition, or an earlier member. */
export function liveAnswer(
  { health, verdict, unanswered }: NonNullable<Batch["live"]>,
  moment: Moment,
  isPast: boolean,
): LiveAnswer {
  if (!isAnswered(health)) return { mood: "unknown", sentence: silenceText(health) };
  if (health.sides.length > 1) return { mood: "unwell", sentence: ownSentence(health, moment) };
  if (verdict === undefined) return { mood: "unknown", sentence: "Asking the nodes …" };
  if (verdict === "none") {
    const mood = alarmsOf(health).length > 0 ? "unwell" : "unknown";
    return { mood, sentence: ownSentence(health, moment) };
  }
  const unlisted = health.members.filter(({ isUnlisted }) => isUnlisted).map(({ name }) => name);
  if (verdict.isWell ? health.members.some(({ state }) => state === "down") : unlisted.length > 0) {
    const sentence = verdict.isWell
      ? ownSentence(health, moment)
      : `Out of reach: ${unlisted.join(", ")}. ${verdict.headline}`;
    return { mood: "unwell", sentence };
  }
  const hasEnded = verdict.applications.some(({ state }) => state === "failed" || state === "gone");
  const up = [...moment.nodes.values()].filter(({ state }) => state !== "down");
  // The verdict is up to a second older than the rest of the page.
  const isOutdated = !isPast && verdict.counts.length !== up.length;
  const stopping = health.members.filter(isAboutToDrain).map(({ name }) => name);
  if (verdict.isWell && !hasEnded && stopping.length > 0) {
    return { mood: "notice", sentence: `Stopping: ${stopping.join(", ")}.` };
  }
  const isChanging = isOutdated || health.connecting.size > 0;
  if (verdict.isWell && !hasEnded && isChanging) {
    return { mood: "notice", sentence: ownSentence(health, moment) };
  }
  // Otherwise, a silent address may be that of a member that only its peers reach.
  const readsAll = health.members.every(({ status }) => status);
  if (verdict.isWell && !hasEnded && readsAll && unanswered.length > 0) {
    const names = health.members.map(({ name }) => name).join(", ");
    const sentence = `No node answers at ${unanswered.join(", ")}, so a machine may be missing. Running: ${names}.`;
    return { mood: "unknown", sentence };
  }
  const left = verdict.isWell ? justLeft(health, moment) : [];
  const sentence = [verdict.headline, ...left.map(({ name }) => `${name} has shut down.`)].join(
    " ",
  );
  const calm = verdict.hasWarning ? "notice" : "well";
  return { mood: verdict.isWell && !hasEnded ? calm : "unwell", sentence };
}

function justLeft({ members }: Health, { nowMs }: Moment): Member[] {
  return members.filter(
    ({ state, goneAtMs = 0 }) => state === "left" && nowMs - goneAtMs < DEPLOY_MS,
  );
}

/** What the page sees itself, the worst first. */
function ownSentence(health: Health, viewModel: Moment): string {
  const { members, sides, cuts } = health;
  const inState = (wanted: Member["state"]) => members.filter(({ state }) => state === wanted);
  const parts: string[] = [];
  const list = (title: string, some: readonly Member[]): void => {
    if (some.length > 0) parts.push(`${title} ${some.map(({ name }) => name).join(", ")}.`);
  };
  const since = health.cutAtMs === undefined ? "" : ` since ${secondsOf(health.cutAtMs)}`;
  if (sides.length > 1) parts.push(`Parted${since || " (start unknown)"}: ${sidesText(health)}.`);
  else if (cuts.length > 0) parts.push(`No direct link${since}: ${cutsText(health)}.`);
  list("Out of reach:", inState("down"));
  list("Running, but refused:", inState("refused"));
  list("Draining:", inState("draining"));
  list(
    "Just started, and still connecting:",
    members.filter(({ name }) => health.connecting.has(name)),
  );
  list("Shut down for a deploy or a scale-down:", justLeft(health, viewModel));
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
  return [...parts, sessionsText(health, viewModel.sessions)].join(" ").trim();
}

function silenceText({ members, failed }: Health): string {
  if (failed.some(({ failure }) => failure?.isToken)) {
    return "The token is wrong, missing or revoked. Put a valid one after token= in the address, and reload.";
  }
  if (members.length > 0)
    return "No node answers this page. Its tunnel may have closed, or the nodes that it reads are down.";
  const [first] = failed;
  if (!first) return "Connecting to the cluster …";
  if (first.admin.startsWith(observedAt(""))) {
    return `No WebRTC connection to the node (${first.failure?.text}). Check its name, allow UDP between it and this browser, or add &ice= to the address.`;
  }
  return `No node answers at ${first.admin} (${first.failure?.text}). Check the address, and that the node runs.`;
}

function sessionsText(
  { members, sides, problems }: Health,
  sessions: ViewModel["sessions"],
): string {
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
