/** Which Redis commands are exclusive, and how one passes to the decider of its key. */
import { type Decided, settled } from "../exclusive/exclusive-commands.js";
import { keyIdOf } from "../keyspace/key.js";
import type { Keyspace } from "../keyspace/keyspace.js";
import { isSyntaxError, parseScript, type Script, type ScriptCache } from "../lua/script-cache.js";
import { type CommandContext, refusalOfName } from "./command.js";
import { ReplyEncoder } from "./reply-encoder.js";
import { error, type Outcome, type Protocol, type Reply } from "../reply.js";

type Args = readonly Buffer[];

/** What the decider needs of the client's connection. */
interface Origin {
  readonly db: number;
  readonly protocol: Protocol;
  /** For the log. */
  readonly client: string;
}

interface Door {
  readonly node: string;
  readonly keyspace: Keyspace;
  readonly scripts: ScriptCache;
  onFailure(failure: unknown, commandName: string): void;
  /** Runs a command for a client of another sidecar. */
  runFor(context: CommandContext, args: Args, client: string): Outcome;
}

type Connection = CommandContext & { readonly door: Door; readonly description: string };

const encoder = new ReplyEncoder();

/** The key of a command that is exclusive. */
export function exclusiveKeyOf(name: string, args: Args): Buffer | undefined {
  switch (name) {
    case "set":
      return args.length > 3 && args.some((arg, at) => at > 2 && isNx(arg)) ? args[1] : undefined;
    case "setnx":
    case "hsetnx":
    case "getdel":
      return args[1];
    case "eval":
    case "eval_ro":
    case "evalsha":
    case "evalsha_ro":
      return String(args[2]) === "1" && !refusalOfName(args[3]) ? args[3] : undefined;
    default:
      return undefined;
  }
}

function isNx(arg: Buffer): boolean {
  return arg.length === 2 && arg.toString("latin1").toUpperCase() === "NX";
}

/** Runs an exclusive command on the decider of `key`. */
export function runExclusive<Own extends Connection>(
  connection: Own,
  found: { readonly name: string; run(args: Args, connection: Own): Outcome },
  args: Args,
  key: Buffer,
): Outcome {
  const { door, db, protocol, keyspace } = connection;
  const id = keyIdOf(db, key);
  const runHere = (): Outcome => found.run(args, connection);
  if (keyspace.isLocal(id)) return runHere();
  const script = scriptOf(found.name, args, door);
  if (script && "kind" in script) return script;
  const parts = (): Buffer[] => {
    const origin: Origin = { db, protocol, client: `${connection.description} of ${door.node}` };
    const head = Buffer.from(JSON.stringify(origin));
    if (!script) return [head, ...args];
    // The decider may never have seen the script.
    const name = Buffer.from(found.name.replace("sha", ""));
    return [head, name, Buffer.from(script.text, "latin1"), ...args.slice(2)];
  };
  const take = (reply: Decided): Reply => {
    if (script && !isSyntaxError(reply)) door.scripts.keep(script);
    return reply;
  };
  return keyspace.exclusive.run({ door: "redis", id, runHere, parts, take });
}

function scriptOf(name: string, [, source]: Args, { scripts }: Door): Script | Reply | undefined {
  if (!name.startsWith("eval") || !source) return undefined;
  return name.includes("sha") ? scripts.find(source) : parseScript(source);
}

/** Runs a command that another sidecar has passed to this one. */
export async function decide(door: Door, [head, ...args]: Buffer[]): Promise<Decided> {
  const { db, protocol, client } = JSON.parse(String(head)) as Origin;
  const { keyspace } = door;
  const caller = { clientId: keyspace.newClientId(), db, name: "", protocol, keyspace };
  let reply: Reply;
  try {
    reply = await settled<Reply>(door.runFor(caller, args, client));
  } catch (failure) {
    door.onFailure(failure, "a forwarded command");
    reply = error(`ERR internal error, see the log of session-mesh on ${door.node}`);
  }
  keyspace.left(caller.clientId);
  if (reply.kind === "error") return reply as Decided;
  encoder.write(reply, protocol);
  return { kind: "encoded", bytes: Buffer.concat(encoder.take()) };
}
