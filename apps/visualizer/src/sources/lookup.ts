/** Asks the nodes for the sessions of a user, a cookie or a hash. */
import type { Lookup } from "session-mesh/browser-internal";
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

/** Asks each of these admin servers, because the page may reach both sides of a partition. */
export async function lookUp(
  admins: readonly string[],
  query: Query,
  access: Access,
): Promise<Found> {
  const answers = await Promise.all(admins.map((admin) => askOne(admin, query, access)));
  const lookups = answers.filter((answer) => "node" in answer);
  const main = lookups.find(({ background }) => background) ?? lookups[0];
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
