/** Commands about sets, which merge member by member. */
import { type Key, NO_VALUE, RefusedWrite } from "../../../keyspace/key.js";
import type { Steps } from "../../../runtime/slices.js";
import { type Command, command, type CommandContext, type CommandFlag } from "../command.js";
import {
  array,
  bulkName,
  error,
  integer,
  NULL,
  ONE,
  type Outcome,
  type Reply,
  SYNTAX_ERROR,
  WRONG_TYPE,
  ZERO,
} from "../../reply.js";
import {
  deleteNamed,
  draw,
  fieldNameOf,
  fieldsToWrite,
  isolated,
  isOtherThan,
  listFields,
  onCollection,
  visitAll,
  writeInParts,
} from "./collections.js";
import { parseInteger } from "./numbers.js";

type Args = readonly Buffer[];

/** Computes a set from others. */
type Combine = (keys: Iterable<Key>, entriesMax: number) => Steps<Set<string>>;

/** A union is built in memory, so it may have only this many times the members of one key. */
const UNION_FACTOR_MAX = 2;

const WRITES: readonly CommandFlag[] = ["write", "fast"];
const GROWS: readonly CommandFlag[] = ["write", "denyoom", "fast"];

const isNoSet = (key: Key): boolean => isOtherThan("set", key);
const has = (key: Key, name: string): boolean => key.field(name) !== undefined;
const membership = (key: Key, name: Buffer | undefined): Reply =>
  has(key, fieldNameOf(name)) ? ONE : ZERO;
const asSet = (items: Reply[]): Reply => ({ kind: "set", items });

function reading(
  name: string,
  arity: number,
  read: (key: Key, args: Args) => Reply | Promise<Reply>,
): Command {
  return command(name, arity, {
    flags: ["readonly", "fast"],
    keys: [1, 1, 1],
    fieldWidth: 1,
    isCacheable: true,
    run: (args, context) =>
      context.keyspace.one(context, args[1] as Buffer, (key) =>
        isNoSet(key) ? WRONG_TYPE : read(key, args),
      ),
  });
}

function writing(
  name: string,
  flags: readonly CommandFlag[],
  write: (key: Key, args: Args) => Steps<number>,
): Command {
  const run = (args: Args, context: CommandContext): Outcome =>
    onCollection(context, args, function* (key) {
      if (isNoSet(key)) return WRONG_TYPE;
      return integer(yield* write(key, args));
    });
  return command(name, -3, { flags, keys: [1, 1, 1], fieldWidth: 1, run });
}

function* add(key: Key, args: Args): Steps<number> {
  const names = [...(yield* fieldsToWrite(key, args, 1)).keys()];
  return yield* writeInParts(names, (part) => key.addMembers(part));
}

function move(args: Args, context: CommandContext): Outcome {
  const name = fieldNameOf(args[3]);
  return context.keyspace.many(context, args.slice(1, 3), (keys) => {
    const [source, target] = keys as [Key, Key];
    if (source.type === "none") return ZERO;
    if (keys.some(isNoSet)) return WRONG_TYPE;
    if (!has(source, name)) return ZERO;
    if (source === target) return ONE;
    target.addMembers([name]);
    source.deleteFields([name]);
    return ONE;
  });
}

function pop(args: Args, context: CommandContext): Outcome {
  if (args.length > 3) return SYNTAX_ERROR;
  const count = args[2] ? parseInteger(args[2]) : 1n;
  if (count === undefined || count < 0n) {
    return error("ERR value is out of range, must be positive");
  }
  return isolated(context, args.slice(1, 2), function* ([key]) {
    if (!key || isNoSet(key)) return WRONG_TYPE;
    const drawn = draw([...(yield* membersOf(key))], count);
    yield* writeInParts(drawn, (part) => key.deleteFields(part));
    const items = drawn.map(bulkName);
    return args[2] ? asSet(items) : (items[0] ?? NULL);
  });
}

