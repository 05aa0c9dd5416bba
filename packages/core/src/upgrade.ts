/**
 * The one switch for behaviour that version 0.5 would misread (P11).
 *
 *   a new cluster ──every seed and member is of this version──▶ on
 *   a node or disk of 0.5 ──▶ off ──`rollbackWindowMs` without one──▶ on for good
 *
 * Nodes exchange the facts in `hello` and after each change, and store them with the members. While
 * the switch is on, a node of 0.5 is refused.
 */
import type { Context } from "./context.js";
import type { Millis, NodeId } from "./ids.js";
import type { Membership, Refusal } from "./membership.js";
import type { HelloMessage, UpgradeFacts } from "./messages.js";
import type { DiskQueue } from "./disk-queue.js";
import { MEMBERS_RECORD } from "./stored-records.js";

/** While an old node is linked, the facts change twenty times in a window, within these bounds. */
const STEP_MS_MIN: Millis = 1_000;
const STEP_MS_MAX: Millis = 60_000;

const TOO_OLD: Pick<Refusal, "code" | "detail"> = {
  code: "protocol",
  detail:
    "this cluster uses features of version 0.6 that 0.5 would misread, so it cannot be rolled " +
    "back; run 0.6 or later on every node",
};

/** Whether the cluster can still be rolled back. */
export interface UpgradeStatus {
  /** Behaviour that version 0.5 would misread is on, and its nodes are refused. */
  readonly isOn: boolean;
  /** While it is off: when it turns on, unless another node of 0.5 is seen. */
  readonly onAtMs: Millis | undefined;
}

export class Upgrade {
  facts: UpgradeFacts = { sinceMs: 0, foundedAtMs: 0, hasSeenOld: false, isFinal: false };
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #diskQueue: DiskQueue;

  constructor(context: Context, membership: Membership, diskQueue: DiskQueue) {
    this.#context = context;
    this.#membership = membership;
    this.#diskQueue = diskQueue;
  }

  get isOn(): boolean {
    const { isFinal, foundedAtMs, hasSeenOld } = this.facts;
    return isFinal || (foundedAtMs > 0 && !hasSeenOld);
  }

  get status(): UpgradeStatus {
    const { isOn } = this;
    return { isOn, onAtMs: isOn ? undefined : this.#windowEndMs };
  }

  /** Whether a node of version 0.5 is linked. */
  get hasOldPeer(): boolean {
    return this.#membership.roster.linked().some((peer) => !this.#membership.isCurrent(peer));
  }

  /**
   * Why a hello is refused, if it is. An old node that served before this cluster was founded shows
   * that the cluster was not new: its founders had been cut off. That turns the switch off again.
   */
  refusalOf(hello: HelloMessage): Pick<Refusal, "code" | "detail"> | undefined {
    if (hello.upgrade || !this.isOn) return undefined;
    const servesSinceMs = this.#membership.nowMs() - (hello.filledForMs ?? 0);
    return this.facts.isFinal || servesSinceMs >= this.facts.foundedAtMs ? TOO_OLD : undefined;
  }

  /** Takes in the facts of a peer or a disk. Those of version 0.5 have none. */
  hear(facts: UpgradeFacts | undefined): void {
    if (!facts) return this.#sawOld();
    const own = this.facts;
    const founded = [own.foundedAtMs, facts.foundedAtMs].filter((atMs) => atMs > 0);
    this.#change({
      sinceMs: Math.max(own.sinceMs, Math.min(facts.sinceMs, this.#latestMs)),
      foundedAtMs: founded.length > 0 ? Math.min(...founded) : 0,
      hasSeenOld: own.hasSeenOld || facts.hasSeenOld,
      isFinal: own.isFinal || facts.isFinal,
    });
  }

  /** The facts may have changed since this node's hello. */
  peerUp(peer: NodeId, hello: HelloMessage): void {
    this.hear(hello.upgrade);
    if (!isSame(this.facts, hello.upgrade)) this.#tell(peer);
  }

  tick(): void {
    if (this.facts.isFinal) return;
    if (this.hasOldPeer) return this.#sawOld();
    const membership = this.#membership;
    const nowMs = membership.nowMs();
    // A clock that was ahead must not prolong the window.
    if (this.facts.sinceMs > this.#latestMs + STEP_MS_MAX) this.#change({ sinceMs: nowMs });
    const isComplete =
      !membership.mayMeetMore && membership.seeds().every(({ node }) => node !== undefined);
    if (!isComplete && membership.expected() === undefined) return;
    if (this.facts.sinceMs === 0) this.#change({ sinceMs: nowMs });
    if (!membership.roster.expectedNodes().every((node) => membership.isCurrent(node))) return;
    const isNew = isComplete && !this.facts.hasSeenOld && this.facts.foundedAtMs === 0;
    if (isNew) this.#change({ foundedAtMs: nowMs });
    if (nowMs >= this.#windowEndMs) this.#change({ isFinal: true });
  }

  get #windowEndMs(): Millis {
    const sinceMs = this.facts.sinceMs || this.#membership.nowMs();
    return sinceMs + this.#context.limits.rollbackWindowMs;
  }

  /** The latest `sinceMs` that a right clock can have set. */
  get #latestMs(): Millis {
    return this.#membership.nowMs() + STEP_MS_MAX + this.#context.limits.clockMarginMs;
  }

  #sawOld(): void {
    const { rollbackWindowMs } = this.#context.limits;
    const stepMs = Math.min(Math.max(Math.floor(rollbackWindowMs / 20), STEP_MS_MIN), STEP_MS_MAX);
    const seenAtMs = Math.ceil(this.#membership.nowMs() / stepMs) * stepMs;
    this.#change({ hasSeenOld: true, sinceMs: Math.max(this.facts.sinceMs, seenAtMs) });
  }

  #change(change: Partial<UpgradeFacts>): void {
    const facts = { ...this.facts, ...change };
    if (isSame(facts, this.facts)) return;
    const wasOn = this.isOn;
    this.facts = facts;
    this.#diskQueue.changed(MEMBERS_RECORD);
    const membership = this.#membership;
    for (const { link, fact } of membership.roster.members()) {
      if (link === undefined) continue;
      if (facts.isFinal && !membership.isCurrent(fact.node)) membership.refuse(link, TOO_OLD);
      else this.#tell(fact.node);
    }
    if (this.isOn === wasOn) return;
    this.#context.emit({ type: "upgrade-switched", isOn: this.isOn, wasOld: facts.hasSeenOld });
  }

  #tell(peer: NodeId): void {
    if (!this.#membership.isCurrent(peer)) return;
    this.#membership.send(peer, { type: "upgrade", facts: this.facts });
  }
}

function isSame(a: UpgradeFacts, b: UpgradeFacts | undefined): boolean {
  if (a.sinceMs !== b?.sinceMs || a.foundedAtMs !== b.foundedAtMs) return false;
  return a.hasSeenOld === b.hasSeenOld && a.isFinal === b.isFinal;
}
