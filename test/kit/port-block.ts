/**
 * Ports that stay reserved while processes restart. They are below the range that the system
 * assigns, and a listener on the first one locks the block.
 */
import { once } from "node:events";
import { createServer, type Server } from "node:net";

/** Enough for five nodes: two each, and one for each way between them. */
const BLOCK_LENGTH = 32;
const FIRST_PORT = 12_000;
const BLOCK_COUNT = 600;

export class PortBlock {
  readonly #guard: Server;
  #last: number;

  private constructor(guard: Server, port: number) {
    this.#guard = guard;
    this.#last = port;
  }

  static async take(): Promise<PortBlock> {
    for (;;) {
      const port = FIRST_PORT + Math.floor(Math.random() * BLOCK_COUNT) * BLOCK_LENGTH;
      const guard = createServer().listen(port, "127.0.0.1");
      const isFree = await once(guard, "listening").then(
        () => true,
        () => false,
      );
      if (isFree) return new PortBlock(guard, port);
    }
  }

  next(): number {
    this.#last += 1;
    return this.#last;
  }

  release(): void {
    this.#guard.close();
  }
}
