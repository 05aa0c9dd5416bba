/**
 * The WebSocket transport, on the mesh's own port or on a path of the app's HTTP server. It guards
 * against strangers: an upgrade with an `Origin` is refused, so no web page gets in; frames are
 * bounded; and headers must arrive in time.
 */
import type { IncomingMessage, Server } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import type { Duplex } from "node:stream";
import { WebSocket, WebSocketServer } from "ws";
import {
  addressOf,
  hostPort,
  isLoopbackHost,
  parseAddress,
  type Scheme,
  urlOf,
} from "../values/addresses.js";
import { type DialTls, isTlsServer } from "./tls-options.js";
import { type OwnPort, openPort } from "./own-port.js";
import { refuseUpgrade } from "./refuse-upgrade.js";
import { PendingConnections } from "./pending-connections.js";
import type { Connection, ConnectionListener, Dial, Transport } from "./transport.js";
import { acceptUpgrades, isAloneAt, keepUpgrades, withoutOffer } from "./upgrade-offers.js";
import { adoptSocket, closeSocket, IS_BUN } from "./ws-connection.js";

/** How long the far end may take to answer a dial. */
const DIAL_DEADLINE_MS = 3_000;

/** Where a WebSocket transport listens. */
export type WebSocketPlace =
  | (OwnPort & {
      /** The port, where it was opened before. */
      readonly opened?: Server | undefined;
    })
  | { readonly server: Server; readonly path: string };

/** Bounds, and how addresses with `wss://` are dialled. */
export interface WebSocketSettings {
  readonly frameBytesMax: number;
  readonly tls?: DialTls | undefined;
  /** The name by which an address was found: what its certificate is to be for. */
  readonly nameOf?: (address: string) => string | undefined;
}

/** Creates the transport; nothing is opened before `listen`. */
export function createWebSocketTransport(
  place: WebSocketPlace,
  settings: WebSocketSettings,
): Transport {
  return new WebSocketTransport(place, settings);
}

class WebSocketTransport implements Transport {
  readonly isLoopback: boolean;
  readonly #place: WebSocketPlace;
  readonly #settings: WebSocketSettings;
  readonly #socketOptions;
  readonly #webSocketServer: WebSocketServer;
  readonly #sockets = new Set<WebSocket>();
  /** What the open sockets run on, where the runtime shows it. */
  readonly #streams = new Set<Socket>();
  #keeping: "ref" | "unref" = "ref";
  #ownServer: Server | undefined;
  #stopAccepting = (): void => {};
  #accepted: ((connection: Connection) => ConnectionListener) | undefined;

