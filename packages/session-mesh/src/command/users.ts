/** `session-mesh sessions --users`. */
import { plainText } from "@session-mesh/core";
import { relativeText, timeText } from "../health/sessions/answer-text.js";
import type { SealedLogin } from "../health/sessions/naming.js";
import type { ListedUser, UserList } from "../health/sessions/user-list.js";
import { ask, type Target } from "./node-client.js";
import { counted, EXIT, type Outcome, table } from "./output.js";

/** A longer name is cut in the table. JSON has all of it. */
const NAME_LENGTH_MAX = 80;

/** Decrypts a user's name. A sidecar never gets the keys for that, so the command does it. */
export type Unseal = (login: SealedLogin) => string | undefined;

export async function listUsers(
  target: Target,
  application: string | undefined,
  unseal: Unseal | undefined,
): Promise<Outcome> {
  const headers = { "x-session-application": encodeURIComponent(application ?? "") };
  const list = await ask<UserList>(target, "/users", { headers });
  const users = list.users.map(({ sealed, ...row }) => ({
    ...row,
    user: row.user ?? (sealed && unseal?.(sealed)) ?? null,
  }));
  const json = { ...list, users };
  return { code: EXIT.ok, json, lines: linesOf(json, application), isWarning: !list.isComplete };
}

/** The verdict, the table and the notes. */
export function linesOf(list: UserList, application?: string): string[] {
  const rows = list.users.map((row) => rowOf(row, list.nowMs));
  const lines = [
    verdictOf(list, application),
    ...(rows.length > 0
      ? ["", ...table([["USER", "APPLICATION", "SESSIONS", "LAST USE"], ...rows])]
      : []),
  ];
  const notes = notesOf(list);
  if (notes.length > 0) lines.push("", ...notes);
  return lines;
}

function verdictOf(list: UserList, application: string | undefined): string {
  const { count, users, unknown, applications, otherKeys, isComplete } = list;
  if (count === 0) {
    if (application !== undefined && applications.length > 0 && !applications.includes(application))
      return `No session was found for that --app. These have sessions: ${applications.join(", ")}.`;
    return unknown.sessions > 0 || otherKeys > 0 || !isComplete
      ? "No user is known to be logged in."
      : "No user is logged in.";
  }
  const page = count > users.length ? ` The ${users.length} with the latest use follow.` : "";
  return `${counted(count, "user")} ${count === 1 ? "is" : "are"} logged in.${page}`;
}

function rowOf({ user, application, sessions, lastUsedAtMs }: ListedUser, nowMs: number): string[] {
  const name = user === null ? "(name unreadable)" : plainText(user);
  return [
    name.length > NAME_LENGTH_MAX ? `${name.slice(0, NAME_LENGTH_MAX)}…` : name,
    plainText(application ?? "-"),
    String(sessions),
    `${timeText(lastUsedAtMs)} (${relativeText(lastUsedAtMs, nowMs)})`,
  ];
}

function notesOf({ node, users, unknown, otherKeys, silent, isComplete }: UserList): string[] {
  const notes: string[] = [];
  if (unknown.sessions > 0) {
    const { sessions, applications } = unknown;
    const of = applications.length > 0 ? ` of ${applications.join(", ")}` : "";
    notes.push(
      `${counted(sessions, "session")}${of} ${sessions === 1 ? "has" : "have"} no known user. If the application keeps its login in an attribute of the session, let \`userAttribute\` lead to the user's name or id there.`,
    );
  }
  if (otherKeys > 0) {
    notes.push(
      `Redis or memcached clients have stored ${counted(otherKeys, "key")}. The users of such sessions are not known.`,
    );
  }
  if (users.some(({ user }) => user === null)) {
    notes.push(
      "Some names are encrypted with a key that this command cannot read, or are not stored as text. Run it as root on a machine with Tomcat, or look for one user with `--user NAME`.",
    );
  }
  if (!isComplete) {
    const cause =
      silent.length > 0 ? `No answer from: ${silent.join(", ")}.` : `${node} is still catching up.`;
    notes.push(`${cause} This list is incomplete, and may have users who have logged out.`);
  }
  return notes;
}
