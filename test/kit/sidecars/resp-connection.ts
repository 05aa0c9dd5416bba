/**
 * A connection to a Redis server or sidecar: raw commands out, frames in, in order.
 *
 * No client library: nothing is sent at connect, nothing retried, nothing converted.
 */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { closedLater } from "../cleanup.js";
import { encodeCommand, type Frame, parseFrame, valueOf } from "./resp-frame.js";

/** Where a server listens on loopback. */
export interface Address {
  readonly port: number;
}

const SILENCE_MS = 15_000;

/** One connection. */
export class RespConnection {
  readonly #socket: Socket;
  #received: Buffer = Buffer.alloc(0);
  #waiting: { resolve: (frame: Frame) => void; reject: (error: Error) => void }[] = [];

  #failure: Error | undefined;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on("data", (chunk) => this.#take(chunk));
    socket.on("error", (error) => this.#fail(error));
    socket.on("close", () => this.#fail(new Error("the server closed the connection")));
  }

  /** Opens a connection; what is sent on it first is up to the caller. */
  static async open({ port }: Address): Promise<RespConnection> {
    const socket = connect(port, "127.0.0.1");
    await once(socket, "connect");
    return new RespConnection(socket);
  }

  /** Sends bytes as they are, and answers the next `count` replies. */
  async send(bytes: Buffer, count: number): Promise<Frame[]> {
    if (this.#failure) throw this.#failure;
    const late = setTimeout(
      () => this.#fail(new Error(`no reply within ${SILENCE_MS} ms to ${shown(bytes)}`)),
      SILENCE_MS,
    );
    const next = async (): Promise<Frame> => {
      const frame = await this.#next();
      // A long pipeline is not silent while its replies arrive.
      late.refresh();
      return frame;
    };
    const replies = Promise.all(Array.from({ length: count }, next));
    this.#socket.write(bytes);
    return replies.finally(() => clearTimeout(late));
  }

  /** One command and its reply, as a value; error replies are thrown. */
  async call(...args: readonly (string | Buffer)[]): Promise<unknown> {
    const [frame] = await this.send(encodeCommand(args), 1);
    return valueOf(frame as Frame);
  }

  /** Pipelines commands, whose words have spaces between them, and answers the last reply. */
  async say(...lines: readonly string[]): Promise<unknown> {
    const commands = lines.map((line) => encodeCommand(line.split(" ")));
    const frames = await this.send(Buffer.concat(commands), lines.length);
    return valueOf(frames.at(-1) as Frame);
  }

  /** Hangs up. */
  close(): void {
    this.#socket.destroy();
  }

  #next(): Promise<Frame> {
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }));
  }

  #take(chunk: Buffer): void {
    this.#received = Buffer.concat([this.#received, chunk]);
    try {
      let at = 0;
      for (let next = this.#parse(at); next; next = this.#parse(at)) {
        at = next.end;
        const waiting = this.#waiting.shift();
        if (!waiting) throw new Error("a reply that nobody asked for");
        waiting.resolve(next.frame);
      }
      this.#received = this.#received.subarray(at);
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  #parse(at: number): { frame: Frame; end: number } | undefined {
    return at < this.#received.length ? parseFrame(this.#received, at) : undefined;
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    for (const { reject } of this.#waiting.splice(0)) reject(error);
    this.#socket.destroy();
  }
}

/** Sends commands on a connection of their own, and answers the last reply. */
export async function callOnce(address: Address, ...commands: string[][]): Promise<unknown> {
  const connection = await RespConnection.open(address);
  try {
    let reply: unknown;
    for (const command of commands) reply = await connection.call(...command);
    return reply;
  } finally {
    connection.close();
  }
}

/** Opens a connection that is closed after the running test. */
export async function connectTo(address: Address, password?: string): Promise<RespConnection> {
  const connection = closedLater(await RespConnection.open(address));
  if (password !== undefined) await connection.call("AUTH", password);
  return connection;
}

function shown(bytes: Buffer): string {
  return JSON.stringify(bytes.toString("latin1", 0, 200));
}
