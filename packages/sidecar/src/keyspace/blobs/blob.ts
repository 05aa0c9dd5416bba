/**
 * Splits a blob into its fields, keeping their exact bytes and their order. Only the boundaries of
 * fields are parsed. A blob that would not join to the same bytes again is not split.
 */
import { matchesGlob } from "../../runtime/glob.js";
import { type KeyId, nameOf } from "../key.js";
import { joinJson, splitJson } from "./json-blob.js";
import { joinMsgpack, splitMsgpack } from "./msgpack-blob.js";
import { joinPhp, joinPhpArray, splitPhp, splitPhpArray } from "./php-blob.js";

/** The formats: JSON objects, PHP's two session formats, and msgpack maps. */
export type BlobFormat = "json" | "php" | "php_serialize" | "msgpack";

/** The fields of a blob in their order, by their names as latin1 text. */
export type BlobFields = ReadonlyMap<string, Uint8Array>;

/** Splits and joins one format. It works on text with one character for each byte. */
interface Codec {
  /** The format's name in stored documents. */
  readonly tag: string;
  /** Returns undefined if the text does not have this format, or has more than `fieldsMax` fields. */
  split(text: string, fieldsMax: number): Map<string, string> | undefined;
  join(fields: ReadonlyMap<string, string>): string;
}

const CODECS: Readonly<Record<BlobFormat, Codec>> = {
  json: { tag: "j", split: splitJson, join: joinJson },
  php: { tag: "p", split: splitPhp, join: joinPhp },
  php_serialize: { tag: "s", split: splitPhpArray, join: joinPhpArray },
  msgpack: { tag: "m", split: splitMsgpack, join: joinMsgpack },
};

const latin1 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");

/** Splits `bytes` into fields. Returns undefined if the value must be stored whole. */
export function splitBlob(
  bytes: Uint8Array,
  format: BlobFormat,
  fieldsMax: number = Infinity,
): BlobFields | undefined {
  const { split, join } = CODECS[format];
  const text = latin1(bytes);
  const fields = split(text, fieldsMax);
  if (!fields || join(fields) !== text) return undefined;
  return new Map([...fields].map(([name, value]) => [name, Buffer.from(value, "latin1")]));
}

/** Joins fields into a blob. */
export function joinBlob(fields: BlobFields, format: BlobFormat): Buffer {
  const texts = new Map([...fields].map(([name, value]) => [name, latin1(value)]));
  return Buffer.from(CODECS[format].join(texts), "latin1");
}

/** Names in their order and the format, as one register: a tag, then each name after its length. */
export function encodeOrder(names: Iterable<string>, format: BlobFormat): Uint8Array {
  let text = CODECS[format].tag;
  for (const name of names) text += `${name.length}:${name}`;
  return new Uint8Array(Buffer.from(text, "latin1"));
}

/** The inverse of {@link encodeOrder}. Returns undefined for malformed data from a peer. */
export function decodeOrder(
  bytes: Uint8Array,
): { readonly format: BlobFormat; readonly names: readonly string[] } | undefined {
  const text = latin1(bytes);
  const formats = Object.keys(CODECS) as BlobFormat[];
  const format = formats.find((each) => CODECS[each].tag === text[0]);
  if (!format) return undefined;
  const names: string[] = [];
  for (let at = 1; at < text.length;) {
    const colon = text.indexOf(":", at);
    const length = Number(text.slice(at, colon));
    if (colon < 0 || !Number.isSafeInteger(length) || length < 0) return undefined;
    names.push(text.slice(colon + 1, colon + 1 + length));
    at = colon + 1 + length;
  }
  return { format, names };
}

/** One rule: blobs under keys of this pattern are of this format. */
export interface BlobRule {
  readonly keys: string;
  readonly format: BlobFormat;
}

export class BlobRules {
  readonly #rules: readonly (BlobRule & { readonly pattern: Buffer })[];

  constructor(rules: readonly BlobRule[]) {
    this.#rules = rules.map((rule) => ({ ...rule, pattern: Buffer.from(rule.keys) }));
  }

  /** The first rule that matches a key; undefined if its values are kept whole. */
  of(id: KeyId): BlobRule | undefined {
    if (this.#rules.length === 0) return undefined;
    const name = nameOf(id);
    return this.#rules.find(({ pattern }) => matchesGlob(pattern, name));
  }
}
