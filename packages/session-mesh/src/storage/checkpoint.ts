/** Ends the journal that a crash has left, without a node, so that earlier versions can start. */
import { checkpointOf } from "@session-mesh/core";
import { journalKeyIn, withoutJournal } from "./manifest.js";
import { journalOf, type SessionStorage } from "./session-storage.js";

/** What a checkpoint did. */
export interface CheckpointOutcome {
  readonly hadJournal: boolean;
  /** How many records it stored or removed. */
  readonly records: number;
  /** The journal ended in a write that was interrupted, and so never acknowledged. */
  readonly isTorn: boolean;
  /** How many parts of the journal could not be read or applied. */
  readonly damaged: number;
}

/** Runs as one transaction. If it rejects, the storage is unchanged. */
export async function checkpoint(storage: SessionStorage): Promise<CheckpointOutcome> {
  const open = await storage.open();
  try {
    const manifest = open.manifest();
    const key = manifest && journalKeyIn(manifest, storage.place);
    const journal = journalOf(open);
    if (!key || !journal) return { hadJournal: false, records: 0, isTorn: false, damaged: 0 };
    const { batch, isTorn, damagedCount } = checkpointOf(journal.read(), key, (name) => {
      const [record] = open.sorted?.from(name, 1) ?? [];
      return record?.session === name ? record.bytes : undefined;
    });
    await journal.write(batch, withoutJournal(manifest));
    const records = batch.puts.length + batch.removals.length;
    return { hadJournal: true, records, isTorn, damaged: damagedCount };
  } finally {
    await open.close();
  }
}
