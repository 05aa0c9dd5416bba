/** What hashes and sets share: commands that are long enough to run in slices. */
import { type Field, type Key, keyIdOf, NO_VALUE } from "../../../keyspace/key.js";
import { inSlices, type Steps, takeOver } from "../../../runtime/slices.js";
import type { CommandContext } from "../command.js";
import { array, type Deferred, type Outcome, type Reply } from "../../reply.js";

const FIELDS_PER_STEP = 64;

/** The most fields of one commit. Other clients wait while it is written. */
const FIELDS_PER_WRITE = 2_048;

/** Whether a key exists with another type. */
export function isOtherThan(type: Key["type"], key: Key): boolean {
  const actual = key.type;
  return actual !== type && actual !== "none";
}

/** The text that stands for the name of a field or a member. */
export function fieldNameOf(argument: Buffer | undefined): string {
  return argument?.toString("latin1") ?? "";
}

/** Maps each field with `pick`, in slices if there are many. */
export function listFields(
  key: Key,
  pick: (field: Field) => Reply[],
  wrap: (items: Reply[]) => Reply = array,
): Reply | Promise<Reply> {
  const fields = key.fields();
  function* listed(): Steps<Reply> {
    const items: Reply[] = [];
    yield* visitAll(fields, (field) => items.push(...pick(field)));
    return wrap(items);
  }
  return inSlices(listed());
}

export function* visitAll<T>(items: Iterable<T>, visit: (item: T) => unknown): Steps<void> {
  let count = 0;
  for (const item of items) {
    visit(item);
    if (++count % FIELDS_PER_STEP === 0) yield;
  }
}

/**
 * The distinct members (`width` 1), or fields with values (2), that a command writes. A write in
 * parts is checked first, so that a refusal changes nothing. It is also checked each time that it
 * has doubled, because a million fields would take too much memory.
 */
export function* fieldsToWrite(
  key: Key,
  args: readonly Buffer[],
  width: 1 | 2,
): Steps<Map<string, Uint8Array>> {
  const fields = new Map<string, Uint8Array>();
  let checkedAtSize = 16 * FIELDS_PER_WRITE;
  for (let at = 2; at < args.length; at += width) {
    fields.set(fieldNameOf(args[at]), width === 1 ? NO_VALUE : (args[at + 1] as Buffer));
    if (at % FIELDS_PER_WRITE === 0) yield;
    if (fields.size < checkedAtSize) continue;
    key.checkSpace(fields);
    checkedAtSize *= 2;
  }
  if (fields.size > FIELDS_PER_WRITE) key.checkSpace(fields);
  return fields;
}

/** Removes the fields or members that a command names, and returns how many there were. */
export function deleteNamed(key: Key, args: readonly Buffer[]): Steps<number> {
  return writeInParts(args.slice(2), (names) => key.deleteFields(names.map(fieldNameOf)));
}

/** Writes `items` part by part, and adds up what `write` returns. */
export function* writeInParts<T>(items: readonly T[], write: (part: T[]) => number): Steps<number> {
  let count = 0;
  for (let at = 0; at < items.length; at += FIELDS_PER_WRITE) {
    count += write(items.slice(at, at + FIELDS_PER_WRITE));
    yield;
  }
  return count;
}

/**
 * Runs a command of several steps on its keys, isolated like a transaction. Each pass through `keys`
 * reads them anew, so that the command need not keep many wide keys unpacked at once.
 */
export function isolated(
  context: CommandContext,
  names: readonly Buffer[],
  work: (keys: Iterable<Key>) => Steps<Reply>,
): Outcome {
  const { db, keyspace } = context;
  function* run(): Steps<Reply | Deferred> {
    return yield* takeOver(keyspace.each(context, names, work));
  }
  const ids = names.map((name) => keyIdOf(db, name));
  return keyspace.atomically(context, ids, run());
}

/** Like `isolated` for one key. A command with few arguments runs at once, which costs less. */
export function onCollection(
  context: CommandContext,
  args: readonly Buffer[],
  work: (key: Key) => Steps<Reply>,
): Outcome {
  const name = args[1] as Buffer;
  if (args.length > FIELDS_PER_WRITE) return isolated(context, [name], ([key]) => work(key as Key));
  return context.keyspace.one(context, name, (key) => {
    const steps = work(key);
    for (;;) {
      const step = steps.next();
      if (step.done) return step.value;
    }
  });
}

/** `count` distinct items at random or, if it is negative, that many with repetitions. */
export function draw<T>(items: T[], count: bigint): T[] {
  if (items.length === 0) return [];
  if (count < 0n) return Array.from({ length: Number(-count) }, () => pick(items));
  if (count >= items.length) return items;
  for (let i = 0; i < count; i++) {
    const j = i + Math.floor(Math.random() * (items.length - i));
    [items[i], items[j]] = [items[j] as T, items[i] as T];
  }
  return items.slice(0, Number(count));
}

export function pick<T>(items: readonly T[]): T {
  return items[Math.floor(Math.random() * items.length)] as T;
}
