/**
 * Reads a node's event stream: by HTTP, or over a data channel of WebRTC where only another node can be
 * reached, which then passes on the offer.
 */
import { observe } from "session-mesh/webrtc";
import { type Asking, readEvents, type Told } from "./event-stream.js";

/** The relay for nodes that the page cannot reach. */
export interface Via {
  /** Where a member takes offers of observers. */
  readonly url: string;
  /** STUN and TURN servers. */
  readonly ice: readonly string[];
}

/** A placeholder scheme for nodes that are observed over WebRTC. */
const SCHEME = "observe:";

/** See {@link SCHEME}. */
export function observedAt(node: string): string {
  return `${SCHEME}${node}`;
}

/** Tells every event until the stream ends. Rejects when it breaks. */
export async function readNode(
  admin: string,
  { via, ...asking }: Asking & { readonly via: Via | undefined },
  tell: (told: Told) => void,
): Promise<void> {
  if (!via) return readEvents(new URL("events", admin), asking, tell);
  const { token = "", signal } = asking;
  const options = { via: via.url, node: admin.slice(SCHEME.length), token };
  const iceServers = via.ice.map((urls) => ({ urls }));
  return new Promise((resolve, reject) => {
    const listener = {
      told: ({ status, event }: { readonly status?: unknown; readonly event?: unknown }) =>
        tell(status ? { kind: "status", data: status } : { kind: "message", data: event }),
      closed: (reason: string) => (signal.aborted ? resolve() : reject(new Error(reason))),
    };
    observe({ ...options, iceServers }, listener).then((stop) => {
      if (signal.aborted) stop();
      else signal.addEventListener("abort", stop, { once: true });
    }, reject);
  });
}
