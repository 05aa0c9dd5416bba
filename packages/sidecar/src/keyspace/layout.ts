/**
 * How a key's value is laid out in a session's document, and the operations that change it.
 *
 *   /v                  a string: a register (M2)
 *   /c/<base>           what INCR added to a string whose register is <base>: a counter (M8)
 *   /h/<field>          a hash field: a register (M1, M2, M3)
 *   /i/<field>/<base>   what HINCRBY added to it
 *   /s/<member>         a member of a set: an empty register (M1, M3)
 *   /m/<name>           a field of a split blob: a register
 *   /o                  the blob's format and the order of its fields
 *   /t, /u              the tag of a string and of a split blob, written with each value
 *
 * A counter applies only while its register holds <base>, so setting another number also discards
 * concurrent increments. <base> is empty without a register. If a document holds values of several
 * types, the latest write is visible (M12).
 */
import { compareEntries, fieldKey, type Operation, type View } from "session-mesh/internal";
import {
  type BlobFields,
  type BlobFormat,
  decodeOrder,
  encodeOrder,
  joinBlob,
} from "./blobs/blob.js";
import { type Field, NO_VALUE } from "./key.js";

/** The length of the longest 64-bit integer. */
const BASE_BYTES_MAX = 20;

const INTEGER = /^-?\d+$/;

const NO_FIELDS: ReadonlyMap<string, View> = new Map();

/** A stored value, and the counter of the increments applied to it. */
interface CountedValue {
  readonly register: View | undefined;
  readonly sum: View | undefined;
}

function countedValueOf(
  register: View | undefined,
  sums: View | undefined,
): CountedValue | undefined {
  const base = sums && baseOf(register);
  const sum = base === undefined ? undefined : sums?.fields.get(base);
  const counted = sum?.counter ? sum : undefined;
  return register || counted ? { register, sum: counted } : undefined;
}

/**
 * The name of the counter for a register's increments; undefined if the register is not an integer.
 */
function baseOf(register: View | undefined): string | undefined {
  const bytes = registerBytes(register);
  if (!bytes) return register ? undefined : "";
  const text = bytes.length > BASE_BYTES_MAX ? "" : textOf(bytes);
  return INTEGER.test(text) ? text : undefined;
}

/** The bytes in a register. */
function registerBytes(register: View | undefined): Uint8Array | undefined {
  const own = register?.own;
  return own?.kind === "scalar" && own.value instanceof Uint8Array ? own.value : undefined;
}

function bytesOfCountedValue({ register, sum }: CountedValue): Uint8Array | undefined {
  const bytes = registerBytes(register);
  if (!sum?.counter) return bytes;
  const base = bytes ? BigInt(textOf(bytes)) : 0n;
  return Buffer.from((base + BigInt(Math.trunc(sum.counter.value))).toString(), "latin1");
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
}

interface SplitBlob {
  readonly order: View;
  readonly parts: View | undefined;
}

/** The visible value of a key. */
export class RecordContent {
  readonly #root: View;
  readonly #value: CountedValue | undefined;
  readonly #parts: SplitBlob | undefined;
  readonly #members: View | undefined;
  #blob: BlobFields | undefined;

  private constructor(root: View, cell?: CountedValue, parts?: SplitBlob, members?: View) {
    this.#root = root;
    this.#value = cell;
    this.#parts = parts;
    this.#members = members;
  }

  /** Undefined for an empty document. */
  static of(root: View | undefined): RecordContent | undefined {
    if (!root) return undefined;
    const { fields } = root;
    const cell = countedValueOf(fields.get("v"), fields.get("c"));
    // A fast path, since most keys hold only a string.
    if (cell && fields.size === 1) return new RecordContent(root, cell);
    const order = fields.get("o");
    const parts = order && { order, parts: fields.get("m") };
    const content = new RecordContent(root);
    const hash = content.#isHash ? latestOf(fields.get("h"), fields.get("i")) : undefined;
    const whole = cell && latestOf(cell.register, cell.sum);
    const blob = parts && latestOf(parts.order, parts.parts);
    const members = fields.get("s");
    const latest = latestOf(latestOf(hash, whole), latestOf(blob, members));
    if (!latest) return undefined;
    if (latest === members) return new RecordContent(root, undefined, undefined, members);
    if (latest === hash) return content;
    if (latest === whole) return new RecordContent(root, cell);
    return new RecordContent(root, undefined, parts);
  }

