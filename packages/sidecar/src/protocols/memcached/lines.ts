/** The syntax that text and meta commands share: numbers, data blocks and error lines. */
import { RefusedWrite } from "../../keyspace/key.js";
import type { Input, Parsing } from "./input.js";
import { type Item, TOO_LARGE, unsignedOf } from "./item.js";
import { type Answer, KEY_BYTES_MAX, type Request } from "./request.js";

const CRLF = Buffer.from("\r\n");

export const UNKNOWN: Request = { kind: "error", answer: "ERROR\r\n" };
export const BAD_FORMAT: Request = clientError("bad command line format");
export const NOT_A_NUMBER = "CLIENT_ERROR cannot increment or decrement non-numeric value\r\n";

export const OVERSIZED: Request = { kind: "error", answer: serverError(TOO_LARGE) };

export function clientError(reason: string): Request {
  return { kind: "error", answer: `CLIENT_ERROR ${reason}\r\n` };
}

export function serverError(reason: string): string {
  return `SERVER_ERROR ${reason}\r\n`;
}

/** A request on the key of that name. */
export function onItem(name: string, run: (item: Item) => Answer): Request {
  if (name.length > KEY_BYTES_MAX) return BAD_FORMAT;
  return {
    kind: "item",
    key: Buffer.from(name, "latin1"),
    run,
    refuse: serverError,
    sent: undefined,
  };
}

/** As in memcached, the value that an oversized `set` was to replace is not served any longer. */
export function oversizedSet(name: string): Request {
  return onItem(name, (item) => {
    item.remove();
    throw new RefusedWrite(TOO_LARGE);
  });
}

export function exptimeOf(text = ""): number | undefined {
  return /^[+-]?\d{1,12}$/.test(text) ? Number(text) : undefined;
}

export function uint32Of(text: string | undefined): number | undefined {
  const value = unsignedOf(text);
  return value === undefined || value > 0xffff_ffffn ? undefined : Number(value);
}

/** A command as a client sends it. */
export function commandBytes(words: readonly string[], value?: Buffer): Buffer[] {
  const line = words.join(" ");
  return [value ? withBlock(line, value) : Buffer.from(`${line}\r\n`, "latin1")];
}

/** A line followed by a data block. */
export function withBlock(line: string, value: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`${line}\r\n`, "latin1"), value, CRLF]);
}

/** Consumes a data block, also one that is refused, so that no value runs as a command. */
export function* readBlock(
  input: Input,
  lengthText: string | undefined,
  bytesMax: number,
): Parsing<Buffer | Request> {
  const length = uint32Of(lengthText);
  if (length === undefined) return BAD_FORMAT;
  if (length > bytesMax) {
    yield* input.skip(length + CRLF.length);
    return OVERSIZED;
  }
  const block = yield* input.bytes(length + CRLF.length);
  if (!block.subarray(length).equals(CRLF)) return clientError("bad data chunk");
  return block.subarray(0, length);
}
