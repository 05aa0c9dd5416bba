/**
 * Values that stay whole: an assigned object or list (M14), and a group of attributes (M15).
 *
 * Such a value is written leaf by leaf like any other, so that later changes in place can merge. Its
 * entries carry a role as their fourth element, which decides what is shown and never what is kept.
 * Version 0.6 therefore holds the same entries, and passes the roles on without reading them.
 */
import type { Stamp } from "../../ids.js";
import { fieldKey, ROOT_KEY } from "./keys.js";

/** The entry hides everything older beneath it, except counters. */
export const ASSIGNED = 1;

/**
 * The entry is shown only while the entry above it is of the same commit. So no remainder of a value
 * shows after a concurrent request has deleted or replaced its marker.
 */
export const PART = 2;

/** The entry is an assigned value, or a part of one (M14, M15). */
type AssignmentRole = typeof ASSIGNED | typeof PART;

/** On a list that began with several elements, and on each of those: a hash of that list (M5). */
type ListHash = string;

/** At {@link SEEN_STEP}: the fields that the deletion of an object saw, as in `/id/role` (M4). */
export type SeenFields = string;

/** The entry's key tells the two notes apart. Version 0.11 passes them on without reading them. */
type Note = ListHash | SeenFields;

export type Role = AssignmentRole | Note;

/** The role of an untrusted entry. */
export function roleIn(raw: readonly unknown[]): Role | undefined {
  const role = raw.length === 4 ? raw[3] : undefined;
  return role === ASSIGNED || role === PART || isNote(role) ? role : undefined;
}

export function isNote(role: unknown): role is Note {
  return typeof role === "string";
}

/** Whether an entry or an operation writes an assigned value, or a part of one. */
export function isOfAssignment({ role }: { readonly role?: Role | undefined }): boolean {
  return role === ASSIGNED || role === PART;
}

/** Leads from a deleted object to its note. That entry is a deletion, and is forgotten like one. */
export const SEEN_STEP: string = fieldKey(ROOT_KEY, "\0seen");

/** The note holds each name as the last step of its key. */
export function namesInNote(note: SeenFields): Set<string> {
  return new Set(note.match(/\/[^/]*/g));
}

/** The note of a list with this canonical text. It has 52 bits, from two multiplicative hashes. */
export function noteOfList(text: string): ListHash {
  let [high, low] = [1, 1];
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    high = Math.imul(high ^ (high >>> 15) ^ unit, 0x85eb_ca6b);
    low = Math.imul(low ^ (low >>> 13) ^ unit, 0xc2b2_ae35);
  }
  return ((high >>> 12) * 2 ** 32 + (low >>> 0)).toString(36);
}

type Written = Stamp & { readonly role: Role | undefined };

/** Whether a later commit has begun the list of this element again, with equal elements. */
export function hasLaterCopy(element: Written, list: Written | undefined): boolean {
  return isNote(element.role) && element.role === list?.role && !isSameCommit(element, list);
}

export function isSameCommit(a: Stamp, b: Stamp): boolean {
  return a.hlc === b.hlc && a.writer === b.writer;
}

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

export function isHidden({ hlc, writer, role }: Written, { marker, assigned }: Above): boolean {
  if (role === PART && (hlc !== marker?.hlc || writer !== marker.writer)) return true;
  return assigned !== undefined && (hlc - assigned.hlc || writer - assigned.writer) < 0;
}
