/** What a command is, the table that finds it, and how many keys and fields it may bring. */
import type { Client, Keyspace } from "../../keyspace/keyspace.js";
import { type FrameLimits, signatureOf } from "./command-decoder.js";
import type { RedisSettings } from "./redis-settings.js";
import { error, type Outcome, type Protocol, refusal, type Reply } from "../reply.js";

/** What a command sees of the connection that sent it. */
export interface CommandContext extends Client {
  /** What SELECT chose. */
  db: number;
  /** What CLIENT SETNAME or HELLO … SETNAME gave; empty without. */
  name: string;
  /** Which encoding the replies have, from the next reply on. */
  protocol: Protocol;
  /** Set while a script runs, which cannot take a larger reply. */
  replyBytesMax?: number | undefined;
  /** Where the keys are. */
  readonly keyspace: Keyspace;
}

/** Redis' flags of a command that matter to its clients (COMMAND INFO). */
export type CommandFlag =
  | "write"
  | "readonly"
  | "denyoom"
  | "admin"
  | "noscript"
  | "loading"
  | "stale"
  | "fast"
  | "no_auth";

/** One command. Some commands need more of their connection than a `CommandContext`. */
export interface Command<Context extends CommandContext = CommandContext> {
  /** Lower case; a subcommand is named `client|id`. */
  readonly name: string;
  /** How many arguments, the name included; negative: at least as many. */
  readonly arity: number;
  readonly flags: readonly CommandFlag[];
  /** Where keys stand among the arguments (0: none); a negative last counts from the end. */
  readonly firstKey: number;
  readonly lastKey: number;
  readonly step: number;
  /** How many arguments a hash field takes: with its value, or alone. */
  readonly fieldWidth: 1 | 2;
  /** It only reads its first argument through `Keyspace.one`, so its reply can be cached. */
  readonly isCacheable: boolean;
  /** A container (CLIENT, OBJECT): its first argument chooses among these, and `run` is not called. */
  readonly subcommands?: CommandTable<Context>;
  /**
   * `args` starts with the command's name. Arguments are views of the received bytes, so copy what
   * is kept. Throws only for a bug; every other failure is an error reply.
   */
  run(args: readonly Buffer[], context: Context): Outcome;
}

/** What `command` takes beside name and arity. */
export interface CommandOptions<Context extends CommandContext> {
  readonly flags: readonly CommandFlag[];
  /** First, last, step; no keys by default. */
  readonly keys?: readonly [first: number, last: number, step: number];
  readonly fieldWidth?: 1 | 2;
  readonly isCacheable?: boolean;
  run(args: readonly Buffer[], context: Context): Outcome;
}

/** Makes an entry of the table. */
export function command<Context extends CommandContext = CommandContext>(
  name: string,
  arity: number,
  options: CommandOptions<Context>,
): Command<Context> {
  const [firstKey, lastKey, step] = options.keys ?? [0, 0, 0];
  const { flags, fieldWidth = 2, isCacheable = false, run } = options;
  return { name, arity, flags, firstKey, lastKey, step, fieldWidth, isCacheable, run };
}

/** Makes a container of subcommands, which are named `client|id`. */
export function container<Context extends CommandContext = CommandContext>(
  name: string,
  subcommands: readonly Command<Context>[],
): Command<Context> {
  const entry = command<Context>(name, -2, { flags: [], run: () => wrongArity(name) });
  return { ...entry, subcommands: new CommandTable(subcommands, [help(name, subcommands)]) };
}

/** The HELP subcommand, which the error for an unknown subcommand points to. */
function help<Context extends CommandContext>(
  name: string,
  subcommands: readonly Command<Context>[],
): Command<Context> {
  const items: Reply[] = [
    `${name.toUpperCase()} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`,
    ...subcommands.map((each) => each.name.slice(name.length + 1).toUpperCase()),
    "HELP",
  ].map((text) => ({ kind: "simple", text }));
  const flags = ["loading", "stale"] as const;
  return command(`${name}|help`, 2, { flags, run: () => ({ kind: "array", items }) });
}

/** Finds commands by name, whatever its case. */
export class CommandTable<Context extends CommandContext = CommandContext> {
  /** The signatures of the commands whose replies can be cached. */
  readonly cacheable: Set<number> = new Set();
  readonly #byName = new Map<string, Command<Context>>();
  readonly #names: readonly string[];

  constructor(...lists: readonly (readonly Command<Context>[])[]) {
    for (const entry of lists.flat()) {
      this.#byName.set(entry.name, entry);
      this.#byName.set(entry.name.toUpperCase(), entry);
      if (entry.isCacheable) {
        this.cacheable.add(signatureOf(Buffer.from(entry.name), 0, entry.name.length));
      }
    }
    this.#names = lists.flat().map(({ name }) => name);
  }

  /** The names of all commands, in the order in which they were given. */
  get names(): readonly string[] {
    return this.#names;
  }

  /** The command of that name. */
  find(name: string): Command<Context> | undefined {
    return this.#byName.get(name) ?? this.#byName.get(name.toLowerCase());
  }

