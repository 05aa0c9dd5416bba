/**
 * The fixed scripts that session clients send, recognized by the SHA-1 of their text: the locks of
 * phpredis and of redis-py (3.0 to 8.1), and Redisson's expiry. There is no Lua, and any other
 * script gets an error that says so.
 */
import { createHash } from "node:crypto";
import type { Key } from "../../keyspace/key.js";
import {
  type Command,
  command,
  type CommandContext,
  container,
  refusalOfName,
} from "../command.js";
import {
  array,
  bulk,
  error,
  NOT_AN_INTEGER,
  NULL,
  OK,
  ONE,
  type Outcome,
  type Reply,
  ZERO,
} from "../reply.js";
import { expireKey, parseFlags } from "./expiry-commands.js";
import { parseInteger } from "./numbers.js";

/** Does what a script does to its keys, with its further arguments. */
type Script = (keys: readonly Key[], args: readonly Buffer[]) => Reply;

const IN_MILLISECONDS = { isSeconds: false, isAbsolute: false };
const NO_FLAGS: ReadonlySet<never> = new Set();

/** What is done with a lock; the arguments are those after its owner's token. */
type Act = (lock: Key, args: readonly Buffer[]) => Reply;

const release: Act = (lock) => (lock.remove() ? ONE : ZERO);

function lastFor(lock: Key, ms: bigint): Reply {
  expireKey(lock, { ms, unit: IN_MILLISECONDS, flags: NO_FLAGS });
  return ONE;
}

/** Lets it last for so long from now on. */
const reacquire: Act = (lock, [time]) => {
  const ms = parseInteger(time);
  return ms === undefined ? NOT_AN_INTEGER : lastFor(lock, ms);
};

/** Lets it last for longer by so much, or for so long where the last argument is not 0. */
const extend: Act = (lock, [time, isWhole]) => {
  const { remainingMs } = lock;
  if (remainingMs === undefined) return ZERO;
  const ms = parseInteger(time);
  if (ms === undefined) return NOT_AN_INTEGER;
  return lastFor(lock, isWhole?.toString("latin1") === "0" ? ms + BigInt(remainingMs) : ms);
};

/** A script that looks for the token first, in that line of its text. */
function ifHeld(sha: string, line: number, act: Act): [sha: string, script: Script] {
  const wrongType = error(
    "WRONGTYPE Operation against a key holding the wrong kind of value " +
      `script: ${sha}, on @user_script:${line}.`,
  );
  const script: Script = ([lock], [token, ...args]) => {
    if (lock?.type === "hash") return wrongType;
    const bytes = lock?.bytes;
    if (!lock || !bytes || !token || Buffer.compare(bytes, token) !== 0) return ZERO;
    return act(lock, args);
  };
  return [sha, script];
}

/** The scripts by the SHA-1 of their texts. */
const LOCK_SCRIPTS: readonly (readonly [sha: string, script: Script])[] = [
  ifHeld("b70c2384248f88e6b75b9f89241a180f856ad852", 1, release),
  ifHeld("c3f8721cbb97f72bc19e972846bd7aaf91901658", 2, release),
  ifHeld("a4e8783852e6b949f9ef3a97212805108459a890", 2, extend),
  ifHeld("1cac51482acf5858da00f6d685d68f886cd6b6b2", 2, reacquire),
];

type Args = readonly Buffer[];

const NO_SCRIPT = error("NOSCRIPT No matching script. Please use EVAL.");
const UNKNOWN_SCRIPT = error(
  "ERR session-mesh runs no Lua: it knows the scripts of phpredis' and redis-py's locks and of " +
    "Redisson's ends by their SHA-1, and not this one",
);
const NO_OPTION = "";

/** A script runs at once. Those that are known bring a few. */
const KEYS_MAX = 256;
const TOO_MANY_KEYS = error(`ERR a script may have ${KEYS_MAX} keys; run it on fewer at a time`);

/** Redisson: lets keys end; whether any was there. */
function expireAll(isAbsolute: boolean): Script {
  return (keys, [time, option]) => {
    const given = option && option.toString("latin1") !== NO_OPTION ? [option] : [];
    const flags = parseFlags(given);
    const ms = parseInteger(time);
    if ("kind" in flags) return flags;
    if (ms === undefined) return NOT_AN_INTEGER;
    const unit = { isSeconds: false, isAbsolute };
    const replies = keys.map((key) => expireKey(key, { ms, unit, flags }));
    return replies.includes(ONE) ? ONE : ZERO;
  };
}

