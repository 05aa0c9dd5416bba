/** What `session-mesh sessions` answers for a cookie, from a node in this process. */
import type { Mesh } from "session-mesh";
import {
  type Answer,
  answerOf,
} from "../../../packages/session-mesh/src/health/sessions/answer.js";
import { textOf } from "../../../packages/session-mesh/src/health/sessions/answer-text.js";

export async function answerFor(mesh: Mesh, cookie: string): Promise<Answer & { text: string }> {
  const query = { user: undefined, cookie, isEverywhere: true };
  const lookup = JSON.parse(JSON.stringify(await mesh.inspector.lookup(query, false)));
  const answer = answerOf(lookup);
  return { ...answer, text: textOf(answer, lookup).join("\n") };
}
