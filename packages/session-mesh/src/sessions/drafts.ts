/**
 * The groups of a provisional session (P9). Its requests have not seen the original's values, so
 * they must neither replace them nor mix with them (M15). Each group is therefore stored as a
 * draft: one atomic value under a hidden name, which shows only while the session has no attribute
 * of that group.
 */
import {
  atomic,
  type Base,
  fieldKey,
  type MergeRules,
  namesIn,
  type Operation,
} from "@session-mesh/core";
import { isExempt } from "./together.js";

type Attributes = Record<string, unknown>;

/** The names of a group's attributes, or the whole session. */
export type Group = readonly string[] | "all";

/** The prefix of a draft's name. The group follows as JSON, so that a reader needs no options. */
const PREFIX = "\0draft ";

/**
 * Whether an operation deletes a draft that may hold this attribute. The first write after the
 * original's return deletes the drafts.
 */
export function dropsDraftOf(name: string, { kind, key }: Operation): boolean {
  if (kind !== "clear" || !key.startsWith(fieldKey("", PREFIX))) return false;
  const spelled = (text: string): string => fieldKey("", JSON.stringify(text)).slice(1);
  return key.endsWith(spelled("all")) || key.includes(spelled(name));
}

/** Whether a session holds a draft, which shows only if certain attributes are absent. */
export function hasDraft(value: Attributes): boolean {
  return Object.keys(value).some((name) => name.startsWith(PREFIX));
}

/** The groups that a new provisional session keeps as drafts. */
export function groupsOf(rules: MergeRules | "fields" | undefined): readonly Group[] | undefined {
  if (rules === undefined || rules === "fields" || rules.groups.length === 0) return undefined;
  return rules.groups === "all" ? ["all"] : rules.groups;
}

/** Replaces each visible draft with its attributes, and returns the groups of those drafts. */
export function showDrafts(value: Attributes, base: Base): Group[] | undefined {
  let shown: Group[] | undefined;
  // The names are sorted, so hidden ones come first.
  for (const name of namesIn(base)) {
    if (name >= "\x01") break;
    if (!name.startsWith(PREFIX)) continue;
    const group = JSON.parse(name.slice(PREFIX.length)) as Group;
    const draft = value[name] as Attributes;
    delete value[name];
    if (Object.keys(value).some((each) => includes(group, each))) continue;
    Object.defineProperties(value, Object.getOwnPropertyDescriptors(draft));
    (shown ??= []).push(group);
  }
  return shown;
}

/** `value` as it is stored, with the attributes of `groups` in their drafts. */
export function withDrafts(value: Attributes, groups: readonly Group[] | undefined): Attributes {
  if (!groups) return value;
  const entries = Object.entries(value);
  const drafts = groups.map((group) => [
    PREFIX + JSON.stringify(group),
    atomic(Object.fromEntries(entries.filter(([name]) => includes(group, name)))),
  ]);
  const others = entries.filter(([name]) => !groups.some((group) => includes(group, name)));
  return Object.fromEntries([...drafts, ...others]);
}

function includes(group: Group, name: string): boolean {
  return group === "all" ? !isExempt(name) : group.includes(name);
}
