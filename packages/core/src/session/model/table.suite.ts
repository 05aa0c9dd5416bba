/** A table of sessions for tests, which deliver its items and move its clock themselves. */
import type { Limits, ReplicaConfig } from "../../config.js";
import type { EventBody } from "../../events.js";
import {
  type Hlc,
  HLC_ZERO,
  hlcAfter,
  type Millis,
  PARTITION_COUNT,
  type SessionId,
  type WriterId,
} from "../../ids.js";
import type { DeltaItem, Item, TombstoneItem } from "../../messages.js";
import { sessionId, START_MS, TestRuntime } from "../../model/node.suite.js";
import { diff } from "../document/diff.js";
import { PartitionSums, SessionDigester } from "../table/digests.js";
import { createEnvelope } from "../life/envelope.js";
import { Sweeper } from "../table/sweeper.js";
import type { SessionTable } from "../table/table.js";

export { sessionId, START_MS };

// oxlint-disable-next-line no-explicit-any -- reason: examples change sessions as applications do
export type Live = Record<string, any>;

const BYTES_MAX = { bytesMax: 10_000_000 };

/** One node's sessions. */
export class TableNode {
  readonly writer: WriterId;
  readonly limits: Limits;
  readonly digester = new SessionDigester([7, 9]);
  readonly events: EventBody[];
  readonly table: SessionTable;
  readonly sweeper: Sweeper;
  nowMs: Millis = START_MS;
  /** Whether its events have digests. */
  wantsDigests = true;
  #hlc: Hlc = HLC_ZERO;

  constructor(
    writer: number,
    limits: Partial<Limits> = {},
    room: Pick<ReplicaConfig, "idleHotBytes" | "wideHotBytes"> = {},
  ) {
    this.writer = writer as WriterId;
    const runtime = new TestRuntime("a", { ...room, limits });
    runtime.elapsedMs = () => this.nowMs - START_MS;
    Object.assign(runtime, { wantsDigests: () => this.wantsDigests });
    this.limits = runtime.config.limits;
    this.events = runtime.events;
    this.table = runtime.components().sessions.table;
    this.sweeper = new Sweeper(this.table, this.limits);
  }

  get sums(): PartitionSums {
    return this.table.currentSums();
  }

  /** Changes a session as a request does, creating it if need be. */
  write(
    session: SessionId,
    change: (value: Record<string, unknown>) => void,
    options: { idleMs?: Millis; absoluteMs?: Millis } = {},
  ): DeltaItem {
    const known = this.table.get(session);
    const stored = known ?? this.#create(session, options);
    const { value, base } = this.table.use(stored).open().read();
    change(value as Record<string, unknown>);
    const hlc = hlcAfter(this.nowMs, this.#hlc, stored.hlcMax);
    this.#hlc = hlc;
    return this.table.commit(stored, {
      operations: diff(base, value, BYTES_MAX),
      idleMs: known ? options.idleMs : undefined,
      nowMs: this.nowMs,
      stamp: { hlc, writer: this.writer },
    });
  }

  /** Destroys a session, held here or not. */
  destroy(session: SessionId, regeneratedAtMs: Millis = 0): TombstoneItem {
    const stored = this.table.get(session);
    const absoluteExpiresAtMs =
      stored?.envelope.absoluteExpiresAtMs ?? this.nowMs + this.limits.absoluteMs;
    this.table.destroy(session, { absoluteExpiresAtMs, regeneratedAtMs });
    return { kind: "tombstone", session, absoluteExpiresAtMs, regeneratedAtMs };
  }

  /** Merges an item from another node, and returns the verdict. */
  integrate(item: Item): string {
    if (item.kind === "tombstone") {
      return this.table.destroy(item.session, item) ? "applied" : "known";
    }
    if (item.kind === "unreadable") return "rejected";
    const deadMs = this.nowMs - this.limits.clockMarginMs;
    return (
      item.kind === "delta" ? this.table.mergeDelta(item, deadMs) : this.table.mergeState(item)
    ).verdict;
  }

  /** Merges all sessions and tombstones of `other`. */
  syncFrom(other: TableNode): void {
    for (let partition = 0; partition < PARTITION_COUNT; partition++) {
      for (const { session } of other.table.syncEntriesOf(partition)) {
        const item = other.table.toItem(session);
        if (item) this.integrate(item);
      }
    }
  }

  /** What a user sees of a session. */
  read(session: SessionId): unknown {
    if (this.table.tombstone(session)) return "destroyed";
    return this.table.get(session)?.open().read().value;
  }

  /** The partition sums, recomputed from all sessions and tombstones. */
  freshSums(): PartitionSums {
    const sums = new PartitionSums();
    for (let partition = 0; partition < PARTITION_COUNT; partition++) {
      for (const { session, digest } of this.table.syncEntriesOf(partition)) {
        sums.change(session, undefined, digest);
      }
    }
    return sums;
  }

  #create(
    session: SessionId,
    { idleMs = this.limits.idleMs, absoluteMs = this.limits.absoluteMs },
  ): ReturnType<SessionTable["create"]> {
    this.#hlc = hlcAfter(this.nowMs, this.#hlc);
    const stamp = { hlc: this.#hlc, writer: this.writer };
    return this.table.create(
      session,
      createEnvelope({ nowMs: this.nowMs, idleMs, absoluteMs, stamp }),
    );
  }
}
