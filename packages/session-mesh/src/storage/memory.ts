/** Storage that survives a node and not its process: for tests. */
import type { SessionId } from "@session-mesh/core";
import { meshError } from "../messages/mesh-error.js";
import type { OpenStorage, SessionStorage } from "./session-storage.js";

/** Creates storage in memory; its content survives closing and reopening. */
export function createMemoryStorage(): SessionStorage {
  const records = new Map<SessionId, Uint8Array>();
  let manifest: Uint8Array | undefined;
  let isOpen = false;
  const opened: OpenStorage = {
    manifest: () => manifest,
    async setManifest(given) {
      manifest = given.slice();
    },
    records: () => Array.from(records, ([session, bytes]) => ({ session, bytes })),
    async write({ puts, removals }) {
      for (const { session, bytes } of puts) records.set(session, bytes.slice());
      for (const session of removals) records.delete(session);
    },
    async close() {
      isOpen = false;
    },
  };
  return {
    place: "memory",
    async open() {
      if (isOpen) throw meshError("SM_STORAGE_IN_USE", { place: "memory" });
      isOpen = true;
      return opened;
    },
  };
}
