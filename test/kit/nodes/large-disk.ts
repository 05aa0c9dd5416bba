/** Storage that a test can look into. */
import { createMemoryStorage, type MeshOptions, type SessionId } from "session-mesh";

/** A disk that seems so large that a node reads it while it serves. */
export function largeDisk(
  records: Map<SessionId, Uint8Array>,
): NonNullable<MeshOptions["storage"]> {
  const from = (first: string, countMax: number) =>
    [...records.keys()]
      .filter((name) => name >= first)
      .sort()
      .slice(0, countMax)
      .map((session) => ({ session, bytes: records.get(session)! }));
  const memory = createMemoryStorage();
  return {
    ...memory,
    open: async (...how) => ({
      ...(await memory.open(...how)),
      sorted: { count: () => 1_000_000, from },
      async write({ puts }) {
        for (const { session, bytes } of puts) records.set(session, bytes.slice());
      },
    }),
  };
}
