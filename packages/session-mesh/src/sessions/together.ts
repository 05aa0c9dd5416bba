/** The option `together` of the adapters and of `MeshStore`. */
import type { MergeRules } from "@session-mesh/core";
import { meshError } from "../messages/mesh-error.js";

/**
 * What overlapping requests never mix, besides an object that a request assigns.
 *
 * - Groups of top-level attributes, such as `[["cart", "total"]]`. If both requests change a group,
 *   the later one's values stay as a whole.
 * - `"all"`: the whole session is one group, as with a store that saves whole sessions.
 * - `"nothing"`: even assigned objects merge field by field.
 */
export type Together = readonly (readonly string[])[] | "all" | "nothing";

/** The rules for sessions that have no cookie: no groups, and only assignments stay whole. */
export const ASSIGNMENTS_ONLY: MergeRules = { groups: [], isExempt: () => false };

/** The library copies the cookie in order to change it, and hides its own marks behind a NUL. */
export function isExempt(name: string): boolean {
  return name === "cookie" || name.startsWith("\0");
}

/** Whether the rule for overlapping requests applies, as it does unless `together` is a word. */
export function mergesAttributes(rules: MergeRules | "fields" | undefined): rules is MergeRules {
  return typeof rules === "object" && rules.groups !== "all";
}

/** Checks the option. Throws a MeshError that names the remedy. */
export function mergeRulesOf(together: Together = []): MergeRules | "fields" {
  if (together === "nothing") return "fields";
  if (together === "all") return { groups: "all", isExempt };
  const problem = problemOf(together);
  if (problem !== undefined) throw meshError("SM_INVALID_OPTION", { option: "together", problem });
  return { groups: together.map((group) => [...group]), isExempt };
}

function problemOf(groups: unknown): string | undefined {
  const isName = (name: unknown): boolean => typeof name === "string" && name !== "";
  const isGroup = (group: unknown): boolean => Array.isArray(group) && group.every(isName);
  if (!Array.isArray(groups) || !groups.every(isGroup)) {
    return 'must be "all", "nothing" or a list of groups, such as [["cart", "total"]]';
  }
  const seen = new Set<string>();
  for (const name of groups.flat() as string[]) {
    const quoted = JSON.stringify(name);
    if (name.includes(".")) return `cannot name the path ${quoted}: name its top-level attribute`;
    if (isExempt(name)) return `cannot name ${quoted}, which is not an attribute: leave it out`;
    if (seen.has(name)) return `names ${quoted} twice: join its groups into one`;
    seen.add(name);
  }
  return undefined;
}
