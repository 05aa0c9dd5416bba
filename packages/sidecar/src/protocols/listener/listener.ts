/**
 * What the Redis and memcached ports share: listening, the bounds on connections, and draining.
 *
 * Twice a second a listener closes connections that do not finish a command in time, or that hold
 * too much memory together.
 */
import { createServer, type Server, type Socket } from "node:net";
import type { Door } from "session-mesh";
import type { Keyspace } from "../../keyspace/keyspace.js";
import { isLoopbackHost } from "../../runtime/loopback.js";
import { RefusedClients } from "./refused-clients.js";
import { RefusedCommands } from "./refused-commands.js";
import { bind, listenOnPath } from "./socket-file.js";

const SWEEP_MS = 500;
/** Connections that wait to be accepted; the kernel may allow fewer (net.core.somaxconn). */
const BACKLOG = 4_096;
/** How long a refused client may take to disconnect. */
const REFUSED_LINGER_MS = 1_000;
/**
 * How long a request may still be running after its last use of a key. By default, nginx waits that
 * long for a response.
 */
const REQUEST_SILENCE_MS_MAX = 60_000;

/** The limit for which a connection was closed. */
export type Bound =
  | "clientsMax"
  | "handshakeDeadlineMs"
  | "frameDeadlineMs"
  | "clientsBytesMax"
  | "frame";

/** Totals since the start. */
export interface ListenerCounts {
  connectionCount: number;
  commandCount: number;
  errorReplyCount: number;
  readonly closedByBound: Record<Bound, number>;
}

/** Where to listen: a TCP address (port 0: any), or a path with the mode of its file. */
export type ListenAddress =
  | { readonly host: string; readonly port: number }
  | { readonly path: string; readonly mode: number };

export interface ListenerBounds {
  readonly clientsMax: number;
  readonly clientsBytesMax: number;
  /** How long a handshake may take. Without this bound, a new connection may stay silent. */
  readonly handshakeDeadlineMs?: number;
  readonly frameDeadlineMs: number;
}

export interface ListenerOptions<Settings> {
  readonly settings: Settings;
  readonly keyspace: Keyspace;
  /** Called when a command throws. The client gets an error, and the node continues. */
  readonly onFailure: (failure: unknown, commandName: string) => void;
}

interface ListenerConnection {
  /** Since when a command is incomplete, in `performance.now()`. */
  readonly unfinishedSince: number | undefined;
  /** The value of `unfinishedSince` at the sweep that first found it late. */
  lateSince: number | undefined;
  /** Whether its handshake is over. */
  readonly isHandshakeDone: boolean;
  readonly heldBytes: number;
  /** When it last used a key, in `performance.now()`; -Infinity if never, and for a Tomcat. */
  readonly keyUsedAtMs: number;
  /** Closes once all received commands are answered. */
  end(): void;
  destroy(): void;
}

/** Call `listen` once for each address. */
export abstract class SocketListener<
  Connection extends ListenerConnection = ListenerConnection,
  Settings extends ListenerBounds = ListenerBounds,
