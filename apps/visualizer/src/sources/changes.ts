/** The difference between two copies of a session, in words. */
import type { JsonValue } from "@session-mesh/core";
import type { CopyLook } from "./source.js";

/** One difference. `key` and `value` identify what was added or set. */
export interface Change {
  readonly text: string;
  readonly key?: string;
  readonly value?: JsonValue;
}

/** For example `cart + tea`, `cart − figs`, `city = Rome`. */
export function changesBetween(before: CopyLook, after: CopyLook): Change[] {
  if (after.status === "destroyed" && before.status !== "destroyed")
    return [{ text: "logged out" }];
  if (after.status !== "found") return [];
  const old = new Map(Object.entries(attributesOf(before)));
  const now = new Map(Object.entries(attributesOf(after)));
  return [...new Set([...old.keys(), ...now.keys()])].flatMap((key): Change[] => {
    const value = now.get(key);
    if (value === undefined) return [{ text: `${key} deleted` }];
    if (isEqual(old.get(key), value)) return [];
    const list = old.get(key) ?? [];
    const edits = Array.isArray(list) && Array.isArray(value) ? listChanges(key, list, value) : [];
    return edits.length > 0 ? edits : [{ text: `${key} = ${textOf(value)}`, key, value }];
  });
}

function listChanges(
  key: string,
  before: readonly JsonValue[],
  after: readonly JsonValue[],
): Change[] {
  const removed = [...before];
  const added: Change[] = [];
  for (const value of after) {
    const index = removed.findIndex((item) => isEqual(item, value));
    if (index >= 0) removed.splice(index, 1);
    else added.push({ text: `${key} + ${textOf(value)}`, key, value });
  }
  return [...added, ...removed.map((item) => ({ text: `${key} − ${textOf(item)}` }))];
}

/** Compares by content. */
export function isEqual(a: JsonValue | undefined, b: JsonValue | undefined): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

/** A value as the page prints it. */
export function textOf(value: JsonValue): string {
  if (typeof value === "string") return value;
  if (value === null || typeof value !== "object" || Array.isArray(value)) {
    return JSON.stringify(value);
  }
  return Object.entries(value)
    .map(([key, part]) => `${key}: ${textOf(part as JsonValue)}`)
    .join(", ");
}

/** The fields of a copy; none if its value is not known. */
export function attributesOf({ value }: CopyLook): Readonly<Record<string, JsonValue>> {
  return value !== null && typeof value === "object" && !Array.isArray(value)
    ? (value as Readonly<Record<string, JsonValue>>)
    : {};
}
