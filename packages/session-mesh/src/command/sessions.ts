/** `session-mesh sessions` and `session-mesh logout`. */
import type { OutgoingHttpHeaders } from "node:http";
import { isSessionId } from "@session-mesh/core";
import type { Census } from "../health/census.js";
import { answerOf, type Fate, stateOn } from "../health/sessions/answer.js";
import { relativeText, textOf } from "../health/sessions/answer-text.js";
import type { Lookup } from "../health/sessions/lookup.js";
import { duration } from "../messages/finding.js";
import type { Logout } from "../node/control-handler.js";
import { readCookie } from "./cookie-input.js";
import { ask, type Target } from "./node-client.js";
import { counted, EXIT, type Outcome, size, table, usageError } from "./output.js";

/** Names the user, or else the cookie on standard input. Names nothing if that input is unused. */
export async function readQuery(
  user: string | undefined,
  application = "",
): Promise<OutgoingHttpHeaders> {
  if (user === "") throw usageError("SM_CLI_USER_EMPTY", {});
  if (user !== undefined) {
    return {
      "x-session-user": encodeURIComponent(user),
      "x-session-application": encodeURIComponent(application),
    };
  }
  const cookie = await readCookie();
  return cookie === undefined ? {} : { "x-session-cookie": encodeURIComponent(cookie) };
}

/** Names a session as log lines do. */
export function queryOfId(id: string, hasUser: boolean): OutgoingHttpHeaders {
  if (hasUser || !isSessionId(id)) throw usageError("SM_CLI_ID", {});
  return { "x-session-name": id };
}

/** Reports the number, ages and size of a node's sessions. */
export async function census(target: Target): Promise<Outcome> {
  const json = await ask<Census>(target, "/census");
  const { node, live, expired, bytes, ageMs } = json;
  const lines = [`${node} has ${counted(live, "live session")}, and ${expired} expired.`];
  if (live > 0) {
    const ages = Object.entries(ageMs).map(([name, ms]) => `${name} ${duration(ms)}`);
    lines.push(
      `Age:  ${ages.join(", ")}`,
      `Size: ${size(bytes)} in memory, ${size(bytes / (live + expired))} on average`,
    );
  }
  return { code: EXIT.ok, json, lines };
}

/** Says whether the sessions of a cookie or a user are live, or why not, and lists their copies. */
export async function lookUp(target: Target, headers: OutgoingHttpHeaders): Promise<Outcome> {
  const lookup = await ask<Lookup>(target, "/lookup?everywhere", { headers });
  const answer = answerOf(lookup);
  const text = textOf(answer, lookup);
  const { background: _, ...copies } = lookup;
  return {
    code: answer.reason === "live" ? EXIT.ok : EXIT.problem,
    json: { ...copies, ...answer, text },
    lines: [...text, ...answer.fates.flatMap((fate) => tableOf(lookup, fate))],
  };
}

function tableOf(lookup: Lookup, fate: Fate): string[] {
  if (fate.name === undefined) return [];
  const { nowMs } = lookup.background;
  const rows = [lookup, ...lookup.peers].map(({ node, sessions }) => {
    const copy = sessions?.find(({ name }) => name === fate.name);
    const state = stateOn(lookup, node, fate);
    if (copy?.bytes === undefined || state === "deleted") return [node, state];
    const times = [copy.createdAtMs, copy.expiresAtMs, copy.absoluteExpiresAtMs].map((atMs) =>
      typeof atMs === "number" ? relativeText(atMs, nowMs) : "-",
    );
    return [node, state, ...times, size(copy.bytes)];
  });
  const value = lookup.sessions.find(({ name }) => name === fate.name)?.value;
  return [
    "",
    `Session ${fate.name}`,
    ...table([["NODE", "STATE", "CREATED", "EXPIRES", "AT THE LATEST", "SIZE"], ...rows]),
    ...(value ? JSON.stringify(value, undefined, 2).split("\n") : []),
  ];
}

/** Ends sessions, and names the nodes that may still serve them. */
export async function logOut(target: Target, headers: OutgoingHttpHeaders): Promise<Outcome> {
  const json = await ask<Logout>(target, "/logout", { method: "POST", headers });
  const names = json.unconfirmed.join(", ");
  // A user's logout also ends the logins that only the unconfirmed nodes know.
  if (json.ended === 0 && !(names && "x-session-user" in headers)) {
    const warning = names ? ` Not confirmed by ${names}: try there too.` : "";
    return { code: EXIT.problem, json, lines: [`No session found.${warning}`] };
  }
  const rest = names
    ? `Not confirmed by ${names}: the logout takes effect there on reconnection.`
    : "All nodes have confirmed.";
  return {
    code: names ? EXIT.unconfirmed : EXIT.ok,
    json,
    lines: [`Ended ${counted(json.ended, "session")}. ${rest}`],
  };
}
