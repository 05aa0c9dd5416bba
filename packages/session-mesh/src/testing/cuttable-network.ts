/** A network in memory that can be split into sides, which do not hear each other. */
import { setImmediate as nextIteration } from "node:timers/promises";
import { createMemoryNetwork } from "../transports/memory.js";
import type { Connection, ConnectionListener, Transport } from "../transports/transport.js";

/** A node answers a frame within this many iterations of the event loop. */
const QUIET_ITERATIONS = 4;

/** How many iterations `delivered` waits for a network that never rests. */
const ITERATIONS_MAX = 1_000;

/** Frames that wait on a stalled connection; with one more it closes. */
const WAITING_FRAMES_MAX = 10_000;

/** One end of an open connection. */
interface CuttableEnd {
  readonly address: string;
  readonly connection: Connection;
  readonly listener: ConnectionListener;
  readonly waiting: Uint8Array[];
}

export class CuttableNetwork {
  readonly #network = createMemoryNetwork();
  readonly #ends = new Set<CuttableEnd>();
  /** By address. All addresses without an entry are on one side. */
  readonly #sides = new Map<string, symbol>();
  #eventCount = 0;

  transport(name: string): Transport {
    const inner = this.#network.transport(name);
    const address = `memory://${name}`;
    return {
      isLoopback: true,
      listen: (accepted) => inner.listen((far) => this.#watch(address, far, accepted(far))),
      dial: (remote, dial) => {
        this.#eventCount += 1;
        if (!this.reaches(address, remote)) {
          setImmediate(() => dial.failed("the network is cut"));
          return;
        }
        inner.dial(remote, {
          opened: (near) => this.#watch(address, near, dial.opened(near)),
          failed: (detail, isNobodyThere) => dial.failed(detail, isNobodyThere),
        });
      },
      close: () => inner.close(),
    };
  }

  reaches(from: string, to: string): boolean {
    return this.#sides.get(from) === this.#sides.get(to);
  }

  /** Puts the addresses on a side of their own. Frames between sides wait. */
  stall(addresses: readonly string[]): void {
    const side = Symbol();
    for (const address of addresses) this.#sides.set(address, side);
    this.#deliverWaiting();
  }

  /** Like `stall`, but the connections to other sides close, and waiting frames are lost. */
  cut(addresses: readonly string[]): void {
    this.stall(addresses);
    for (const { address, connection, waiting } of this.#ends) {
      const isAffected = addresses.includes(address) !== addresses.includes(connection.remote);
      if (!isAffected) continue;
      waiting.length = 0;
      connection.close("the network is cut");
    }
  }

  /** Returns these addresses, or all, to the common side. */
  heal(addresses: Iterable<string> = this.#sides.keys()): void {
    for (const address of addresses) this.#sides.delete(address);
    this.#deliverWaiting();
  }

  /** Resolves when the frames on their way have arrived, and so have the answers to them. */
  async delivered(): Promise<void> {
    for (
      let iteration = 0, quiet = 0;
      quiet < QUIET_ITERATIONS && iteration < ITERATIONS_MAX;
      iteration += 1
    ) {
      const before = this.#eventCount;
      await nextIteration();
      quiet = this.#eventCount === before ? quiet + 1 : 0;
    }
  }

  #deliverWaiting(): void {
    for (const { address, connection, listener, waiting } of this.#ends) {
      if (!this.reaches(address, connection.remote)) continue;
      for (const frame of waiting.splice(0)) listener.received(frame);
    }
  }

  #watch(
    address: string,
    connection: Connection,
    listener: ConnectionListener,
  ): ConnectionListener {
    const end: CuttableEnd = { address, connection, listener, waiting: [] };
    this.#ends.add(end);
    // The network was split while the dial was on its way.
    if (!this.reaches(address, connection.remote)) connection.close("the network is cut");
    return {
      received: (frame) => {
        this.#eventCount += 1;
        if (this.reaches(address, connection.remote)) listener.received(frame);
        else if (end.waiting.push(frame) > WAITING_FRAMES_MAX) connection.close("stalled");
      },
      closed: (closing) => {
        this.#eventCount += 1;
        this.#ends.delete(end);
        listener.closed(closing);
      },
    };
  }
}
