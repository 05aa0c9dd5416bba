/** A node with two peers, one of which writes to a session. */
import type { Limits } from "../config.js";
import type { WholeItem } from "../messages.js";
import { TestNode, writerOf } from "./node.suite.js";
import { sessionId, TableNode } from "../session/model/table.suite.js";

export const S = sessionId(1);
export const B = writerOf("b");

/** A full copy of the session after `rev` commits by peer b. */
export function copyAt(rev: number): WholeItem {
  const author = new TableNode(B);
  for (let n = 1; n <= rev; n++) author.write(S, (value) => (value["n"] = n));
  return author.table.toItem(S)!;
}

/** A document that lacks its beginning. It is older than any session of a test. */
export function documentWithGap(): Uint8Array {
  const author = new TableNode(B);
  author.nowMs -= 1_000;
  for (const name of "abc") author.write(S, (value) => (value[name] = name.repeat(500)));
  return author.table.toParts(S, 600).at(-1)!.update;
}

/** Answers the pulls that a peer was sent, and returns their count. */
export function answer(node: TestNode, peer: string, item?: WholeItem): number {
  const pulls = node.take(peer, "pull");
  for (const { request } of pulls) node.hear(peer, { type: "pulled", request, item });
  return pulls.length;
}

export const arrive = (node: TestNode, rev: number) =>
  node.hear("b", { type: "sync", request: 1, items: [copyAt(rev)] });
export const trio = (limits: Partial<Limits> = {}) =>
  new TestNode("a", { limits }).meet("b").meet("c");