  constructor(place: WebSocketPlace, settings: WebSocketSettings) {
    this.#place = place;
    this.#settings = settings;
    this.isLoopback = "host" in place && isLoopbackHost(place.host);
    this.#socketOptions = {
      maxPayload: settings.frameBytesMax,
      perMessageDeflate: false,
    };
    this.#webSocketServer = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      ...this.#socketOptions,
    });
  }

  async listen(accepted: (connection: Connection) => ConnectionListener): Promise<string> {
    this.#accepted = accepted;
    if ("server" in this.#place) {
      const { server, path } = this.#place;
      server.on("upgrade", this.#onOtherUpgrade);
      const undo = [
        acceptUpgrades(server, this.#isOurs),
        keepUpgrades(server, this.#isOurs, this.#upgrade),
      ];
      this.#stopAccepting = () => {
        for (const each of undo) each();
      };
      const bound = server.address();
      if (bound === null || typeof bound === "string") return "";
      const scheme: Scheme = isTlsServer(server) ? "wss" : "ws";
      return addressOf(bound.address, bound.port, { path, scheme });
    }
    const { host, tls } = this.#place;
    const server = this.#place.opened ?? (await openPort(this.#place));
    this.#ownServer = server;
    const pending = new PendingConnections();
    pending.watch(server);
    server.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      pending.leave(request.socket);
      this.#upgrade(request, socket, head);
    });
    const bound = server.address() as AddressInfo;
    return addressOf(host, bound.port, { scheme: tls ? "wss" : "ws" });
  }

  dial(address: string, dial: Dial): void {
    let socket: WebSocket;
    try {
      // Addresses come from other members, so one in an unknown form is not dialled.
      if (!parseAddress(address).ok) throw new TypeError("not an address");
      socket = new WebSocket(urlOf(address), {
        ...this.#socketOptions,
        ...this.#tlsOf(address),
        handshakeTimeout: DIAL_DEADLINE_MS,
      });
    } catch {
      process.nextTick(() => dial.failed("not an address that can be dialled"));
      return;
    }
    this.#track(socket);
    let problem = "connection lost";
    let isNobodyThere = false;
    const onError = (error: Error & { code?: string }): void => {
      problem = error.message || error.code || problem;
      isNobodyThere = error.code === "ECONNREFUSED" || error.code === "ENOTFOUND";
    };
    const onClose = (): void => dial.failed(problem, isNobodyThere);
    socket.on("error", onError);
    socket.on("close", onClose);
    // ws emits "upgrade" just before "open". Bun's does not.
    let stream: Duplex | undefined;
    if (!IS_BUN) socket.on("upgrade", (response) => (stream = this.#keep(response.socket)));
    socket.on("open", () => {
      socket.off("error", onError);
      socket.off("close", onClose);
      adoptSocket({ socket, remote: address, stream, isAccepted: false }, (connection) =>
        dial.opened(connection),
      );
    });
  }

  keepProcessAlive(isKept: boolean): void {
    this.#keeping = isKept ? "ref" : "unref";
    for (const handle of [this.#ownServer, ...this.#streams]) handle?.[this.#keeping]();
  }

  async close(): Promise<void> {
    this.#accepted = undefined;
    if ("server" in this.#place) this.#place.server.off("upgrade", this.#onOtherUpgrade);
    this.#stopAccepting();
    const open = [...this.#sockets];
    const areClosed = open.map((socket) => new Promise((resolve) => socket.once("close", resolve)));
    for (const socket of open) {
      if (socket.readyState === socket.CONNECTING) socket.terminate();
      else closeSocket(socket, 1_001, "closed");
    }
    const server = this.#ownServer;
    const isFreed = new Promise((resolve) => (server ? server.close(resolve) : resolve(undefined)));
    await Promise.all(areClosed);
    server?.closeAllConnections();
    // Bun frees the port at once, but never calls back if the server has had an upgrade.
    if (!IS_BUN) await isFreed;
  }

  readonly #isOurs = ({ url, headers }: IncomingMessage): boolean => {
    const { path } = this.#place as { path: string };
    return url?.split("?", 1)[0] === path && headers.upgrade?.toLowerCase() === "websocket";
  };

  /** Node sends every upgrade to this listener, so those that are not ours must be handed back. */
  readonly #onOtherUpgrade = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    const { server } = this.#place as { server: Server };
    if (isAloneAt(server)) withoutOffer(server, { request, socket, head });
  };

  readonly #upgrade = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    const accepted = this.#accepted;
    if (request.headers.origin !== undefined) refuseUpgrade(socket, "403 Forbidden");
    else if (!accepted) refuseUpgrade(socket, "503 Service Unavailable");
    else {
      const { remoteAddress = "?", remotePort = 0 } = request.socket;
      const remote = hostPort(remoteAddress, remotePort);
      try {
        this.#webSocketServer.handleUpgrade(request, socket, head, (webSocket) => {
          this.#track(webSocket);
          if (!IS_BUN) this.#keep(request.socket);
          adoptSocket({ socket: webSocket, remote, stream: socket, isAccepted: true }, accepted);
        });
      } catch {
        socket.destroy();
      }
    }
  };

  #tlsOf(address: string): DialTls {
    const { tls = {}, nameOf } = this.#settings;
    const name = nameOf?.(address);
    return name === undefined ? tls : { servername: name, ...tls };
  }

  #keep(stream: Socket): Socket {
    this.#streams.add(stream);
    stream.once("close", () => this.#streams.delete(stream));
    return stream[this.#keeping]();
  }

  #track(socket: WebSocket): void {
    this.#sockets.add(socket);
    socket.on("close", () => this.#sockets.delete(socket));
  }
}
