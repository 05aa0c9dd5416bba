/**
 * The page's end of a transport that a worker uses. WebRTC exists only on pages, but a replica runs
 * better in a worker, where it and the page do not block each other.
 */
import type { Bytes, Millis } from "@session-mesh/core";
import { after } from "../runtime/timers.js";
import type { Connection, ConnectionListener, Transport } from "../transports/transport.js";
import { type Order, type Port, say } from "./port-messages.js";

/** How often to check whether a connection's queued frames have been sent. */
const LOOK_MS: Millis = 50;

interface Lent {
  readonly connection: Connection;
  sentBytes: Bytes;
  isPolling: boolean;
}

/** Lets the other end of `port`, such as a worker, use `transport` from now on. */
export function lendTransport(transport: Transport, port: Port): void {
  const lender = new Lender(transport, port);
  port.onmessage = ({ data }) => lender.hear(data as Order);
}

class Lender {
  readonly #transport: Transport;
  readonly #port: Port;
  readonly #lent = new Map<number, Lent>();
  #acceptedCount = 0;

  constructor(transport: Transport, port: Port) {
    this.#transport = transport;
    this.#port = port;
  }

  hear(order: Order): void {
    switch (order.order) {
      case "listen":
        return void this.#listen();
      case "end":
        return void this.#transport.close().then(() => say(this.#port, { report: "ended" }));
      case "dial":
        return this.#dial(order.id, order.address);
      case "send":
        return this.#send(order.id, order.frame);
      case "trust":
        return this.#lent.get(order.id)?.connection.trust();
      case "close":
        return this.#lent.get(order.id)?.connection.close(order.reason);
    }
  }

  async #listen(): Promise<void> {
    try {
      const address = await this.#transport.listen((connection) => {
        this.#acceptedCount += 1;
        return this.#open(-this.#acceptedCount, connection);
      });
      say(this.#port, { report: "listening", address });
    } catch (error) {
      say(this.#port, { report: "deaf", reason: String(error) });
    }
  }

  #dial(id: number, address: string): void {
    this.#transport.dial(address, {
      opened: (connection) => this.#open(id, connection),
      failed: (detail) => say(this.#port, { report: "failed", id, detail }),
    });
  }

  #open(id: number, connection: Connection): ConnectionListener {
    this.#lent.set(id, { connection, sentBytes: 0, isPolling: false });
    say(this.#port, { report: "opened", id, remote: connection.remote });
    return {
      received: (frame) => say(this.#port, { report: "received", id, frame }),
      closed: (closing) => {
        this.#lent.delete(id);
        say(this.#port, { report: "closed", id, closing });
      },
    };
  }

  #send(id: number, frame: Uint8Array): void {
    const lent = this.#lent.get(id);
    if (!lent) return;
    lent.connection.send(frame);
    lent.sentBytes += frame.length;
    if (!lent.isPolling) this.#look(id, lent);
  }

  /** Polls, because a connection has no event for an emptied send queue. */
  #look(id: number, lent: Lent): void {
    const { bufferedBytes } = lent.connection;
    say(this.#port, { report: "left", id, bytes: lent.sentBytes - bufferedBytes });
    lent.isPolling = bufferedBytes > 0 && this.#lent.has(id);
    if (lent.isPolling) after(LOOK_MS, () => this.#look(id, lent));
  }
}
