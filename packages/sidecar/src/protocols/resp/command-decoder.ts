/**
 * Decodes a client's bytes into commands: arrays of bulk strings, or typed lines.
 *
 * Arguments are views of the received bytes. Parsing continues where it stopped, so a long value
 * costs one concatenation. Invalid or oversized input yields a `ProtocolError` with Redis' text,
 * and nothing after it.
 *
 * A plain command is a complete array of up to nine bulk strings, as nearly all clients send it.
 * Plain commands can be inspected before they are decoded.
 */
import { splitInline } from "./inline-arguments.js";

/** Invalid input. The text is what Redis answers before it closes the connection. */
export class ProtocolError {
  constructor(readonly text: string) {}
}

/** Bounds of what one client may send. */
export interface FrameLimits {
  /** The longest value. */
  readonly bulkBytesMax: number;
  /** The most arguments of one command. */
  readonly argumentsMax: number;
  /** A command with more arguments will be refused, so only its first few are kept. */
  readonly argumentsKeptMax?: number;
}

/** What Redis allows before AUTH. */
export const UNAUTHENTICATED: FrameLimits = { bulkBytesMax: 16_384, argumentsMax: 10 };

const LINE_BYTES_MAX = 64 * 1024;
/** How many arguments are kept of a command with too many: enough to identify it. */
const CUT_ARGUMENTS = 8;
/** The measured memory of an argument, without its bytes. */
export const ARGUMENT_BYTES = 107;
const PEEKED_BYTES_MAX = 256;
/** `*1\r\n` or `$3\r\n` */
const HEADER_BYTES = 4;
const EMPTY = Buffer.alloc(0);
const CR = 13;
const LF = 10;
const DOLLAR = 36;
const STAR = 42;

/** Takes bytes with `push`, gives commands with `next`. */
export class CommandDecoder {
  limits: FrameLimits;
  readonly #hasRoomFor: (argumentCount: number) => boolean;
  #bytes: Buffer = EMPTY;
  #at = 0;
  /** Chunks that arrived while the command in `#bytes` was incomplete. */
  #pendingChunks: Buffer[] = [];
  #pendingBytes = 0;
  /** How many bytes there must be from `#at` on before it is worth looking again. */
  #needed = 1;
  #args: Buffer[] = [];
  #argsBytes = 0;
  #argsLeft = 0;
  #keptMax = 0;
  #bulkLength = -1;
  #failed: ProtocolError | undefined;
  /** Where the command that was peeked at ends. */
  #peekedEnd = -1;

  /** How many arguments the last command had, those that were not kept included. */
  argumentCount = 0;

  /** Of a command for whose arguments `hasRoomFor` finds no memory, only the first few are kept. */
  constructor(limits: FrameLimits, hasRoomFor: (argumentCount: number) => boolean = () => true) {
    this.limits = limits;
    this.#hasRoomFor = hasRoomFor;
  }

  /** How many arguments the incomplete command will have kept once it is complete. */
  get expectedCount(): number {
    return this.#argsLeft > 0 ? this.#keptMax : 0;
  }

  /** How many bytes are held that `next` has not given out. */
  get heldBytes(): number {
    return this.#bytes.length - this.#at + this.#pendingBytes;
  }

  /** The estimated memory of the arguments of an incomplete command. */
  get argumentBytes(): number {
    return this.#argsBytes;
  }

  /** Whether a command has begun and is not complete. Meaningful after `next` gave undefined. */
  get isUnfinished(): boolean {
    return this.#argsLeft > 0 || this.heldBytes > 0;
  }

  /** The caller must not change the chunk afterwards. */
  push(chunk: Buffer): void {
    if (this.#at === this.#bytes.length && this.#pendingBytes === 0) {
      this.#bytes = chunk;
      this.#at = 0;
      return;
    }
    this.#pendingChunks.push(chunk);
    this.#pendingBytes += chunk.length;
  }

