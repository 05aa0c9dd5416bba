/**
 * Watching a node that cannot be reached: the other end of `createObservers`, in browsers and in Node.
 */
import { toBytes } from "../transports/bytes.js";
import type { Signalling } from "../transports/signalling.js";
import { createWebRtcTransport, type WebRtcOptions } from "./webrtc-transport.js";

/** The largest frame that a node sends to an observer. */
const FRAME_BYTES_MAX = 2_097_152;

/** The node to observe, and the observer. */
export interface ObserveOptions extends Pick<WebRtcOptions, "wrtc" | "iceServers"> {
  /** The URL at which a reachable member has mounted the `handler` of its observers. */
  readonly via: string;
  /** The name of the node to watch. */
  readonly node: string;
  readonly token: string;
}

/** Receives the node's messages. */
export interface ObserverListener {
  /** Called first with the node's sessions and members, and then with each event. `id` counts up. */
  told(what: { readonly id: number; readonly status?: unknown; readonly event?: unknown }): void;
  /** Called once, when the observation has ended or could not begin. */
  closed(reason: string): void;
}

/** Starts to observe a node's events. Resolves with a function that stops observing. */
export async function observe(
  { via, node, token, wrtc, iceServers }: ObserveOptions,
  listener: ObserverListener,
): Promise<() => void> {
  const signalling = new HttpSignalling(via, token);
  const settings = { signalling, wrtc, iceServers, frameBytesMax: FRAME_BYTES_MAX };
  const transport = createWebRtcTransport(settings);
  signalling.failed = () => void transport.close();
  const end = (reason: string): void => {
    void transport.close();
    listener.closed(signalling.problem ?? reason);
  };
  await transport.listen(() => ({ received: () => {}, closed: () => {} }));
  transport.dial(`webrtc://${encodeURIComponent(node)}`, {
    opened(connection) {
      connection.send(toBytes(token));
      return {
        received: (frame) => listener.told(JSON.parse(new TextDecoder().decode(frame)) as never),
        closed: ({ reason }) => end(reason),
      };
    },
    failed: end,
  });
  return () => void transport.close();
}

/** One request for one offer. */
class HttpSignalling implements Signalling {
  readonly name = "observer";
  /** The member's refusal, if it sent one instead of an answer. `failed` is then called. */
  problem: string | undefined;
  failed: () => void = () => {};
  readonly #via: string;
  readonly #token: string;
  #received: ((from: string, signal: string) => void) | undefined;

  constructor(via: string, token: string) {
    this.#via = via;
    this.#token = token;
  }

  send(to: string, offer: string): boolean {
    const headers = { authorization: `Bearer ${this.#token}` };
    const body = JSON.stringify({ node: to, offer });
    fetch(this.#via, { method: "POST", headers, body })
      .then(async (response) => {
        const text = await response.text();
        if (response.ok) this.#received?.(to, text);
        else this.#fail(`${response.status}: ${text}`);
      })
      .catch((error: unknown) => this.#fail(String(error)));
    return true;
  }

  listen(received: (from: string, signal: string) => void): () => void {
    this.#received = received;
    return () => void (this.#received = undefined);
  }

  #fail(problem: string): void {
    this.problem = problem;
    this.failed();
  }
}
