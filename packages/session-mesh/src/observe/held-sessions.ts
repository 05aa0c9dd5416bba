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

/** How many sessions a page can show. With more, it shows only those that change. */
const SESSIONS_MAX = 4_000;

/** The largest size of one entry as JSON. */
const DIGEST_BYTES: Bytes = 50;

/** The digests of all sessions here, or undefined if they exceed `bytesMax` or `SESSIONS_MAX`. */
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

/** The session with this keyed hash, or undefined if there is none. */
export function revealed(mesh: Mesh, session: string): RevealedSession | undefined {
  if (!isSessionId(session)) return undefined;
  const read = toReadResult(mesh.records.get(session, "live"));
  if (read.status !== "found") return { status: read.status };
  const { status, value, expiresAtMs, revisions } = read;
  return { status, value, expiresAtMs, revisions: [...revisions] };
}
