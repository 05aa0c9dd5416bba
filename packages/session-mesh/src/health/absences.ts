/**
 * The nodes that were members and are not here. The protocol gives a silent member up after
 * `goneAfterMs`, but an operator must still hear of it. Nodes pass this list to each new peer, so
 * it outlives a rolling deploy.
 */
import { type MemberStatus, type Millis, SIGNAL_LENGTH_MAX } from "@session-mesh/core";
import type { Signalling } from "../webrtc/signalling.js";

/** Leaves space for a signal's topic. */
const LIST_LENGTH_MAX = SIGNAL_LENGTH_MAX - 64;

/** A node that stopped answering, or that left. */
export interface Absence {
  readonly node: string;
  readonly address: string;
  /** Identifies its process. */
  readonly writer: number;
  /** When it was last reached, in milliseconds since 1970. */
  readonly sinceMs: Millis;
  /** It left, or an operator said that it will not return. */
  readonly isExcused: boolean;
}

/** Holds the latest absence at each address. */
export class Absences {
  readonly #signalling: Signalling;
  readonly #countMax: number;
  readonly #byAddress = new Map<string, Absence>();

  /** `heard` is called when a peer has sent its list. */
  constructor(signalling: Signalling, countMax: number, heard: () => void) {
    this.#signalling = signalling;
    this.#countMax = countMax;
    signalling.listen((_from, text) => {
      for (const absence of parse(text)) this.#put(absence);
      heard();
    });
  }

  /** Oldest entry first. */
  get all(): Absence[] {
    return [...this.#byAddress.values()];
  }

  /** Adds the members that are down or have left, and drops the nodes that are back. */
  update(members: readonly MemberStatus[], nowMs: Millis): void {
    for (const { node, address, writer, state, unlinkedForMs = 0 } of members) {
      const isAbsent = state === "left" || state === "down";
      const sinceMs = Math.round(nowMs - unlinkedForMs);
      if (isAbsent) this.#put({ node, address, writer, sinceMs, isExcused: state === "left" });
    }
    if (this.#byAddress.size === 0) return;
    const here = members.filter(
      ({ isSelf, isLinked, state }) => (isSelf || isLinked) && state === "alive",
    );
    const names = new Set<string>(here.map(({ node }) => node));
    const addresses = new Set(here.map(({ address }) => address));
    for (const { node, address } of this.all) {
      if (names.has(node) || addresses.has(address)) this.#byAddress.delete(address);
    }
  }

  /** Records that a node will not return. */
  excuse(absence: Omit<Absence, "isExcused">): void {
    this.#byAddress.delete(absence.address);
    this.#put({ ...absence, isExcused: true });
  }

  /** Sends a peer the newest entries, as many as fit into a signal. */
  tell(peer: string): void {
    let list = this.all;
    while (JSON.stringify(list).length > LIST_LENGTH_MAX) list = list.slice((list.length + 1) >> 1);
    if (list.length > 0) this.#signalling.send(peer, JSON.stringify(list));
  }

  #put(absence: Absence): void {
    const known = this.#byAddress.get(absence.address);
    if (absence.address === "" || (known && !supersedes(absence, known))) return;
    this.#byAddress.delete(absence.address);
    this.#byAddress.set(absence.address, absence);
    if (this.#byAddress.size <= this.#countMax) return;
    const spare = this.all.find(({ isExcused }) => isExcused) ?? this.all[0];
    if (spare) this.#byAddress.delete(spare.address);
  }
}

function supersedes(absence: Absence, known: Absence): boolean {
  if (absence.writer === known.writer) return absence.isExcused && !known.isExcused;
  return absence.sinceMs > known.sinceMs;
}

/** A list that this version cannot read counts as empty. */
function parse(text: string): Absence[] {
  try {
    return (JSON.parse(text) as Absence[]).map((each) => ({
      node: String(each.node),
      address: String(each.address),
      writer: Number(each.writer),
      sinceMs: Number(each.sinceMs) || 0,
      isExcused: each.isExcused === true,
    }));
  } catch {
    return [];
  }
}
