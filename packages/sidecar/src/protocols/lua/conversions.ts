/**
 * Writes and reads the bytes that redis_lua.wasm exchanges with its host, as `docs/abi.md` of
 * lua-redis-wasm describes them. That package's own functions copy each value several times.
 */
import type { Bytes } from "session-mesh";
import { array, bulk, error, NULL, ONE, type Protocol, type Reply } from "../reply.js";
import { NULL_FORMAT } from "./prelude.js";

/** A value is its tag, its length or number of items in 32 bits, and its content. */
const TAG = {
  null: 0,
  integer: 1,
  bulk: 2,
  array: 3,
  simple: 4,
  error: 5,
  scriptError: 6,
  boolean: 7,
  double: 8,
  map: 9,
  set: 10,
  bigNumber: 11,
  verbatim: 12,
} as const;

/** Text has one character for each byte. */
type BytesOrText = Uint8Array | string;

/** Writes into a fixed buffer. What does not fit is counted, but not written. */
class Writer {
  length: Bytes = 0;
  readonly #space: Buffer;

  constructor(space: Buffer) {
    this.#space = space;
  }

  count(count: number): void {
    if (this.#fits(4)) this.#space.writeUInt32LE(count, this.length - 4);
  }

  content(content: BytesOrText): void {
    this.count(content.length);
    const at = this.length;
    if (!this.#fits(content.length)) return;
    if (typeof content === "string") this.#space.write(content, at, "latin1");
    else this.#space.set(content, at);
  }

  reply(reply: Reply, protocol: Protocol): void {
    if ("items" in reply) {
      const { kind, items } = reply;
      const tag = protocol === 3 && kind !== "push" ? TAG[kind] : TAG.array;
      this.#tag(tag).count(tag === TAG.map ? items.length / 2 : items.length);
      for (const item of items) this.reply(item, protocol);
      return;
    }
    switch (reply.kind) {
      case "simple":
      case "error":
        return this.#tag(TAG[reply.kind]).content(reply.text);
      case "name":
        return this.#tag(TAG.bulk).content(reply.text);
      case "verbatim":
        return this.#tag(TAG.bulk).content(Buffer.from(reply.text));
      case "bulk": {
        const { value } = reply;
        return this.#tag(TAG.bulk).content(typeof value === "string" ? Buffer.from(value) : value);
      }
      case "integer":
        this.#tag(TAG.integer).count(8);
        if (this.#fits(8)) this.#space.writeBigInt64LE(BigInt(reply.value), this.length - 8);
        return;
      case "double":
        if (protocol === 2) return this.#tag(TAG.bulk).content(String(reply.value));
        this.#tag(TAG.double).count(8);
        if (this.#fits(8)) this.#space.writeDoubleLE(reply.value, this.length - 8);
        return;
      case "boolean":
        if (protocol === 2) return this.reply({ kind: "integer", value: +reply.value }, protocol);
        return this.#tag(TAG.boolean).content(reply.value ? "\x01" : "\x00");
      default:
        return this.#tag(TAG.null).count(0);
    }
  }

  #tag(tag: number): this {
    if (this.#fits(1)) this.#space[this.length - 1] = tag;
    return this;
  }

  #fits(length: Bytes): boolean {
    this.length += length;
    return this.length <= this.#space.length;
  }
}

class ValueReader {
  readonly #bytes: Buffer;
  #at = 0;

  /** The values that it returns share a copy of the message. */
  constructor(message: Buffer) {
    this.#bytes = Buffer.from(message);
  }

  count(): number {
    this.#at += 4;
    return this.#bytes.readUInt32LE(this.#at - 4);
  }

  content(length: Bytes = this.count()): Buffer {
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  reply(): Reply {
    const tag = this.#bytes[this.#at++];
    const count = this.count();
    if (tag === TAG.array) return array(this.#items(count));
    if (tag === TAG.set) return { kind: "set", items: this.#items(count) };
    if (tag === TAG.map) return { kind: "map", items: this.#items(2 * count) };
    return plainReply(tag, this.content(count));
  }

  #items(length: number): Reply[] {
    return Array.from({ length }, () => this.reply());
  }
}

function plainReply(tag: number | undefined, content: Buffer): Reply {
  const line = (): string => content.toString("latin1").replace(/[\r\n]/g, " ");
  switch (tag) {
    case TAG.bulk:
      return bulk(content);
    case TAG.integer: {
      const value = content.readBigInt64LE();
      return {
        kind: "integer",
        value: Number.isSafeInteger(Number(value)) ? Number(value) : value,
      };
    }
    case TAG.simple:
      return { kind: "simple", text: line() };
    case TAG.error:
      return error(content.toString("latin1"));
    case TAG.scriptError:
      return error(`ERR ${content.toString("latin1", 4)}`);
    case TAG.boolean:
      return { kind: "boolean", value: content[0] !== 0 };
    case TAG.double:
      return { kind: "double", value: content.readDoubleLE() };
    case TAG.bigNumber:
      return { kind: "name", text: line() };
    case TAG.verbatim: {
      const start = 4 + content.readUInt32LE();
      const isNull = content.toString("latin1", 4, start) === NULL_FORMAT;
      return isNull ? NULL : { kind: "verbatim", text: content.toString("utf8", start) };
    }
    default:
      return NULL;
  }
}

/** Writes the number of keys, and then all strings. Returns the length, also if that did not fit. */
export function writeInput(
  space: Buffer,
  keyCount: number,
  strings: readonly BytesOrText[],
): Bytes {
  const writer = new Writer(space);
  writer.count(keyCount);
  writer.count(strings.length);
  for (const string of strings) writer.content(string);
  return writer.length;
}

/** Writes the reply to a call for a script that speaks `protocol`. Returns like `writeInput`. */
export function writeReply(space: Buffer, reply: Reply, protocol: Protocol): Bytes {
  const writer = new Writer(space);
  writer.reply(reply, protocol);
  return writer.length;
}

export function readCall(message: Buffer): Buffer[] {
  const reader = new ValueReader(message);
  return Array.from({ length: reader.count() }, () => reader.content());
}

export function readValue(message: Buffer): Reply {
  return new ValueReader(message).reply();
}

/** The reply for what the prelude returned. */
export function readResult(message: Buffer, sha: string): Reply {
  const result = readValue(message);
  if (result.kind !== "array") return result;
  const [protocol, value = NULL, line] = result.items;
  if (numberOf(protocol) === 3) return value;
  if (numberOf(protocol) === 2) return withoutBooleans(value);
  const text = (value.kind === "bulk" ? (value.value as Buffer).toString("latin1") : "").replace(
    /__RLUA_E__:global-read:(.*)/,
    "Script attempted to access nonexistent global variable '$1'",
  );
  const code = /^[A-Z][A-Z_]+ /.test(text) ? "" : "ERR ";
  const place = line ? ` script: ${sha}, on @user_script:${numberOf(line)}.` : "";
  return error(code + text + place);
}

function numberOf(reply: Reply | undefined): number | undefined {
  return reply?.kind === "integer" ? Number(reply.value) : undefined;
}

function withoutBooleans(reply: Reply): Reply {
  if (reply.kind === "boolean") return reply.value ? ONE : NULL;
  return "items" in reply ? { ...reply, items: reply.items.map(withoutBooleans) } : reply;
}