  get type(): "string" | "hash" | "set" {
    if (this.#members) return "set";
    return this.#value || this.#parts ? "string" : "hash";
  }

  get bytes(): Uint8Array | undefined {
    if (this.#value) return bytesOfCountedValue(this.#value);
    const order = this.#order;
    const blob = this.blob;
    return order && blob && joinBlob(blob, order.format);
  }

  get tag(): Uint8Array | undefined {
    return registerBytes(this.#root.fields.get(this.#parts ? "u" : "t"));
  }

  /** The fields of a split blob in their stored order, followed by concurrently added ones. */
  get blob(): BlobFields | undefined {
    const order = this.#order;
    if (!order || this.#blob) return this.#blob;
    const views = this.#parts?.parts?.fields ?? NO_FIELDS;
    const fields = new Map<string, Uint8Array>();
    for (const name of new Set([...order.names, ...views.keys()])) {
      const bytes = registerBytes(views.get(name));
      if (bytes) fields.set(name, bytes);
    }
    this.#blob = fields;
    return fields;
  }

  get #order(): ReturnType<typeof decodeOrder> {
    const bytes = registerBytes(this.#parts?.order);
    return bytes && decodeOrder(bytes);
  }

  get fieldCount(): number {
    const registers = this.#registers;
    let count = registers.size;
    for (const [name, sums] of this.#sums) {
      if (!registers.has(name) && countedValueOf(undefined, sums)) count++;
    }
    return count;
  }

  /** Like `fieldCount` in constant time, but a field that was set and incremented counts twice. */
  get entryCount(): number {
    return this.#registers.size + this.#sums.size;
  }

  get #isHash(): boolean {
    return this.#registers.size > 0 || (this.#sums.size > 0 && !this.fields().next().done);
  }

  field(name: string): Uint8Array | undefined {
    const cell = countedValueOf(this.#registers.get(name), this.#sums.get(name));
    return cell && bytesOfCountedValue(cell);
  }

  *fields(): Generator<Field> {
    const [registers, allSums] = [this.#registers, this.#sums];
    for (const [name, register] of registers) {
      const cell = countedValueOf(register, allSums.get(name));
      const bytes = cell && bytesOfCountedValue(cell);
      if (bytes) yield [name, bytes];
    }
    for (const [name] of allSums) {
      const bytes = registers.has(name) ? undefined : this.field(name);
      if (bytes) yield [name, bytes];
    }
  }

  /** The fields of a hash, or the members of a set. */
  get #registers(): ReadonlyMap<string, View> {
    if (this.type === "string") return NO_FIELDS;
    return (this.#members ?? this.#root.fields.get("h"))?.fields ?? NO_FIELDS;
  }

  get #sums(): ReadonlyMap<string, View> {
    return (this.type === "hash" && this.#root.fields.get("i")?.fields) || NO_FIELDS;
  }
}

function latestOf(a: View | undefined, b: View | undefined): View | undefined {
  if (!a || !b) return a ?? b;
  return compareEntries(a.latest, b.latest) >= 0 ? a : b;
}

const VALUE_KEY = fieldKey("", "v");
const SUMS_KEY = fieldKey("", "c");
const FIELDS_KEY = fieldKey("", "h");
const FIELD_SUMS_KEY = fieldKey("", "i");
const MEMBERS_KEY = fieldKey("", "s");
const PARTS_KEY = fieldKey("", "m");
const ORDER_KEY = fieldKey("", "o");

/** The largest sum that a counter adds up exactly. */
const SUM_MAX = BigInt(Number.MAX_SAFE_INTEGER);

/** Replaces the content with a string, unless it equals the `known` one. Keeps `bytes`. */
export function setBytesOperations(
  root: View | undefined,
  bytes: Uint8Array,
  known: Uint8Array | undefined,
): Operation[] {
  if (isSame(known, bytes)) return [];
  const set: Operation = { kind: "set", key: VALUE_KEY, content: { kind: "scalar", value: bytes } };
  if (!root || (root.fields.size === 1 && root.fields.has("v"))) return [set];
  const operations: Operation[] = [];
  for (const [name, view] of root.fields) if (name !== "v") clear(view, operations);
  operations.push(set);
  return operations;
}

/** Adds a tag to the operations that write a string or a split blob. */
export function withTag(
  operations: Operation[],
  tag: Uint8Array | undefined,
  isSplit = false,
): Operation[] {
  if (!tag) return operations;
  const key = fieldKey("", isSplit ? "u" : "t");
  const content = { kind: "scalar", value: new Uint8Array(tag) } as const;
  return [...operations.filter((other) => other.key !== key), { kind: "set", key, content }];
}

/** A client's write of a split blob. */
export interface BlobWrite {
  readonly format: BlobFormat;
  readonly fields: BlobFields;
  /** What the client had read. Without it, the write builds on the current value. */
  readonly base: BlobFields | undefined;
}

/** The operations that write the fields of a blob that differ from what their writer had read. */
export function setBlobOperations(
  root: View | undefined,
  { format, fields, base }: BlobWrite,
): Operation[] {
  const operations: Operation[] = [];
  const shown = RecordContent.of(root)?.blob;
  for (const [name, view] of root?.fields ?? NO_FIELDS) {
    if (name !== "m" && name !== "o") clear(view, operations);
  }
  const from = shown && (base ?? shown);
  for (const [name, value] of fields) {
    if (isSame(from?.get(name), value)) continue;
    const key = fieldKey(PARTS_KEY, name);
    const content = { kind: "scalar", value: new Uint8Array(value) } as const;
    operations.push({ kind: "set", key, content });
  }
  const parts = root?.fields.get("m")?.fields ?? NO_FIELDS;
  for (const [name, view] of parts) {
    const isDropped = !fields.has(name) && (from === undefined || from.has(name));
    if (isDropped) clear(view, operations);
  }
  const known = registerBytes(root?.fields.get("o"));
  const order = encodeOrder(fields.keys(), format);
  const isOther = !isSame(known, order);
  if (isOther && (operations.length > 0 || !shown)) {
    operations.push({ kind: "set", key: ORDER_KEY, content: { kind: "scalar", value: order } });
  }
  return operations;
}

export function isSame(a: Uint8Array | undefined, b: Uint8Array): boolean {
  return a !== undefined && a.length === b.length && Buffer.compare(a, b) === 0;
}

/** The operations that set a hash field; `bytes` is kept. */
export function setFieldOperations(
  root: View | undefined,
  name: string,
  bytes: Uint8Array,
): Operation[] {
  const operations: Operation[] = [];
  const sums = root?.fields.get("i")?.fields.get(name);
  if (sums) clear(sums, operations);
  const key = fieldKey(FIELDS_KEY, name);
  operations.push({ kind: "set", key, content: { kind: "scalar", value: bytes } });
  return operations;
}

export function addMemberOperation(name: string): Operation {
  const content = { kind: "scalar", value: NO_VALUE } as const;
  return { kind: "set", key: fieldKey(MEMBERS_KEY, name), content };
}

/** The operations that delete a field of a hash or a member of a set. */
export function deleteFieldOperations(root: View, name: string): Operation[] {
  const operations: Operation[] = [];
  for (const part of ["h", "i", "s"]) {
    const view = root.fields.get(part)?.fields.get(name);
    if (view) clear(view, operations);
  }
  return operations;
}

/** Deletes a hash field that is absent here, which hides an earlier write that has yet to arrive. */
export function hideFieldOperation(name: string): Operation {
  return { kind: "clear", key: fieldKey(FIELDS_KEY, name) };
}

/** The operations that empty a document. */
export function emptyOperations(root: View | undefined): Operation[] {
  const operations: Operation[] = [];
  if (root) for (const view of root.fields.values()) clear(view, operations);
  return operations;
}

/**
 * The operations that add to the integer in a string, or in `field`. Returns undefined if a counter
 * cannot hold the sum exactly; the caller then sets the result as a value.
 */
export function addOperations(
  root: View | undefined,
  by: bigint,
  field: string | undefined,
): Operation[] | undefined {
  const isString = field === undefined;
  const register = isString ? root?.fields.get("v") : root?.fields.get("h")?.fields.get(field);
  const sums = isString ? root?.fields.get("c") : root?.fields.get("i")?.fields.get(field);
  const base = baseOf(register);
  if (base === undefined || by === 0n) return undefined;
  const sum = BigInt(Math.trunc(sums?.fields.get(base)?.counter?.value ?? 0)) + by;
  if (sum > SUM_MAX || sum < -SUM_MAX || by > SUM_MAX || by < -SUM_MAX) return undefined;
  const parent = isString ? SUMS_KEY : fieldKey(FIELD_SUMS_KEY, field);
  return [{ kind: "increment", key: fieldKey(parent, base), by: Number(by) }];
}

/** Deletes the visible values at and beneath a path. A counter is deleted by raising its floor. */
function clear(view: View, operations: Operation[]): void {
  if (view.own) operations.push({ kind: "clear", key: view.key });
  for (const field of view.fields.values()) clear(field, operations);
  for (const cell of view.counter?.cells ?? []) {
    operations.push({ kind: "floor", key: view.key, ...cell });
  }
}
