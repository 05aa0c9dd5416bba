/**
 * Going through keys, and through the fields of a hash or the members of a set.
 *
 * A cursor of SCAN is the number of the next step of the walk; all keys of a step come at once, so
 * COUNT is a least number. Hashes are walked in one step. Sets are walked in the order of a
 * checksum of their members, so a cursor stays valid while members come and go.
 */
import { type Field, type KeyId, nameOf } from "../../../keyspace/key.js";
import { SCAN_STEPS } from "../../../keyspace/keyspace.js";
import { inSlices, type Steps } from "../../../runtime/slices.js";
import { type Command, command, type CommandContext } from "../command.js";
import { matchesGlob } from "../../../runtime/glob.js";
import {
  array,
  bulk,
  bulkName,
  EMPTY_ARRAY,
  error,
  integer,
  NOT_AN_INTEGER,
  NULL,
  OK,
  type Outcome,
  type Reply,
  SYNTAX_ERROR,
  WRONG_TYPE,
} from "../../reply.js";
import { draw, isOtherThan, listFields, pick, visitAll } from "./collections.js";
import { parseInteger } from "./numbers.js";

type Args = readonly Buffer[];

const CURSOR = /^[+-]?[0-9]{1,20}$/;
const CURSOR_MAX = 2n ** 64n - 1n;
const INVALID_CURSOR = error("ERR invalid cursor");
const COUNT = 10;

interface ScanOptions {
  readonly count: number;
  readonly pattern: Buffer | undefined;
  readonly type: string | undefined;
}

/** Returns undefined if the argument is not a cursor. A negative cursor wraps around, as in C. */
function parseCursor(argument: Buffer | undefined): bigint | undefined {
  const text = argument?.toString("latin1") ?? "";
  if (!CURSOR.test(text)) return undefined;
  const value = BigInt(text.replace("+", ""));
  return value > CURSOR_MAX || value < -CURSOR_MAX ? undefined : BigInt.asUintN(64, value);
}

function parseOptions(args: Args, from: number, isTyped: boolean): ScanOptions | Reply {
  let count = COUNT;
  let pattern: Buffer | undefined;
  let type: string | undefined;
  for (let at = from; at < args.length; at += 2) {
    const word = (args[at] as Buffer).toString("latin1").toUpperCase();
    const value = args[at + 1];
    if (!value) return SYNTAX_ERROR;
    if (word === "COUNT") {
      const given = parseInteger(value);
      if (given === undefined) return NOT_AN_INTEGER;
      if (given < 1n) return SYNTAX_ERROR;
      count = Number(given);
    } else if (word === "MATCH") pattern = value;
    else if (word === "TYPE" && isTyped) type = value.toString("latin1").toLowerCase();
    else return SYNTAX_ERROR;
  }
  return { count, pattern, type };
}

function scan(args: Args, { db, keyspace }: CommandContext): Outcome {
  const cursor = parseCursor(args[1]);
  if (cursor === undefined) return INVALID_CURSOR;
  const options = parseOptions(args, 2, true);
  if ("kind" in options) return options;
  return inSlices(scanned({ db, keyspace }, Number(cursor), options));
}

function* scanned(
  { db, keyspace }: Pick<CommandContext, "db" | "keyspace">,
  cursor: number,
  { count, pattern, type }: ScanOptions,
): Steps<Reply> {
  let seen = 0;
  const found: Reply[] = [];
  let step = Math.min(cursor, SCAN_STEPS);
  for (; step < SCAN_STEPS && seen < count; step++) {
    seen += yield* keyspace.scan(db, step, (id) => {
      if (pattern && !matchesGlob(pattern, nameOf(id))) return;
      if (type === undefined || keyspace.key(id).type === type) found.push(keyName(id));
    });
  }
  const next = step >= SCAN_STEPS ? 0 : step;
  return array([bulk(String(next)), array(found)]);
}

function* keys(args: Args, { db, keyspace }: CommandContext): Steps<Reply> {
  const pattern = args[1] as Buffer;
  const found: Reply[] = [];
  yield* keyspace.walk(db, (id) => {
    if (matchesGlob(pattern, nameOf(id))) found.push(keyName(id));
  });
  return array(found);
}

function* dbSize(_args: Args, { db, keyspace }: CommandContext): Steps<Reply> {
  return integer(yield* keyspace.walk(db));
}

function* randomKey(_args: Args, { db, keyspace }: CommandContext): Steps<Reply> {
  const first = Math.floor(Math.random() * SCAN_STEPS);
  const ids: KeyId[] = [];
  for (let i = 0; i < SCAN_STEPS && ids.length === 0; i++) {
    yield* keyspace.scan(db, (first + i) % SCAN_STEPS, (id) => ids.push(id));
  }
  return ids.length === 0 ? NULL : keyName(pick(ids));
}

function keyName(id: KeyId): Reply {
  return bulkName(id.slice(1));
}

function sliced(work: (args: Args, context: CommandContext) => Steps<Reply>): Command["run"] {
  return (args, context) => inSlices(work(args, context));
}

function flush(isAll: boolean): (args: Args, context: CommandContext) => Outcome {
  return (args, { db, keyspace }) => {
    const mode = args[1]?.toString("latin1").toUpperCase();
    const isKnown = mode === undefined || mode === "SYNC" || mode === "ASYNC";
    if (args.length > 2 || !isKnown) return SYNTAX_ERROR;
    return keyspace.flush(isAll ? undefined : db, OK);
  };
}

