/** The headline of a cluster that the visitor controls: what is true now, and what to try next. */
import type { Idea } from "../../first-visit.js";
import type { Picture, SessionPicture } from "../../model/picture.js";
import type { Chapter } from "../parts/chapter.js";
import { BOTH_STAY, LAWS } from "../parts/laws.js";

interface Subject {
  readonly chapter: Chapter;
  readonly session: SessionPicture | undefined;
  /** The running nodes whose copies stand side by side. */
  readonly nodes: readonly string[];
  readonly idea: Idea | undefined;
}

export function guidance(picture: Picture, { chapter, session, nodes, idea }: Subject): string {
  const running = [...picture.nodes.values()].filter(({ state }) => state !== "down");
  const [first = running[0]?.name, second = "another"] = nodes;
  if (running.length === 0) {
    return "All nodes are down. They have no disks here, so the sessions are lost. Click one to start it.";
  }
  if (running.length === 1) return `Only ${first} runs, so its sessions have no second copy.`;
  switch (chapter) {
    case "whole":
      if (idea === "cut")
        return `What happens if the network fails? Cut ${first} off from the others.`;
      return `Try to lose a session: crash a server, or cut ${first} off from the others.`;
    case "leaky":
      return "They are still connected through other nodes. Cut those links too.";
    case "parted":
      return `${first} and ${second} are cut off from each other. Change the session on both.`;
    case "one-sided":
      return "One side has changed. Change the session on the other side too.";
    case "diverged":
      return "The copies differ: each side keeps working alone. Now heal the network.";
    case "healing":
      return "The nodes have reconnected and exchange their changes.";
    case "one":
      return `The copies are equal again${session ? outcomeOf(session, picture) : "."}`;
  }
}

/** What the merge did with the changes since the latest cut. */
function outcomeOf({ copies, merges, writes }: SessionPicture, { marks, nodes }: Picture): string {
  if ([...copies.values()].includes("destroyed")) return ": the logout holds on every node.";
  const cutAtMs = marks.findLast(({ text }) => text.startsWith("parted: "))?.atMs ?? 0;
  const decided = merges.findLast(({ atMs, law }) => atMs >= cutAtMs && !BOTH_STAY.has(law));
  if (decided) return `, but one change gave way. ${LAWS[decided.law]}`;
  // A process that ended during the cut took its changes with it.
  const isKept = writes.every(({ atMs, node, stamp }) => {
    const writer = nodes.get(node);
    return atMs < cutAtMs || (writer?.state !== "down" && writer?.writers.at(-1) === stamp.writer);
  });
  return isKept
    ? ": every change was merged."
    : ". A node stopped meanwhile, and may have taken changes with it.";
}
