/**
 * Whose sessions a place holds, and in which format: read before anything in it is believed.
 *
 * Sessions are stored under keyed hashes of their ids, so under another cluster's name or another
 * `idKey` not one of them could be found: such a place is refused instead.
 */
import { createHmac } from "node:crypto";
import { meshError } from "../messages/mesh-error.js";

/** The format that this build writes; it reads this one and those before. */
const FORMAT = 1;

/** The owner of the sessions. */
export interface StorageOwner {
  readonly cluster: string;
  readonly idKey: Uint8Array;
}

interface Manifest {
  readonly format: number;
  readonly cluster: string;
  /** Shows whether the `idKey` is the same, without showing the key. */
  readonly key: string;
}

/** The manifest of a place that this node begins to use. */
export function createManifest({ cluster, idKey }: StorageOwner): Uint8Array {
  const manifest: Manifest = { format: FORMAT, cluster, key: keyCheck(idKey) };
  return new TextEncoder().encode(JSON.stringify(manifest));
}

/** Throws a MeshError where what is stored at `place` is not for this node. */
export function checkManifest(bytes: Uint8Array, place: string, owner: StorageOwner): void {
  const manifest = parse(bytes);
  if (!manifest) {
    throw meshError("SM_STORAGE_UNKNOWN", { place });
  }
  const { format, cluster, key } = manifest;
  if (format > FORMAT) {
    throw meshError("SM_STORAGE_TOO_NEW", { place, format, known: FORMAT });
  }
  if (cluster !== owner.cluster) {
    const [theirs, ours] = [JSON.stringify(cluster), JSON.stringify(owner.cluster)];
    throw meshError("SM_STORAGE_OTHER_CLUSTER", { place, theirs, ours });
  }
  if (key !== keyCheck(owner.idKey)) {
    throw meshError("SM_STORAGE_OTHER_ID_KEY", { place });
  }
}

/** What differs, in words, if a readable manifest belongs to another cluster. */
export function otherOwner(bytes: Uint8Array, owner: StorageOwner): string | undefined {
  const manifest = parse(bytes);
  if (!manifest || manifest.format > FORMAT) return undefined;
  if (manifest.cluster !== owner.cluster) return `name, ${JSON.stringify(manifest.cluster)}`;
  return manifest.key === keyCheck(owner.idKey) ? undefined : "`idKey`";
}

function parse(bytes: Uint8Array): Manifest | undefined {
  try {
    const value = JSON.parse(new TextDecoder().decode(bytes)) as Partial<Manifest> | null;
    const { format, cluster, key } = value ?? {};
    const isWhole = Number.isSafeInteger(format) && typeof cluster === "string";
    return isWhole && typeof key === "string" ? (value as Manifest) : undefined;
  } catch {
    return undefined;
  }
}

function keyCheck(idKey: Uint8Array): string {
  return createHmac("sha256", idKey).update("session-mesh storage").digest("hex").slice(0, 16);
}
