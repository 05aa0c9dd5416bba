/** Turns the states of a live cluster into one line for each thing that happened. */
import type { Millis } from "@session-mesh/core";
import { alarmsOfNode } from "./alarms.js";
import {
  cutsText,
  type Health,
  isAnswered,
  type Member,
  placeOf,
  sidesText,
  type Verdict,
} from "./health.js";
import type { Mark } from "./view-model.js";

/** Nodes report one event at slightly different times; a state counts once it lasts this long. */
const SETTLE_MS: Millis = 700;

/** How long the line of a node that is back waits for its answer, which tells a restart from a heal. */
const ANSWER_MS: Millis = 5_000;

/** The state of one subject: a node, the network, an alarm. */
interface State {
  readonly key: string;
  readonly kind: Mark["kind"];
  readonly text: string;
  readonly sinceMs?: Millis | undefined;
  /** The process of a node that runs. */
  readonly writer?: number | undefined;
  /** The line for when the subject disappears. */
  readonly endText?: string;
}

interface Subject {
  state: State;
  seenAtMs: Millis;
  toldKey: string | undefined;
  toldWriter?: number | undefined;
}

/** Reports each change once. */
export class Incidents {
  readonly #subjects = new Map<string, Subject>();
  #openedAtMs: Millis | undefined;
  #wasAnswered = false;

  /** The lines that are new. */
  update(health: Health, nowMs: Millis, verdict: Verdict | undefined): Mark[] {
    // The page's own tunnel or token may have failed, which says nothing about the nodes.
    const wasAnswered = this.#wasAnswered;
    this.#wasAnswered = isAnswered(health);
    if (!this.#wasAnswered) {
      return wasAnswered ? [{ atMs: nowMs, kind: "fault", text: "no node answers this page" }] : [];
    }
    const isBack = !wasAnswered && this.#openedAtMs !== undefined;
    this.#openedAtMs ??= nowMs;
    const states = statesOf(health, verdict);
    const marks: Mark[] = isBack
      ? [{ atMs: nowMs, kind: "heal", text: "a node answers this page again" }]
      : [];
    for (const [name, state] of states) {
      const subject: Subject = this.#subjects.get(name) ?? {
        state,
        seenAtMs: nowMs,
        toldKey: undefined,
      };
      this.#subjects.set(name, subject);
      if (subject.state.key !== state.key) subject.seenAtMs = nowMs;
      subject.state = state;
      const isAwaited =
        state.key === "running" && subject.toldWriter !== undefined && state.writer === undefined;
      const settleMs = isAwaited ? ANSWER_MS : SETTLE_MS;
      const isSettled = state.kind === "deploy" || nowMs - subject.seenAtMs >= settleMs;
      if (!isSettled) continue;
      const writerBefore = subject.toldWriter ?? state.writer;
      subject.toldWriter = state.writer ?? writerBefore;
      if (subject.toldKey === state.key) continue;
      const hadStopped = subject.toldKey === "left" && state.key === "running";
      const isRestart = hadStopped || subject.toldWriter !== writerBefore;
      const wasThere =
        subject.toldKey === undefined && subject.seenAtMs - this.#openedAtMs < SETTLE_MS;
      const isHealing = subject.toldKey?.endsWith(" sides") && state.key.startsWith("cut: ");
      subject.toldKey = state.key;
      if (wasThere && state.kind === "heal") continue;
      const { kind, sinceMs } = state;
      let text = isRestart ? `${state.text}, after a restart` : state.text;
      if (isHealing) text = `no longer parted, but still ${text}`;
      const isEarlier = wasThere && sinceMs === undefined;
      marks.push({ atMs: (wasThere && sinceMs) || subject.seenAtMs, kind, text, isEarlier });
    }
    for (const [name, { state, toldKey }] of this.#subjects) {
      if (states.has(name) || name === "network") continue;
      this.#subjects.delete(name);
      // A node that does not answer has not said that its alarm is over.
      const isAnswering = hasAnswered(state.key, health, verdict);
      if (state.endText && toldKey !== undefined && isAnswering) {
        marks.push({ atMs: nowMs, kind: "heal", text: state.endText });
      }
    }
    return marks;
  }
}

/** Whether a node has answered this page, or the node that made the verdict. */
function hasAnswered(node: string, health: Health, verdict: Verdict | undefined): boolean {
  const member = health.members.find(({ name }) => name === node);
  const hasReported = verdict?.counts.some((each) => each.node === node) === true;
  return member?.status !== undefined || (member?.state === "running" && hasReported);
}

function statesOf(health: Health, verdict: Verdict | undefined): Map<string, State> {
  const states = new Map<string, State>();
  const isNetworkKnown = health.sides.length > 0 && health.connecting.size === 0;
  if (isNetworkKnown) states.set("network", networkState(health));
  for (const member of health.members) {
    states.set(`node ${member.name}`, memberState(member));
    for (const { id, node, text } of alarmsOfNode(member, verdict)) {
      // Starts, drains and refused nodes have their own lines.
      const isRefused = health.members.some(
        (each) => each.name === node && each.state === "refused",
      );
      if (id === "node-not-ready" || (id === "node-refused" && isRefused)) continue;
      const endText = `${member.name}: the alarm ${id} is over`;
      states.set(`${id} ${member.name}`, { key: member.name, kind: "fault", text, endText });
    }
  }
  for (const row of verdict?.applications ?? []) {
    const { name, state: key, release } = row;
    if (key === "unknown") continue;
    const subject = `${release ? `${name} ${release}` : name} on ${placeOf(row)}`;
    const kind = key === "serving" ? "heal" : key === "failed" ? "fault" : "deploy";
    states.set(subject, { key, kind, text: `${subject}: ${key}` });
  }
  return states;
}

function networkState(health: Health): State {
  if (health.cuts.length === 0) {
    return { key: "whole", kind: "heal", text: "all running nodes are connected again" };
  }
  const text =
    health.sides.length > 1 ? `parted: ${sidesText(health)}` : `cut: ${cutsText(health)}`;
  // A node that stops or starts during a partition does not make a new one.
  const key = health.sides.length > 1 ? `${health.sides.length} sides` : text;
  return { key, kind: "fault", text, sinceMs: health.cutAtMs };
}

function memberState({ name, state: key, status, goneAtMs: sinceMs }: Member): State {
  switch (key) {
    case "running":
      return {
        key,
        kind: "heal",
        writer: status?.writer,
        text: `${name} is up${status?.version ? `, version ${status.version}` : ""}`,
      };
    case "draining":
      return { key, kind: "deploy", text: `${name} drains` };
    case "refused":
      return { key, kind: "fault", text: `${name} runs, but is refused` };
    case "left":
      return { key, kind: "deploy", text: `${name} has shut down`, sinceMs };
    case "down":
      return { key, kind: "fault", text: `${name} is out of reach`, sinceMs };
  }
}
