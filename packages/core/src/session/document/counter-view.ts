/**
 * Computes the value of a PN-counter, in which concurrent increments add up.
 *
 * Each writer has a *cell* with the totals that it has added and subtracted. A reset records the
 * totals that it has read as that cell's *floor*. The value is the start value plus whatever the
 * cells hold above their floors.
 *
 * Example: A's cell is +5. B resets the counter, writing start 0 and floor +5. Concurrently, A adds
 * 2, so its cell is +7. The value is 0 + (7 - 5) = 2.
 */
import type { WriterId } from "../../ids.js";
import { type CellView, type CounterView, type Entry, laterEntry } from "./view.js";

/** The entries of a counter. */
export interface CounterParts {
  start: Entry | undefined;
  cells: Map<WriterId, Entry> | undefined;
  floors: Map<WriterId, readonly Entry[]> | undefined;
}

/** The counter's view. Undefined if it has no start value and no increments since its reset. */
export function counterView(branch: CounterParts): CounterView | undefined {
  const isStarted = branch.start?.leaf.kind === "scalar";
  if (!isStarted && !branch.cells) return undefined;
  const cells: CellView[] = [];
  let value = startOf(branch);
  // Floating-point sums depend on their order, so every node adds in the order of the writers.
  for (const writer of [...(branch.cells?.keys() ?? [])].sort((a, b) => a - b)) {
    const leaf = branch.cells?.get(writer)?.leaf;
    if (leaf?.kind !== "totals") continue;
    const floor = floorOf(branch, writer);
    if (leaf.plus <= floor.plus && leaf.minus <= floor.minus) continue;
    cells.push({ writer, plus: leaf.plus, minus: leaf.minus });
    value += Math.max(0, leaf.plus - floor.plus) - Math.max(0, leaf.minus - floor.minus);
  }
  if (!isStarted && cells.length === 0) return undefined;
  return { start: isStarted ? branch.start : undefined, cells, value: finite(value) };
}

function startOf(branch: CounterParts): number {
  return branch.start?.leaf.kind === "scalar" ? (branch.start.leaf.value as number) : 0;
}

function finite(value: number): number {
  if (Number.isNaN(value)) return 0;
  return Math.min(Math.max(value, -Number.MAX_VALUE), Number.MAX_VALUE) + 0;
}

function floorOf(branch: CounterParts, writer: WriterId): { plus: number; minus: number } {
  let plus = 0;
  let minus = 0;
  for (const { leaf } of branch.floors?.get(writer) ?? []) {
    if (leaf.kind !== "totals") continue;
    plus = Math.max(plus, leaf.plus);
    minus = Math.max(minus, leaf.minus);
  }
  return { plus, minus };
}

/** The latest entry that contributes to `counter`. */
export function latestOfCounter(branch: CounterParts, counter: CounterView): Entry | undefined {
  let latest = counter.start;
  for (const { writer } of counter.cells) latest = laterEntry(latest, branch.cells?.get(writer));
  return latest;
}
