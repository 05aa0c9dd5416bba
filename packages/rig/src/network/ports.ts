/** Ports of loopback. */
import { once } from "node:events";
import type { AddressInfo, Server } from "node:net";
import { PortBlock } from "./port-block.js";

/** Ports tried before giving up. */
const PORTS_MAX = 200;

/** Lets a server listen on a port, by default one that the system chooses, and returns that port. */
export async function listenOnLoopback(server: Server, port = 0): Promise<number> {
  await once(server.listen(port, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

let block: Promise<PortBlock> | undefined;

/** A port on which nothing listens. It stays reserved until this process ends. */
export async function freePort(): Promise<number> {
  for (;;) {
    const current = (block ??= PortBlock.take());
    const ports = await current;
    if (!ports.isUsedUp) return ports.next();
    if (block === current) block = undefined;
  }
}

export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, freePort));
}

/** The port of an origin or of a node's address. */
export function portOf(url: string): number {
  return Number(new URL(url).port);
}

/** Listens on loopback, on the first free port from `port` on; resolves to that port. */
export async function listenFrom(server: Server, port: number): Promise<number> {
  for (let offset = 0; offset < PORTS_MAX; offset += 1) {
    try {
      return await listenOnLoopback(server, port + offset);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw error;
    }
  }
  throw new Error(`no free port from ${port} to ${port + PORTS_MAX - 1}`);
}