function hashScan(args: Args, context: CommandContext): Outcome {
  const cursor = parseCursor(args[2]);
  if (cursor === undefined) return INVALID_CURSOR;
  return context.keyspace.one(context, args[1] as Buffer, (key) => {
    if (key.type === "none") return array([bulk("0"), EMPTY_ARRAY]);
    if (isOtherThan("hash", key)) return WRONG_TYPE;
    const options = parseOptions(args, 3, false);
    if ("kind" in options) return options;
    const { pattern } = options;
    const isWanted = (name: string): boolean =>
      !pattern || matchesGlob(pattern, Buffer.from(name, "latin1"));
    return listFields(
      key,
      ([name, value]) => (isWanted(name) ? [bulkName(name), bulk(value)] : []),
      (items) => array([bulk("0"), array(items)]),
    );
  });
}

/** Each SSCAN reads the whole set, so it returns at least this many members. */
const MEMBERS_PER_SCAN_MIN = 1_000;

function setScan(args: Args, context: CommandContext): Outcome {
  const cursor = parseCursor(args[2]);
  if (cursor === undefined) return INVALID_CURSOR;
  return context.keyspace.one(context, args[1] as Buffer, (key) => {
    if (key.type === "none") return array([bulk("0"), EMPTY_ARRAY]);
    if (key.type !== "set") return WRONG_TYPE;
    const options = parseOptions(args, 3, false);
    return "kind" in options ? options : inSlices(members(key.fields(), Number(cursor), options));
  });
}

function* members(all: Iterable<Field>, cursor: number, options: ScanOptions): Steps<Reply> {
  const { count, pattern } = options;
  const ahead: [place: number, name: string][] = [];
  yield* visitAll(all, ([name]) => {
    const place = checksumOf(name);
    if (place >= cursor) ahead.push([place, name]);
  });
  const places = Uint32Array.from(ahead, ([place]) => place).sort();
  const last = places[Math.max(count, MEMBERS_PER_SCAN_MIN) - 1] ?? Infinity;
  const found: Reply[] = [];
  yield* visitAll(ahead, ([place, name]) => {
    if (place > last || (pattern && !matchesGlob(pattern, Buffer.from(name, "latin1")))) return;
    found.push(bulkName(name));
  });
  return array([bulk(String(last < (places.at(-1) ?? 0) ? last + 1 : 0)), array(found)]);
}

/** FNV-1a with 32 bits. */
function checksumOf(name: string): number {
  let sum = 0x811c9dc5;
  for (let at = 0; at < name.length; at++) sum = Math.imul(sum ^ name.charCodeAt(at), 0x01000193);
  return sum >>> 0;
}

const COUNT_RANGE = error(
  "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807",
);
const OUT_OF_RANGE = error("ERR value is out of range");

/** The most fields in a reply of HRANDFIELD or SRANDMEMBER. */
const DRAWN_MAX = 1_000_000n;

/** HRANDFIELD or SRANDMEMBER. */
function drawing(type: "hash" | "set"): Command["run"] {
  return (args, context) => {
    const isWithValues = type === "hash" && /^withvalues$/i.test(args[3]?.toString("latin1") ?? "");
    const isTooLong = args.length > (isWithValues ? 4 : 3);
    if (isTooLong && type === "set") return SYNTAX_ERROR;
    const count = args[2] ? parseInteger(args[2]) : 1n;
    if (count === undefined) return NOT_AN_INTEGER;
    if (count === -(2n ** 63n)) return COUNT_RANGE;
    if (isTooLong) return SYNTAX_ERROR;
    if (count < -DRAWN_MAX) return OUT_OF_RANGE;
    const itemOf = ([name, value]: Field): Reply[] => [
      isWithValues ? array([bulkName(name), bulk(value)]) : bulkName(name),
    ];
    const answer = (items: Reply[]): Reply => {
      const drawn = draw(items, count);
      if (!args[2]) return drawn[0] ?? NULL;
      const isFlat = isWithValues && context.protocol === 2;
      return array(isFlat ? drawn.flatMap((pair) => ("items" in pair ? pair.items : [])) : drawn);
    };
    return context.keyspace.one(context, args[1] as Buffer, (key) =>
      isOtherThan(type, key) ? WRONG_TYPE : listFields(key, itemOf, answer),
    );
  };
}

export const scanCommands: readonly Command[] = [
  command("scan", -2, { flags: ["readonly"], run: scan }),
  command("keys", 2, { flags: ["readonly"], run: sliced(keys) }),
  command("dbsize", 1, { flags: ["readonly", "fast"], run: sliced(dbSize) }),
  command("randomkey", 1, { flags: ["readonly"], run: sliced(randomKey) }),
  command("flushdb", -1, { flags: ["write"], run: flush(false) }),
  command("flushall", -1, { flags: ["write"], run: flush(true) }),
  command("hscan", -3, { flags: ["readonly"], keys: [1, 1, 1], run: hashScan }),
  command("hrandfield", -2, { flags: ["readonly"], keys: [1, 1, 1], run: drawing("hash") }),
  command("sscan", -3, { flags: ["readonly"], keys: [1, 1, 1], run: setScan }),
  command("srandmember", -2, { flags: ["readonly"], keys: [1, 1, 1], run: drawing("set") }),
];
