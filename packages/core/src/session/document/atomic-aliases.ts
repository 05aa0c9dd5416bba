/**
 * Limits the effect of `atomic` when one object is stored at two paths.
 *
 * `atomic` marks the object itself, so `session.order = atomic(session.cart)` also marks the cart.
 * Only the order should become atomic: concurrent changes to the cart must still merge.
 */
import { parseKey } from "./keys.js";
import { type KeepsMerging, originalOf } from "./values.js";
import type { Base } from "./view.js";

/** Objects that a save found at two paths. They keep merging after the second path is removed. */
const ALIASED = new WeakSet<object>();

/**
 * Returns a test for whether an object that is marked `atomic` should still merge at a path. It
 * should if it was read from that path as a non-atomic value, and `session` also holds it
 * elsewhere.
 */
export function createKeepsMergingTest(base: Base, session: unknown): KeepsMerging {
  let repeated: ReadonlySet<object> | undefined;
  return (source, path) => {
    const view = base.identities.get(source);
    if (!view || view.shown === "atomic" || !isPathOf(view.key, path)) return false;
    if ((repeated ??= findSharedObjects(session as object)).has(source)) ALIASED.add(source);
    return ALIASED.has(source);
  };
}

/** Whether `key` refers to `path`. Any list index matches, because the element may have moved. */
function isPathOf(key: string, path: readonly (string | number)[]): boolean {
  const steps = parseKey(key)?.steps ?? [];
  if (steps.length !== path.length) return false;
  return steps.every((step, i) =>
    step.kind === "field" ? step.name === path[i] : typeof path[i] === "number",
  );
}

/** The objects and lists that `root` holds more than once. */
function findSharedObjects(root: object): Set<object> {
  const found = new Set([root]);
  const repeated = new Set<object>();
  for (const object of found) {
    for (const part of Object.values(object) as unknown[]) {
      if (typeof part !== "object" || part === null || ArrayBuffer.isView(part)) continue;
      const original = originalOf(part);
      (found.has(original) ? repeated : found).add(original);
    }
  }
  return repeated;
}
