/** What nodes tell their peers about themselves: why they are slow, and their limits. */
import type { Limits, MemberStatus } from "@session-mesh/core";
import type { Signalling } from "../transports/signalling.js";

/** Every node holds all sessions, so for these limits the smallest node decides for the cluster. */
const CAPACITIES = ["sessionsBytesMax", "sessionsMax"] as const;

/** Apps that share a mesh may differ in these on purpose, so only machines compare them. */
const OF_MACHINES = [
  "sessionBytesMax",
  "frameBytesMax",
  "membersMax",
  "idleMs",
  "absoluteMs",
] as const;

/** Why a node is slow. */
export const SLOWNESS = {
  starved: "it gets too little processor time",
  disk: "its disk hangs or is slow",
} as const;

/** What a node says about itself. */
export interface Condition {
  readonly slowness: keyof typeof SLOWNESS | undefined;
  readonly limits: Readonly<Partial<Limits>>;
}

/** The limits that a node compares with those of its peers. */
export function comparedLimits(limits: Limits, isMachine: boolean): Condition["limits"] {
  const names = [...CAPACITIES, ...(isMachine ? OF_MACHINES : [])];
  return Object.fromEntries(names.map((name) => [name, limits[name]]));
}

/** Sends this node's condition on each new link and when it changes. */
export class PeerConditions {
  readonly #signalling: Signalling;
  readonly #ofPeers = new Map<string, Condition>();
  #own = "";

  constructor(signalling: Signalling) {
    this.#signalling = signalling;
    signalling.listen((from, text) => {
      const condition = parse(text);
      if (condition) this.#ofPeers.set(from, condition);
    });
  }

  /** By the names of linked peers. */
  get ofPeers(): ReadonlyMap<string, Condition> {
    return this.#ofPeers;
  }

  linkOpened(peer: string): void {
    this.#ofPeers.delete(peer);
    this.#signalling.send(peer, this.#own);
  }

  update(own: Condition, members: readonly MemberStatus[]): void {
    const linked = new Set<string>(members.flatMap(({ node, isLinked }) => (isLinked ? node : [])));
    for (const peer of this.#ofPeers.keys()) if (!linked.has(peer)) this.#ofPeers.delete(peer);
    const text = JSON.stringify(own);
    if (text === this.#own) return;
    this.#own = text;
    for (const peer of linked) this.#signalling.send(peer, text);
  }
}

function parse(text: string): Condition | undefined {
  try {
    const { slowness, limits } = JSON.parse(text) as Condition;
    const known = [...CAPACITIES, ...OF_MACHINES].filter((name) => Number.isFinite(limits[name]));
    return {
      slowness: Object.hasOwn(SLOWNESS, String(slowness)) ? slowness : undefined,
      limits: Object.fromEntries(known.map((name) => [name, limits[name]])),
    };
  } catch {
    return undefined;
  }
}
