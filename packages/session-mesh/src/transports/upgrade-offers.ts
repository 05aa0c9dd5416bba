/**
 * Upgrades on a server that the mesh shares with an app. Node takes an 'upgrade' listener to want every
 * upgrade, yet an offer such as `Upgrade: h2c` may be ignored (RFC 9110, 7.8): clients send it with
 * ordinary requests, and expect the app's answer.
 */
import type { IncomingMessage, Server } from "node:http";
import type { Duplex } from "node:stream";
import { isTlsServer } from "./tls-options.js";

type Decides = (request: IncomingMessage) => boolean;

/** From Node 22.21 and 24.9 on, this callback decides which upgrades a server accepts. */
interface DecidingServer {
  shouldUpgradeCallback?: Decides;
}

/** Whether the app has no 'upgrade' listener of its own. */
export function isAloneAt(server: Server): boolean {
  return server.listenerCount("upgrade") === 1;
}

/** What takes an upgrade. */
export type TakeUpgrade = (request: IncomingMessage, socket: Duplex, head: Buffer) => void;

/**
 * Passes the upgrades that match `isOurs` to `take`, and hides them from the app's listeners. A
 * `WebSocketServer` of ws would close those on unknown paths, or throw if another listener has
 * answered. Returns a function that undoes this.
 */
export function keepUpgrades(server: Server, isOurs: Decides, take: TakeUpgrade): () => void {
  const before = server.emit as (event: string, ...args: unknown[]) => boolean;
  let isOver = false;
  const emit = function (this: Server, event: string, ...args: unknown[]): boolean {
    const [request, socket, head] = args as Parameters<TakeUpgrade>;
    const isTaken = event === "upgrade" && !isOver && isOurs(request);
    if (!isTaken) return before.call(this, event, ...args);
    take(request, socket, head);
    return true;
  };
  server.emit = emit;
  return () => {
    isOver = true;
    if (server.emit === emit) server.emit = before;
  };
}

/**
 * Makes `server` accept only the upgrades that match `isOurs` or that the app takes. Returns a
 * function that undoes this.
 */
export function acceptUpgrades(server: Server & DecidingServer, isOurs: Decides): () => void {
  const before = server.shouldUpgradeCallback;
  if (before === undefined) return () => {};
  const decides: Decides = (request) =>
    isOurs(request) || (!isAloneAt(server) && before.call(server, request));
  server.shouldUpgradeCallback = decides;
  return () => {
    if (server.shouldUpgradeCallback === decides) server.shouldUpgradeCallback = before;
  };
}

/** Hands a request back to `server` without its offer, for older Node versions. `head` came after it. */
export function withoutOffer(
  server: Server,
  { request, socket, head }: { request: IncomingMessage; socket: Duplex; head: Buffer },
): void {
  const lines = [`${request.method} ${request.url} HTTP/${request.httpVersion}`];
  const { rawHeaders } = request;
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i] as string;
    if (name.toLowerCase() !== "upgrade") lines.push(`${name}: ${rawHeaders[i + 1]}`);
  }
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join("\r\n")}\r\n\r\n`, "latin1"), head]));
  server.emit(isTlsServer(server) ? "secureConnection" : "connection", socket);
}
