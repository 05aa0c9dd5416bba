/**
 * The fields of messages and records. Each `read…` returns a valid value, or throws `Malformed`.
 */
import {
  type Hlc,
  isHlc,
  isNodeId,
  isSessionId,
  isWriterId,
  type NodeId,
  type SessionId,
  type Stamp,
  type WriterId,
} from "../ids.js";

export type Wire = readonly unknown[];

/** Removes trailing nulls in place, so that absent fields at the end are not sent. */
export function withoutTrailingNulls(wire: unknown[]): Wire {
  while (wire.length > 0 && wire.at(-1) === null) wire.pop();
  return wire;
}

/** Longest address, detail or field name in a message. */
const TEXT_LENGTH_MAX = 1_024;

/** An untrusted value did not have the shape that its message needs. */
export class Malformed extends Error {}

/** A version vector: sorted pairs of writer and count. */
export function readVector(value: unknown): readonly number[] {
  const flat = readCounts(value, "vector");
  if (flat.length % 2 !== 0) throw new Malformed("a version vector has pairs");
  for (let i = 0; i < flat.length; i += 2) {
    const isAscending = i === 0 || (flat[i] as number) > (flat[i - 2] as number);
    if (!isWriterId(flat[i]) || !isAscending) throw new Malformed("a version vector is sorted");
    // A count of 0 is refused, so that equal vectors have only one encoding.
    if (flat[i + 1] === 0) throw new Malformed("a version vector counts from 1");
  }
  return flat;
}

/** Reads a stamp. Zero is valid: fields that merge by value, not by time, have no real stamp. */
export function readStamp(hlcValue: unknown, writerValue: unknown): Stamp {
  if (hlcValue === 0 && writerValue === 0) return { hlc: 0 as Hlc, writer: 0 as WriterId };
  return { hlc: readHlc(hlcValue), writer: readWriter(writerValue) };
}

export const isPresent = (value: unknown): boolean => value !== null && value !== undefined;

export const isCount = (value: unknown): value is number =>
  Number.isSafeInteger(value) && (value as number) >= 0;

export function readArray(value: unknown, what: string): readonly unknown[] {
  if (!Array.isArray(value)) throw new Malformed(`${what} must be an array`);
  return value;
}

export function readCount(value: unknown, what: string): number {
  if (!isCount(value)) throw new Malformed(`${what} must be an integer from 0`);
  return value;
}

export function readCounts(value: unknown, what: string): readonly number[] {
  const all = readArray(value, what);
  for (const each of all) readCount(each, what);
  return all as readonly number[];
}

/** Reads a finite, non-negative number of milliseconds. */
export function readTime(value: unknown, what: string): number {
  const isTime = typeof value === "number" && Number.isFinite(value) && value >= 0;
  if (!isTime) throw new Malformed(`${what} must be a time in milliseconds`);
  return value;
}

export function readText(
  value: unknown,
  what: string,
  lengthMax: number = TEXT_LENGTH_MAX,
): string {
  const isText = typeof value === "string" && value.length <= lengthMax;
  if (!isText) throw new Malformed(`${what} must be a text of at most ${lengthMax}`);
  return value;
}

export function readBytes(value: unknown): Uint8Array {
  if (!(value instanceof Uint8Array)) throw new Malformed("an update must be bytes");
  return value;
}

export function readSession(value: unknown): SessionId {
  if (!isSessionId(value)) throw new Malformed("not a session id");
  return value;
}

export function readNode(value: unknown): NodeId {
  if (!isNodeId(value)) throw new Malformed("not a node id");
  return value;
}

export function readWriter(value: unknown): WriterId {
  if (!isWriterId(value)) throw new Malformed("not a writer id");
  return value;
}

export function readHlc(value: unknown): Hlc {
  if (!isHlc(value)) throw new Malformed("not a hybrid logical clock");
  return value;
}
