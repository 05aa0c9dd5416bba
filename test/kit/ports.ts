/** Ports of loopback. */
import { once } from "node:events";
import { type AddressInfo, createServer, type Server } from "node:net";

/** Lets a server listen on a port that the system chooses, and returns that port. */
export async function listenOnLoopback(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

/** The system may choose a port again as soon as it is closed. */
const handedOut = new Set<number>();

/** A port on which nothing listens, and which no earlier call has returned. */
export async function freePort(): Promise<number> {
  const server = createServer();
  const port = await listenOnLoopback(server);
  await once(server.close(), "close");
  if (handedOut.has(port)) return freePort();
  handedOut.add(port);
  return port;
}

/** The port of an origin or of a node's address. */
export function portOf(url: string): number {
  return Number(new URL(url).port);
}
