/**
 * A transport over WebRTC's data channels, for ends that no address leads to: behind NAT, or in a
 * browser. An address is `webrtc://` and the name by which signalling knows the other end.
 */
import { soon } from "../runtime/timers.js";
import type { Connection, ConnectionListener, Dial, Transport } from "../transports/transport.js";
import { Calls } from "./calls.js";
import { adoptChannel } from "./channel-connection.js";
import type { Signalling } from "../transports/signalling.js";
import type { IceServer, SimplePeer } from "./simple-peer.js";

const SCHEME = "webrtc://";

/** What a transport over WebRTC needs. */
export interface WebRtcOptions {
  readonly signalling: Signalling;
  /** The size of the largest frame that is accepted. */
  readonly frameBytesMax: number;
  /** WebRTC for Node, such as `@roamhq/wrtc`; browsers have their own. */
  readonly wrtc?: object | undefined;
  /**
   * STUN and TURN servers, for ends behind NAT. None are asked unless they are named.
   * @default []
   */
  readonly iceServers?: readonly IceServer[] | undefined;
}

/** Creates the transport; nothing is opened before `listen`. */
export function createWebRtcTransport(options: WebRtcOptions): Transport {
  return new WebRtcTransport(options);
}

class WebRtcTransport implements Transport {
  readonly isLoopback = false;
  readonly #options: WebRtcOptions;
  readonly #calls: Calls;
  /** The open connections, and the waiters for the end of each. */
  readonly #open = new Map<Connection, Promise<void>>();

  constructor(options: WebRtcOptions) {
    this.#options = options;
    const { signalling, iceServers = [], wrtc } = options;
    this.#calls = new Calls({ signalling, iceServers, wrtc });
  }

  async listen(accepted: (connection: Connection) => ConnectionListener): Promise<string> {
    this.#calls.listen((from, peer) => {
      this.#adopt(peer, { remote: addressOf(from), isAccepted: true }, accepted);
    });
    return addressOf(this.#options.signalling.name);
  }

  dial(address: string, dial: Dial): void {
    const name = nameIn(address);
    if (name === undefined) {
      soon(() => dial.failed("not an address that can be dialled"));
      return;
    }
    this.#calls.call(name, {
      connected: (peer) => {
        this.#adopt(peer, { remote: address, isAccepted: false }, (connection) =>
          dial.opened(connection),
        );
      },
      failed: (detail) => dial.failed(detail),
    });
  }

  async close(): Promise<void> {
    this.#calls.close();
    for (const connection of this.#open.keys()) connection.close("closed");
    await Promise.all(this.#open.values());
  }

  #adopt(
    peer: SimplePeer,
    end: { readonly remote: string; readonly isAccepted: boolean },
    opened: (connection: Connection) => ConnectionListener,
  ): void {
    const { frameBytesMax } = this.#options;
    adoptChannel({ ...end, peer, frameBytesMax }, (connection) => {
      const listener = opened(connection);
      const { promise, resolve } = withResolver();
      this.#open.set(connection, promise);
      return {
        received: (frame) => listener.received(frame),
        closed: (closing) => {
          this.#open.delete(connection);
          listener.closed(closing);
          resolve();
        },
      };
    });
  }
}

function withResolver(): { promise: Promise<void>; resolve: () => void } {
  let resolve = (): void => {};
  const promise = new Promise<void>((done) => void (resolve = done));
  return { promise, resolve };
}

function addressOf(name: string): string {
  return `${SCHEME}${encodeURIComponent(name)}`;
}

function nameIn(address: string): string | undefined {
  if (!address.startsWith(SCHEME) || address.length === SCHEME.length) return undefined;
  try {
    return decodeURIComponent(address.slice(SCHEME.length));
  } catch {
    return undefined;
  }
}
