/** Checks that options are an object without unknown keys. */
import { meshError } from "../messages/mesh-error.js";

/** Throws a MeshError unless `options` is an object whose names are all among `known`. */
export function requireOptions(options: unknown, known: readonly string[], who: string): void {
  const valid = known.join(", ");
  if (!isObject(options)) throw meshError("SM_OPTIONS_NOT_OBJECT", { function: who, valid });
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown === undefined) return;
  throw meshError("SM_UNKNOWN_OPTION", { option: unknown, function: who, valid });
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}
