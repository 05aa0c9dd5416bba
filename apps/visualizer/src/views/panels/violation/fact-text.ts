/** Describes facts in plain words. */
import { type EventBody, hlcToMillis, type Stamp } from "@session-mesh/core";
import type { Fact } from "../../../model/fact.js";
import { clockText } from "../../parts/time.js";

/** Looks up the readable names of nodes and sessions. */
export interface Naming {
  /** The machine on which a node runs, by the name that the mesh has for the process. */
  readonly machineOf: (node: string) => string;
  readonly nameOf: (session: string) => string;
}

/** One fact as a sentence, without its full stop. */
export function factText(fact: Fact, naming: Naming): string {
  switch (fact.type) {
    case "note":
      return `${fact.node === "-" ? "" : `${fact.node} `}${fact.text}`;
    case "event":
      return `${fact.node} ${eventText(fact.event, naming)}`;
    case "links-reset":
      return `the link ${fact.a} – ${fact.b} breaks`;
    case "path-cut":
      return `nothing passes from ${fact.from} to ${fact.to}`;
    case "path-mended":
      return fact.from === undefined
        ? "the network heals"
        : `${fact.from} reaches ${fact.to} again`;
    case "node-crashed":
      return `${fact.node} ${fact.silent ? "loses power" : "is killed"}`;
    default:
      return [("node" in fact && fact.node) || "", fact.type.replace("node-", "")].join(" ").trim();
  }
}

function eventText(event: EventBody, { machineOf, nameOf }: Naming): string {
  const session = "session" in event ? nameOf(event.session) : "";
  switch (event.type) {
    case "session-created":
      return `creates ${session}`;
    case "session-committed":
      return `writes to ${session} at ${clockOf(event.stamp)}`;
    case "session-integrated":
      return `receives ${session} from ${machineOf(event.origin)}`;
    case "session-destroyed":
      return `marks ${session} as logged out`;
    case "session-collected":
      return `forgets ${session}`;
    case "merged":
      return `merges two writes of ${session} by ${event.law}: ${clockOf(event.winner)} over ${clockOf(event.loser)}`;
    case "pull-finished": {
      const asked = event.asked === 0 ? "asks no other node" : `asks ${event.asked} others`;
      const found = {
        found: "gets it",
        absent: "finds that it does not exist",
        unknown: "cannot tell",
      };
      return `lacks ${session}, ${asked}, and ${found[event.outcome]}`;
    }
    default:
      return `${event.type.replaceAll("-", " ")} ${session}`.trim();
  }
}

function clockOf({ hlc }: Stamp): string {
  return clockText(hlcToMillis(hlc));
}
