/** The mesh's own port: an HTTP server that answers nothing but upgrades. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { meshError, MeshError } from "../messages/mesh-error.js";
import { ownServer } from "../servers/framework-servers.js";
import type { ListenTls } from "./tls-options.js";

/** How long a stranger may take to send the headers of an upgrade to the mesh's own port. */
const HEADERS_DEADLINE_MS = 5_000;

/**
 * How often that deadline is checked. Node's default of 30 s would let strangers keep members out.
 */
const HEADERS_CHECK_MS = 500;

/** The header in which a port names its app. It is sent only to clients on the same machine. */
export const APP_HEADER = "session-mesh-app";

/** A port to open. */
export interface OwnPort {
  readonly host: string;
  readonly port: number;
  readonly tls?: ListenTls | undefined;
  /** The app, for its workers. */
  readonly app?: string;
}

/** Opens the port. Rejects with a MeshError that names the remedy. */
export async function openPort({ host, port, tls, app }: OwnPort): Promise<Server> {
  const deadlines = {
    headersTimeout: HEADERS_DEADLINE_MS,
    requestTimeout: HEADERS_DEADLINE_MS,
    connectionsCheckingInterval: HEADERS_CHECK_MS,
  };
  const refuse = ({ socket }: IncomingMessage, response: ServerResponse): void => {
    const isFromHere = socket.remoteAddress === socket.localAddress;
    const about = isFromHere && app !== undefined ? { [APP_HEADER]: app } : {};
    response.writeHead(426, { connection: "close", "content-type": "text/plain", ...about });
    response.end("A session-mesh node listens here, for other nodes only.\n");
  };
  const server = tls
    ? createTlsServer({ ...tls, ...deadlines, handshakeTimeout: HEADERS_DEADLINE_MS }, refuse)
    : createServer(deadlines, refuse);
  await bind(ownServer(server), host, port);
  return server;
}

/** Whether opening failed because something listens there already. */
export function isPortTaken(error: unknown): boolean {
  const cause = error instanceof MeshError ? error.cause : undefined;
  return (cause as NodeJS.ErrnoException | undefined)?.code === "EADDRINUSE";
}

/** Binds exclusively, so that under node:cluster each worker has a port, and a mesh, of its own. */
async function bind(server: Server, host: string, port: number): Promise<void> {
  try {
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen({ host, port, exclusive: true }, () => {
        server.off("error", reject);
        // Out of descriptors, say: the peer will try again.
        server.on("error", () => {});
        resolve();
      });
    });
  } catch (cause) {
    throw listenError(cause as NodeJS.ErrnoException, `${host}:${port}`);
  }
}

function listenError(cause: NodeJS.ErrnoException, place: string): MeshError {
  switch (cause.code) {
    case "EADDRINUSE":
      return meshError("SM_PORT_IN_USE", { place }, { cause });
    case "EADDRNOTAVAIL":
    case "ENOTFOUND":
      return meshError("SM_UNKNOWN_ADDRESS", { place }, { cause });
    case "EACCES":
      return meshError("SM_PORT_FORBIDDEN", { place }, { cause });
    default:
      return meshError("SM_CANNOT_LISTEN", { place, reason: cause.message }, { cause });
  }
}
