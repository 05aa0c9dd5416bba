/**
 * One open data channel as a connection: whole frames in order, bounded, with a reason at the end.
 *
 * Invariant: the closing end says farewell and sends no more; the other end then closes the
 * channel. WebRTC for Node ends the process when a channel closes under an end that is sending.
 */
import { after } from "../runtime/timers.js";
import { printableText } from "../transports/bytes.js";
import {
  type Connection,
  type ConnectionListener,
  UNPROVEN_BYTES_MAX,
} from "../transports/transport.js";
import { FrameReader, farewellOf, messagesOf, type Read } from "./frame-stream.js";
import { Outbox } from "./outbox.js";
import type { SimplePeer } from "./simple-peer.js";

/** How long a closing channel may take to flush and hear the other end go. */
const CLOSE_DEADLINE_MS = 1_000;

/** What a peer says at its end is shown in logs. */
const REASON_LENGTH_MAX = 123;

/** What is known of a data channel when it opens. */
export interface OpenChannel {
  readonly peer: SimplePeer;
  readonly remote: string;
  /** The dialer may send only little before it is trusted. */
  readonly isAccepted: boolean;
  readonly frameBytesMax: number;
}

/** Hands an open channel over as a connection; to be called as soon as it is open. */
export function adoptChannel(
  { peer, remote, isAccepted, frameBytesMax }: OpenChannel,
  opened: (connection: Connection) => ConnectionListener,
): void {
  const reader = new FrameReader();
  let ownReason: string | undefined;
  let peerReason: string | undefined;
  let fault: string | undefined;
  let isTrusted = !isAccepted;
  let unprovenBytes = 0;
  const outbox = new Outbox(peer);
  const isOver = (): boolean => (ownReason ?? peerReason ?? fault) !== undefined;

  const listener = opened({
    remote,
    get bufferedBytes() {
      return outbox.bytes;
    },
    send(frame) {
      if (isOver()) return;
      outbox.put(messagesOf(frame));
    },
    trust() {
      isTrusted = true;
    },
    close(reason) {
      if (isOver()) return;
      ownReason = reason;
      leave(peer, outbox, reason);
    },
  });

  const cut = (reason: string): void => {
    if (!isOver()) leave(peer, outbox, reason);
    fault = reason;
  };
  const onRead = (read: Read): void => {
    if (read.kind === "too-large") cut("a frame that is too large");
    else if (read.kind === "frame") {
      if (ownReason === undefined) listener.received(read.bytes);
    } else {
      peerReason = printableText(read.bytes, REASON_LENGTH_MAX);
      peer.destroy();
    }
  };
  peer.on("data", ({ buffer, byteOffset, length }) => {
    if (fault !== undefined || peerReason !== undefined) return;
    // simple-peer brings its own Buffer class, which some libraries do not accept as bytes.
    const message = new Uint8Array(buffer, byteOffset, length);
    if (!isTrusted) unprovenBytes += message.length;
    if (!isTrusted && unprovenBytes > UNPROVEN_BYTES_MAX)
      cut("too many bytes before the proof of the secret");
    const bytesMax = (): number => (isTrusted ? frameBytesMax : UNPROVEN_BYTES_MAX);
    for (const read of reader.read(message, bytesMax)) {
      if (fault !== undefined || peerReason !== undefined) return;
      onRead(read);
    }
  });
  peer.on("close", () => {
    const reason = fault ?? ownReason ?? peerReason ?? "connection lost";
    listener.closed({ reason, isPeerFault: fault !== undefined });
  });
}

/** Sends the farewell, and gives the other end some time to close the channel. */
function leave(peer: SimplePeer, outbox: Outbox, reason: string): void {
  outbox.put([farewellOf(reason)]);
  after(CLOSE_DEADLINE_MS, () => peer.destroy());
}
