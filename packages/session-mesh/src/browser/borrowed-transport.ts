/** The worker's end of a transport that a page lends it. */
import type { Bytes } from "@session-mesh/core";
import { meshError, MeshError } from "../messages/mesh-error.js";
import type {
  Closing,
  Connection,
  ConnectionListener,
  Dial,
  Transport,
} from "../transports/transport.js";
import { type Port, type PageReport, say } from "./port-messages.js";

/** The transport that is lent at the other end of `port`. */
export function borrowTransport(port: Port): Transport {
  return new BorrowedTransport(port);
}

class BorrowedTransport implements Transport {
  readonly isLoopback = false;
  readonly #port: Port;
  readonly #dials = new Map<number, Dial>();
  readonly #open = new Map<number, BorrowedConnection>();
  #dialCount = 0;
  #accepted: ((connection: Connection) => ConnectionListener) | undefined;
  #listening: { resolve(address: string): void; reject(error: MeshError): void } | undefined;
  #ended: (() => void) | undefined;

  constructor(port: Port) {
    this.#port = port;
    port.onmessage = ({ data }) => this.#hear(data as PageReport);
  }

  listen(accepted: (connection: Connection) => ConnectionListener): Promise<string> {
    this.#accepted = accepted;
    return new Promise((resolve, reject) => {
      this.#listening = { resolve, reject };
      say(this.#port, { order: "listen" });
    });
  }

  dial(address: string, dial: Dial): void {
    this.#dialCount += 1;
    this.#dials.set(this.#dialCount, dial);
    say(this.#port, { order: "dial", id: this.#dialCount, address });
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#ended = resolve;
      say(this.#port, { order: "end" });
    });
  }

  #hear(report: PageReport): void {
    switch (report.report) {
      case "listening":
        return this.#listening?.resolve(report.address);
      case "deaf":
        return this.#listening?.reject(meshError("SM_ROOM_UNAVAILABLE", { reason: report.reason }));
      case "ended":
        return this.#ended?.();
      case "opened":
        return this.#adopt(report.id, report.remote);
      case "failed":
        return this.#takeDial(report.id)?.failed(report.detail);
      case "received":
        return this.#open.get(report.id)?.receive(report.frame);
      case "left":
        return this.#open.get(report.id)?.noteLeft(report.bytes);
      case "closed":
        this.#open.get(report.id)?.end(report.closing);
        this.#open.delete(report.id);
    }
  }

  #adopt(id: number, remote: string): void {
    const connection = new BorrowedConnection(this.#port, id, remote);
    const opened = id > 0 ? this.#takeDial(id)?.opened : this.#accepted;
    if (!opened) return;
    this.#open.set(id, connection);
    connection.listener = opened(connection);
  }

  #takeDial(id: number): Dial | undefined {
    const dial = this.#dials.get(id);
    this.#dials.delete(id);
    return dial;
  }
}

class BorrowedConnection implements Connection {
  readonly remote: string;
  listener: ConnectionListener | undefined;
  readonly #port: Port;
  readonly #id: number;
  #sentBytes: Bytes = 0;
  #leftBytes: Bytes = 0;
  #isClosing = false;

  constructor(port: Port, id: number, remote: string) {
    this.#port = port;
    this.#id = id;
    this.remote = remote;
  }

  get bufferedBytes(): Bytes {
    return this.#sentBytes - this.#leftBytes;
  }

  send(frame: Uint8Array): void {
    if (this.#isClosing) return;
    this.#sentBytes += frame.length;
    // Frames share a buffer, and a message would copy all of it.
    say(this.#port, { order: "send", id: this.#id, frame: frame.slice() });
  }

  trust(): void {
    say(this.#port, { order: "trust", id: this.#id });
  }

  close(reason: string): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    say(this.#port, { order: "close", id: this.#id, reason });
  }

  receive(frame: Uint8Array): void {
    if (!this.#isClosing) this.listener?.received(frame);
  }

  noteLeft(bytes: Bytes): void {
    this.#leftBytes = bytes;
  }

  end(closing: Closing): void {
    this.#isClosing = true;
    this.listener?.closed(closing);
  }
}
