/**
 * From version 11.2, @fastify/session keeps a session's key when it regenerates the session. A
 * generation within the session then says which cookie opens it.
 */
import type { MergeRules } from "@session-mesh/core";
import { isExempt } from "../sessions/together.js";

export const METADATA = "__fastifySessionMetadata";

/** A merge could join one user's generation with another user's login, so one request must win. */
export const RULES_OF_GENERATIONS: MergeRules = { groups: "all", isExempt };

export function hasGeneration(session: object): boolean {
  return METADATA in session;
}

/** A session that @fastify/session has stored without a generation has its key as that. */
export function generationOf(session: object, sid: string): unknown {
  return (session as { [METADATA]?: { generation?: unknown } })[METADATA]?.generation ?? sid;
}
