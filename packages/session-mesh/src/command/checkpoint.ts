/** `session-mesh checkpoint`: makes the data directory of a crashed node readable for 0.6 and 0.7. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { MeshError } from "../messages/mesh-error.js";
import { checkpoint } from "../storage/checkpoint.js";
import { STORE_NAME } from "../storage/lmdb-writer.js";
import { counted, EXIT, type Outcome, usageError } from "./output.js";

/** Needs no node and no configuration, and refuses a directory that a node has open. */
export async function checkpointDirectory(place: string): Promise<Outcome> {
  try {
    statSync(join(place, STORE_NAME));
  } catch (error) {
    // Opening would create an empty store.
    throw usageError("SM_CLI_NO_STORAGE", { place, reason: (error as Error).message });
  }
  const { createLmdbStorage } = await import("../storage/lmdb.js").catch((error: Error) => {
    throw usageError("SM_CLI_LMDB_MISSING", { reason: error.message });
  });
  const json = await checkpoint(createLmdbStorage({ dataDir: place })).catch((error: Error) => {
    if (error instanceof MeshError) throw error;
    throw usageError("SM_CLI_CHECKPOINT_FAILED", { place, reason: error.message });
  });
  const { hadJournal, records, isTorn, damaged } = json;
  const done = hadJournal
    ? `Moved ${counted(records, "record")} out of the journal.`
    : "There is no journal.";
  const lines = [`${done} Versions 0.6 and 0.7 can open ${place}.`];
  if (isTorn) lines.push("Skipped an unfinished last write. It had not been acknowledged.");
  if (damaged > 0) {
    const parts = counted(damaged, "damaged part");
    lines.push(`Skipped ${parts}. Check the disk. Other nodes send these sessions again.`);
  }
  return { code: damaged > 0 ? EXIT.problem : EXIT.ok, json, lines };
}
