/** Commands about hashes, field by field. */
import type { Key } from "../../../keyspace/key.js";
import {
  type Command,
  command,
  type CommandContext,
  type CommandFlag,
  wrongArity,
} from "../command.js";
import {
  array,
  bulk,
  bulkName,
  bulkOrNull,
  integer,
  map,
  OK,
  ONE,
  type Outcome,
  type Reply,
  WRONG_TYPE,
  ZERO,
} from "../../reply.js";
import {
  deleteNamed,
  fieldNameOf,
  fieldsToWrite,
  isOtherThan,
  listFields,
  onCollection,
  writeInParts,
} from "./collections.js";

type Args = readonly Buffer[];

function hash(
  name: string,
  arity: number,
  {
    flags = ["readonly", "fast"],
    run,
  }: { flags?: readonly CommandFlag[]; run: (key: Key, args: Args) => Reply | Promise<Reply> },
): Command {
  return command(name, arity, {
    flags,
    keys: [1, 1, 1],
    fieldWidth: 1,
    isCacheable: flags.includes("readonly"),
    run: (args: Args, context: CommandContext): Outcome =>
      context.keyspace.one(context, args[1] as Buffer, (key) =>
        isOtherThan("hash", key) ? WRONG_TYPE : run(key, args),
      ),
  });
}

function setMany(name: "hset" | "hmset"): Command {
  const run = (args: Args, context: CommandContext): Outcome => {
    if (args.length % 2 === 1) return wrongArity(name);
    return onCollection(context, args, function* (key) {
      if (isOtherThan("hash", key)) return WRONG_TYPE;
      const fields = yield* fieldsToWrite(key, args, 2);
      const newCount = yield* writeInParts([...fields], (part) => key.setFields(new Map(part)));
      return name === "hset" ? integer(newCount) : OK;
    });
  };
  return command(name, -4, { flags: ["write", "denyoom", "fast"], keys: [1, 1, 1], run });
}

function deleteMany(args: Args, context: CommandContext): Outcome {
  return onCollection(context, args, function* (key) {
    if (isOtherThan("hash", key)) return WRONG_TYPE;
    return integer(yield* deleteNamed(key, args));
  });
}

function setNew(key: Key, args: Args): Reply {
  const name = fieldNameOf(args[2]);
  if (key.field(name) !== undefined) return ZERO;
  key.setFields(new Map([[name, args[3] as Buffer]]));
  return ONE;
}

export const hashCommands: readonly Command[] = [
  setMany("hset"),
  setMany("hmset"),
  hash("hsetnx", 4, { flags: ["write", "denyoom", "fast"], run: setNew }),
  hash("hget", 3, { run: (key, args) => bulkOrNull(key.field(fieldNameOf(args[2]))) }),
  hash("hmget", -3, {
    run: (key, args) =>
      array(args.slice(2).map((name) => bulkOrNull(key.field(fieldNameOf(name))))),
  }),
  hash("hgetall", 2, {
    flags: ["readonly"],
    run: (key) => listFields(key, ([name, value]) => [bulkName(name), bulk(value)], map),
  }),
  hash("hkeys", 2, {
    flags: ["readonly"],
    run: (key) => listFields(key, ([name]) => [bulkName(name)]),
  }),
  hash("hvals", 2, {
    flags: ["readonly"],
    run: (key) => listFields(key, ([, value]) => [bulk(value)]),
  }),
  hash("hlen", 2, { run: (key) => integer(key.fieldCount) }),
  hash("hexists", 3, {
    run: (key, args) => (key.field(fieldNameOf(args[2])) === undefined ? ZERO : ONE),
  }),
  hash("hstrlen", 3, {
    run: (key, args) => integer(key.field(fieldNameOf(args[2]))?.length ?? 0),
  }),
  command("hdel", -3, {
    flags: ["write", "fast"],
    keys: [1, 1, 1],
    fieldWidth: 1,
    run: deleteMany,
  }),
];