> implements Door {
  readonly settings: Settings;
  readonly keyspace: Keyspace;
  readonly onFailure: ListenerOptions<Settings>["onFailure"];
  readonly counts: ListenerCounts = noCounts();
  readonly refused: RefusedCommands;
  readonly refusedClients: RefusedClients;
  readonly clients: Map<number, Connection> = new Map();
  /** The first TCP port; 0 without one. */
  port = 0;
  /** The reply to a client beyond `clientsMax`. */
  protected abstract readonly fullReply: string;
  readonly #servers: Server[] = [];
  #sweeper: NodeJS.Timeout | undefined;
  /** The latest `keyUsedAtMs` of the connections that have closed. */
  #closedKeyUsedAtMs = -Infinity;

  constructor(options: ListenerOptions<Settings>) {
    this.settings = options.settings;
    this.keyspace = options.keyspace;
    this.onFailure = options.onFailure;
    this.refused = new RefusedCommands(options.keyspace.mesh);
    this.refusedClients = new RefusedClients(options.keyspace.mesh);
  }

  protected abstract connect(clientId: number, socket: Socket): Connection;

  /** Resolves with the port, or with 0 for a path. */
  async listen(address: ListenAddress): Promise<number> {
    // A local client cannot vanish unnoticed, and PHP connects anew for each request.
    const keepAlive = "host" in address && !isLoopbackHost(address.host);
    const server = createServer({ noDelay: true, keepAlive, allowHalfOpen: true });
    server.on("connection", (socket) => this.#accept(socket));
    if ("path" in address) await listenOnPath(server, address.path, address.mode);
    else await bind(server, { ...address, backlog: BACKLOG });
    this.#servers.push(server);
    this.#sweeper ??= setInterval(() => this.#sweep(), SWEEP_MS).unref();
    const bound = server.address();
    const port = typeof bound === "object" && bound !== null ? bound.port : 0;
    this.port ||= port;
    return port;
  }

  /** Neither protocol can ask a client to leave, but other sidecars can take over the keys. */
  announce(): void {
    void this.keyspace.exclusive.withdraw();
  }

  /**
   * Neither protocol shows where a request ends. Its connection is idle between its read and its
   * write, or even closed, as after PHP's `session_write_close`.
   */
  mayHaveRequests(clients: "connected" | "all"): boolean {
    const sinceMs = performance.now() - REQUEST_SILENCE_MS_MAX;
    if (clients === "all" && this.#closedKeyUsedAtMs > sinceMs) return true;
    return [...this.clients.values()].some(({ keyUsedAtMs }) => keyUsedAtMs > sinceMs);
  }

  /** Stops accepting, answers pending commands and closes. At the deadline it drops them. */
  async close(deadlineMs: number): Promise<void> {
    clearInterval(this.#sweeper);
    const closed = this.#servers.map(
      (server) => new Promise<void>((resolve) => server.close(() => resolve())),
    );
    for (const connection of this.clients.values()) connection.end();
    let giveUp = (): void => {};
    const late = new Promise<void>((resolve) => (giveUp = resolve));
    const deadline = setTimeout(() => {
      giveUp();
      for (const connection of this.clients.values()) connection.destroy();
    }, deadlineMs);
    await Promise.all([...closed, Promise.race([this.keyspace.exclusive.withdraw(), late])]);
    clearTimeout(deadline);
  }

  #accept(socket: Socket): void {
    socket.on("error", () => socket.destroy());
    if (this.clients.size >= this.settings.clientsMax) {
      this.counts.closedByBound.clientsMax++;
      this.refusedClients.note("clientsMax");
      // Unread input would make the kernel reset the connection before the error is read.
      socket.resume().setTimeout(REFUSED_LINGER_MS, () => socket.destroy());
      socket.end(this.fullReply);
      return;
    }
    this.counts.connectionCount++;
    const clientId = this.keyspace.newClientId();
    const connection = this.connect(clientId, socket);
    this.clients.set(clientId, connection);
    socket.once("close", () => {
      this.#closedKeyUsedAtMs = Math.max(this.#closedKeyUsedAtMs, connection.keyUsedAtMs);
      this.clients.delete(clientId);
      this.keyspace.left(clientId);
    });
  }

  #sweep(): void {
    const now = performance.now();
    const { handshakeDeadlineMs = Infinity, frameDeadlineMs } = this.settings;
    for (const connection of this.clients.values()) {
      const since = connection.unfinishedSince;
      if (since === undefined) continue;
      const [deadlineMs, bound] = connection.isHandshakeDone
        ? ([frameDeadlineMs, "frameDeadlineMs"] as const)
        : ([handshakeDeadlineMs, "handshakeDeadlineMs"] as const);
      if (now - since <= deadlineMs) continue;
      // After a stall of this process, timers run before sockets are read. So a connection is
      // closed only if it is still late at the next sweep.
      if (connection.lateSince === since) this.#closeFor(bound, connection);
      connection.lateSince = since;
    }
    this.#boundBytes();
  }

  /** The memory of incomplete commands, unread replies and readings of blobs. */
  clientsBytes(): number {
    let total = this.keyspace.mergeBasesBytes;
    for (const connection of this.clients.values()) total += connection.heldBytes;
    return total;
  }

  /** Closes the largest connections until the total is within `clientsBytesMax`. */
  #boundBytes(): void {
    const { clientsBytesMax } = this.settings;
    let total = this.clientsBytes();
    if (total <= clientsBytesMax) return;
    const largestFirst = [...this.clients.values()].sort(
      (one, other) => other.heldBytes - one.heldBytes,
    );
    for (const connection of largestFirst) {
      if (total <= clientsBytesMax) return;
      total -= connection.heldBytes;
      this.#closeFor("clientsBytesMax", connection);
    }
  }

  #closeFor(bound: Bound, connection: Connection): void {
    this.counts.closedByBound[bound]++;
    connection.destroy();
  }
}

/** A client's address in the format of CLIENT LIST. A unix socket has none. */
export function addressOf(host: string | undefined, port: number | undefined): string {
  if (host === undefined || port === undefined) return "";
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** How a log line names a client. */
export function clientOn(socket: Socket): string {
  return addressOf(socket.remoteAddress, socket.remotePort) || "a local client";
}

export function noCounts(): ListenerCounts {
  return {
    connectionCount: 0,
    commandCount: 0,
    errorReplyCount: 0,
    closedByBound: {
      clientsMax: 0,
      handshakeDeadlineMs: 0,
      frameDeadlineMs: 0,
      clientsBytesMax: 0,
      frame: 0,
    },
  };
}
