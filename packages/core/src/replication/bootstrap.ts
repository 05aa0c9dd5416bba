/**
 * The bootstrap: a starting node fetches the cluster's sessions. Options and metrics call it *filling*
 * or a *join*.
 */
import { JOIN_GRACE_MS } from "../config.js";
import type { Context } from "../context.js";
import type { Millis, NodeId } from "../ids.js";
import type { Membership } from "../members/membership.js";
import type { AntiEntropy } from "./anti-entropy/anti-entropy.js";
import type { PushReceiver } from "./push-receiver.js";

/** How much a starting node has of the cluster's sessions. */
export interface BootstrapStatus {
  readonly isFilled: boolean;
  /** From 0 to 1, for display. */
  readonly share: number;
  /** If the bootstrap makes no progress for this long, the node is ready anyway. */
  readonly graceLeftMs: Millis;
}

/**
 * The part of the reported progress that stands for syncing with the first peer. Further peers make
 * up the rest.
 */
const FIRST_ROUND_SHARE = 0.9;

/** The bootstrap accepts any anti-entropy round on the current link, whenever it began. */
const ANY_TIME: Millis = Number.NEGATIVE_INFINITY;

/**
 * Decides when a starting node has what the others have, so that a load balancer may use it and a
 * deploy may move on.
 *
 *   start ──▶ links ──▶ anti-entropy with each bootstrapped peer ──▶ bootstrapped, permanently
 *
 * Peers that are still bootstrapping are not waited for, so nodes can start together.
 */
export class Bootstrap {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #antiEntropy: AntiEntropy;
  readonly #pushReceiver: PushReceiver;
  /**
   * When the bootstrap last made progress, in uptime without pauses of the process (`awakeMs`). A
   * pause therefore does not use up `joinGraceMs`.
   */
  #progressAtMs: Millis = 0;
  #bootstrappedAtMs: Millis | undefined;

  constructor(
    context: Context,
    membership: Membership,
    antiEntropy: AntiEntropy,
    pushReceiver: PushReceiver,
  ) {
    this.#context = context;
    this.#membership = membership;
    this.#antiEntropy = antiEntropy;
    this.#pushReceiver = pushReceiver;
  }

  /** The time since the bootstrap ended, at least 1 ms. It is 0 during the bootstrap. */
  get bootstrappedForMs(): Millis {
    if (this.#bootstrappedAtMs === undefined) return 0;
    return Math.max(1, Math.floor(this.#context.elapsedMs() - this.#bootstrappedAtMs));
  }

  get status(): BootstrapStatus {
    if (this.#bootstrappedAtMs !== undefined) return { isFilled: true, share: 1, graceLeftMs: 0 };
    return { isFilled: false, share: this.#progress(), graceLeftMs: this.#graceLeftMs };
  }

  /** Restarts the `joinGraceMs` timeout. Call it when sessions arrive or a round completes. */
  noteProgress(): void {
    this.#progressAtMs = this.#membership.stalls.awakeMs;
  }

  review(): void {
    if (this.#bootstrappedAtMs !== undefined) return;
    if (this.#graceLeftMs > 0 && !this.#syncWithAllPeers()) return;
    this.#bootstrappedAtMs = this.#context.elapsedMs();
    this.#pushReceiver.sendHeartbeats({ isBootstrapped: true });
    this.#antiEntropy.onBootstrapped();
  }

  /**
   * Requests anti-entropy with each bootstrapped peer, unless done. Returns whether all are done.
   */
  #syncWithAllPeers(): boolean {
    if (this.#membership.view.mayLinkMore) return false;
    const isDone = this.#bootstrappedPeers().map((peer) =>
      this.#antiEntropy.require(peer, ANY_TIME, "theirs"),
    );
    return isDone.every(Boolean);
  }

  get #graceLeftMs(): Millis {
    const idleMs = this.#membership.stalls.awakeMs - this.#progressAtMs;
    return Math.max(0, (this.#context.config.joinGraceMs ?? JOIN_GRACE_MS) - idleMs);
  }

  #bootstrappedPeers(): NodeId[] {
    const peers = this.#membership.roster.trusted().filter(({ isBootstrapped }) => isBootstrapped);
    return peers.map(({ info }) => info.node);
  }

  #progress(): number {
    const peers = this.#bootstrappedPeers();
    const { syncProofs } = this.#antiEntropy;
    const audited = peers.filter((peer) =>
      syncProofs.isCompleteSince(peer, ANY_TIME, "theirs"),
    ).length;
    if (audited === 0) return (this.#antiEntropy.bootstrapProgress ?? 0) * FIRST_ROUND_SHARE;
    return FIRST_ROUND_SHARE + (1 - FIRST_ROUND_SHARE) * (audited / peers.length);
  }
}
