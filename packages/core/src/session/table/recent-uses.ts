/** Approximate usage statistics, which decide whether a session is worth keeping unpacked. */
import type { Millis, SessionId } from "../../ids.js";
import { hashOf } from "./records.js";

/** The hash table's size: several times the sessions that one process serves in ten seconds. */
const SLOTS = 2 ** 17;

/** Remembers in fixed memory which sessions were used lately. It misses some of them. */
export class RecentUses {
  readonly #windowMs: Millis;
  /** For each slot, the hash of an id or 0, and the time of its use, modulo 2^32. */
  #slots: Uint32Array | undefined;

  constructor(windowMs: Millis) {
    this.#windowMs = windowMs;
  }

  /**
   * Notes a use, and returns whether it is the second within the window. If two sessions share a
   * slot, the first keeps it for the whole window. Otherwise they could displace each other for
   * ever.
   */
  isSecondUse(session: SessionId, nowMs: Millis): boolean {
    const slots = (this.#slots ??= new Uint32Array(2 * SLOTS));
    const hash = hashOf(session) + 1;
    const at = 2 * (hash % SLOTS);
    const isTaken = slots[at] !== 0 && (nowMs - (slots[at + 1] as number)) >>> 0 < this.#windowMs;
    if (isTaken && slots[at] !== hash) return false;
    slots[at] = isTaken ? 0 : hash;
    slots[at + 1] = nowMs;
    return isTaken;
  }
}

const READ_SLOTS = 4_096;

/**
 * Counts how often each session was read within the current window. It misses some of the reads.
 */
export class RecentReads {
  /** For each slot, the hash of an id and its count. */
  readonly #slots = new Uint32Array(2 * READ_SLOTS);
  readonly #windowMs: Millis;
  #sinceMs: Millis = 0;

  constructor(windowMs: Millis) {
    this.#windowMs = windowMs;
  }

  /** Records a read. Returns the session's reads in this window, including this one. */
  count(session: SessionId, nowMs: Millis): number {
    const slots = this.#slots;
    if (nowMs - this.#sinceMs >= this.#windowMs) {
      slots.fill(0);
      this.#sinceMs = nowMs;
    }
    const hash = hashOf(session) >>> 0;
    const at = 2 * (hash % READ_SLOTS);
    const count = slots[at] === hash ? (slots[at + 1] as number) + 1 : 1;
    slots[at] = hash;
    slots[at + 1] = count;
    return count;
  }
}
