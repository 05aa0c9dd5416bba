/**
 * Holds a response of Node's servers until its session is saved. The first writeHead, write,
 * flushHeaders or end calls `beforeHead`, and no byte leaves before it has answered (P1).
 * Informational responses (1xx) are not held.
 *
 * To its handler, a held response looks sent: `headersSent` is true, setHeader throws,
 * `writableEnded` is true after end, and write signals back-pressure. Only `finished` and the
 * 'finish' event come late, because a closing server drops finished connections as idle.
 */
import type { ServerResponse } from "node:http";
import { errorText } from "../messages/mesh-error.js";
import { addCookies, type ResponseFields } from "./cookie-headers.js";
import { abortResponse, emptyAnswer } from "./empty-answer.js";
import type { HeadVerdict } from "./running-request.js";
import type { SessionFailure, SubstituteAnswer } from "./session-adapter.js";
import { gateResponse } from "./socket-gate.js";

/** `write` returns false once this many bytes are buffered. Further writes are kept, as in Node. */
const HELD_BYTES_MAX = 65_536;

interface ResponseGates {
  beforeHead(): HeadVerdict | Promise<HeadVerdict>;
  beforeEnd(): undefined | Promise<SessionFailure | void>;
}

type Method = "writeHead" | "write" | "flushHeaders" | "end";
type AnyMethod = (...args: readonly unknown[]) => unknown;

/** Patches this one response, so that it waits for `gates`. */
export function holdResponse(
  res: ServerResponse,
  gates: ResponseGates,
  options: { readonly heldBytesMax?: number } = {},
): void {
  new ResponseHold(res, gates, options.heldBytesMax ?? HELD_BYTES_MAX).patch();
}

/**
 * One response on its way out.
 *
 * Invariants:
 * 1. `beforeHead` is asked at most once, and before anything reaches the response beneath.
 * 2. While `#waits` is not zero nothing reaches the response beneath; calls leave in their order.
 * 3. After a substitute answer no call of the handler reaches the response beneath.
 */
class ResponseHold {
  readonly #res: ServerResponse;
  readonly #gates: ResponseGates;
  /** The response's methods before they were patched. Another middleware may have wrapped them. */
  readonly #beneath: Record<Method | "on", AnyMethod>;
  readonly #heldBytesMax: number;
  #held: HeldCalls | undefined;
  #waits = 0;
  #isHeadAsked = false;
  #isEnded = false;
  #isSubstituted = false;
  #setCookies: readonly string[] = [];
  #answer: SubstituteAnswer | undefined;
  #lateFailure: SessionFailure | void = undefined;
  #allowClose: (() => void) | undefined;

  constructor(res: ServerResponse, gates: ResponseGates, heldBytesMax: number) {
    this.#res = res;
    this.#gates = gates;
    this.#heldBytesMax = heldBytesMax;
    const { writeHead, write, flushHeaders, end, on } = res as unknown as Record<string, AnyMethod>;
    this.#beneath = { writeHead, write, flushHeaders, end, on } as Record<Method | "on", AnyMethod>;
  }

  get writableEnded(): boolean {
    return this.#isEnded;
  }

  get writableLength(): number {
    return this.#held?.bytes ?? 0;
  }

  get writableNeedDrain(): boolean {
    return this.#held?.owesDrain === true && !this.#isEnded && !this.#res.destroyed;
  }

