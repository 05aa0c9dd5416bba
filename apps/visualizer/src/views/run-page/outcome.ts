/** What a crash or a deploy has meant for the user, read from the copy that the server really has. */
import type { JsonValue } from "@session-mesh/core";
import type { Idea } from "../../first-visit.js";
import type { Player } from "../../player.js";
import type { Action } from "../../sources/source.js";
import { attributesOf, textOf } from "../parts/changes.js";
import { isCutLink } from "../parts/chapter.js";
import type { Selection } from "../panels/session/selection.js";

/** A node shows the effect of an action within this time. */
const EFFECT_MS = 300;

/** The latest of these is what the headline speaks of. */
const EVENTS = new Set<Action["do"]>(["kill", "deploy", "start", "cut", "part", "heal", "log-out"]);

const INVITATIONS = {
  crash: "What happens if it crashes?",
  deploy: "What happens if you deploy a new version to it?",
};

/** Undefined where the network is the subject, or no running server knows the user. */
export function outcomeForUser(
  player: Player,
  { session, copies }: Selection,
  idea: Idea | undefined,
): string | undefined {
  const { nodes, links, nowMs } = player.picture;
  const running = copies.filter(({ node }) => nodes.get(node)?.state === "running");
  const server = running.find(({ node }) => node === session?.writes.at(-1)?.node) ?? running[0];
  const { user, cart } = server ? attributesOf(server) : {};
  if (!server || typeof user !== "string" || links.some(isCutLink)) return undefined;

  const latest = player.done.findLast(({ action }) => EVENTS.has(action.do));
  if (!latest) {
    if (idea === undefined || idea === "cut") return undefined;
    return `${user} is logged in, and server ${server.node} has just answered her. ${INVITATIONS[idea]}`;
  }
  const { action, atMs } = latest;
  if (action.do !== "kill" && action.do !== "deploy" && action.do !== "start") return undefined;
  const stays = `${user} is still logged in: ${server.node} has the session${withCart(cart)}.`;
  if (action.do === "kill") {
    const isLast = [...nodes.values()].filter(({ state }) => state !== "down").length === 1;
    return `${action.node} has crashed. ${stays}${isLast ? " That is the last copy." : ""}`;
  }
  const own = running.find(({ node }) => node === action.node);
  const isBack = nowMs - atMs > EFFECT_MS && own && attributesOf(own)["user"] === user;
  if (action.do === "start") {
    return isBack
      ? `${action.node} started empty, and the others have sent it every session. ${user} noticed nothing.`
      : `${action.node} starts. ${stays}`;
  }
  return isBack
    ? `${action.node} runs the new version, and has all sessions again. ${user} was never logged out.`
    : `${action.node} restarts for the deploy. ${stays}`;
}

function withCart(cart: JsonValue | undefined): string {
  return Array.isArray(cart) && cart.length === 1
    ? `, with ${textOf(cart[0] ?? "")} in the cart`
    : "";
}
