/**
 * Joining a cluster of version 0.6 (P11).
 *
 * That version has a switch for behaviour that 0.5 would misread. This version always has the
 * behaviour, so it turns the switch of its peers on. That would expel a node of 0.5, so this node
 * first meets every member, and stays out if one of them is that old.
 */
import type { Context } from "../context.js";
import type { LinkId, Millis } from "../ids.js";
import type { Membership } from "./membership.js";
import type { HelloMessage, UpgradeFacts } from "../messages.js";

/** Sent in the hello and stored on the disk. Version 0.6 mistakes a node without them for 0.5. */
export const NEUTRAL: UpgradeFacts = {
  sinceMs: 0,
  foundedAtMs: 0,
  hasSeenOld: false,
  isFinal: false,
};

const TOO_OLD =
  "a node of version 0.5 or earlier runs in this cluster, and cannot work beside 0.7; " +
  "upgrade every node to 0.6 first";

/** A refused node is dialled again within two of the longest pauses. */
const OLD_NODE_PAUSES = 3;

export class Upgrade {
  readonly #context: Context;
  readonly #membership: Membership;
  /** The links that still need the `upgrade` message, and whether each peer has run beside 0.5. */
  readonly #untold = new Map<LinkId, boolean>();
  #oldRunsUntilMs: Millis = Number.NEGATIVE_INFINITY;
  #hasTold = false;

  constructor(context: Context, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
  }

  get staysOut(): boolean {
    return !this.#hasTold && this.#context.elapsedMs() < this.#oldRunsUntilMs;
  }

  /** Returns whether the hello may be accepted. Otherwise its link is refused. */
  admits(link: LinkId, { upgrade }: HelloMessage): boolean {
    const { elapsedMs, limits } = this.#context;
    if (!upgrade) this.#oldRunsUntilMs = elapsedMs() + OLD_NODE_PAUSES * limits.redialDelayMsMax;
    const hasOldPeers = upgrade?.hasSeenOld === true && !upgrade.isFinal;
    if (upgrade && !(hasOldPeers && this.staysOut)) {
      this.#untold.set(link, hasOldPeers);
      return true;
    }
    this.#refuse(link);
    for (const [other, isOff] of this.#untold) if (isOff && this.staysOut) this.#refuse(other);
    return false;
  }

  linkClosed(link: LinkId): void {
    this.#untold.delete(link);
  }

  tick(): void {
    if (this.#untold.size === 0 || this.#membership.mayMeetMore) return;
    for (const { link, isFilled } of this.#membership.roster.trusted()) {
      // A peer that is still starting may not know all members.
      if (link === undefined || !isFilled || !this.#untold.delete(link)) continue;
      this.#hasTold = true;
      this.#context.send(link, { type: "upgrade", facts: { ...NEUTRAL, isFinal: true } });
    }
  }

  #refuse(link: LinkId): void {
    this.#untold.delete(link);
    this.#membership.refuse(link, { code: "protocol", detail: TOO_OLD });
  }
}
