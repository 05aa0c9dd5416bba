/** The id types, units and logical clocks that all of core uses. */
import { assert } from "./errors.js";
declare const brand: unique symbol;
type Branded<T, B extends string> = T & { readonly [brand]: B };

/** The name of a node, unique in its cluster: 1 to 64 characters. */
export type NodeId = Branded<string, "NodeId">;

/** The keyed hash of a session's raw id: 22 characters of base64url, 128 bits. Raw ids never enter core. */
export type SessionId = Branded<string, "SessionId">;

/**
 * Identifies one process as the author of writes. It is a random integer below 2^53, and is also
 * Yjs' clientID.
 */
export type WriterId = Branded<number, "WriterId">;

/** Identifies one transport connection. The host assigns it, and never reuses it. */
export type LinkId = Branded<number, "LinkId">;

/** A duration in milliseconds, or a time in milliseconds since 1970. */
export type Millis = number;

/** A count of bytes. */
export type Bytes = number;

/** The number of characters in a {@link SessionId}. */
export const SESSION_ID_LENGTH = 22;

const SESSION_ID = /^[A-Za-z0-9_-]{22}$/;

/** Whether `value` has the form of a {@link SessionId}. */
export function isSessionId(value: unknown): value is SessionId {
  return typeof value === "string" && SESSION_ID.test(value);
}

/** Whether `value` can be a {@link WriterId}. */
export function isWriterId(value: unknown): value is WriterId {
  return Number.isSafeInteger(value) && (value as number) > 0;
}

/** Whether `value` has the form of a {@link NodeId}. */
export function isNodeId(value: unknown): value is NodeId {
  return typeof value === "string" && value.length > 0 && value.length <= 64;
}

/** How many partitions the sessions are divided into, by the first bits of their ids. */
export const PARTITION_COUNT = 256;

/** The characters of a session id. */
export const BASE64URL = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

/** The 6-bit value of each base64url character, indexed by its character code. */
const SIX_BITS = Uint8Array.from({ length: 128 }, (_, code) =>
  Math.max(0, BASE64URL.indexOf(String.fromCharCode(code))),
);

/** The partition of a session, in [0, {@link PARTITION_COUNT}). */
export function partitionOf(session: SessionId): number {
  const high = SIX_BITS[session.charCodeAt(0)] as number;
  return (high << 2) | ((SIX_BITS[session.charCodeAt(1)] as number) >> 4);
}

/** How many characters of a session id go into each word: 30 bits, and 12 in the last. */
const WORD_LENGTHS = [5, 5, 5, 5, 2] as const;

/** Writes a session id as five 32-bit words, for arithmetic. */
export function wordsOfSessionId(session: SessionId, into: Uint32Array): void {
  let at = 0;
  for (let word = 0; word < WORD_LENGTHS.length; word++) {
    let bits = 0;
    for (const end = at + (WORD_LENGTHS[word] as number); at < end; at++) {
      bits = (bits << 6) | (SIX_BITS[session.charCodeAt(at)] as number);
    }
    into[word] = bits;
  }
}

/** The session id that {@link wordsOfSessionId} wrote. */
export function sessionIdFrom(words: readonly number[]): SessionId {
  let id = "";
  WORD_LENGTHS.forEach((length, word) => {
    for (let i = length - 1; i >= 0; i--) {
      id += BASE64URL.charAt(((words[word] as number) >>> (i * 6)) & 63);
    }
  });
  return id as SessionId;
}

/**
 * A hybrid logical clock: 42 bits of milliseconds since 2020 and 11 bits of counter, so `<` orders
 * them. Kulkarni, Demirbas et al. 2014, https://cse.buffalo.edu/tech-reports/2014-04.pdf
 */
export type Hlc = Branded<number, "Hlc">;

/** The logical clock and writer of a write. Of two concurrent writes, the higher stamp wins. */
export interface Stamp {
  readonly hlc: Hlc;
  readonly writer: WriterId;
}

/** The lowest value of a hybrid logical clock. */
export const HLC_ZERO: Hlc = 0 as Hlc;

// oxlint-disable-next-line no-restricted-globals -- reason: a fixed date, not the clock
const EPOCH_MS = Date.UTC(2020, 0, 1);
const COUNTERS_PER_MS = 2048;

/** The lowest logical clock value in a millisecond. Times before 2020 give {@link HLC_ZERO}. */
export function hlcFromMillis(wallMs: Millis): Hlc {
  return (Math.max(0, Math.floor(wallMs) - EPOCH_MS) * COUNTERS_PER_MS) as Hlc;
}

/** The wall-clock millisecond that a clock lies in. */
export function hlcToMillis(hlc: Hlc): Millis {
  return Math.floor(hlc / COUNTERS_PER_MS) + EPOCH_MS;
}

/** A clock value that is at least the wall clock, and later than the values that were seen. */
export function hlcAfter(wallMs: Millis, seen = -1, alsoSeen = -1): Hlc {
  const next = Math.max(hlcFromMillis(wallMs), seen + 1, alsoSeen + 1);
  assert(Number.isSafeInteger(next), "the hybrid logical clock overflowed", next);
  return next as Hlc;
}

/** Negative, 0 or positive as `a` is before, equal to, or after `b`. */
export function compareStamps(a: Stamp, b: Stamp): number {
  return a.hlc - b.hlc || a.writer - b.writer;
}

/** Whether `value` can be an {@link Hlc}. */
export function isHlc(value: unknown): value is Hlc {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
