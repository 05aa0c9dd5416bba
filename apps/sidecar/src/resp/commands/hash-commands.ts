/** Commands about hashes, field by field. */
import type { Field, Key } from "../../keyspace/key.js";
import { inSlices, type Steps } from "../../slices.js";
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
  error,
  integer,
  map,
  OK,
  ONE,
  type Outcome,
  type Reply,
  WRONG_TYPE,
  ZERO,
} from "../reply.js";

type Args = readonly Buffer[];

const FIELDS_PER_STEP = 64;

/** The most fields of a hash: every write to it takes time for all of them. */
const HASH_FIELDS_MAX = 65_536;
const FULL = error(
  `ERR a hash may have ${HASH_FIELDS_MAX} fields; put further ones into another hash`,
);

/** The error for a write after which a hash would have too many fields. */
export function refusalOfFields(key: Key, names: Iterable<string>): Reply | undefined {
  let room = HASH_FIELDS_MAX - key.fieldCount;
  for (const name of names) {
    if (key.field(name) === undefined && --room < 0) return FULL;
  }
  return undefined;
}

/** The text that stands for a field's name. */
export function fieldNameOf(argument: Buffer | undefined): string {
  return argument?.toString("latin1") ?? "";
}

/** Lists what `pick` makes of each field, in slices if there are many. */
export function listFields(
  key: Key,
  pick: (field: Field) => Reply[],
  wrap: (items: Reply[]) => Reply = array,
): Reply | Promise<Reply> {
  return inSlices(listed(key.fields(), pick, wrap));
}

function* listed(
  fields: Iterable<Field>,
  pick: (field: Field) => Reply[],
  wrap: (items: Reply[]) => Reply,
): Steps<Reply> {
  const items: Reply[] = [];
  let count = 0;
  for (const field of fields) {
    items.push(...pick(field));
    if (++count % FIELDS_PER_STEP === 0) yield;
  }
  return wrap(items);
}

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
        key.type === "string" ? WRONG_TYPE : run(key, args),
      ),
  });
}

function setMany(name: "hset" | "hmset"): Command {
  const run = (args: Args, context: CommandContext): Outcome => {
    if (args.length % 2 === 1) return wrongArity(name);
    return context.keyspace.one(context, args[1] as Buffer, (key) => {
      if (key.type === "string") return WRONG_TYPE;
      const fields = new Map<string, Uint8Array>();
      for (let at = 2; at < args.length; at += 2) {
        fields.set(fieldNameOf(args[at]), args[at + 1] as Buffer);
      }
      const refusal = refusalOfFields(key, fields.keys());
      if (refusal) return refusal;
      const newCount = key.setFields(fields);
      return name === "hset" ? integer(newCount) : OK;
    });
  };
  return command(name, -4, { flags: ["write", "denyoom", "fast"], keys: [1, 1, 1], run });
}

function setNew(key: Key, args: Args): Reply {
  const name = fieldNameOf(args[2]);
  if (key.field(name) !== undefined) return ZERO;
  const refusal = refusalOfFields(key, [name]);
  if (refusal) return refusal;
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
  hash("hdel", -3, {
    flags: ["write", "fast"],
    run: (key, args) => integer(key.deleteFields(args.slice(2).map(fieldNameOf))),
  }),
];
