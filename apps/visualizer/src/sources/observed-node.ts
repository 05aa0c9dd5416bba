/** Reads a node's event stream by HTTP, or by WebRTC through another node that relays the offer. */
import { observe } from "session-mesh/webrtc";
import { type Access, readEvents, Refused, type ServerSentEvent } from "./event-stream.js";

/** The relay for nodes that the page cannot reach. */
export interface Via {
  /** The URL at which a member accepts the offers of observers. */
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

/** Calls `emit` for each event until the stream ends. Rejects if it breaks. */
export async function readNode(
  admin: string,
  { via, ...access }: Access & { readonly via: Via | undefined },
  emit: (told: ServerSentEvent) => void,
): Promise<void> {
  if (!via) return readEvents(new URL("events", admin), access, emit);
  const { token = "", signal } = access;
  const options = { via: via.url, node: admin.slice(SCHEME.length), token };
  const iceServers = via.ice.map((urls) => ({ urls }));
  return new Promise((resolve, reject) => {
    const listener = {
      told: ({ status, event }: { readonly status?: unknown; readonly event?: unknown }) =>
        emit(status ? { kind: "status", data: status } : { kind: "message", data: event }),
      closed: (reason: string) => (signal.aborted ? resolve() : reject(errorOf(reason))),
    };
    observe({ ...options, iceServers }, listener).then((stop) => {
      if (signal.aborted) stop();
      else signal.addEventListener("abort", stop, { once: true });
    }, reject);
  });
}

/** The relay answers 401 to a token that it does not know, and a node closes the channel. */
function errorOf(reason: string): Error {
  return /^401:|^the token/.test(reason) ? new Refused(401, reason) : new Error(reason);
}
