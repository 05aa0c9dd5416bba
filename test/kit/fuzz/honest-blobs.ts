/**
 * Sessions as PHP and msgpack write them: blobs, with the fields that a reader must find in them.
 */
import type { Prng } from "@session-mesh/core";
import type { BlobFormat } from "../../../packages/sidecar/src/keyspace/blobs/blob.js";

/** A blob and its fields, as text with a unit for each byte. */
export interface HonestBlob {
  readonly format: BlobFormat;
  readonly text: string;
  readonly fields: ReadonlyMap<string, string>;
}

const TEXTS = ["", "ada", '";i:1;}', "a|b", "\0\xff", "{}", "x".repeat(300)];

/** A session of a format that the random numbers choose. */
export function someBlob(random: Prng): HonestBlob {
  const format = random.pick(["php", "php_serialize", "msgpack"] as const);
  const names = Array.from({ length: random.range(1, 20) }, (_, i) => `name${i}`);
  const isPhp = format !== "msgpack";
  const nameOf = (name: string): string =>
    format === "php" ? name : isPhp ? phpText(name) : msgpackText(name);
  const value = isPhp ? phpValue : msgpackValue;
  const fields = new Map(names.map((name) => [nameOf(name), value(random, 0)]));
  const bar = format === "php" ? "|" : "";
  const content = [...fields].map(([name, each]) => name + bar + each).join("");
  const { size } = fields;
  const head = size < 16 ? String.fromCharCode(0x80 | size) : `\xde\0${String.fromCharCode(size)}`;
  const text = format === "php" ? content : isPhp ? `a:${size}:{${content}}` : head + content;
  return { format, text, fields };
}

function phpText(text: string): string {
  return `s:${text.length}:"${text}";`;
}

function phpValue(random: Prng, depth: number): string {
  const kind = random.range(0, depth < 5 ? 7 : 5);
  if (kind === 0) return "N;";
  if (kind === 1) return `b:${random.range(0, 2)};`;
  if (kind === 2) return `i:${random.range(-9, 1_000_000)};`;
  if (kind === 3) return random.pick(["d:0.5;", "d:-1.0E+25;", "d:INF;", "d:NAN;"]);
  if (kind === 4) return phpText(random.pick(TEXTS));
  const count = random.range(0, 4);
  const items = Array.from({ length: count }, (_, i) => `i:${i};${phpValue(random, depth + 1)}`);
  const head = kind === 5 ? "a:" : 'O:8:"stdClass":';
  return `${head}${count}:{${items.join("")}}`;
}

function msgpackText(text: string): string {
  const { length } = text;
  const head =
    length < 32
      ? [0xa0 | length]
      : length < 256
        ? [0xd9, length]
        : [0xda, length >> 8, length & 255];
  return String.fromCharCode(...head) + text;
}

function msgpackValue(random: Prng, depth: number): string {
  const kind = random.range(0, depth < 5 ? 7 : 5);
  if (kind === 0) return random.pick(["\xc0", "\xc2", "\xc3"]);
  if (kind === 1) return String.fromCharCode(random.range(0, 128));
  if (kind === 2) return `\xcb${"\x01".repeat(8)}`;
  if (kind === 3) return random.pick(["\xd6\x01abcd", "\xc7\x03\x05abc", "\xc4\x02\0\xff"]);
  if (kind === 4) return msgpackText(random.pick(TEXTS));
  const count = random.range(0, 4);
  const values = (length: number): string =>
    Array.from({ length }, () => msgpackValue(random, depth + 1)).join("");
  return kind === 5
    ? String.fromCharCode(0x90 | count) + values(count)
    : String.fromCharCode(0x80 | count) + values(2 * count);
}
