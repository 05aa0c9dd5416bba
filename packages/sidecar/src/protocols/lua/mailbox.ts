/**
 * Shared memory in which the node and the interpreter's thread take turns to leave one message. Both
 * can wait without their event loop: `redis.call` is synchronous, and a transaction may have to
 * finish at once.
 */
import type { Bytes, Millis } from "session-mesh";

/** Half of the interpreter's memory, in which a message exists twice: as bytes and as Lua's values. */
export const MESSAGE_BYTES_MAX: Bytes = 32 * 1024 * 1024;

const HEAD_BYTES: Bytes = 8;
const KIND = 0;
const LENGTH = 1;

/**
 * The node sends a script as `input`, and the reply to each call too. The thread's calls name the
 * protocol that the script speaks. After `crashed`, the interpreter cannot be used again.
 */
const KINDS = ["input", "ready", "call-resp2", "call-resp3", "done", "crashed"] as const;
const INPUT = KINDS.indexOf("input");

export type Kind = (typeof KINDS)[number];

export class Mailbox {
  readonly shared: SharedArrayBuffer;
  /** Where the sender writes its message. Pages take memory only once they are used. */
  readonly space: Buffer;
  readonly #head: Int32Array;

  constructor(shared: SharedArrayBuffer = new SharedArrayBuffer(HEAD_BYTES + MESSAGE_BYTES_MAX)) {
    this.shared = shared;
    this.space = Buffer.from(shared, HEAD_BYTES);
    this.#head = new Int32Array(shared, 0, 2);
  }

  /** The last message. The next one overwrites it. */
  get message(): Buffer {
    return this.space.subarray(0, this.#head[LENGTH]);
  }

  send(kind: Kind, length: Bytes): void {
    this.#head[LENGTH] = length;
    Atomics.store(this.#head, KIND, KINDS.indexOf(kind));
    Atomics.notify(this.#head, KIND);
  }

  /** For the node: blocks for `waitMs` at most. Returns `input` while the thread is still at work. */
  awaitReport(waitMs: Millis): Kind {
    Atomics.wait(this.#head, KIND, INPUT, waitMs);
    return KINDS[Atomics.load(this.#head, KIND)] as Kind;
  }

  /** For the thread: blocks until the node has answered. */
  awaitInput(): Buffer {
    for (;;) {
      const kind = Atomics.load(this.#head, KIND);
      if (kind === INPUT) return this.message;
      Atomics.wait(this.#head, KIND, kind);
    }
  }
}
