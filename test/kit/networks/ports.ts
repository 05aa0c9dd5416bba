/** Ports of loopback. */
import { once } from "node:events";
import type { AddressInfo, Server } from "node:net";
import { PortBlock } from "./port-block.js";

/** Lets a server listen on a port that the system chooses, and returns that port. */
export async function listenOnLoopback(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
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

/** The port of an origin or of a node's address. */
export function portOf(url: string): number {
  return Number(new URL(url).port);
}