/** Redisson: lets keys never end; whether any would have. */
function persistAll(keys: readonly Key[]): Reply {
  const ending = keys.filter(({ expiresAtMs }) => expiresAtMs !== undefined);
  for (const key of ending) key.expire("never");
  return ending.length > 0 ? ONE : ZERO;
}

/** Redisson asks whether the server is a cluster by reading two keys in one script; any answer will do. */
const probe: Script = () => NULL;

const SCRIPTS: ReadonlyMap<string, Script> = new Map<string, Script>([
  ...LOCK_SCRIPTS,
  // pexpire with a condition, and as it was before there were conditions; pexpireat alike.
  ["3fd750e0b43af99dbd223e5523718f18cded3664", expireAll(false)],
  ["3adcab8843f28538b47f67950913e2a88189dddd", expireAll(false)],
  ["71dee1cdc1c23a6aa34dd4a3bbfb2b6dfb3f72cb", expireAll(true)],
  ["54484c7fdba50e06e5d89f6f23fe261a74d742c5", expireAll(true)],
  ["3e87b23af056c9bbfa98cb959044b3cb917003b9", persistAll],
  ["444506ed6079843ae4590ff6caf5f677dae3a35f", probe],
]);

function shaOf(text: Buffer | undefined): string {
  return createHash("sha1")
    .update(text ?? "")
    .digest("hex");
}

function run(sha: string, args: Args, { context, unknown }: Running): Outcome {
  const count = parseInteger(args[2]);
  if (count === undefined) return NOT_AN_INTEGER;
  if (count > BigInt(args.length - 3)) {
    return error("ERR Number of keys can't be greater than number of args");
  }
  if (count < 0n) return error("ERR Number of keys can't be negative");
  if (count > KEYS_MAX) return TOO_MANY_KEYS;
  const script = SCRIPTS.get(sha);
  const { scripts } = context.keyspace;
  if (!script || (unknown === NO_SCRIPT && !scripts.has(sha))) return unknown;
  scripts.add(sha);
  const end = 3 + Number(count);
  const names = args.slice(3, end);
  const refusal = names.map(refusalOfName).find((each) => each !== undefined);
  if (refusal) return refusal;
  return context.keyspace.many(context, names, (keys) => script(keys, args.slice(end)));
}

interface Running {
  readonly context: CommandContext;
  readonly unknown: Reply;
}

function load(args: Args, { keyspace }: CommandContext): Reply {
  const sha = shaOf(args[2]);
  if (!SCRIPTS.has(sha)) return UNKNOWN_SCRIPT;
  keyspace.scripts.add(sha);
  return bulk(sha);
}

function exists(args: Args, { keyspace }: CommandContext): Reply {
  const isLoaded = (sha: Buffer): boolean =>
    keyspace.scripts.has(sha.toString("latin1").toLowerCase());
  return array(args.slice(2).map((sha) => (isLoaded(sha) ? ONE : ZERO)));
}

function flush(args: Args, { keyspace }: CommandContext): Reply {
  const mode = args[2]?.toString("latin1").toUpperCase();
  if (args.length > 3 || (mode !== undefined && mode !== "SYNC" && mode !== "ASYNC")) {
    return error("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
  }
  keyspace.scripts.clear();
  return OK;
}

export const scriptCommands: readonly Command[] = [
  command("eval", -3, {
    flags: ["write"],
    run: (args, context) => run(shaOf(args[1]), args, { context, unknown: UNKNOWN_SCRIPT }),
  }),
  command("evalsha", -3, {
    flags: ["write"],
    run: (args, context) => {
      const sha = (args[1] as Buffer).toString("latin1").toLowerCase();
      return run(sha, args, { context, unknown: NO_SCRIPT });
    },
  }),
  container("script", [
    command("script|load", 3, { flags: ["fast"], run: load }),
    command("script|exists", -3, { flags: ["fast"], run: exists }),
    command("script|flush", -2, { flags: ["fast"], run: flush }),
  ]),
  container("function", [
    // Test suites forget all functions before they begin; there are none here.
    command("function|flush", -2, { flags: ["write"], run: () => OK }),
  ]),
];
