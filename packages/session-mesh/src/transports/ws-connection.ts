/** One WebSocket as a connection. ws sets TCP_NODELAY itself; compression is off at both ends. */
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { RawData, WebSocket } from "ws";
import { postponeReading } from "../runtime/pauses.js";
import { gatherWrite, writeNow } from "../runtime/tick-writes.js";
import { type Connection, type ConnectionListener, UNPROVEN_BYTES_MAX } from "./transport.js";

/** Bun replaces ws by an imitation, which shows no stream and cannot pause. */
export const IS_BUN: boolean = process.versions["bun"] !== undefined;

/** The WebSocket close code of every close of ours; the reason says the rest. */
const CLOSE_CODE = 4_000;

/** How long a closing WebSocket may take to flush and say goodbye. */
const CLOSE_DEADLINE_MS = 1_000;

/** What a close frame can carry of a reason. */
const REASON_BYTES_MAX = 123;

/**
 * Bytes read from one peer before other work runs. Node alone would read 2 MB when a node
 * joins, and answer no request for a third of a second. With much less, a busy node that returns
 * reads the sessions that it asks for more slowly than its users come (bench: scale).
 */
const ITERATION_BYTES_MAX = 128 * 1024;

/** The small frames of one tick share one system call, because the call costs more than a frame. */
const BATCH_BYTES_MAX = 1_024;

/** What is known of a WebSocket when it opens. */
export interface OpenSocket {
  readonly socket: WebSocket;
  readonly remote: string;
  /** The TCP or TLS stream beneath it, if the runtime shows it. */
  readonly stream: Duplex | undefined;
  /** The dialer may send only little before it is trusted. */
  readonly isAccepted: boolean;
}

/** Hands an open WebSocket over as a connection; to be called before its first message can arrive. */
export function adoptSocket(
  open: OpenSocket,
  opened: (connection: Connection) => ConnectionListener,
): void {
  const { socket, remote, stream, isAccepted } = open;
  const unproven = isAccepted ? stream : undefined;
  const uncork = (): void => stream?.uncork();
  let ownReason: string | undefined;
  let fault: string | undefined;
  let unprovenBytes = 0;
  let isTrusted = !isAccepted;

  const cut = (reason: string): void => {
    fault ??= reason;
    socket.terminate();
  };
  const countUnproven = (chunk: Uint8Array): void => {
    unprovenBytes += chunk.length;
    if (unprovenBytes > UNPROVEN_BYTES_MAX) cut("too many bytes before the proof of the secret");
  };
  unproven?.on("data", countUnproven);

  const listener = opened({
    remote,
    get bufferedBytes() {
      return socket.bufferedAmount;
    },
    get receivedBytes() {
      return IS_BUN ? undefined : (stream as Partial<Socket> | undefined)?.bytesRead;
    },
    send(frame) {
      if (socket.readyState !== socket.OPEN) return;
      if (stream?.writableCorked === 0) {
        stream.cork();
        if (gatherWrite(uncork)) process.nextTick(writeNow);
      }
      orTerminate(socket, () => socket.send(frame, { binary: true }));
      if (stream && stream.writableLength > BATCH_BYTES_MAX) uncork();
    },
    trust() {
      isTrusted = true;
      unproven?.off("data", countUnproven);
    },
    close(reason) {
      ownReason ??= reason;
      closeSocket(socket, CLOSE_CODE, fitReason(reason));
    },
  });

  const countIteration = iterationsOf(socket);

  socket.on("message", (data: RawData, isBinary: boolean) => {
    if (!IS_BUN) countIteration((data as Buffer).length);
    else if (!isTrusted) countUnproven(data as Buffer);
    if (fault !== undefined || ownReason !== undefined) return;
    if (isBinary) listener.received(data as Buffer);
    else cut("a text frame");
  });
  socket.on("error", (error: Error & { code?: string }) => {
    if (error.code?.startsWith("WS_ERR_") === true) fault ??= error.message;
  });
  socket.on("close", (_code: number, said: Buffer) => {
    unproven?.off("data", countUnproven);
    const peerReason = said.length > 0 ? printableReason(said) : "connection lost";
    listener.closed({
      reason: fault ?? ownReason ?? peerReason,
      isPeerFault: fault !== undefined,
    });
  });
}

/** Closes within `CLOSE_DEADLINE_MS`. Before 8.19, ws waits 30 s for a silent peer. */
export function closeSocket(socket: WebSocket, code: number, reason: string): void {
  const timer = setTimeout(() => socket.terminate(), CLOSE_DEADLINE_MS).unref();
  socket.once("close", () => clearTimeout(timer));
  orTerminate(socket, () => socket.close(code, reason));
}

/** A call into ws that throws costs this connection, not the node. */
export function orTerminate(socket: WebSocket, call: () => void): void {
  try {
    call();
  } catch {
    socket.terminate();
  }
}

/** Counts received bytes, and pauses the socket for one event-loop iteration after every `ITERATION_BYTES_MAX`. */
function iterationsOf(socket: WebSocket): (bytes: number) => void {
  let iterationBytes = 0;
  const nextIteration = (): void => {
    iterationBytes = 0;
    socket.resume();
  };
  return (bytes) => {
    if (iterationBytes >= ITERATION_BYTES_MAX) return;
    iterationBytes += bytes;
    if (iterationBytes < ITERATION_BYTES_MAX) return;
    socket.pause();
    postponeReading(nextIteration);
  };
}

/** Cuts a reason to the length that ws accepts, without splitting a character. */
function fitReason(reason: string): string {
  const bytes = Buffer.from(reason).subarray(0, REASON_BYTES_MAX);
  return new TextDecoder().decode(bytes, { stream: true });
}

/** Peers choose these bytes and logs show them: no character may end a line or steer a terminal. */
function printableReason(bytes: Buffer): string {
  return bytes.toString("utf8").replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, "?");
}
