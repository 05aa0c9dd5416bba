/** A TCP proxy before one port of loopback, which can be delayed, stalled, cut and recorded. */
import { connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { listenOnLoopback } from "./ports.js";

export class TcpLink {
  /** Where the link listens. */
  port = 0;
  /** Where it leads. While that is undefined, it closes every connection at once. */
  portBehind: number | undefined;
  /** How late everything arrives, each way. The order is kept. */
  delayMs = 0;
  /** Changes each chunk on its way to the port behind. */
  rewrite = (chunk: Buffer): Buffer => chunk;
  /** How many chunks have passed. */
  chunkCount = 0;
  readonly #server = createServer({ noDelay: true }, (near) => this.#accept(near));
  readonly #sockets = new Set<Socket>();
  #state: "open" | "stalled" | "cut" = "open";
  #recorded: Buffer[][] | undefined;

  /** Opens a link to a port on which nothing needs to listen yet. */
  static async open(portBehind?: number): Promise<TcpLink> {
    const link = new TcpLink();
    link.portBehind = portBehind;
    link.port = await listenOnLoopback(link.#server);
    return link;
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
  stall(): void {
    this.#state = "stalled";
    for (const socket of this.#sockets) socket.pause();
  }

  /** The same, but what was sent is lost: `heal` closes the old connections. */
  cut(): void {
    this.stall();
    this.#state = "cut";
  }

  heal(): void {
    if (this.#state === "cut") this.reset();
    this.#state = "open";
    for (const socket of this.#sockets) socket.resume();
  }

  /** Closes the open connections. */
  reset(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.#server.close();
    this.reset();
  }

  #accept(near: Socket): void {
    this.#watch(near);
    if (this.#state === "cut") return;
    if (this.portBehind === undefined) return void near.destroy();
    const far = connect({ port: this.portBehind, host: "127.0.0.1", noDelay: true });
    this.#watch(far);
    this.#forward(near, far, this.rewrite);
    this.#forward(far, near);
  }

  #watch(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on("error", () => socket.destroy());
    socket.on("close", () => this.#sockets.delete(socket));
  }

  #forward(from: Socket, to: Socket, rewrite = (chunk: Buffer) => chunk): void {
    const chunks: Buffer[] = [];
    this.#recorded?.push(chunks);
    let queue = Promise.resolve();
    const inOrder = (action: () => void): void => {
      const due = this.delayMs > 0 && sleep(this.delayMs, undefined, { ref: false });
      queue = Promise.all([queue, due]).then(() => {
        if (this.#state !== "cut") action();
      });
    };
    from.on("data", (chunk) => {
      this.chunkCount += 1;
      if (this.#recorded) chunks.push(chunk);
      inOrder(() => to.write(rewrite(chunk)));
    });
    from.on("close", () => inOrder(() => to.destroySoon()));
    if (this.#state === "stalled") from.pause();
  }
}
