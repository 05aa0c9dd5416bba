/**
 * The messages between the node and the interpreter's thread. Both ends can wait for one without
 * their event loop: `redis.call` is synchronous, and a transaction may have to finish at once.
 *
 * Bytes are text with one character for each, which is cheaper to pass than a buffer.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import type { Millis } from "session-mesh";
import type { Reply } from "../reply.js";

/** A script to run. Without `input`, it is only compiled, and the reply is its `sha`. */
export interface Job {
  readonly sha: string;
  readonly body: string;
  readonly input?: { readonly keys: readonly string[]; readonly args: readonly string[] };
}

/** What the thread sends. A call is answered with a `Reply`. */
export type Report =
  | { readonly kind: "ready" }
  | { readonly kind: "call"; readonly args: readonly string[] }
  | { readonly kind: "done"; readonly reply: Reply }
  /** The interpreter cannot be used again. */
  | { readonly kind: "crashed"; readonly reason: string };

/** One end, in a form that can be passed to a thread. */
export interface ChannelEnd {
  readonly port: MessagePort;
  /** Shared counters of the messages in each direction. */
  readonly sent: Int32Array;
  readonly arrived: Int32Array;
}

export function createEnds(): [ChannelEnd, ChannelEnd] {
  const { port1, port2 } = new MessageChannel();
  const counter = (): Int32Array => new Int32Array(new SharedArrayBuffer(4));
  const [forth, back] = [counter(), counter()];
  return [
    { port: port1, sent: forth, arrived: back },
    { port: port2, sent: back, arrived: forth },
  ];
}

export class Channel<Out, In> {
  readonly #end: ChannelEnd;

  constructor(end: ChannelEnd) {
    this.#end = end;
  }

  send(message: Out): void {
    const { port, sent } = this.#end;
    port.postMessage(message);
    Atomics.add(sent, 0, 1);
    Atomics.notify(sent, 0);
  }

  /** Blocks this thread for `waitMs` at most. It can return earlier without a message. */
  receive(waitMs: Millis): In | undefined {
    const { port, arrived } = this.#end;
    const count = Atomics.load(arrived, 0);
    const early = receiveMessageOnPort(port);
    if (!early) Atomics.wait(arrived, 0, count, waitMs);
    return (early ?? receiveMessageOnPort(port))?.message as In | undefined;
  }
}