  /** The command that these arguments call, or the error that Redis answers. */
  lookUp(args: readonly Buffer[]): Command<Context> | Reply {
    let found = this.find(args[0]?.toString("latin1") ?? "");
    if (found === undefined) return unknownCommand(args);
    if (found.subcommands !== undefined && args.length > 1) {
      const { name, subcommands } = found;
      found = subcommands.find(`${name}|${args[1]?.toString("latin1") ?? ""}`);
      if (found === undefined) return unknownSubcommand(name, args[1]);
    }
    const isWrong = found.arity > 0 ? args.length !== found.arity : args.length < -found.arity;
    return isWrong ? wrongArity(found.name) : found;
  }
}

/** The error for a wrong number of arguments. */
export function wrongArity(name: string): Reply {
  return error(`ERR wrong number of arguments for '${name}' command`);
}

const SHOWN_BYTES_MAX = 128;

/** Clients probe with these as they connect. A plain Redis refuses them too, so they are no problem. */
const OF_CLUSTER = /^(cluster|readonly|readwrite|asking)$/i;
const OF_SENTINEL = /^sentinel$/i;

/** StackExchange.Redis subscribes to this as it connects, to hear of a failover. There is none. */
const FAILOVER_CHANNEL = /^subscribe '__Booksleeve_MasterChanged' $/i;

function unknownCommand(args: readonly Buffer[]): Reply {
  let shown = "";
  for (let index = 1; index < args.length && shown.length < SHOWN_BYTES_MAX; index++) {
    shown += `'${beginning(args[index], SHOWN_BYTES_MAX - shown.length)}' `;
  }
  const name = beginning(args[0], SHOWN_BYTES_MAX);
  const text = `ERR unknown command '${name}', with args beginning with: ${shown}`;
  if (OF_CLUSTER.test(name)) return error("ERR This instance has cluster support disabled");
  const isProbe = OF_SENTINEL.test(name) || FAILOVER_CHANNEL.test(`${name} ${shown}`);
  return isProbe ? error(text) : refusal(text, { unknown: name });
}

function unknownSubcommand(name: string, sub: Buffer | undefined): Reply {
  const shown = beginning(sub, SHOWN_BYTES_MAX);
  const text = `ERR unknown subcommand '${shown}'. Try ${name.toUpperCase()} HELP.`;
  return refusal(text, { unknown: `${name}|${shown}` });
}

/** The text up to the first zero byte, as C prints it, cut to the given length. */
function beginning(bytes: Buffer | undefined, bytesMax: number): string {
  const text = bytes?.toString("latin1", 0, bytesMax) ?? "";
  const end = text.indexOf("\0");
  return end < 0 ? text : text.slice(0, end);
}

/** Up to this many arguments, no bound can be exceeded. */
const FEW = 3;

/** Every node stores the name of a key, and it travels with every whole copy. */
const KEY_NAME_BYTES_MAX = 65_536;

/** The error for a command above a bound. */
export function refusalOf<Context extends CommandContext>(
  { name, firstKey, lastKey, step, fieldWidth }: Command<Context>,
  { args, argumentCount }: { readonly args: readonly Buffer[]; readonly argumentCount: number },
  { keysMax, fieldsMax }: RedisSettings,
): Reply | undefined {
  const end = lastKey < 0 ? args.length : lastKey + 1;
  for (let at = firstKey; at > 0 && at < end; at += step) {
    const tooLong = refusalOfName(args[at]);
    if (tooLong) return tooLong;
  }
  if (argumentCount <= FEW) return undefined;
  const isOfKeys = lastKey < 0;
  const countMax = isOfKeys ? keysMax : fieldsMax;
  const width = isOfKeys ? step : fieldWidth;
  const count = Math.floor((argumentCount - (isOfKeys ? firstKey : 2)) / width);
  if (count <= countMax) return undefined;
  const [what, bound] = isOfKeys ? ["keys", "keysMax"] : ["fields", "fieldsMax"];
  return refusal(
    `ERR '${name}' with ${count} ${what} is above \`redis.${bound}\` of ${countMax}; ` +
      "send fewer at a time, or raise it",
  );
}

/** The error for a name that is too long for a key. */
export function refusalOfName(name: Buffer | undefined): Reply | undefined {
  if (name === undefined || name.length <= KEY_NAME_BYTES_MAX) return undefined;
  return refusal(
    `ERR the name of a key has ${name.length} bytes, above the ${KEY_NAME_BYTES_MAX} that there may be; ` +
      "name it by a hash",
  );
}

/** The limits of an authenticated client. */
export function frameLimitsOf(settings: RedisSettings): FrameLimits {
  const { bulkBytesMax, argumentsMax, keysMax, fieldsMax } = settings;
  // A command with more arguments is always refused, since none takes more than two for a key or a
  // field.
  const argumentsKeptMax = 2 * Math.max(keysMax, fieldsMax) + 3;
  return { bulkBytesMax, argumentsMax, argumentsKeptMax };
}
