/**
 * `atomic` marks an object, and not a place. So `session.order = atomic(session.cart)` marks the cart
 * too, whose concurrent changes must go on merging.
 */
import { parseKey } from "./keys.js";
import { type KeepsMerging, originalOf } from "./values.js";
import type { Base } from "./view.js";

/** The objects that an earlier save found twice. The next save may find them only once. */
const ALIASED = new WeakSet<object>();

/** An object keeps merging at the path that it was read from, if `session` also holds it elsewhere. */
export function mergingAliases(base: Base, session: unknown): KeepsMerging {
  let repeated: ReadonlySet<object> | undefined;
  return (source, path) => {
    const view = base.identities.get(source);
    if (!view || view.shown === "atomic" || !isPathOf(view.key, path)) return false;
    if ((repeated ??= repeatedIn(session as object)).has(source)) ALIASED.add(source);
    return ALIASED.has(source);
  };
}

/** A list element may have moved, so any index matches. */
function isPathOf(key: string, path: readonly (string | number)[]): boolean {
  const steps = parseKey(key)?.steps ?? [];
  if (steps.length !== path.length) return false;
  return steps.every((step, i) =>
    step.kind === "field" ? step.name === path[i] : typeof path[i] === "number",
  );
}

/** The objects and lists that `root` holds more than once. */
function repeatedIn(root: object): Set<object> {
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
