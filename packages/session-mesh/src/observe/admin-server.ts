/** The admin's own port. It has few connections and short deadlines, and keeps no process alive. */
import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { ownServer } from "../servers/framework-servers.js";

/** Where the admin listens on a port of its own. */
export interface AdminPlace {
  /** With 0, the system chooses a free port. */
  readonly port: number;
  /** @default "127.0.0.1" */
  readonly host?: string;
}

/** Connections to the admin's own port; a further one is closed at once. */
const CONNECTIONS_MAX = 64;

/** How long a reader may take to send a request. */
const REQUEST_DEADLINE_MS = 5_000;

/** Opens the port; `url` resolves once it listens, and rejects when it cannot. */
export function openServer(
  place: Required<AdminPlace>,
  handler: RequestListener,
): { server: Server; url: Promise<string> } {
  const deadlines = {
    headersTimeout: REQUEST_DEADLINE_MS,
    requestTimeout: REQUEST_DEADLINE_MS,
    connectionsCheckingInterval: REQUEST_DEADLINE_MS / 10,
  };
  const server = ownServer(createServer(deadlines, handler));
  server.maxConnections = CONNECTIONS_MAX;
  return { server, url: listen(server, place) };
}

async function listen(server: Server, place: Required<AdminPlace>): Promise<string> {
  server.listen(place);
  await once(server, "listening");
  // For example, the process is out of descriptors. The client will try again.
  server.on("error", () => {});
  server.unref();
  const { address, family, port } = server.address() as AddressInfo;
  return `http://${family === "IPv6" ? `[${address}]` : address}:${port}`;
}
