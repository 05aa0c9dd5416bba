/**
 * Values that stay whole: an assigned object or list (M14), and a group of attributes (M15).
 *
 * Such a value is written leaf by leaf like any other, so that later changes in place can merge. Its
 * entries carry a role as their fourth element, which decides what is shown and never what is kept.
 * Version 0.6 therefore holds the same entries, and passes the roles on without reading them.
 */
import type { Stamp } from "../ids.js";
import { fieldKey, ROOT_KEY } from "./keys.js";

/** The entry hides everything older beneath it, except counters. */
export const ASSIGNED = 1;

/**
 * The entry is shown only while the entry above it is of the same commit. So no remainder of a value
 * shows after a concurrent request has deleted or replaced its marker.
 */
export const PART = 2;

export type Role = typeof ASSIGNED | typeof PART;

/** The session has no marker of its own. If it is one group, this entry stands above its parts. */
export const SESSION_MARKER_KEY: string = fieldKey(ROOT_KEY, "\0whole");

/** What a request's changes keep whole. Without these rules, every object merges field by field. */
export interface MergeRules {
  /** Top-level attributes that belong together, or the whole session. No name is in two groups. */
  readonly groups: readonly (readonly string[])[] | "all";
  /** Whether a top-level attribute is the store's own. It merges field by field, and is in no group. */
  isExempt(name: string): boolean;
}

/** Whether `key` is `above`, or that of an attribute or a list element beneath it. */
export function isWithin(key: string, above: string): boolean {
  if (!key.startsWith(above)) return false;
  return key === above || key[above.length] === "/" || key.startsWith("~@", above.length);
}

/** What decides whether the entries directly beneath a key are shown. */
export interface Above {
  /** The entry at the key, unless it is hidden. */
  readonly marker: Stamp | undefined;
  /** The latest assignment at or above the key. */
  readonly assigned: Stamp | undefined;
}

export function isHidden(
  { hlc, writer, role }: Stamp & { readonly role: Role | undefined },
  { marker, assigned }: Above,
): boolean {
  if (role === PART && (hlc !== marker?.hlc || writer !== marker.writer)) return true;
  return assigned !== undefined && (hlc - assigned.hlc || writer - assigned.writer) < 0;
}
