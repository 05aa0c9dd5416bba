/** Writes and restores backups while the node serves. */
import { setImmediate } from "node:timers/promises";
import {
  type AckOutcome,
  type Millis,
  PARTITION_COUNT,
  type RestoreVerdict,
} from "@session-mesh/core";
import { meshError } from "../messages/mesh-error.js";
import { isStaying } from "../runtime/members.js";
import type { SystemRuntime } from "../runtime/system-runtime.js";
import { BackupReader, encodeEnd, encodeHead, encodeRecords } from "./backup-file.js";
import { checkManifest, createManifest, otherOwner, type StorageOwner } from "./manifest.js";

/** A restore waits for the peers after this many bytes, so that the change log holds them all. */
const BATCH_BYTES = 262_144;

/** How long it waits for each batch. */
const CONFIRM_MS: Millis = 5_000;

/** What a restore did with the records of a backup. */
export interface RestoreReport extends Record<RestoreVerdict, number> {
  /** When the backup was begun. */
  readonly atMs: Millis;
  /** The members that have not confirmed everything. They get it when they reconnect. */
  readonly unconfirmed: readonly string[];
}

/** Backups of one node, uncompressed. */
export class Backups {
  readonly #runtime: SystemRuntime;
  readonly #owner: StorageOwner;

  constructor(runtime: SystemRuntime, owner: StorageOwner) {
    this.#runtime = runtime;
    this.#owner = owner;
  }

  /** Throws a MeshError while the node is still loading sessions from its peers. */
  write(): AsyncIterable<Buffer> {
    const { filling } = this.#runtime.run((replica) => replica.health());
    if (!filling.isFilled) throw meshError("SM_BACKUP_NOT_FILLED", {});
    return this.#chunks();
  }

  /** Merges a backup. Rejects with a MeshError if it is damaged or of another cluster. */
  async restore(chunks: AsyncIterable<Buffer>): Promise<RestoreReport> {
    const reader = new BackupReader(chunks);
    const { atMs, manifest } = await reader.head();
    const what = otherOwner(manifest, this.#owner);
    if (what) throw meshError("SM_BACKUP_OTHER_CLUSTER", { what });
    checkManifest(manifest, "the backup", this.#owner);
    const counts = { merged: 0, logout: 0, ended: 0, full: 0, damaged: 0, newer: 0 };
    let batchBytes = 0;
    for await (const record of reader.records()) {
      counts[this.#runtime.run((replica) => replica.restoreBackup(record))] += 1;
      batchBytes += record.bytes.length;
      if (batchBytes < BATCH_BYTES) continue;
      batchBytes = 0;
      await Promise.all([this.#confirm(), setImmediate()]);
    }
    const seq = await this.#confirm();
    const unconfirmed = this.#runtime
      .run((replica) => replica.members)
      .filter((member) => isStaying(member) && (member.ackedSeq ?? -1) < seq);
    return { ...counts, atMs, unconfirmed: unconfirmed.map(({ node }) => node) };
  }

  async *#chunks(): AsyncGenerator<Buffer> {
    const runtime = this.#runtime;
    const atMs = runtime.run((replica) => replica.nowMs());
    yield encodeHead({ atMs, manifest: createManifest(this.#owner) });
    for (let partition = 0; partition < PARTITION_COUNT; partition++) {
      const records = runtime.run((replica) => replica.backUp(partition));
      if (records.length === 0) continue;
      yield encodeRecords(records);
      await setImmediate();
    }
    yield encodeEnd();
  }

  /** Waits for the peers and the disk. Returns the number of the last change. */
  async #confirm(): Promise<number> {
    const seq = this.#runtime.run((replica) => replica.seq);
    await this.#runtime.ask<AckOutcome>("acks", (replica, ticket) =>
      replica.awaitAcks(ticket, { seq, acks: "all", deadlineMs: CONFIRM_MS }),
    );
    return seq;
  }
}
