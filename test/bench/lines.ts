/** A client for HTTP and the Redis protocol that adds little to what it measures. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { median } from "./result.js";

/** Bytes to send, and the whole of a good reply. */
export interface Request {
  readonly text: string;
  readonly reply: Pick<RegExp, "test">;
}

const SILENCE_MS = 60_000;

/** A command of the Redis protocol. */
export function commandText(...args: readonly string[]): string {
  return `*${args.length}\r\n${args.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join("")}`;
}

/** Stores a session for half an hour. */
export function setRequest(key: string, value: string): Request {
  return { text: commandText("SET", key, value, "EX", "1800"), reply: /^\+OK\r\n$/ };
}

/** Connections with one request at a time on each. */
export class Lines {
  readonly #lines: readonly Line[];

  private constructor(lines: readonly Line[]) {
    this.#lines = lines;
  }

  /** Each connection begins with `greeting`. */
  static async open(port: number, count: number, greeting?: Request): Promise<Lines> {
    const lines = Array.from({ length: count }, async () => {
      const line = await Line.open(port);
      if (greeting) await line.send(greeting);
      return line;
    });
    return new Lines(await Promise.all(lines));
  }

  /** The median time of a request while nothing else is asked. */
  async latencyMs(next: () => Request, durationMs: number): Promise<number> {
    const times: number[] = [];
    for (const endMs = performance.now() + durationMs; performance.now() < endMs;) {
      const request = next();
      const startMs = performance.now();
      await this.#lines[0]!.send(request);
      times.push(performance.now() - startMs);
    }
    return median(times);
  }

  /** Sends so many requests on all connections. */
  async send(count: number, next: (index: number) => Request): Promise<void> {
    let index = 0;
    const work = async (line: Line): Promise<void> => {
      while (index < count) await line.send(next(index++));
    };
    await Promise.all(this.#lines.map(work));
  }

  close(): void {
    for (const line of this.#lines) line.socket.destroy();
  }
}

/** One connection. */
export class Line {
  #received = "";
  #waiting:
    | { reply: Request["reply"]; resolve(text: string): void; reject(error: Error): void }
    | undefined;

  constructor(readonly socket: Socket) {
    socket.setEncoding("latin1").setTimeout(SILENCE_MS);
    socket.on("data", (text: string) => {
      this.#received += text;
      if (!this.#waiting?.reply.test(this.#received)) return;
      this.#waiting.resolve(this.#received);
      this.#waiting = undefined;
    });
    const fail = (): void => this.#waiting?.reject(new Error(`a wrong reply: "${this.#received}"`));
    for (const event of ["timeout", "error", "close"]) socket.on(event, fail);
  }

  static async open(port: number): Promise<Line> {
    const socket = connect({ port, host: "127.0.0.1", noDelay: true });
    await once(socket, "connect");
    return new Line(socket);
  }

  send({ text, reply }: Request): Promise<string> {
    return new Promise((resolve, reject) => {
      if (this.socket.destroyed) return reject(new Error("the server has closed a connection"));
      this.#received = "";
      this.#waiting = { reply, resolve, reject };
      this.socket.write(text, "latin1");
    });
  }
}
