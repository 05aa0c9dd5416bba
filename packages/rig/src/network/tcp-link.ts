/** A TCP proxy before one port of loopback, which can be delayed, stalled, cut and recorded. */
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "./ports.js";

/** `there` leads to the port behind the link. */
export type Direction = "there" | "back";

export class TcpLink {
  /** Where the link listens. */
  port = 0;
  /** Where it leads. While that is undefined, it closes every connection at once. */
  portBehind: number | undefined;
  hostBehind = "127.0.0.1";
  /** How late everything arrives, each way. The order is kept. */
  delayMs = 0;
  /** How many chunks have passed. */
  chunkCount = 0;
  readonly #server = createServer({ noDelay: true }, (near) => this.#accept(near));
  readonly #sockets = new Map<Socket, Direction>();
  #stalled: readonly Direction[] = [];
  /** Sockets whose other end closed during a stall. */
  readonly #orphans: Socket[] = [];
  #isCut = false;
  #recorded: Buffer[][] | undefined;

  /** Opens a link to a port on which nothing needs to listen yet. */
  static async open(portBehind?: number): Promise<TcpLink> {
    const link = new TcpLink();
    link.portBehind = portBehind;
    await link.listen();
    return link;
  }

  /** Starts to listen. After `refuse` or `close` it takes the same port again. */
  async listen(host = "127.0.0.1"): Promise<void> {
    if (this.#server.listening) return;
    this.port ||= await freePort();
    await once(this.#server.listen(this.port, host), "listening");
  }

  /** For `advertise` and `seeds`. */
  get address(): string {
    return `ws://127.0.0.1:${this.port}`;
  }

  /** A list that fills with the chunks of each direction of each later connection. */
  record(): readonly (readonly Buffer[])[] {
    return (this.#recorded ??= []);
  }

  /** Nothing arrives, and neither end is told. `heal` delivers what was sent meanwhile. */
  stall(directions: readonly Direction[] = ["there", "back"]): void {
    this.#stalled = directions;
    for (const [socket, direction] of this.#sockets) {
      if (directions.includes(direction)) socket.pause();
      else socket.resume();
    }
    if (directions.length === 0) for (const socket of this.#orphans.splice(0)) socket.destroySoon();
  }

  /** The same, but what was sent is lost: `heal` closes the old connections. */
  cut(): void {
    this.stall();
    this.#isCut = true;
  }

  heal(): void {
    if (this.#isCut) this.reset();
    this.#isCut = false;
    this.stall([]);
  }

  /** Closes the open connections. */
  reset(): void {
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  /** Refuses new connections until `listen`. */
  refuse(): void {
    this.#server.close();
  }

  close(): void {
    this.refuse();
    this.reset();
  }

  #accept(near: Socket): void {
    this.#watch(near, "there");
    if (this.#isCut) return;
    if (this.portBehind === undefined) return void near.destroy();
    const far = connect({ port: this.portBehind, host: this.hostBehind, noDelay: true });
    this.#watch(far, "back");
    this.#forward(near, far);
    this.#forward(far, near);
  }

  #watch(socket: Socket, direction: Direction): void {
    this.#sockets.set(socket, direction);
    if (this.#stalled.includes(direction)) socket.pause();
    socket.on("error", () => socket.destroy());
    socket.on("close", () => this.#sockets.delete(socket));
  }

  #forward(from: Socket, to: Socket): void {
    const chunks: Buffer[] = [];
    this.#recorded?.push(chunks);
    let queue = Promise.resolve();
    const inOrder = (action: () => void): void => {
      const due = this.delayMs > 0 && sleep(this.delayMs, undefined, { ref: false });
      queue = Promise.all([queue, due]).then(() => {
        if (!this.#isCut) action();
      });
    };
    from.on("data", (chunk) => {
      this.chunkCount += 1;
      if (this.#recorded) chunks.push(chunk);
      inOrder(() => to.write(chunk));
    });
    from.on("close", () =>
      inOrder(() => (this.#stalled.length > 0 ? this.#orphans.push(to) : to.destroySoon())),
    );
  }
}