function* membersOf(key: Key | undefined, names = new Set<string>()): Steps<Set<string>> {
  yield* visitAll(key?.fields() ?? [], ([name]) => names.add(name));
  return names;
}

function* union(keys: Iterable<Key>, entriesMax: number): Steps<Set<string>> {
  const names = new Set<string>();
  for (const key of keys) {
    yield* membersOf(key, names);
    if (names.size <= Math.max(key.fieldCount, UNION_FACTOR_MAX * entriesMax)) continue;
    throw new RefusedWrite(
      `TOOLARGE The union has more than ${UNION_FACTOR_MAX} times \`sessionEntriesMax\` ` +
        `(${entriesMax}) members; read the sets one by one, or raise it`,
    );
  }
  return names;
}

function* intersection(keys: Iterable<Key>): Steps<Set<string>> {
  const names = yield* membersOf(smallestOf(keys));
  for (const key of keys) yield* visitAll(names, (name) => has(key, name) || names.delete(name));
  return names;
}

function smallestOf(keys: Iterable<Key>): Key | undefined {
  let smallest: Key | undefined;
  for (const key of keys) if (!smallest || key.fieldCount < smallest.fieldCount) smallest = key;
  return smallest;
}

function* difference(keys: Iterable<Key>): Steps<Set<string>> {
  let first: Set<string> | undefined;
  for (const key of keys) {
    const names = first;
    if (names) yield* visitAll(names, (name) => has(key, name) && names.delete(name));
    else first = yield* membersOf(key);
  }
  return first ?? new Set();
}

function* areAllSets(keys: Iterable<Key>): Steps<boolean> {
  for (const key of keys) {
    if (isNoSet(key)) return false;
    yield;
  }
  return true;
}

function withoutFirst(keys: Iterable<Key>): Iterable<Key> {
  return {
    *[Symbol.iterator]() {
      let count = 0;
      for (const key of keys) if (count++ > 0) yield key;
    },
  };
}

/** A command that answers with a computed set, and its form that stores it. */
function combining(name: string, combine: Combine): Command[] {
  const answer = (args: Args, context: CommandContext): Outcome =>
    isolated(context, args.slice(1), function* (keys) {
      if (!(yield* areAllSets(keys))) return WRONG_TYPE;
      const names = yield* combine(keys, context.keyspace.mesh.limits.sessionEntriesMax);
      return asSet(Array.from(names, bulkName));
    });
  const store = (args: Args, context: CommandContext): Outcome =>
    isolated(context, args.slice(1), function* (all) {
      const [[target], keys] = [all, withoutFirst(all)];
      if (!target || !(yield* areAllSets(keys))) return WRONG_TYPE;
      const names = [...(yield* combine(keys, context.keyspace.mesh.limits.sessionEntriesMax))];
      target.checkSpace(
        names.map((member) => [member, NO_VALUE]),
        "instead",
      );
      target.remove();
      return integer(yield* writeInParts(names, (part) => target.addMembers(part)));
    });
  return [
    command(name, -2, { flags: ["readonly"], keys: [1, -1, 1], run: answer }),
    command(`${name}store`, -3, { flags: ["write", "denyoom"], keys: [1, -1, 1], run: store }),
  ];
}

export const setCommands: readonly Command[] = [
  writing("sadd", GROWS, add),
  writing("srem", WRITES, deleteNamed),
  reading("scard", 2, (key) => integer(key.fieldCount)),
  reading("sismember", 3, (key, args) => membership(key, args[2])),
  reading("smismember", -3, (key, args) => array(args.slice(2).map((one) => membership(key, one)))),
  reading("smembers", 2, (key) => listFields(key, ([name]) => [bulkName(name)], asSet)),
  command("smove", 4, { flags: WRITES, keys: [1, 2, 1], run: move }),
  command("spop", -2, { flags: WRITES, keys: [1, 1, 1], run: pop }),
  ...combining("sunion", union),
  ...combining("sinter", intersection),
  ...combining("sdiff", difference),
];
