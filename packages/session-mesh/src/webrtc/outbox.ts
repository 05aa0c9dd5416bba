/**
 * Queues messages for a data channel, so that the channel's own buffer stays small. In Node, a
 * channel reports its buffered bytes one event-loop iteration late, and has no event for an emptied
 * buffer. So it gets a few messages in each iteration, and is polled while it is full.
 */
import type { Millis } from "@session-mesh/core";
import { after, soon } from "../runtime/timers.js";
import type { SimplePeer } from "./simple-peer.js";

/** The bytes that the channel gets in one iteration: eight full messages, or many small ones. */
const ITERATION_BYTES_MAX = 131_072;
const ITERATION_MESSAGES_MAX = 256;

/**
 * Sent messages are removed from the queue this many at a time, which is faster than one by one.
 */
const SENT_MAX = 1_024;

/**
 * The bytes that the channel may buffer before it gets more, which is enough for 30 MB/s. With 2
 * MiB it is slower, because it sends in bursts and loses packets.
 */
const CHANNEL_BYTES_MAX = 131_072;

/** How long a full channel is left alone; timers of browsers take no less. */
const FULL_MS: Millis = 4;

/** How long a channel that has refused a message may take to report that it is closed. */
const REFUSED_MS: Millis = 1_000;

/** The messages on their way out of one end. */
export class Outbox {
  readonly #peer: SimplePeer;
  #waiting: Uint8Array[] = [];
  /** The index of the first entry of `#waiting` that has not been sent. */
  #next = 0;
  #waitingBytes = 0;
  #isFlowing = false;

  constructor(peer: SimplePeer) {
    this.#peer = peer;
  }

  /** The bytes that are queued and have not left this machine. */
  get bytes(): number {
    return this.#peer.connected ? this.#waitingBytes + this.#peer.bufferSize : 0;
  }

  /** Sends these after all others; without effect when the channel is closing. */
  put(messages: Iterable<Uint8Array>): void {
    for (const message of messages) {
      this.#waiting.push(message);
      this.#waitingBytes += message.length;
    }
    if (!this.#isFlowing) this.#flow();
  }

  readonly #flow = (): void => {
    this.#isFlowing = true;
    if (this.#peer.connected && this.#peer.bufferSize > CHANNEL_BYTES_MAX) {
      after(FULL_MS, this.#flow);
      return;
    }
    const isWaiting = this.#next < this.#waiting.length;
    if (this.#peer.connected && isWaiting && this.#sendSome()) {
      this.#forgetSent();
      // Messages queued in this iteration wait for the next, when the channel has reported its buffer.
      soon(this.#flow);
      return;
    }
    this.#isFlowing = false;
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#next = 0;
  };

  #forgetSent(): void {
    if (this.#next < SENT_MAX) return;
    this.#waiting.splice(0, this.#next);
    this.#next = 0;
  }

  /** Returns false if the channel has closed. It refuses messages before it reports that. */
  #sendSome(): boolean {
    let bytes = 0;
    for (let count = 0; count < ITERATION_MESSAGES_MAX && bytes < ITERATION_BYTES_MAX; count++) {
      const message = this.#waiting[this.#next];
      if (!message) return true;
      try {
        this.#peer.send(message);
      } catch {
        after(REFUSED_MS, () => this.#peer.destroy());
        return false;
      }
      this.#next += 1;
      this.#waitingBytes -= message.length;
      bytes += message.length;
    }
    return true;
  }
}
