/**
 * Ports that stay reserved while processes restart. They are below the range that the system
 * assigns to listeners and outgoing connections, and a listener on the first one locks the block.
 */
import { once } from "node:events";
import { createServer, type Server } from "node:net";

const BLOCK_LENGTH = 32;
const FIRST_PORT = 12_000;
const BLOCK_COUNT = 600;

export class PortBlock {
  readonly #guard: Server;
  readonly #free: number[];

  private constructor(guard: Server, free: number[]) {
    this.#guard = guard;
    this.#free = free;
  }

  static async take(): Promise<PortBlock> {
    for (let attempt = 0; attempt < BLOCK_COUNT; attempt++) {
      const first = FIRST_PORT + Math.floor(Math.random() * BLOCK_COUNT) * BLOCK_LENGTH;
      const ports = Array.from({ length: BLOCK_LENGTH - 1 }, (_, at) => first + 1 + at);
      const guard = await listenOn(first);
      if (!guard) continue;
      // Another program may use a port of the block, or a process that outlived its test.
      if ((await Promise.all(ports.map(isFree))).every(Boolean)) return new PortBlock(guard, ports);
      guard.close();
    }
    throw new Error(`Found no ${BLOCK_LENGTH} free ports in a row above ${FIRST_PORT}.`);
  }

  get isUsedUp(): boolean {
    return this.#free.length === 0;
  }

  next(): number {
    const port = this.#free.shift();
    if (port === undefined) throw new Error("All ports of this block are used. Take another.");
    return port;
  }

  release(): void {
    this.#guard.close();
  }
}

function listenOn(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, "127.0.0.1").unref();
  return once(server, "listening").then(
    () => server,
    () => undefined,
  );
}

async function isFree(port: number): Promise<boolean> {
  const server = await listenOn(port);
  if (server) await once(server.close(), "close");
  return server !== undefined;
}
