/**
 * Lets the replay of the change log go before anti-entropy.
 *
 * After a partition, a new link starts both. A round that compares meanwhile finds every session
 * whose changes still wait for the send window, and sends it whole in both directions. So a node
 * holds back the messages with which a round finds its differences, until it has sent its backlog.
 * To the round, this looks like a slow link.
 */
import type { Context } from "../context.js";
import type { Millis, NodeId } from "../ids.js";
import type { AuditMessage, CellsMessage, Message, PartitionsMessage } from "../messages.js";
import type { Pusher } from "./pusher.js";

/**
 * A message waits for at most this share of `auditDeadlineMs`. A question and its answer can both
 * wait, and the round must not be abandoned for that.
 */
const DEADLINE_SHARE = 1 / 4;

/** A peer's own round has one question open at a time, and so has this node's round with it. */
const HELD_PER_PEER_MAX = 2;

type Comparison = AuditMessage | CellsMessage | PartitionsMessage;

interface Held {
  readonly untilMs: Millis;
  readonly messages: Comparison[];
}

export class ReplayPrecedence {
  readonly #context: Context;
  readonly #pusher: Pusher;
  readonly #held = new Map<NodeId, Held>();

  constructor(context: Context, pusher: Pusher) {
    this.#context = context;
    this.#pusher = pusher;
  }

  /** Returns whether it has kept the message for `takeDue`. */
  hold(peer: NodeId, message: Message): boolean {
    if (!isComparison(message) || !this.#pusher.isReplaying(peer)) return false;
    const untilMs =
      this.#context.elapsedMs() + this.#context.limits.auditDeadlineMs * DEADLINE_SHARE;
    const held = this.#held.get(peer) ?? { untilMs, messages: [] };
    if (held.messages.length >= HELD_PER_PEER_MAX) return false;
    held.messages.push(message);
    this.#held.set(peer, held);
    return true;
  }

  /** Removes and returns the messages of a peer that need not wait any longer. */
  takeDue(peer: NodeId): readonly Comparison[] {
    const held = this.#held.get(peer);
    if (!held) return [];
    if (this.#pusher.isReplaying(peer) && this.#context.elapsedMs() < held.untilMs) return [];
    this.#held.delete(peer);
    return held.messages;
  }

  /** The peers that have messages waiting. */
  peers(): NodeId[] {
    return [...this.#held.keys()];
  }

  /** Call when a link ends or is replaced, since its rounds end with it. */
  peerDown(peer: NodeId): void {
    this.#held.delete(peer);
  }
}

/** `partitions` without sums ends its round, so it need not wait. */
function isComparison(message: Message): message is Comparison {
  if (message.type === "partitions") return message.sums.length > 0;
  return message.type === "audit" || message.type === "cells";
}
