/**
 * Replies to bytes, RESP2 or RESP3, gathered into one write for each event-loop iteration.
 */
import type { Writable } from "node:stream";
import type { Protocol, Reply } from "../reply.js";

const SLAB_BYTES = 64 * 1024;
/** Values longer than this are handed to the socket as they are, not copied. */
const COPIED_BYTES_MAX = 16 * 1024;
/** Space for the header of any reply: a type, 20 digits, sign and line end. */
const HEADER_BYTES_MAX = 32;
/** Up to this length a loop is faster than a call of `Buffer.write`. */
const SHORT_TEXT_MAX = 32;
const ASCII = /^[ -~]*$/;
const CR = 13;
const LF = 10;
const LIST_TYPES = { array: 42, map: 37, set: 126, push: 62 };

type List = Extract<Reply, { items: unknown }>;

/**
 * Gathers encoded replies. `take` empties it. The bytes that it returned are never written to
 * again, so a socket may keep them.
 */
export class ReplyEncoder {
  #slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
  #start = 0;
  #end = 0;
  #full: Buffer[] = [];
  #fullBytes = 0;

  /** How much was written since the last `take`. */
  get pendingBytes(): number {
    return this.#end - this.#start + this.#fullBytes;
  }

  /** Appends a reply. */
  write(reply: Reply, protocol: Protocol): void {
    switch (reply.kind) {
      case "simple":
        return this.#line("+", reply.text);
      case "error":
        return this.#line("-", reply.text.replace(/[\r\n]/g, " "));
      case "integer":
        return this.#header(58, reply.value);
      case "bulk":
        return this.#bulk(reply.value);
      case "encoded":
        return this.#raw(reply.bytes.toString("latin1"));
      case "name":
        return this.#text(reply.text);
      case "null":
        return this.#raw(protocol === 2 ? "$-1\r\n" : "_\r\n");
      case "null-array":
        return this.#raw(protocol === 2 ? "*-1\r\n" : "_\r\n");
      case "array":
      case "map":
      case "set":
      case "push":
        this.#listHeader(reply, protocol);
        for (const item of reply.items) this.write(item, protocol);
        return;
      default:
        return this.#writeNewer(reply, protocol);
    }
  }

  /** Appends a reply, and yields whenever `bytesMax` are pending. */
  *writeInParts(reply: Reply, protocol: Protocol, bytesMax: number): Generator<void, void> {
    if (!("items" in reply)) return this.write(reply, protocol);
    this.#listHeader(reply, protocol);
    for (const item of reply.items) {
      if (this.pendingBytes >= bytesMax) yield;
      if ("items" in item) yield* this.writeInParts(item, protocol, bytesMax);
      else this.write(item, protocol);
    }
  }

  /** Appends a reply that was encoded before. `text` has one character for each byte. */
  repeat(text: string): void {
    this.#raw(text);
  }

  /** Everything written since the last call, for one write of a socket. */
  take(): Buffer[] {
    this.#cut();
    const taken = this.#full;
    this.#full = [];
    this.#fullBytes = 0;
    return taken;
  }

  /** Sends everything since the last `take` in one write, or drops it if the socket is closed. */
  sendTo(socket: Writable): void {
    const chunks = this.take();
    if (chunks.length === 0 || !socket.writable) return;
    if (chunks.length > 1) socket.cork();
    for (const chunk of chunks) socket.write(chunk);
    if (chunks.length > 1) socket.uncork();
  }

  /** Writes the kinds of reply that were added in RESP3. */
  #writeNewer(reply: Reply, protocol: Protocol): void {
    const isOld = protocol === 2;
    switch (reply.kind) {
      case "double":
        return isOld
          ? this.#bulk(doubleText(reply.value))
          : this.#line(",", doubleText(reply.value));
      case "boolean":
        if (isOld) return this.#raw(reply.value ? ":1\r\n" : ":0\r\n");
        return this.#raw(reply.value ? "#t\r\n" : "#f\r\n");
      case "verbatim":
        if (isOld) return this.#bulk(reply.text);
        return this.#raw(`=${Buffer.byteLength(reply.text) + 4}\r\ntxt:${reply.text}\r\n`);
    }
  }

  #listHeader({ kind, items }: List, protocol: Protocol): void {
    if (protocol === 2) this.#header(LIST_TYPES.array, items.length);
    else this.#header(LIST_TYPES[kind], kind === "map" ? items.length / 2 : items.length);
  }

  #text(text: string): void {
    this.#header(36, text.length);
    this.#raw(text);
    this.#raw("\r\n");
  }

  #bulk(value: Uint8Array | string): void {
    if (typeof value === "string" && ASCII.test(value)) return this.#text(value);
    const bytes = typeof value === "string" ? Buffer.from(value) : value;
    const length = bytes.length;
    this.#header(36, length);
    if (length > COPIED_BYTES_MAX) {
      this.#cut();
      this.#push(Buffer.from(bytes.buffer, bytes.byteOffset, length));
    } else {
      this.#reserve(length);
      this.#slab.set(bytes, this.#end);
      this.#end += length;
    }
    this.#reserve(2);
    this.#lineEnd();
  }

  /** A type and a number. */
  #header(type: number, value: number | bigint): void {
    this.#reserve(HEADER_BYTES_MAX);
    const slab = this.#slab;
    slab[this.#end++] = type;
    if (typeof value === "number" && value >= 0 && value < 10) {
      slab[this.#end++] = 48 + value;
    } else {
      this.#put(String(value));
    }
    this.#lineEnd();
  }

  #line(type: string, text: string): void {
    this.#raw(`${type}${text}\r\n`);
  }

  /** Writes text as bytes, so that a client's input in an error message returns unchanged. */
  #raw(text: string): void {
    if (text.length > COPIED_BYTES_MAX) {
      this.#cut();
      this.#push(Buffer.from(text, "latin1"));
      return;
    }
    this.#reserve(text.length);
    this.#put(text);
  }

  /** Writes text into space that the caller has reserved. */
  #put(text: string): void {
    const slab = this.#slab;
    if (text.length > SHORT_TEXT_MAX) slab.write(text, this.#end, "latin1");
    else for (let i = 0; i < text.length; i++) slab[this.#end + i] = text.charCodeAt(i);
    this.#end += text.length;
  }

  #lineEnd(): void {
    this.#slab[this.#end++] = CR;
    this.#slab[this.#end++] = LF;
  }

  #reserve(byteCount: number): void {
    if (this.#end + byteCount <= this.#slab.length) return;
    this.#cut();
    this.#slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
    this.#start = 0;
    this.#end = 0;
  }

  #cut(): void {
    if (this.#end > this.#start) this.#push(this.#slab.subarray(this.#start, this.#end));
    this.#start = this.#end;
  }

  #push(bytes: Buffer): void {
    this.#full.push(bytes);
    this.#fullBytes += bytes.length;
  }
}

/** As Redis prints a double: 17 digits where needed, and names for what is not finite. */
function doubleText(value: number): string {
  if (Number.isNaN(value)) return "nan";
  if (!Number.isFinite(value)) return value > 0 ? "inf" : "-inf";
  return String(value);
}
