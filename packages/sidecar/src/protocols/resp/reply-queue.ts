/** The replies of one connection, in the order of its commands, whichever is ready first. */
import { nextIteration } from "../../runtime/slices.js";
import type { ReplyEncoder } from "./reply-encoder.js";
import type { Deferred, Outcome, Protocol, Reply } from "../reply.js";

/** A longer list is encoded over several event-loop iterations. */
const PART_BYTES = 64 * 1024;
/** The least that an item of a list takes when it is encoded. */
const ITEM_BYTES = 4;

interface ReplySlot {
  reply: Reply | undefined;
  bytes: number;
  readonly protocol: Protocol;
  readonly commandName: string;
}

export interface ReplyQueueOptions {
  readonly encoder: ReplyEncoder;
  /** A pending reply is ready. The owner should call `sendReady` soon. */
  onReady(): void;
  /** A pending command has taken effect, so the next command may start. */
  onEffect(): void;
  /** A reply was an error. `commandName` is empty if the command has only just started. */
  onError(reply: Reply, commandName: string): void;
  /** Turns a command's exception or rejection into a reply. */
  onFailure(failure: unknown, commandName: string): Reply;
}

/** Keeps a place for each reply, and passes the ready replies at its front to the encoder. */
export class ReplyQueue {
  readonly #options: ReplyQueueOptions;
  #places: ReplySlot[] = [];
  #first = 0;
  #bytes = 0;
  /** The rest of the first reply, if a part of it is encoded. */
  #rest: Generator<void, void> | undefined;
  #isIterationAwaited = false;

  constructor(options: ReplyQueueOptions) {
    this.#options = options;
  }

  /** How many replies are pending, or are queued behind a pending reply. */
  get length(): number {
    return this.#places.length - this.#first;
  }

  /** The estimated size of the ready replies that are queued behind a pending reply. */
  get heldBytes(): number {
    return this.#bytes;
  }

  /**
   * Queues a command's outcome. Returns whether its effect is pending, so that the next command
   * waits.
   */
  take(outcome: Outcome, protocol: Protocol, commandName: string): boolean {
    if (outcome instanceof Promise) {
      const place = this.#reserve(protocol, commandName);
      outcome.then(
        (result) => this.#takeEffect(result, place),
        (failure) => this.#takeEffect(this.#options.onFailure(failure, commandName), place),
      );
      return true;
    }
    if (outcome.kind === "deferred") this.#await(outcome, this.#reserve(protocol, commandName));
    else this.add(outcome, protocol);
    return false;
  }

  /** A reply that is ready. */
  add(reply: Reply, protocol: Protocol): void {
    if (this.length === 0 && !("items" in reply && bytesOf(reply) > PART_BYTES)) {
      if (reply.kind === "error") this.#options.onError(reply, "");
      this.#options.encoder.write(reply, protocol);
    } else {
      this.#settle(reply, this.#reserve(protocol, ""));
      if (this.length === 1) this.sendReady();
    }
  }

  /** Passes replies to the encoder, up to the first pending one. */
  sendReady(): void {
    for (;;) {
      const place = this.#places[this.#first];
      if (place?.reply === undefined) break;
      if (place.bytes <= PART_BYTES) this.#options.encoder.write(place.reply, place.protocol);
      else if (!this.#writePart(place.reply, place.protocol)) break;
      this.#bytes -= place.bytes;
      this.#first++;
    }
    if (this.#first === this.#places.length) {
      this.#places = [];
      this.#first = 0;
    } else if (this.#first > 1_024) {
      this.#places = this.#places.slice(this.#first);
      this.#first = 0;
    }
  }

  /** Returns whether that was the last part. */
  #writePart(reply: Reply, protocol: Protocol): boolean {
    if (this.#isIterationAwaited) return false;
    this.#rest ??= this.#options.encoder.writeInParts(reply, protocol, PART_BYTES);
    if (this.#rest.next().done) {
      this.#rest = undefined;
      return true;
    }
    this.#isIterationAwaited = true;
    void nextIteration().then(() => {
      this.#isIterationAwaited = false;
      this.#options.onReady();
    });
    return false;
  }

  #reserve(protocol: Protocol, commandName: string): ReplySlot {
    const place: ReplySlot = { reply: undefined, bytes: 0, protocol, commandName };
    this.#places.push(place);
    return place;
  }

  #takeEffect(result: Reply | Deferred, place: ReplySlot): void {
    if (result.kind === "deferred") this.#await(result, place);
    else this.#settle(result, place);
    this.#options.onEffect();
  }

  #await({ reply }: Deferred, place: ReplySlot): void {
    const settle = (settled: Reply): void => {
      this.#settle(settled, place);
      this.#options.onReady();
    };
    reply.then(settle, (failure) => settle(this.#options.onFailure(failure, place.commandName)));
  }

  #settle(reply: Reply, place: ReplySlot): void {
    if (reply.kind === "error") this.#options.onError(reply, place.commandName);
    place.reply = reply;
    place.bytes = bytesOf(reply);
    this.#bytes += place.bytes;
  }
}

function bytesOf(reply: Reply): number {
  if (reply.kind === "bulk") return reply.value.length;
  if (reply.kind === "encoded") return reply.bytes.length;
  if (reply.kind === "name") return reply.text.length;
  if (!("items" in reply)) return 0;
  return reply.items.reduce((sum, item) => sum + ITEM_BYTES + bytesOf(item), 0);
}
