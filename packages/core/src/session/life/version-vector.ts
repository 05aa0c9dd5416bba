/**
 * Version vectors: immutable arrays `[writer, count, writer, count, …]`, sorted by writer, as on
 * the wire.
 */
import type { WriterId } from "../../ids.js";
import type { VersionVector } from "../../messages.js";

/** The vector without writers. */
export const EMPTY_VECTOR: VersionVector = [];

/** The vector's count for `writer`, or 0 if it has none. */
export function versionOf(vector: VersionVector, writer: WriterId): number {
  for (let i = 0; i < vector.length; i += 2) {
    if (vector[i] === writer) return vector[i + 1] as number;
  }
  return 0;
}

/** A copy in which `writer` counts at least `count`, or `vector` itself if it already does. */
export function withVersion(vector: VersionVector, writer: WriterId, count: number): VersionVector {
  let at = 0;
  while (at < vector.length && (vector[at] as number) < writer) at += 2;
  const isListed = at < vector.length && vector[at] === writer;
  if ((isListed ? (vector[at + 1] as number) : 0) >= count) return vector;
  if (vector.length === (isListed ? 2 : 0)) return [writer, count];
  const raised = vector.slice();
  if (isListed) raised[at + 1] = count;
  else raised.splice(at, 0, writer, count);
  return raised;
}

/** The larger count of each writer, or `a` itself if `b` adds nothing. */
export function joinVectors(a: VersionVector, b: VersionVector): VersionVector {
  if (a === b) return a;
  let joined = a;
  for (let i = 0; i < b.length; i += 2) {
    joined = withVersion(joined, b[i] as WriterId, b[i + 1] as number);
  }
  return joined;
}

/** Whether `a` counts at least as much as `b` for every writer. */
export function dominates(a: VersionVector, b: VersionVector): boolean {
  for (let i = 0; i < b.length; i += 2) {
    if (versionOf(a, b[i] as WriterId) < (b[i + 1] as number)) return false;
  }
  return true;
}

/** The entries of `a` that are ahead of `b`. */
export function beyond(a: VersionVector, b: VersionVector): VersionVector {
  const ahead: number[] = [];
  for (let i = 0; i < a.length; i += 2) {
    const writer = a[i] as WriterId;
    const count = a[i + 1] as number;
    if (versionOf(b, writer) < count) ahead.push(writer, count);
  }
  return ahead;
}

/** A copy in which the count of writer `from` has moved to writer `to`. */
export function withRenamed(vector: VersionVector, from: WriterId, to: WriterId): VersionVector {
  const others = vector.filter((_, at) => vector[at & ~1] !== from);
  return others.length === vector.length
    ? vector
    : withVersion(others, to, versionOf(vector, from));
}