  patch(): void {
    // V8 allocates the function of `object.name = () => …` in its old generation. That would keep
    // the request and its session in memory until the next full collection (bench: young).
    Object.assign<object, Record<Method, AnyMethod>>(this.#res, {
      writeHead: (...args) => this.#writeHead(args),
      write: (...args) => this.#write(args),
      flushHeaders: () => this.#flushHeaders(),
      end: (...args) => this.#end(args),
    });
  }

  #writeHead(args: readonly unknown[]): unknown {
    // If the headers were already sent or the arguments are invalid, let Node throw its own error.
    if (this.#res.headersSent || isBadHead(args)) return this.#toBeneath("writeHead", args);
    const plain = applyHead(this.#res, args);
    this.#pass("writeHead", plain);
    return this.#res;
  }

  #flushHeaders(): void {
    // Call the outermost writeHead, where middleware such as compression decides how to encode the
    // body.
    if (!this.#res.headersSent) this.#res.writeHead(this.#res.statusCode);
    this.#pass("flushHeaders", []);
  }

  #write(args: readonly unknown[]): unknown {
    if (this.#isSubstituted) return this.#swallow("write", args);
    if (isBadChunk(args[0])) return this.#toBeneath("write", args);
    if (this.#isEnded && this.#waits > 0) return this.#asIfFinished("write", args);
    return this.#pass("write", args);
  }

  #end(args: readonly unknown[]): unknown {
    if (this.#isSubstituted) return this.#swallow("end", args);
    const { chunk } = writeArguments(args);
    if (chunk && isBadChunk(chunk)) return this.#toBeneath("end", args);
    if (this.#isEnded && this.#waits > 0) return this.#asIfFinished("end", args);
    const isHeadEarlier = this.#isHeadAsked;
    this.#isEnded = true;
    if (isHeadEarlier) this.#askEnd();
    const result = this.#pass("end", args);
    return this.#waits > 0 ? this.#res : result;
  }

  /** Calls `beforeHead` the first time, then holds the call or lets it through. */
  #pass(method: Method, args: readonly unknown[]): unknown {
    if (!this.#isHeadAsked) this.#askHead(method);
    if (this.#isSubstituted) return this.#swallow(method, args);
    if (this.#waits === 0) return this.#toBeneath(method, args);
    this.#held ??= new HeldCalls(this.#heldBytesMax);
    return this.#held.add(method, args);
  }

  #askHead(method: Method): void {
    this.#isHeadAsked = true;
    if (method !== "end") this.#res.once("close", () => this.#onClose());
    const verdict = this.#gates.beforeHead();
    if (!(verdict instanceof Promise)) {
      this.#decide(verdict);
      if (this.#answer === undefined) this.#appendCookies();
      else this.#substitute([]);
      return;
    }
    showHeadSent(this.#res);
    this.#allowClose = postponeClose(this.#res);
    this.#wait(verdict.then((decided) => this.#decide(decided)));
  }

  #onClose(): void {
    // Run after every other 'close' listener, since a handler may still change its session there.
    if (!this.#isEnded) setImmediate(() => this.#askEnd());
  }

  #askEnd(): void {
    if (this.#isSubstituted) return;
    const settled = this.#gates.beforeEnd();
    if (settled) this.#wait(settled.then((failure) => void (this.#lateFailure = failure)));
  }

  #wait(settled: Promise<void>): void {
    if (this.#waits === 0) shadow(this.#res, this);
    this.#waits += 1;
    const done = (): void => {
      this.#waits -= 1;
      if (this.#waits === 0) this.#resume();
    };
    // Node threw what the handler should have seen, such as a wrong Content-Length.
    settled.then(done).catch((error: Error) => this.#res.destroy(error));
  }

  #decide(verdict: HeadVerdict): void {
    if (verdict.send) this.#setCookies = verdict.setCookies;
    else this.#answer = verdict.answer;
  }

  #resume(): void {
    this.#allowClose?.();
    this.#allowClose = undefined;
    unshadow(this.#res);
    showHead(this.#res);
    const calls = this.#held?.take() ?? [];
    if (this.#answer !== undefined) {
      this.#substitute(calls);
      return;
    }
    this.#appendCookies();
    let isFlowing = true;
    for (const { method, args } of calls) {
      if (method === "end" && this.#lateFailure) refuseEnd(this.#res, this.#lateFailure);
      const result = this.#toBeneath(method, args);
      if (method === "write") isFlowing = result !== false;
    }
    // If the underlying response is full, it emits 'drain' itself.
    if (isFlowing) this.#drain();
  }

  #appendCookies(): void {
    const cookies = this.#setCookies;
    this.#setCookies = [];
    if (cookies.length > 0 && !this.#res.headersSent)
      addCookies(new NodeFields(this.#res), cookies);
  }

  #substitute(dropped: readonly HeldCall[]): void {
    const { status, headers, body } = this.#answer as SubstituteAnswer;
    for (const name of this.#res.getHeaderNames()) this.#res.removeHeader(name);
    for (const [name, value] of Object.entries(headers)) this.#res.setHeader(name, value);
    if (!isHttp2(this.#res)) this.#res.statusMessage = "";
    this.#res.statusCode = status;
    this.#beneath.end.call(this.#res, body);
    this.#isSubstituted = true;
    for (const { method, args } of dropped) this.#swallow(method, args);
    this.#drain();
  }

  /** Answers a call whose response was replaced, so that no pipe or callback waits for ever. */
  #swallow(method: Method, args: readonly unknown[]): unknown {
    const { callback } = writeArguments(args);
    if (callback !== undefined) process.nextTick(callback);
    return method === "write" ? true : this.#res;
  }

  #drain(): void {
    if (this.#held?.takeOwedDrain() !== true || this.#isEnded) return;
    // Compression redirects drain listeners to its own stream. `on` returns the emitter that got
    // them.
    const ignore = (): void => {};
    const emitter = this.#beneath.on.call(this.#res, "drain", ignore) as ServerResponse;
    emitter.off("drain", ignore);
    emitter.emit("drain");
  }

  /** Node makes its own error for a call after end. */
  #asIfFinished(method: Method, args: readonly unknown[]): unknown {
    if (isHttp2(this.#res)) return this.#swallow(method, args);
    const res = this.#res as { finished: boolean };
    res.finished = true;
    try {
      return this.#toBeneath(method, args);
    } finally {
      res.finished = false;
    }
  }

  #toBeneath(method: Method, args: readonly unknown[]): unknown {
    return this.#beneath[method].apply(this.#res, args as unknown[]);
  }
}

/** Replaces a success whose late changes were not saved, or aborts it if a part has left. */
function refuseEnd(res: ServerResponse, { status }: SessionFailure): void {
  if (res.statusCode >= 400 || res.destroyed) return;
  const refusal = status === 503 ? 503 : 500;
  const rules = { waitFor: () => undefined, substitute: () => emptyAnswer(res, refusal) };
  if (!gateResponse(res, rules)) abortResponse(res, refusal);
}

/**
 * Express closes the connection on an error that follows the head. If the head is still held, a proxy
 * takes the server for dead, and runs the request again. So the close waits for the returned function.
 */
function postponeClose(res: ServerResponse): (() => void) | undefined {
  const { socket } = res;
  if (!socket || isHttp2(res)) return undefined;
  const { destroy } = socket;
  let isDestroyDeferred = false;
  let isAllowed = false;
  const postpone: typeof destroy = (error) => {
    if (isAllowed || error || res.destroyed || !socket.writable) return destroy.call(socket, error);
    isDestroyDeferred = true;
    return socket;
  };
  socket.destroy = postpone;
  return () => {
    isAllowed = true;
    // A gate may have wrapped the method since.
    if (socket.destroy === postpone) socket.destroy = destroy;
    if (isDestroyDeferred) setImmediate(() => socket.destroy());
  };
}

/** One call as it was made. */
interface HeldCall {
  readonly method: Method;
  readonly args: readonly unknown[];
}

/** A queue of calls that signals back-pressure from `bytesMax` held bytes on. */
class HeldCalls {
  readonly #bytesMax: number;
  #calls: HeldCall[] = [];
  #bytes = 0;
  #owesDrain = false;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Bytes of all held chunks. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether a write was answered with false, and its 'drain' is still to come. */
  get owesDrain(): boolean {
    return this.#owesDrain;
  }

  /** Queues a call; false when the writer should wait for 'drain'. */
  add(method: Method, args: readonly unknown[]): boolean {
    this.#calls.push({ method, args });
    const { chunk, encoding } = writeArguments(args);
    if (method !== "writeHead") this.#bytes += chunkBytes(chunk, encoding);
    const isFull = this.#bytes >= this.#bytesMax;
    if (isFull && method === "write") this.#owesDrain = true;
    return !isFull;
  }

  /** Empties the queue. */
  take(): readonly HeldCall[] {
    const calls = this.#calls;
    this.#calls = [];
    this.#bytes = 0;
    return calls;
  }

  /** Whether a 'drain' was owed; it no longer is. */
  takeOwedDrain(): boolean {
    const owed = this.#owesDrain;
    this.#owesDrain = false;
    return owed;
  }
}

function chunkBytes(chunk: unknown, encoding: BufferEncoding | undefined): number {
  if (typeof chunk === "string") return Buffer.byteLength(chunk, encoding);
  return chunk instanceof Uint8Array ? chunk.byteLength : 0;
}

/**
 * The state that a held response reports. All responses share the accessors: a closure would become
 * part of the hidden class and keep the request in memory until a full collection.
 */
type Shadow = Pick<ServerResponse, "writableEnded" | "writableLength" | "writableNeedDrain">;

const SHADOW: unique symbol = Symbol("held by session-mesh");

interface Shadowed {
  [SHADOW]?: Shadow | undefined;
}

const ACCESSORS: readonly (readonly [keyof Shadow, PropertyDescriptor])[] = [
  ["writableEnded", { configurable: true, get: writableEnded }],
  ["writableLength", { configurable: true, get: writableLength }],
  ["writableNeedDrain", { configurable: true, get: writableNeedDrain }],
];

/** Deleting the accessors in this order gives a response its former hidden class back. */
const REVERSED: readonly (keyof Shadow)[] = ACCESSORS.map(([name]) => name).reverse();

/**
 * Node's private field behind `headersSent`, setHeader and writeHead. Where it has no effect, as in
 * HTTP/2, the response is held all the same, but a late setHeader works instead of throwing.
 */
interface NodeHead {
  _header?: unknown;
}

const PLACEHOLDER = "held by session-mesh";

/** Whether this is a response of HTTP/2's compatibility API. */
function isHttp2(res: ServerResponse): boolean {
  return "createPushResponse" in res;
}

/** Makes the response report its headers as sent, until {@link showHead} is called. */
function showHeadSent(res: ServerResponse): void {
  Reflect.set(res, "_header", PLACEHOLDER);
  if (!res.headersSent)
    Object.defineProperty(res, "headersSent", { configurable: true, value: true });
}

/** Makes the response report truthfully again whether its headers were sent. */
function showHead(res: ServerResponse & NodeHead): void {
  if (res._header === PLACEHOLDER) res._header = null;
  if (Object.getOwnPropertyDescriptor(res, "headersSent")?.writable === false)
    Reflect.deleteProperty(res, "headersSent");
}

/** Makes the response report the state `shown`, until {@link unshadow} is called. */
function shadow(res: ServerResponse & Shadowed, shown: Shadow): void {
  res[SHADOW] = shown;
  for (const [name, accessor] of ACCESSORS) Object.defineProperty(res, name, accessor);
}

/** Shows the response's own state again. */
function unshadow(res: ServerResponse & Shadowed): void {
  for (const name of REVERSED) Reflect.deleteProperty(res, name);
  res[SHADOW] = undefined;
}

function writableEnded(this: Shadowed): boolean | undefined {
  return this[SHADOW]?.writableEnded;
}

function writableLength(this: Shadowed): number | undefined {
  return this[SHADOW]?.writableLength;
}

function writableNeedDrain(this: Shadowed): boolean | undefined {
  return this[SHADOW]?.writableNeedDrain;
}

/** What write and end were called with; callbacks and encodings may be left out. */
interface WriteArguments {
  readonly chunk: unknown;
  readonly encoding: BufferEncoding | undefined;
  readonly callback: (() => void) | undefined;
}

/** Reads `(chunk?, encoding?, callback?)` with any of them left out. */
function writeArguments(args: readonly unknown[]): WriteArguments {
  const callback = args.find((arg) => typeof arg === "function") as (() => void) | undefined;
  const [chunk, encoding] = args;
  return {
    chunk: typeof chunk === "function" ? undefined : chunk,
    encoding: typeof encoding === "string" ? (encoding as BufferEncoding) : undefined,
    callback,
  };
}

/** Whether Node refuses this chunk with an error at once. */
function isBadChunk(chunk: unknown): boolean {
  return typeof chunk !== "string" && !(chunk instanceof Uint8Array);
}

const BAD_REASON = /[^\t\x20-\x7e\x80-\xff]/;

/** Whether Node refuses this status code or reason of writeHead with an error at once. */
function isBadHead(args: readonly unknown[]): boolean {
  const [status, reason] = args;
  const code = Number(status) | 0;
  return code < 100 || code > 999 || (typeof reason === "string" && BAD_REASON.test(reason));
}

/**
 * Moves the headers of a writeHead call onto the response, where a cookie can join them and a
 * substitute can remove them. Returns the arguments that are left. Throws what setHeader throws.
 */
function applyHead(res: ServerResponse, args: readonly unknown[]): readonly unknown[] {
  const [status, reason, fields] = args;
  const hasReason = typeof reason === "string";
  const headers = fields ?? (hasReason ? undefined : reason);
  if (Array.isArray(headers)) applyList(res, headers);
  else if (headers) {
    for (const [name, value] of Object.entries(headers as Record<string, string>)) {
      if (name) res.setHeader(name, value);
    }
  }
  const code = Number(status) | 0;
  res.statusCode = code;
  if (!hasReason) return [code];
  res.statusMessage = reason;
  return [code, reason];
}

/** `[name, value, name, value]` or `[[name, value]]`; a name that comes twice stays twice. */
function applyList(res: ServerResponse, list: readonly unknown[]): void {
  const pairs = (Array.isArray(list[0]) ? list : pairsOf(list)) as [string, string][];
  for (const [name] of pairs) if (name) res.removeHeader(name);
  for (const [name, value] of pairs) if (name) appendHeader(res, name, value);
}

/** Node's own `appendHeader` changes the array that the app has set, which all users may share. */
function appendHeader(res: ServerResponse, name: string, value: string | readonly string[]): void {
  const before = res.getHeader(name);
  res.setHeader(name, before === undefined ? value : ([before, value].flat() as string[]));
}

function pairsOf(list: readonly unknown[]): readonly (readonly unknown[])[] {
  if (list.length % 2 !== 0) {
    throw new TypeError(errorText("SM_WRITE_HEAD_PAIRS", {}));
  }
  return Array.from({ length: list.length / 2 }, (_, index) =>
    list.slice(index * 2, index * 2 + 2),
  );
}

/** The headers of a Node response, with the methods of fetch's `Headers`. */
export class NodeFields implements ResponseFields {
  readonly #res: ServerResponse;

  constructor(res: ServerResponse) {
    this.#res = res;
  }

  keys(): readonly string[] {
    return this.#res.getHeaderNames();
  }

  get(name: string): string | null {
    const value = this.#res.getHeader(name);
    return value === undefined ? null : String(value);
  }

  set(name: string, value: string): void {
    this.#res.setHeader(name, value);
  }

  append(name: string, value: string): void {
    appendHeader(this.#res, name, value);
  }

  delete(name: string): void {
    this.#res.removeHeader(name);
  }
}
