/** Asks the nodes for the sessions of a user, a cookie or a hash. */
import { COOKIES_MAX, type Lookup } from "session-mesh/browser-internal";
import type { FoundCopies } from "../model/fact.js";
import { fingerhashOf } from "../model/view-model.js";
import { ask, type Access, Refused } from "./event-stream.js";
import { ANSWER_MS } from "./watched-node.js";

/** What an operator searches for. */
export interface Query {
  readonly by: "cookie" | "user" | "hash";
  readonly text: string;
}

/** What the nodes have, or why none could search. */
export type Found = Lookup | { readonly error: string };

/** A sidecar goes through all its keys, and waits twice for a silent peer. */
const SEARCH_MS = 4 * ANSWER_MS;

/** The encoded length of a search. A node accepts 16 KiB of headers, and many proxies 8 KiB. */
const TEXT_LENGTH_MAX = 7_000;

/** A longer cookie holds no session id, and is left out of a line that is too long. */
const COOKIE_LENGTH_MAX = 512;

/** The start of a session's hash, as the page shows it. */
const SHORT_ID = /^[\w-]{8}$/;

const TOO_LONG = "This text is too long. Enter only the session's cookie, its id, or the user.";

/** Searches the cluster. It denies a session only if the nodes have read the whole text. */
export async function lookUp(
  admins: readonly string[],
  query: Query,
  access: Access,
): Promise<Found> {
  if (query.text === "") return { error: "Enter a cookie, an id or a user." };
  const cookies = query.text.split(";");
  const fits = (text: string): boolean => encodeURIComponent(text).length <= TEXT_LENGTH_MAX;
  const text = fits(query.text)
    ? query.text
    : cookies.filter(({ length }) => length <= COOKIE_LENGTH_MAX).join(";");
  if (text.trim() === "" || !fits(text)) return { error: TOO_LONG };
  const found = await askAll(admins, { ...query, text }, access);
  if ("error" in found || copiesIn(found).length > 0) return found;
  if (text !== query.text || cookies.length > COOKIES_MAX) return { error: TOO_LONG };
  if (query.by !== "cookie" || !SHORT_ID.test(text)) return found;
  return {
    error:
      "No session has this cookie. If it is a short id of this page, it is no longer on the page: search for the session's cookie or user.",
  };
}

/** Each session that some node has, with its copies on the nodes that have answered. */
export function copiesIn(lookup: Lookup): FoundCopies[] {
  const answers = [lookup, ...lookup.peers].flatMap(({ node, sessions }) =>
    sessions ? { node, sessions } : [],
  );
  const ids = new Set(answers.flatMap(({ sessions }) => sessions.map(({ name }) => name)));
  return [...ids].map((id) => ({
    type: "copies-found",
    id,
    copies: answers.map(({ node, sessions }) => {
      const digest = sessions.find(({ name }) => name === id)?.digest;
      return [node, digest ? fingerhashOf(digest) : "destroyed"];
    }),
  }));
}

/** Asks each of these admin servers, because the page may reach both sides of a partition. */
async function askAll(admins: readonly string[], query: Query, access: Access): Promise<Found> {
  const answers = await Promise.all(admins.map((admin) => askOne(admin, query, access)));
  const lookups = answers.filter((answer) => "node" in answer);
  const [main] = lookups;
  if (!main) return answers[0] ?? { error: "The page reaches no node, and cannot search." };
  const peers = new Map<string, Lookup["peers"][number]>();
  // A node's own answer comes last, and so replaces what the others say of it.
  for (const { node, sessions } of [...lookups.flatMap((each) => each.peers), ...lookups]) {
    if (node !== main.node && (sessions ?? !peers.has(node))) peers.set(node, { node, sessions });
  }
  return { ...main, peers: [...peers.values()] };
}

/** A cookie or a user travels in a header, because addresses end up in access logs. */
async function askOne(admin: string, { by, text }: Query, { token }: Access): Promise<Found> {
  try {
    const encoded = encodeURIComponent(text);
    const path = by === "hash" ? `lookup?session=${encoded}&everywhere` : "lookup?everywhere";
    const headers = by === "hash" ? {} : { [`x-session-${by}`]: encoded };
    const access = { token, signal: AbortSignal.timeout(SEARCH_MS) };
    return (await (await ask(new URL(path, admin), access, { headers })).json()) as Lookup;
  } catch (error) {
    const isExplained = error instanceof Refused && error.status !== 404;
    return { error: isExplained ? error.message : "No node answers, so the page cannot search." };
  }
}