  /**
   * The next command as latin1, without consuming it, if it is plain, short and has one of these
   * signatures.
   */
  peek(signatures: ReadonlySet<number>): string | undefined {
    const nameAt = this.#at + 2 * HEADER_BYTES;
    const isBegun = this.#argsLeft > 0 || this.#pendingBytes > 0;
    if (isBegun || nameAt >= this.#bytes.length) return undefined;
    const nameLength = digitAt(this.#bytes, this.#at + HEADER_BYTES + 1);
    if (!signatures.has(signatureOf(this.#bytes, nameAt, nameLength))) return undefined;
    const end = endOfPlain(this.#bytes, this.#at);
    this.#peekedEnd = end;
    if (end < 0 || end - this.#at > PEEKED_BYTES_MAX) return undefined;
    return this.#bytes.toString("latin1", this.#at, end);
  }

  /** Passes over the command that `peek` gave. */
  skip(): void {
    this.#at = this.#peekedEnd;
    this.#needed = 1;
  }

  /** The names and first arguments of the next plain commands, without consuming them. */
  upcoming(countMax: number): PlainBeginning[] {
    return this.#argsLeft > 0 ? [] : plainBeginnings(this.#bytes, this.#at, countMax);
  }

  /** The next command; undefined when more bytes are needed. Never an empty list. */
  next(): Buffer[] | ProtocolError | undefined {
    if (this.#failed !== undefined) return this.#failed;
    if (this.heldBytes < this.#needed) return undefined;
    this.#gather();
    this.#needed = 1;
    const parsed = this.#parse();
    if (parsed instanceof ProtocolError) this.#failed = parsed;
    return parsed;
  }

  #gather(): void {
    if (this.#pendingBytes === 0) return;
    this.#bytes = Buffer.concat([this.#bytes.subarray(this.#at), ...this.#pendingChunks]);
    this.#at = 0;
    this.#pendingChunks = [];
    this.#pendingBytes = 0;
  }

  #parse(): Buffer[] | ProtocolError | undefined {
    while (this.#argsLeft === 0) {
      if (this.#at >= this.#bytes.length) return this.#wait(1);
      const begun = this.#bytes[this.#at] === STAR ? this.#beginArray() : this.#readInline();
      if (begun !== "array" && begun !== "nothing") return begun;
    }
    return this.#readBulks();
  }

  /** The header of an array. Those without items are passed over, as in Redis. */
  #beginArray(): "array" | "nothing" | ProtocolError | undefined {
    const count = this.#readNumber("Protocol error: too big mbulk count string");
    if (count === undefined || count instanceof ProtocolError) return count;
    if (Number.isNaN(count) || count > this.limits.argumentsMax) {
      return this.limits === UNAUTHENTICATED && count > this.limits.argumentsMax
        ? new ProtocolError("Protocol error: unauthenticated multibulk length")
        : new ProtocolError("Protocol error: invalid multibulk length");
    }
    if (count <= 0) return "nothing";
    const { argumentsKeptMax = count } = this.limits;
    this.#keptMax = count > argumentsKeptMax || !this.#hasRoomFor(count) ? CUT_ARGUMENTS : count;
    this.#argsLeft = count;
    this.argumentCount = count;
    return "array";
  }

  #readBulks(): Buffer[] | ProtocolError | undefined {
    while (this.#argsLeft > 0) {
      if (this.#bulkLength < 0) {
        const failed = this.#readBulkHeader();
        if (failed !== "bulk") return failed;
      }
      const end = this.#at + this.#bulkLength;
      if (this.#bytes.length < end + 2) return this.#wait(this.#bulkLength + 2);
      if (this.#args.length < this.#keptMax) {
        this.#args.push(this.#bytes.subarray(this.#at, end));
        this.#argsBytes += this.#bulkLength + ARGUMENT_BYTES;
      }
      this.#at = end + 2;
      this.#bulkLength = -1;
      this.#argsLeft--;
    }
    const args = this.#args;
    this.#args = [];
    this.#argsBytes = 0;
    return args;
  }

  #readBulkHeader(): "bulk" | ProtocolError | undefined {
    if (this.#at >= this.#bytes.length) return this.#wait(1);
    const type = this.#bytes[this.#at];
    if (type !== DOLLAR) {
      // Redis looks at the type only once it has a whole line.
      const end = this.#lineEnd("Protocol error: too big bulk count string");
      if (typeof end !== "number") return end;
      const shown = String.fromCharCode(type ?? 0);
      return new ProtocolError(`Protocol error: expected '$', got '${shown}'`);
    }
    const length = this.#readNumber("Protocol error: too big bulk count string");
    if (length === undefined || length instanceof ProtocolError) return length;
    if (Number.isNaN(length) || length < 0) {
      return new ProtocolError("Protocol error: invalid bulk length");
    }
    if (length > this.limits.bulkBytesMax) {
      const isUnauthenticated = this.limits === UNAUTHENTICATED;
      const kind = isUnauthenticated ? "unauthenticated" : "invalid";
      return new ProtocolError(`Protocol error: ${kind} bulk length`);
    }
    this.#bulkLength = length;
    return "bulk";
  }

  /** Reads the number after a type byte, and moves past its line. NaN if it is not a number. */
  #readNumber(tooLong: string): number | ProtocolError | undefined {
    const bytes = this.#bytes;
    // Nearly every header is a few digits: read without making a string of them.
    let at = this.#at + 1;
    let value = 0;
    for (let digit = digitAt(bytes, at); digit >= 0 && at - this.#at < 10;) {
      value = value * 10 + digit;
      digit = digitAt(bytes, ++at);
    }
    if (bytes[at] === CR && at + 1 < bytes.length && isPlain(bytes, this.#at + 1, at)) {
      this.#at = at + 2;
      return value;
    }
    const end = this.#lineEnd(tooLong);
    if (typeof end !== "number") return end;
    if (end + 1 >= bytes.length) return this.#wait(end + 2 - this.#at);
    const text = bytes.toString("latin1", this.#at + 1, end);
    this.#at = end + 2;
    return /^(0|-?[1-9]\d{0,17})$/.test(text) ? Number(text) : Number.NaN;
  }

  /** Where the carriage return is that ends the line at `#at`. */
  #lineEnd(tooLong: string): number | ProtocolError | undefined {
    const end = this.#bytes.indexOf(CR, this.#at);
    if (end >= 0) return end;
    const held = this.#bytes.length - this.#at;
    return held > LINE_BYTES_MAX ? new ProtocolError(tooLong) : this.#wait(held + 1);
  }

  #readInline(): Buffer[] | "nothing" | ProtocolError | undefined {
    const end = this.#bytes.indexOf(LF, this.#at);
    if (end < 0) {
      const held = this.#bytes.length - this.#at;
      return held > LINE_BYTES_MAX
        ? new ProtocolError("Protocol error: too big inline request")
        : this.#wait(held + 1);
    }
    const hasReturn = end > this.#at && this.#bytes[end - 1] === CR;
    const args = splitInline(this.#bytes.subarray(this.#at, hasReturn ? end - 1 : end));
    this.#at = end + 1;
    if (args === undefined) {
      return new ProtocolError("Protocol error: unbalanced quotes in request");
    }
    this.argumentCount = args.length;
    return args.length === 0 ? "nothing" : args;
  }

  #wait(byteCount: number): undefined {
    this.#needed = byteCount;
    return undefined;
  }
}

/** Whether digits are written as Redis wants them: at least one, and no zero in front. */
function isPlain(bytes: Buffer, start: number, end: number): boolean {
  return end - start === 1 || (end > start && bytes[start] !== 48);
}

/**
 * A number that tells commands apart without creating a string: a name's length and first three
 * letters.
 */
export function signatureOf(bytes: Buffer, at: number, length: number): number {
  let signature = length;
  for (let i = at; i < at + 3; i++) signature = (signature << 5) | ((bytes[i] ?? 0) & 31);
  return signature;
}

/** How a command begins. */
export interface PlainBeginning {
  readonly name: string;
  readonly firstArgument: Buffer;
}

/** Where the plain command at `from` ends; -1 if there is none. */
function endOfPlain(bytes: Buffer, from: number): number {
  let at = from + HEADER_BYTES;
  const count = digitAt(bytes, from + 1);
  if (bytes[from] !== STAR || count < 1 || bytes[from + 2] !== CR) return -1;
  for (let left = count; left > 0; left--) {
    at = endOfBulk(bytes, at);
    if (at < 0) return -1;
  }
  return at;
}

function plainBeginnings(bytes: Buffer, from: number, countMax: number): PlainBeginning[] {
  const beginnings: PlainBeginning[] = [];
  let at = from;
  for (let count = 0; count < countMax; count++) {
    const end = endOfPlain(bytes, at);
    if (end < 0) break;
    const nameEnd = endOfBulk(bytes, at + HEADER_BYTES);
    if (nameEnd < end) {
      const name = bulkBefore(bytes, at + HEADER_BYTES, nameEnd).toString("latin1");
      const firstArgument = bulkBefore(bytes, nameEnd, endOfBulk(bytes, nameEnd));
      beginnings.push({ name, firstArgument });
    }
    at = end;
  }
  return beginnings;
}

/** The digit at a place; -1 where there is none. */
function digitAt(bytes: Buffer, at: number): number {
  const digit = (bytes[at] ?? 0) - 48;
  return digit <= 9 ? digit : -1;
}

/** The end of the bulk string at `from`, including its line end; -1 if it is incomplete. */
function endOfBulk(bytes: Buffer, from: number): number {
  let at = from + 1;
  let length = digitAt(bytes, at);
  if (bytes[from] !== DOLLAR || length < 0) return -1;
  // A zero in front is not plain: Redis refuses it.
  if (length === 0 && bytes[at + 1] !== CR) return -1;
  for (let digit = digitAt(bytes, ++at); digit >= 0; digit = digitAt(bytes, ++at)) {
    length = length * 10 + digit;
    if (length > bytes.length) return -1;
  }
  const end = at + 2 + length + 2;
  return bytes[at] === CR && end <= bytes.length ? end : -1;
}

function bulkBefore(bytes: Buffer, from: number, end: number): Buffer {
  return bytes.subarray(bytes.indexOf(CR, from) + 2, end - 2);
}
