/** What a crash or a deploy has meant for the user, read from the copy that the server really has. */
import { beyond, type JsonValue, type Millis } from "@session-mesh/core";
import type { Idea } from "../../first-visit.js";
import type { ViewModel } from "../../model/view-model.js";
import type { DatedAction } from "../../simulation/plan.js";
import { textOf } from "../../sources/changes.js";
import {
  areEqual,
  fieldsOn,
  hasEverySession,
  holdersOf,
  type Moment,
  nodesWith,
} from "../../sources/moment.js";
import type { Action } from "../../sources/source.js";
import { isCutLink } from "../../model/sides.js";
import { waitingText } from "./state.js";

/** The latest of these is what the headline speaks of. */
const EVENTS = new Set<Action["do"]>(["kill", "deploy", "start", "cut", "part", "heal", "log-out"]);

const INVITATIONS = {
  crash: "What happens if it crashes?",
  deploy: "What happens if you deploy a new version to it?",
};

/** Undefined where the network is the subject, or no running server knows the user. */
export function outcomeForUser(
  moment: Moment,
  done: readonly DatedAction[],
  idea: Idea | undefined,
): string | undefined {
  const { viewModel, session } = moment;
  const knowing = nodesWith(moment, ({ user }) => typeof user === "string").filter(
    (node) => viewModel.nodes.get(node)?.state === "running",
  );
  const writer = session?.writes.at(-1)?.node;
  const server = knowing.find((node) => node === writer) ?? knowing[0];
  if (!server || viewModel.links.some(isCutLink)) return undefined;
  const { user: name = "", cart } = fieldsOn(moment, server) ?? {};
  const user = textOf(name);

  const latest = done.findLast(({ action }) => EVENTS.has(action.do));
  if (!latest) {
    if (idea === undefined || idea === "cut" || server !== writer) return undefined;
    return `${user} is logged in, and server ${server} took the latest request. ${INVITATIONS[idea]}`;
  }
  const { action, atMs } = latest;
  if (action.do !== "kill" && action.do !== "deploy" && action.do !== "start") return undefined;
  if (!hasWriteUntil(moment, server, atMs)) return undefined;
  const node = action.do === "deploy" ? deployedNode(viewModel, action.node, atMs) : action.node;
  const { state, hasLeft, startedAtMs = 0 } = viewModel.nodes.get(node) ?? {};
  const stays = `${user} is still logged in: ${server} has the session${withCart(cart)}.`;
  const waiting = waitingText(viewModel);
  if (waiting) return `${waiting}${stays}`;
  if (action.do === "kill") {
    const last = holdersOf(moment).length === 1 ? " That is the last copy." : "";
    return state === "down" ? `${node} has crashed. ${stays}${last}` : stays;
  }
  if (state === "paused") return `${node} is paused. ${stays}`;
  if (startedAtMs < atMs || (action.do === "deploy" && (state === "draining" || hasLeft))) {
    return action.do === "start" ? stays : `${node} stops for the deploy. ${stays}`;
  }
  const runs = `${node} ${action.do === "start" ? "has started empty" : "runs the new version"}`;
  return hasEverySession(viewModel, node) && knowing.includes(node) && areEqual(moment)
    ? `${runs}, and has every session that the others have. ${user} is still logged in.`
    : `${runs}. ${stays}`;
}

/** Deploys take turns, so the current one may not be the one that was asked for last. */
function deployedNode({ nodes }: ViewModel, asked: string, atMs: Millis): string {
  const all = [...nodes.values()];
  const stopping = all.find(({ state, hasLeft }) => state === "draining" || hasLeft);
  const started = all
    .filter(({ state, startedAtMs = 0 }) => state !== "down" && startedAtMs >= atMs)
    .toSorted((a, b) => (a.startedAtMs ?? 0) - (b.startedAtMs ?? 0));
  const hasRestarted = started.some(({ name }) => name === asked);
  return stopping?.name ?? (hasRestarted ? started.at(-1)?.name : undefined) ?? asked;
}

/** A copy without a write from before an event has not survived that event. */
function hasWriteUntil({ session, copies }: Moment, node: string, untilMs: Millis): boolean {
  const revisions = copies.find((copy) => copy.node === node)?.revisions ?? [];
  return (session?.writes ?? []).some(
    ({ atMs, stamp, rev }) =>
      atMs <= untilMs && beyond([stamp.writer, rev], revisions).length === 0,
  );
}

function withCart(cart: JsonValue | undefined): string {
  return Array.isArray(cart) && cart.length === 1
    ? `, with ${textOf(cart[0] ?? "")} in the cart`
    : "";
}
