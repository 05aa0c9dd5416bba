/**
 * A WebRTC transport on a web page that does what a test in Node tells it, over a WebSocket.
 */
import { pack, unpack } from "msgpackr";
import type { Closing, Connection, ConnectionListener } from "session-mesh";
import { createWebRtcTransport } from "session-mesh/webrtc";

/** What the test wants done. Links that the page dials are numbered by the test, from 1. */
export type Order =
  | { readonly do: "listen"; readonly name: string; readonly frameBytesMax: number }
  | (Audience & { readonly do: "dial"; readonly link: number; readonly address: string })
  | LinkOrder
  | (Audience & { readonly do: "hear"; readonly from: string; readonly signal: string })
  | { readonly do: "settle" | "end" };

/** Receives the signals that the page sends while it runs a command. */
interface Audience {
  readonly listening: readonly string[];
}

type LinkOrder =
  | { readonly do: "send"; readonly link: number; readonly frame: Uint8Array }
  | { readonly do: "trust"; readonly link: number }
  | { readonly do: "close"; readonly link: number; readonly reason: string };

/** What happened on the page. Links that it accepted are numbered by itself, downwards from -1. */
export type Report =
  | { readonly of: "listening"; readonly address: string }
  | { readonly of: "opened"; readonly link: number; readonly remote: string }
  | { readonly of: "failed"; readonly link: number; readonly detail: string }
  | { readonly of: "received"; readonly link: number; readonly frame: Uint8Array }
  | { readonly of: "closed"; readonly link: number; readonly closing: Closing }
  | Held
  | { readonly of: "signal"; readonly to: string; readonly signal: string }
  | { readonly of: "settled" | "ended" };

/** How many bytes a link was given in all, and how many of them it holds. */
export interface Held {
  readonly of: "held";
  readonly link: number;
  readonly givenBytes: number;
  readonly heldBytes: number;
}

/** How often a link that holds something is looked at. */
const HELD_INTERVAL_MS = 10;

const { location } = globalThis as unknown as { location: { href: string } };
const socket = new WebSocket(location.href.replace("http", "ws"));
socket.binaryType = "arraybuffer";

const links = new Map<number, { readonly connection: Connection; givenBytes: number }>();
let acceptedLast = 0;
let listening: readonly string[] = [];
let hear: (from: string, signal: string) => void = () => {};
let transport: ReturnType<typeof createWebRtcTransport>;

function report(what: Report): void {
  socket.send(pack(what));
}

function follow(link: number, connection: Connection): ConnectionListener {
  links.set(link, { connection, givenBytes: 0 });
  report({ of: "opened", link, remote: connection.remote });
  return {
    received: (frame) => report({ of: "received", link, frame }),
    closed: (closing) => report({ of: "closed", link, closing }),
  };
}

function reportHeld(link: number): void {
  const { connection, givenBytes } = links.get(link) ?? {};
  if (!connection || givenBytes === undefined) return;
  const heldBytes = connection.bufferedBytes;
  report({ of: "held", link, givenBytes, heldBytes });
  if (heldBytes > 0) setTimeout(() => reportHeld(link), HELD_INTERVAL_MS);
}

async function listen({ name, frameBytesMax }: Order & { do: "listen" }): Promise<void> {
  links.clear();
  acceptedLast = 0;
  transport = createWebRtcTransport({
    frameBytesMax,
    signalling: {
      name,
      send: (to, signal) => {
        report({ of: "signal", to, signal });
        return listening.includes(to);
      },
      listen: (received) => {
        hear = received;
        return () => void (hear = () => {});
      },
    },
  });
  const address = await transport.listen((connection) => follow((acceptedLast -= 1), connection));
  report({ of: "listening", address });
}

function dial({ link, address }: Order & { do: "dial" }): void {
  transport.dial(address, {
    opened: (connection) => follow(link, connection),
    failed: (detail) => report({ of: "failed", link, detail }),
  });
}

function obey(order: Order): void {
  if ("listening" in order) listening = order.listening;
  if (order.do === "listen") void listen(order);
  else if (order.do === "hear") hear(order.from, order.signal);
  else if (order.do === "dial") dial(order);
  else if (order.do === "settle") report({ of: "settled" });
  else if ("link" in order) onLink(order);
  else void transport.close().then(() => report({ of: "ended" }));
}

function onLink(order: LinkOrder): void {
  const link = links.get(order.link);
  if (order.do === "trust") link?.connection.trust();
  else if (order.do === "close") link?.connection.close(order.reason);
  else if (order.do === "send" && link) {
    link.connection.send(order.frame);
    link.givenBytes += order.frame.length;
    reportHeld(order.link);
  }
}

socket.addEventListener("message", ({ data }) => obey(unpack(new Uint8Array(data))));
