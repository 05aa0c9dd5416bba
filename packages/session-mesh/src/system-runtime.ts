/**
 * Runs a replica with real clocks, timers and randomness.
 *
 * An input runs to completion first. Its sends, answers and events are delivered afterwards, in
 * order, so nothing re-enters the replica, and a listener may start another input at once.
 *
 * Any exception from the replica is a bug. The runtime then stops for good and calls `failed`.
 */
import {
  assert,
  type EventBody,
  type LinkId,
  type Millis,
  type Outcome,
  type Prng,
  type Replica,
  type Runtime,
  type StorageBatch,
  type Ticket,
  type Timer,
} from "@session-mesh/core";
import { meshError, MeshError } from "./mesh-error.js";
import { type Clock, soon, systemClock } from "./timers.js";

/** The longest delay that a timer can take. */
const TIMER_MS_MAX: Millis = 2_147_483_647;

/** Timers that a caller waits for. They keep the process alive. */
const AWAITED: ReadonlySet<Timer["kind"]> = new Set([
  "ack-deadline",
  "pull-deadline",
  "token-deadline",
  "drain-deadline",
]);

/** Where what a replica asks for goes. None may throw. */
export interface RuntimeOutputs {
  send(link: LinkId, frame: Uint8Array): void;
  closeLink(link: LinkId, reason: string): void;
  dial(address: string): void;
  emit(event: EventBody, atMs: Millis): void;
  /** `persisted` or `persistFailed` must follow as an input. */
  persist(batch: StorageBatch): void;
  /** Another member sent a WebRTC signal. */
  signalled?(from: string, signal: string): void;
  /** A bug was met, and the replica will not run again. */
  failed(error: unknown): void;
}

interface Waiting {
  readonly kind: Outcome["kind"];
  resolve(outcome: Outcome): void;
  reject(error: MeshError): void;
}

/** The runtime of one replica. */
export class SystemRuntime implements Runtime {
  readonly random: Prng;
  readonly clock: Clock;
  readonly #outputs: RuntimeOutputs;
  readonly #timers = new Set<() => void>();
  readonly #tickets = new Tickets<Waiting>();
  #replica: Replica | undefined;
  #pending: (() => void)[] = [];
  #isRunning = false;
  #isDelivering = false;
  #wallMs: Millis;
  #elapsedMs: Millis;
  /** Why no input is taken any more. */
  #ended: MeshError | undefined;

  constructor(outputs: RuntimeOutputs, random: Prng, clock: Clock = systemClock) {
    this.#outputs = outputs;
    this.random = random;
    this.clock = clock;
    this.#wallMs = clock.wallMs();
    this.#elapsedMs = clock.elapsedMs();
  }

  /** Hands over the replica that was built on this runtime; once, before any input. */
  attach(replica: Replica): void {
    this.#replica = replica;
  }

