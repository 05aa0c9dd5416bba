/**
 * Fills a starting node of version 0.5, which asks several donors for ranges of partitions.
 *
 *   A ──range(partitions, after)──▶ B
 *   A ◀─ranged(last, items)──────── B    one chunk; A asks again from `last` on, maybe elsewhere
 */
import { setNewest } from "../config.js";
import type { Context } from "../context.js";
import type { Millis, NodeId, SessionId } from "../ids.js";
import { itemBytes, type RangeMessage, type WholeItem } from "../messages.js";
import type { ReplicatedSessions } from "../replicated-sessions.js";

/** Four ranges in work for each of a few nodes. */
const SORTED_PARTITIONS_MAX = 16;

/** A session that is created meanwhile reaches the node by its push, or by the audit that follows. */
const SORTED_MS_MAX: Millis = 2_000;

export class Ranges {
  readonly #context: Context;
  readonly #sessions: ReplicatedSessions;
  /** A partition takes many chunks, and sorting it costs more than one of them. */
  readonly #sorted = new Map<number, { readonly ids: SessionId[]; readonly atMs: Millis }>();

  constructor(context: Context, sessions: ReplicatedSessions) {
    this.#context = context;
    this.#sessions = sessions;
  }

  /** A node that lacks sessions itself gives none: its few would be taken for the whole range. */
  onRange(peer: NodeId, range: RangeMessage, { isGiven }: { isGiven: boolean }): void {
    const items: WholeItem[] = [];
    let bytes = 0;
    let last: SessionId | undefined;
    for (const session of isGiven ? this.#sessionsIn(range) : []) {
      if (bytes >= this.#context.limits.rangeChunkBytesMax) {
        last = items.at(-1)?.session;
        break;
      }
      const item = this.#sessions.table.toItem(session);
      if (!item) continue;
      items.push(item);
      bytes += itemBytes(item);
    }
    this.#sessions.send(peer, { type: "ranged", request: range.request, isGiven, last, items });
  }

  tick(): void {
    const untilMs = this.#context.elapsedMs() - SORTED_MS_MAX;
    for (const [partition, { atMs }] of this.#sorted) {
      if (atMs < untilMs) this.#sorted.delete(partition);
    }
  }

  *#sessionsIn({ fromInclusive, toExclusive, after }: RangeMessage): Iterable<SessionId> {
    for (let partition = fromInclusive; partition < toExclusive; partition++) {
      const isBegun = partition === fromInclusive && after !== undefined;
      const ids = (isBegun ? this.#sorted.get(partition)?.ids : undefined) ?? this.#sort(partition);
      for (const session of ids) if (!isBegun || session > after) yield session;
    }
  }

  #sort(partition: number): SessionId[] {
    const ids = this.#sessions.table.elementsOf(partition).map(({ session }) => session);
    const sorted = { ids: ids.sort(), atMs: this.#context.elapsedMs() };
    setNewest(this.#sorted, partition, sorted, SORTED_PARTITIONS_MAX);
    return ids;
  }
}
