/**
 * How a Redis command or a transaction passes to the owner of a key, and runs there.
 *
 *   parts = origin as JSON ‖ the arguments of the command, or of all commands of the transaction
 */
import {
  type OwnerReply,
  type Effect,
  settled,
} from "../../keyspace/exclusive/exclusive-commands.js";
import type { KeyId } from "../../keyspace/key.js";
import type { Keyspace } from "../../keyspace/keyspace.js";
import { isSyntaxError, parseScript, type Script, type ScriptCache } from "../lua/script-cache.js";
import type { KeyPositions } from "./command-keys.js";
import type { Command, CommandContext } from "./command.js";
import type { RedisSettings } from "./redis-settings.js";
import { ReplyEncoder } from "./reply-encoder.js";
import { error, type Outcome, type Protocol, type Reply } from "../reply.js";

type Args = readonly Buffer[];
type CommandRunner = (caller: Caller, args: Args, origin: ClientSettings) => Outcome;

/** A command of one client. `run` runs it on this node. */
export interface Call {
  readonly command: KeyPositions & Pick<Command, "flags">;
  readonly args: Args;
  readonly run: (args: Args) => Outcome;
}

/** A client's connection, or a substitute for it if the client is on another sidecar. */
export interface Caller extends CommandContext {
  readonly listener: Listener;
  readonly description: string;
  noteRefusal(reply: Reply, commandName: string): void;
}

interface Listener {
  readonly node: string;
  readonly keyspace: Keyspace;
  readonly scripts: ScriptCache;
  readonly settings: RedisSettings;
  onFailure(failure: unknown, commandName: string): void;
  noteRefusal(reply: Reply, commandName: string, client: string): void;
  noteNotExclusive(what: string, caller: Caller): void;
  /** Finds the command that a client of another sidecar has sent. */
  callOf(caller: Caller, args: Args): Call | Reply;
}

/** The key whose owner runs a command, and what the command does to it. */
export interface Target {
  readonly id: KeyId;
  readonly effect: Effect;
}

/** What the owner needs of the client's connection. */
export interface ClientSettings {
  readonly db: number;
  readonly protocol: Protocol;
  /** For the log. */
  readonly client: string;
  /** Of a transaction: its watched keys with their states, and the length of each command. */
  readonly watched?: readonly (readonly [KeyId, string])[];
  readonly lengths?: readonly number[];
}

const encoder = new ReplyEncoder();

/** Runs a command on a key owner. */
export function forward(connection: Caller, { id, effect }: Target, call: Call): Outcome {
  const { listener, keyspace } = connection;
  const script = scriptOf(call, listener);
  if (script && "kind" in script) return script;
  return keyspace.exclusive.run<Reply>({
    protocol: "redis",
    id,
    effect,
    isOneWrite: !script,
    runHere: () => call.run(call.args),
    parts: () => [headOf(connection), ...withScript(call, script)],
    take(reply) {
      if (script && !isSyntaxError(reply)) listener.scripts.keep(script);
      return reply;
    },
  });
}

interface Passed {
  readonly calls: readonly Call[];
  readonly watched: ReadonlyMap<KeyId, string>;
  runHere(): Outcome;
}

/** Runs a transaction on a key owner, or here if it is too large to pass on. */
export function forwardTransaction(
  connection: Caller,
  { id, effect }: Target,
  { calls, watched, runHere }: Passed,
): Outcome {
  const { listener, keyspace } = connection;
  const parts = (): Buffer[] => {
    const commands = calls.map((call) => {
      const script = scriptOf(call, listener);
      if (!script || "kind" in script) return call.args;
      listener.scripts.keep(script);
      return withScript(call, script);
    });
    const lengths = commands.map(({ length }) => length);
    return [headOf(connection, { watched: [...watched], lengths }), ...commands.flat()];
  };
  const runIfTooLarge = (): Outcome => {
    listener.noteNotExclusive("a transaction above `limits.frameBytesMax`", connection);
    return runHere();
  };
  return keyspace.exclusive.run<Reply>({
    protocol: "redis transaction",
    id,
    effect,
    runHere,
    runIfTooLarge,
    parts,
    take: (reply) => reply,
  });
}

function headOf(
  { db, protocol, description, listener }: Caller,
  more?: Partial<ClientSettings>,
): Buffer {
  const origin: ClientSettings = {
    db,
    protocol,
    client: `${description} of ${listener.node}`,
    ...more,
  };
  return Buffer.from(JSON.stringify(origin));
}

function scriptOf(call: Call, { scripts }: Listener): Script | Reply | undefined {
  const { name } = call.command;
  const [, source] = call.args;
  if (!name.startsWith("eval") || !source) return undefined;
  return name.includes("sha") ? scripts.find(source) : parseScript(source);
}

/** Sends a script's text instead of its hash, because the owner may never have seen it. */
function withScript({ command, args }: Call, script: Script | undefined): Args {
  if (!script) return args;
  const name = Buffer.from(command.name.replace("sha", ""));
  return [name, Buffer.from(script.text, "latin1"), ...args.slice(2)];
}

export function decideCommand(caller: Caller, args: Args): Outcome {
  const call = caller.listener.callOf(caller, args);
  return "kind" in call ? call : call.run(args);
}

/** Runs what another sidecar has passed to this one. */
export function decide(
  listener: Listener,
  parts: Buffer[],
  run: CommandRunner,
): Promise<OwnerReply> {
  return runForwarded(listener, parts, run).catch((failure: unknown) => {
    listener.onFailure(failure, "a forwarded command");
    return error(
      `ERR internal error, see the log of session-mesh on ${listener.node}`,
    ) as OwnerReply;
  });
}

async function runForwarded(
  listener: Listener,
  [head, ...args]: Buffer[],
  run: CommandRunner,
): Promise<OwnerReply> {
  const origin = JSON.parse(String(head)) as ClientSettings;
  const { db, protocol, client } = origin;
  const { keyspace } = listener;
  const clientId = keyspace.newForwardedClientId();
  const noteRefusal = (reply: Reply, name: string): void =>
    listener.noteRefusal(reply, name, client);
  const caller = {
    clientId,
    db,
    name: "",
    protocol,
    keyspace,
    listener,
    noteRefusal,
    description: client,
  };
  let reply: Reply;
  try {
    reply = await settled<Reply>(run(caller, args, origin));
  } finally {
    keyspace.left(clientId);
  }
  if (reply.kind === "error") return reply as OwnerReply;
  encoder.write(reply, protocol);
  return { kind: "encoded", bytes: Buffer.concat(encoder.take()) };
}
