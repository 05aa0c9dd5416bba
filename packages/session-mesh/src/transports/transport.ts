/**
 * The seam between a node and whatever carries its frames: WebSockets, WebRTC, memory.
 *
 * A transport opens connections and moves frames; it neither knows the peer's identity nor looks
 * into a frame. Frames on one connection arrive whole and in order, or the connection closes.
 * test/kit/transports/transport.suite.ts says what every transport must do.
 */

/** How a connection ended. */
export interface Closing {
  /** Why the connection closed, for logs. */
  readonly reason: string;
  /** True if the other end broke the protocol, for example with an oversized or a text frame. */
  readonly isPeerFault: boolean;
}

/** Receives the events of a connection. Never called from inside a call on the connection. */
export interface ConnectionListener {
  /** A frame arrived. Its bytes may be a view of a larger buffer. */
  received(frame: Uint8Array): void;
  /** Either end closed the connection. Called once, last. */
  closed(closing: Closing): void;
}

/** An open connection to a peer that is not authenticated yet. */
export interface Connection {
  /** Where the other end is, for logs. */
  readonly remote: string;
  /** How many bytes were passed to `send` and are still buffered here. */
  readonly bufferedBytes: number;
  /** Bytes that have arrived, with parts of frames. With it, a stuck connection is replaced early. */
  readonly receivedBytes?: number | undefined;
  /** Queues a frame, unless the connection is closing. Do not change the bytes afterwards. */
  send(frame: Uint8Array): void;
  /**
   * Marks the other end as authenticated, so that it may send frames up to `frameBytesMax`. Until
   * then, an accepted connection is closed if it sends more than {@link UNPROVEN_BYTES_MAX} in all.
   */
  trust(): void;
  /** Flushes what was sent, closes, and tells the other end why. No frame is received from then on. */
  close(reason: string): void;
}

/** Receives the result of a dial. Exactly one method is called, and never from inside `dial`. */
export interface Dial {
  opened(connection: Connection): ConnectionListener;
  /** `isNobodyThere`: the connection was refused, or the name does not exist. */
  failed(detail: string, isNobodyThere?: boolean): void;
}

/** Moves frames between nodes. */
export interface Transport {
  /** True if frames never leave this machine. Otherwise a secret is required. */
  readonly isLoopback: boolean;
  /**
   * Starts to accept connections, and resolves with the address at which peers can dial this node.
   * If the address is taken, it rejects with a MeshError and leaves nothing open.
   */
  listen(accepted: (connection: Connection) => ConnectionListener): Promise<string>;
  /**
   * Tries to connect. An invalid address must fail like an unreachable one, since peers supply
   * addresses.
   */
  dial(address: string, dial: Dial): void;
  /** Sets whether its port and connections keep the process running, as they do at first. */
  keepProcessAlive?(isKept: boolean): void;
  /** Stops accepting and closes all connections. Resolves when they are closed. */
  close(): Promise<void>;
}

/** What the unproven end of an accepted connection may send in all: a handshake takes 460 bytes. */
export const UNPROVEN_BYTES_MAX = 4_096;
