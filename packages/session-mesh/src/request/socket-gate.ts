/**
 * Stands between a socket's buffer and the network while one response of HTTP/1 is written.
 *
 * Node cannot take back a head that `writeHead` has built, and does not tell whether it has left.
 * The bytes tell. The gate wraps `_write` and `_writev`, the documented methods through which every
 * writable stream empties its buffer, so it needs no private field of Node.
 */
import type { ServerResponse } from "node:http";
import { Socket } from "node:net";

/** What a gate asks before bytes leave. */
interface Rules {
  /** Undefined if the bytes need not wait. It never rejects. */
  waitFor(isHead: boolean): Promise<void> | undefined;
  /**
   * The whole response to send instead, if the application's must not arrive. `isAborted` says that
   * the connection is being closed before the response has ended.
   */
  substitute(isAborted: boolean): string | undefined;
}

type Chunk = string | Buffer;
type WriteCallback = (error?: Error | null) => void;

/** Gates `res` until it has finished. Returns false if it does not leave through a socket of its own. */
export function gateResponse(res: ServerResponse, rules: Rules): boolean {
  // Bun and Deno show a socket, but write past it.
  const isNode = !("bun" in process.versions || "deno" in process.versions);
  const { socket, httpVersionMajor } = res.req ?? {};
  if (!isNode || httpVersionMajor !== 1 || !(socket instanceof Socket)) return false;
  const install = (): void => new SocketGate(res, socket, rules).install();
  // A pipelined response gets the socket when those before it have finished.
  if (res.socket) install();
  else res.once("socket", install);
  return true;
}

class SocketGate {
  readonly #res: ServerResponse;
  readonly #socket: Socket;
  readonly #rules: Rules;
  readonly #beneath: Pick<Required<Socket>, "_write" | "_writev" | "destroy">;
  #state: "before-head" | "flowing" | "refused" = "before-head";
  #isClosing = false;
  /** A stream passes on one batch at a time. It buffers the rest, and signals back-pressure. */
  #held: (() => void) | undefined;

  constructor(res: ServerResponse, socket: Socket, rules: Rules) {
    this.#res = res;
    this.#socket = socket;
    this.#rules = rules;
    const { _write, _writev, destroy } = socket as Required<Socket>;
    this.#beneath = { _write, _writev, destroy };
  }

  install(): void {
    const socket = this.#socket;
    const { _write, _writev, destroy } = this.#beneath;
    socket._write = (chunk: Chunk, encoding, done) =>
      this.#onBatch([{ chunk }], done, () => _write.call(socket, chunk, encoding, done));
    socket._writev = (batch, done) =>
      this.#onBatch(batch, done, () => _writev.call(socket, batch, done));
    socket.destroy = (error) => {
      if (!error && socket.writable && !this.#isClosing) this.#flush();
      return destroy.call(socket, error);
    };
    // Node's own listener hands the socket to the next response.
    this.#res.prependOnceListener("finish", () => {
      if (this.#state !== "refused") Object.assign(socket, this.#beneath);
    });
  }

  #onBatch(batch: readonly { chunk: Chunk }[], done: WriteCallback, send: () => void): void {
    if (this.#state === "refused") return done();
    let isHead = false;
    if (this.#state === "before-head") {
      const first = batch.find(({ chunk }) => !startsWith(chunk, "HTTP/1.1 1"));
      if (!first || !this.#res.headersSent) return send();
      isHead = startsWith(first.chunk, "HTTP/1.1 ");
      this.#state = "flowing";
    }
    this.#held = () => {
      const substitute = this.#substitute();
      if (substitute === undefined) send();
      else this.#refuse(isHead ? substitute : undefined, done);
    };
    const waiting = this.#isClosing ? undefined : this.#rules.waitFor(isHead);
    if (waiting) void waiting.then(() => this.#resume());
    else this.#resume();
  }

  #substitute(): string | undefined {
    return this.#rules.substitute(this.#isClosing && !this.#res.writableEnded);
  }

  #resume(): void {
    const held = this.#held;
    this.#held = undefined;
    held?.();
  }

  /** Sends `answer` if there is one, and closes the connection. */
  #refuse(answer: string | undefined, done: WriteCallback): void {
    const socket = this.#socket;
    this.#state = "refused";
    this.#isClosing = true;
    if (answer === undefined) {
      socket.destroy();
      return done();
    }
    this.#beneath._write.call(socket, answer, "latin1", done);
    setImmediate(() => socket.destroySoon());
  }

  /**
   * Express closes the connection on an error that follows `writeHead`. A proxy that has got no byte
   * by then takes the server for dead, and runs the request again on another.
   */
  #flush(): void {
    this.#isClosing = true;
    if (this.#res.headersSent && this.#substitute() !== undefined) this.#res.flushHeaders();
    this.#resume();
    while (this.#socket.writableCorked > 0) this.#socket.uncork();
  }
}

function startsWith(chunk: Chunk, text: string): boolean {
  if (typeof chunk === "string") return chunk.startsWith(text);
  return chunk.toString("latin1", 0, text.length) === text;
}
