/** A node's sessions for a new observer: fingerprints, and values if `reveal` is set. */
import {
  type Bytes,
  isSessionId,
  type JsonObject,
  type Millis,
  PARTITION_COUNT,
  toReadResult,
} from "@session-mesh/core";
import type { Mesh } from "../node/mesh.js";

/** A session's keyed hash, and the two halves of its digest. */
export type HeldDigest = readonly [session: string, a: number, b: number];

/** As many as a page can show at once; above that it begins with what changes. */
const SESSIONS_MAX = 4_000;

/** The largest size of one entry as JSON. */
const DIGEST_BYTES: Bytes = 50;

/** Everything held, within `bytesMax`; undefined where it is more than can be shown. */
export function digestsOf(mesh: Mesh, bytesMax: Bytes): readonly HeldDigest[] | undefined {
  const { hot, cold } = mesh.health().sessions;
  if (hot + cold > Math.min(SESSIONS_MAX, bytesMax / DIGEST_BYTES)) return undefined;
  const found: HeldDigest[] = [];
  for (let partition = 0; partition < PARTITION_COUNT; partition += 1) {
    for (const session of mesh.records.held(partition)) {
      const copy = mesh.records.get(session, "envelope");
      if (copy.status === "held") found.push([session, copy.digest.a, copy.digest.b]);
    }
  }
  return found;
}

/** A session as its node has it, with its value. */
interface RevealedSession {
  readonly status: "found" | "absent" | "expired" | "destroyed";
  readonly value?: JsonObject;
  readonly expiresAtMs?: Millis;
  readonly revisions?: readonly number[];
}

/** The session of that keyed hash; undefined where it is none. */
export function revealed(mesh: Mesh, session: string): RevealedSession | undefined {
  if (!isSessionId(session)) return undefined;
  const read = toReadResult(mesh.records.get(session, "live"));
  if (read.status !== "found") return { status: read.status };
  const { status, value, expiresAtMs, revisions } = read;
  return { status, value, expiresAtMs, revisions: [...revisions] };
}
