/**
 * Sends full sessions to peers for repair: one chunk per event-loop iteration, with only a few chunks
 * unconfirmed. Urgent messages on the same link therefore wait behind a few chunks at most.
 */
import type { Context } from "../../context.js";
import { type Bytes, type NodeId, PARTITION_COUNT, type SessionId } from "../../ids.js";
import type { Membership } from "../../members/membership.js";
import { itemBytes, type Message, type WholeItem } from "../../messages.js";
import type { ReplicatedSessions } from "../replicated-sessions.js";

/** Unconfirmed `sync` messages to one peer. */
const CHUNKS_IN_FLIGHT_MAX = 4;

/** `rangeChunkBytesMax` divided by this gives the sessions per repair batch: 4,096 by default. */
const CHUNK_BYTES_PER_SLICE_SESSION: Bytes = 16;

/** How many sessions one batch (slice) of repair covers, unless one hash partition has more. */
export function sliceSizeOf({ limits }: Context): number {
  return Math.ceil(limits.rangeChunkBytesMax / CHUNK_BYTES_PER_SLICE_SESSION);
}

/**
 * A comparison with a peer's session list, run in steps. It yields batches of sessions to send, and
 * returns the reply that follows them.
 */
export type Search = Iterator<readonly SessionId[], Message, undefined>;

/** The send queue for one peer. It holds only ids, so each session is sent in its latest state. */
interface Outbox {
  readonly queue: Set<SessionId>;
  /** How many sessions have left the queue. */
  takenCount: number;
  readonly inFlight: Set<number>;
  /** The number of the peer's current round, and the comparisons that are pending for it. */
  round: number;
  readonly searches: Search[];
  /** Messages to send once `afterCount` sessions have left the queue. */
  readonly answers: { readonly afterCount: number; readonly message: Message }[];
  isScheduled: boolean;
}

export class Outboxes {
  sentBytes: Bytes = 0;
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #sessions: ReplicatedSessions;
  readonly #outboxes = new Map<NodeId, Outbox>();
  #syncCount = 0;

  constructor(context: Context, membership: Membership, sessions: ReplicatedSessions) {
    this.#context = context;
    this.#membership = membership;
    this.#sessions = sessions;
  }

  /** Whether the peer has confirmed every session that it was offered. */
  isEmpty(peer: NodeId): boolean {
    const outbox = this.#outboxes.get(peer);
    return !outbox || (outbox.queue.size === 0 && outbox.inFlight.size === 0);
  }

  /**
   * Whether less than one batch of sessions is queued, so that the next batch should be prepared.
   */
  hasSpace(peer: NodeId): boolean {
    return (this.#outboxes.get(peer)?.queue.size ?? 0) < sliceSizeOf(this.#context);
  }

  /** Sends sessions that the peer lacks, within a round or outside of one. */
  offer(peer: NodeId, sessions: readonly SessionId[]): void {
    if (sessions.length === 0) return;
    const outbox = this.#outboxOf(peer);
    for (const session of sessions) outbox.queue.add(session);
    this.#pump(peer, outbox);
  }

  /** Queues a comparison for a peer's round, and discards those of its earlier rounds. */
  search(peer: NodeId, round: number, search: Search): void {
    const outbox = this.#outboxOf(peer);
    if (outbox.round !== round) outbox.searches.length = 0;
    outbox.round = round;
    // Bound the queue. A valid round sends at most one list per partition, plus one of single
    // sessions.
    if (outbox.searches.length <= PARTITION_COUNT) outbox.searches.push(search);
    this.#pump(peer, outbox);
  }

  onSynced(peer: NodeId, request: number): void {
    const outbox = this.#outboxes.get(peer);
    if (outbox?.inFlight.delete(request)) this.#pump(peer, outbox);
  }

  fire(peer: NodeId): void {
    const outbox = this.#outboxes.get(peer);
    if (!outbox) return;
    outbox.isScheduled = false;
    this.#pump(peer, outbox);
  }

  peerDown(peer: NodeId): void {
    this.#outboxes.delete(peer);
  }

  #outboxOf(peer: NodeId): Outbox {
    const outbox = this.#outboxes.get(peer) ?? {
      queue: new Set(),
      takenCount: 0,
      inFlight: new Set(),
      round: 0,
      searches: [],
      answers: [],
      isScheduled: false,
    };
    this.#outboxes.set(peer, outbox);
    return outbox;
  }

  /** Compares one batch and sends one chunk. Schedules the rest for a later event-loop iteration. */
  #pump(peer: NodeId, outbox: Outbox): void {
    if (outbox.isScheduled) return;
    if (this.#maySearch(peer, outbox)) this.#searchSlice(outbox);
    if (this.#maySend(outbox)) this.#sendChunk(peer, outbox);
    const { answers } = outbox;
    while (answers[0] && answers[0].afterCount <= outbox.takenCount) {
      this.#membership.links.send(peer, answers[0].message);
      answers.shift();
    }
    if (!this.#maySearch(peer, outbox) && !this.#maySend(outbox)) return;
    outbox.isScheduled = true;
    this.#context.schedule({ kind: "repair", peer }, 0);
  }

  #maySearch(peer: NodeId, { searches, answers }: Outbox): boolean {
    return searches.length > 0 && answers.length <= PARTITION_COUNT && this.hasSpace(peer);
  }

  #searchSlice({ queue, takenCount, searches, answers }: Outbox): void {
    const step = (searches[0] as Search).next();
    if (step.done === true) {
      searches.shift();
      answers.push({ afterCount: takenCount + queue.size, message: step.value });
    } else {
      for (const session of step.value) queue.add(session);
    }
  }

  #maySend({ queue, inFlight }: Outbox): boolean {
    return queue.size > 0 && inFlight.size < CHUNKS_IN_FLIGHT_MAX;
  }

  #sendChunk(peer: NodeId, outbox: Outbox): void {
    const { syncChunkBytesMax, rangeChunkBytesMax } = this.#context.limits;
    const bytesMax = Math.min(syncChunkBytesMax, rangeChunkBytesMax);
    const items: WholeItem[] = [];
    let bytes = 0;
    for (const session of outbox.queue) {
      if (bytes >= bytesMax) break;
      outbox.queue.delete(session);
      outbox.takenCount += 1;
      const item = this.#sessions.wholeItem(session);
      if (!item) continue;
      items.push(item);
      bytes += itemBytes(item);
    }
    if (items.length === 0) return;
    this.sentBytes += bytes;
    this.#syncCount += 1;
    outbox.inFlight.add(this.#syncCount);
    this.#sessions.send(peer, { type: "sync", request: this.#syncCount, items });
  }
}
