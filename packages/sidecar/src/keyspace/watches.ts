/**
 * The keys that clients WATCH. A write on this node is reported as it happens, even one that changes
 * nothing. Merged changes and expiry show when the key's state is compared.
 */
import { shownSince } from "session-mesh/internal";
import type { Copy } from "./expiry.js";
import type { Key, KeyId } from "./key.js";
import { MeshKey } from "./mesh-key.js";

/** The keys that one client watches. */
export class Watch {
  /** The state of each key when it was first watched. */
  readonly states: Map<KeyId, string> = new Map();
  /** The same, in the form that another node can compare. */
  readonly sharedStates: Map<KeyId, string> = new Map();
  isWritten = false;

  hasChanged(id: KeyId, key: Key): boolean {
    return this.isWritten || this.states.get(id) !== stateOf(key);
  }
}

export class Watches {
  readonly #byKey = new Map<KeyId, Set<Watch>>();

  add(watch: Watch, id: KeyId, key: Key): void {
    if (watch.states.has(id)) return;
    if (key instanceof MeshKey) key.commitRenewal();
    watch.states.set(id, stateOf(key));
    watch.sharedStates.set(id, sharedStateOf(key));
    this.#byKey.set(id, (this.#byKey.get(id) ?? new Set<Watch>()).add(watch));
  }

  remove(watch: Watch): void {
    for (const id of watch.states.keys()) {
      const watches = this.#byKey.get(id);
      watches?.delete(watch);
      if (watches?.size === 0) this.#byKey.delete(id);
    }
  }

  noteWrite(id: KeyId): void {
    if (this.#byKey.size === 0) return;
    for (const watch of this.#byKey.get(id) ?? []) watch.isWritten = true;
  }
}

/**
 * A key's state for comparison across nodes. All missing keys compare equal, because nodes discard
 * expired and deleted keys at different times.
 */
export function sharedStateOf(key: Key): string {
  return key.type === "none" ? key.type : stateOf(key);
}

function stateOf(key: Key): string {
  if (!(key instanceof MeshKey)) return key.type;
  return `${key.type} ${key.session} ${versionOf(key.record)} ${key.expiresAtMs}`;
}

/** A text that changes with every commit, and whenever the visible content does. */
function versionOf(copy: Pick<Copy, "revisions" | "fields"> | undefined): string {
  if (!copy) return "";
  const revisions = copy.revisions.join(".");
  const since = shownSince({ unknown: copy.fields });
  // When a provisional session merges with its original, content appears without a new revision.
  return since === undefined ? revisions : `${revisions}.since.${since}`;
}
