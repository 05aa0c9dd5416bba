/** Asks a node for the sessions of a user or a cookie. */
import type { Millis } from "@session-mesh/core";
import { ask, type Access, Refused } from "./event-stream.js";
import { ANSWER_MS } from "./watched-node.js";

/** What an operator searches for. */
export interface Query {
  readonly by: "cookie" | "user";
  readonly text: string;
}

/** The answer of one node. */
export interface Lookup {
  readonly node: string;
  readonly sessions: readonly {
    readonly name: string;
    readonly status: "live" | "expired" | "destroyed";
    readonly expiresAtMs?: Millis;
    readonly bytes?: number;
  }[];
  /** What the other members answered to it. */
  readonly peers?: readonly { readonly node: string; readonly sessions?: Lookup["sessions"] }[];
  /** Why the node could not search. */
  readonly error?: string;
}

/** The query travels in a header, because addresses end up in access logs. */
export async function lookUp(
  { node, admin }: { readonly node: string; readonly admin: string },
  { by, text }: Query,
  { token }: Access,
): Promise<Lookup> {
  try {
    const headers = { [`x-session-${by}`]: encodeURIComponent(text) };
    const access = { token, signal: AbortSignal.timeout(ANSWER_MS) };
    return (await (
      await ask(new URL("lookup?everywhere", admin), access, { headers })
    ).json()) as Lookup;
  } catch (error) {
    const isExplained = error instanceof Refused && error.status !== 404;
    const reason = isExplained ? error.message : "does not answer";
    return { node, sessions: [], error: reason };
  }
}
