/** Puts the replicas' messages into words. */
import type { Message, Millis } from "@session-mesh/core";
import type { Arrow } from "./slide.js";
import type { Sent, Trio } from "./trio.js";

/** The messages of these types since a position in the log. */
export function sentSince(trio: Trio, start: number, ...types: Message["type"][]): Sent[] {
  return trio.log
    .slice(start)
    .filter((each): each is Sent => "message" in each && types.includes(each.message.type));
}

export function arrowOf({ from, to, message, entries, isBlocked }: Sent): Arrow {
  return { from, to, text: wordsOf(message), entries, isLost: isBlocked };
}

function wordsOf(message: Message): string {
  switch (message.type) {
    case "push": {
      const [first, last] = [message.fromSeqExclusive + 1, message.toSeqInclusive];
      return first === last ? `my change ${last}` : `my changes ${first}–${last}`;
    }
    case "ack":
      return `confirmed, up to change ${message.seq}`;
    case "resume":
      return `I have ${message.haveSeq === 0 ? "none" : message.haveSeq} of your changes`;
    case "probe":
      return `can you reach ${message.node}?`;
    case "probe-result":
      return message.isReached ? "yes" : "no";
    case "members":
      return `gossip: ${message.members.map(({ node, state }) => `${node} is ${state}`).join(", ")}`;
    case "audit":
      return `my checksum is ${(message.a >>> 0).toString(16).padStart(8, "0").slice(0, 4)}`;
    case "cells":
      return "mine differs";
    case "sync":
      return "my whole copy";
    default:
      return message.type;
  }
}

/** The rounds of anti-entropy that found a difference: the checksum, its answer, and the copies. */
export function repairsSince(trio: Trio, start: number): Sent[] {
  const all = sentSince(trio, start, "audit", "cells", "sync");
  const isAnswerTo = (audit: Sent, { from, to, message }: Sent): boolean =>
    audit.message.type === "audit" &&
    message.type === "cells" &&
    message.round === audit.message.round &&
    from === audit.to &&
    to === audit.from;
  return all.filter(
    (sent) => sent.message.type !== "audit" || all.some((other) => isAnswerTo(sent, other)),
  );
}

export function secondsText(durationMs: Millis): string {
  return `${Number((durationMs / 1_000).toFixed(1))} s`;
}