  /** Runs a local input. Throws a MeshError when the mesh is closed or has failed. */
  run<T>(input: (replica: Replica) => T): T {
    if (this.#ended) throw this.#ended;
    assert(!this.#isRunning, "an input must not arrive inside another one");
    assert(this.#replica !== undefined, "a replica must be attached before the first input");
    this.#isRunning = true;
    this.#wallMs = this.clock.wallMs();
    this.#elapsedMs = this.clock.elapsedMs();
    let result: T;
    try {
      result = input(this.#replica);
    } catch (cause) {
      throw this.#fail(cause);
    } finally {
      this.#isRunning = false;
    }
    this.#deliver();
    return result;
  }

  /** Runs an input that comes from outside: ignored once the runtime has ended. */
  feed(input: (replica: Replica) => void): void {
    if (this.#ended) return;
    try {
      this.run(input);
    } catch (error) {
      // `failed` has already been called.
      if (!(error instanceof MeshError)) throw error;
    }
  }

  /** Runs an input that is answered through a ticket, and waits for the answer. */
  ask<T extends Outcome>(
    kind: T["kind"],
    input: (replica: Replica, ticket: Ticket) => void,
  ): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const ticket = this.#tickets.open({ kind, resolve: resolve as Waiting["resolve"], reject });
      try {
        this.run((replica) => input(replica, ticket));
      } catch (error) {
        // After a bug the ticket has already been rejected.
        this.#tickets.take(ticket)?.reject(error as MeshError);
      }
    });
  }

  /** Stops taking inputs, and rejects every pending call with `reason`. */
  end(reason: MeshError): void {
    if (this.#ended) return;
    this.#ended = reason;
    for (const cancel of this.#timers) cancel();
    this.#timers.clear();
    for (const { reject } of this.#tickets.takeAll()) reject(reason);
  }

  wallMs(): Millis {
    return this.#wallMs;
  }

  elapsedMs(): Millis {
    return this.#elapsedMs;
  }

  send(link: LinkId, frame: Uint8Array): void {
    this.#pending.push(() => this.#outputs.send(link, frame));
  }

  closeLink(link: LinkId, reason: string): void {
    this.#pending.push(() => this.#outputs.closeLink(link, reason));
  }

  dial(address: string): void {
    this.#pending.push(() => this.#outputs.dial(address));
  }

  emit(event: EventBody): void {
    const atMs = this.#wallMs;
    this.#pending.push(() => this.#outputs.emit(event, atMs));
  }

  settle(ticket: Ticket, outcome: Outcome): void {
    this.#pending.push(() => {
      const waiting = this.#tickets.take(ticket);
      if (!waiting) return;
      const { kind } = waiting;
      assert(outcome.kind === kind, "a ticket was settled with another outcome", outcome.kind);
      waiting.resolve(outcome);
    });
  }

  persist(batch: StorageBatch): void {
    this.#pending.push(() => this.#outputs.persist(batch));
  }

  signalled(from: string, signal: string): void {
    this.#pending.push(() => this.#outputs.signalled?.(from, signal));
  }

  schedule(timer: Timer, delayMs: Millis): void {
    const fire = (): void => this.feed((replica) => replica.fire(timer));
    if (delayMs === 0) {
      soon(fire);
      return;
    }
    const isAwaited = AWAITED.has(timer.kind);
    const onTime = (): void => {
      this.#timers.delete(cancel);
      // What arrived while this process was busy is taken before time is said to be over.
      if (isAwaited) soon(fire);
      else fire();
    };
    const cancel = this.clock.after(Math.min(delayMs, TIMER_MS_MAX), onTime, { isAwaited });
    this.#timers.add(cancel);
  }

  #deliver(): void {
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    while (this.#pending.length > 0) {
      const batch = this.#pending;
      this.#pending = [];
      for (const output of batch) output();
    }
    this.#isDelivering = false;
  }

  #fail(cause: unknown): MeshError {
    const error = meshError("SM_INTERNAL_ERROR", { reason: String(cause) }, { cause });
    this.#pending = [];
    this.end(error);
    this.#outputs.failed(cause);
    return error;
  }
}

/** The bound on pending calls. The replica's own limits are far lower. */
const PLACES_MAX = 2 ** 20;

/** Together with a place it fits into a number exactly. */
const NUMBERS_MAX = 2 ** 32;

interface OpenTicket<T> {
  readonly ticket: Ticket;
  readonly waiting: T;
}

/**
 * Pending calls by ticket. An array with reused places, because a Map with this turnover rebuilds
 * its table constantly and keeps finished requests in memory until a full collection.
 */
export class Tickets<T> {
  readonly #places: (OpenTicket<T> | undefined)[] = [];
  readonly #free: number[] = [];
  #last = 0;

  /** A new ticket for `waiting`. */
  open(waiting: T): Ticket {
    this.#last = (this.#last + 1) % NUMBERS_MAX;
    const place = this.#free.pop() ?? this.#places.length;
    assert(place < PLACES_MAX, "more wait than there are places for");
    const ticket = (this.#last * PLACES_MAX + place) as Ticket;
    this.#places[place] = { ticket, waiting };
    return ticket;
  }

  /** Removes and returns the pending call of a ticket. */
  take(ticket: Ticket): T | undefined {
    const place = ticket % PLACES_MAX;
    const held = this.#places[place];
    if (held?.ticket !== ticket) return undefined;
    this.#places[place] = undefined;
    this.#free.push(place);
    return held.waiting;
  }

  /** Removes and returns all pending calls, oldest first. */
  takeAll(): T[] {
    const held = this.#places.filter((each) => each !== undefined);
    held.sort((a, b) => a.ticket - b.ticket);
    return held.flatMap(({ ticket }) => this.take(ticket) ?? []);
  }
}
