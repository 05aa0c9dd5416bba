/** The merge laws M1 to M13 in words, a line each, as a visitor reads them. */
import type { Law } from "@session-mesh/core";

export const LAWS: Readonly<Record<Law, string>> = {
  M1: "Two different keys: both stay.",
  M2: "The same key: the write with the higher clock wins.",
  M3: "Set and deleted: the one with the higher clock wins.",
  M4: "An object deleted, a new field set in it: the new field stays.",
  M5: "Both added to one list: all items stay, in one order.",
  M6: "An item removed and edited: it is removed.",
  M7: "Two fields of one item: both stay.",
  M8: "Both incremented a counter: the increments add up.",
  M9: "Logged out and written: logged out. A logout is final.",
  M10: "Both sides saw the user: the later visit counts.",
  M11: "The same write came twice: no difference.",
  M12: "Two types under one name: the one with the higher clock wins.",
  M13: "Got a new id on both sides: the old id ends, each new session lives.",
};

/** Merge rules that have no winner. */
export const BOTH_STAY: ReadonlySet<Law> = new Set(["M1", "M5", "M7", "M8", "M10", "M11"]);
