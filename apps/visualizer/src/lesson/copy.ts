/** A node's copy of the lesson's session, read from its replica entry by entry. */
import { assert, type Hlc, hlcToMillis, type JsonValue, type View } from "@session-mesh/core";

/** One write to a field, to a list element, or to a writer's total in a counter. */
export interface Entry {
  /** Equal on all nodes that hold this entry. */
  readonly id: string;
  readonly field: string;
  readonly kind: "value" | "item" | "total";
  readonly value: string;
  readonly writer: string;
  readonly writerId: number;
  /** Undefined for a counter's total, whose view has no clock. */
  readonly clock: Hlc | undefined;
  /** The sort key of a list element, without its id. */
  readonly position?: string;
}

export interface Copy {
  readonly node: string;
  readonly isLoggedOut: boolean;
  /** What a request on this node would read. */
  readonly value: Readonly<Record<string, JsonValue>>;
  readonly entries: readonly Entry[];
  /** The entries that were written elsewhere and have not arrived. */
  readonly lacks: readonly Entry[];
  /** What anti-entropy compares, in hexadecimal digits. */
  readonly checksum: string;
}

/** The visible entries of a session whose fields are values, counters and lists of values. */
export function entriesIn(
  root: View | undefined,
  value: Copy["value"],
  nameOf: (writerId: number) => string,
): Entry[] {
  const entries = [...(root?.fields ?? [])].flatMap(([field, view]) => {
    if (view.shown === "counter") {
      return (view.counter?.cells ?? []).map(({ writer, plus, minus }) => {
        const total = String(plus - minus);
        return { field, kind: "total", value: total, writerId: writer, clock: undefined } as const;
      });
    }
    return partsOf(field, view, value[field]);
  });
  return entries.map((entry) => ({
    ...entry,
    id: [entry.field, entry.writerId, entry.clock, entry.value].join(" "),
    writer: nameOf(entry.writerId),
  }));
}

function partsOf(
  field: string,
  view: View,
  value: JsonValue | undefined,
): Omit<Entry, "id" | "writer">[] {
  const stampOf = ({ latest }: View) => ({ field, writerId: latest.writer, clock: latest.hlc });
  if (view.shown !== "list") return [{ ...stampOf(view), kind: "value", value: textOf(value) }];
  return view.items.map((item, index) => ({
    ...stampOf(item),
    kind: "item",
    value: textOf((value as JsonValue[])[index]),
    position: item.rank?.slice(0, item.rank.lastIndexOf("!")) ?? "",
  }));
}

export function textOf(value: JsonValue | undefined): string {
  return Array.isArray(value) ? value.join(", ") : String(value);
}

/** Such as "city: Rome", "cart + tea" or "n1's views: 2". */
export function entryText({ field, kind, value, writer }: Entry): string {
  if (kind === "total") return `${writer}'s ${field}: ${value}`;
  return kind === "item" ? `${field} + ${value}` : `${field}: ${value}`;
}

/** Minutes, seconds and tenths. The lesson's writes are further apart than that. */
export function clockText(clock: Hlc | undefined): string {
  return clock === undefined ? "" : timeText(hlcToMillis(clock));
}

export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(14, 21);
}

/** The beginning of a writer id. Ids are padded, so that the texts sort as the numbers do. */
export function writerIdText(writerId: number): string {
  return `${String(writerId).padStart(16, "0").slice(0, 4)}…`;
}

/** Whether the copies have the same checksum and show the same value. */
export function areEqual(copies: readonly Copy[]): boolean {
  return new Set(copies.map(({ checksum, value }) => JSON.stringify([checksum, value]))).size === 1;
}

/** The entry that a copy shows for a field with a plain value. */
export function entryOf(copy: Copy | undefined, field: string): Entry {
  const entry = copy?.entries.find((each) => each.field === field);
  assert(entry !== undefined, `${copy?.node} has no field ${field}`);
  return entry;
}

/** A caption's statement of a result. It holds only if all copies are equal. */
export function ifEqual(copies: readonly Copy[], sentence: string): string {
  return areEqual(copies) ? sentence : "The copies still differ, which is a defect.";
}
