/** The Redis port: it accepts connections, and holds what they share. */
import type { Socket } from "node:net";
import { logLine, processMemory, withoutSecrets } from "session-mesh/internal";
import {
  type ListenerCounts,
  type ListenerOptions,
  noCounts,
  SocketListener,
} from "../listener/listener.js";
import { Interpreter } from "../lua/interpreter.js";
import { ScriptCache } from "../lua/script-cache.js";
import { ARGUMENT_BYTES } from "./command-decoder.js";
import type { CommandTable } from "./command.js";
import { Connection, type RedisListener } from "./connection.js";
import { type Call, type Caller, decide, decideCommand } from "./forwarding.js";
import type { RedisSettings } from "./redis-settings.js";
import { ReplyCache } from "./reply-cache.js";
import { ReplyEncoder } from "./reply-encoder.js";
import type { Reply } from "../reply.js";
import { decideTransaction } from "./transaction.js";

/**
 * The share of the heap that the arguments of all connections may take. A command on many keys needs
 * about as much again while it runs.
 */
const ARGUMENTS_HEAP_SHARE = 1 / 4;

/** A command with at most this many arguments is accepted however many others are held. */
const FEW_ARGUMENTS_MAX = 1_024;

export interface RedisServerOptions extends ListenerOptions<RedisSettings> {
  readonly table: CommandTable<Connection>;
  /** The node's name. */
  readonly node: string;
  readonly log?: (line: string) => void;
}

/** Call `listen` once for each address. */
export class RedisServer
  extends SocketListener<Connection, RedisSettings>
  implements RedisListener
{
  readonly table: CommandTable<Connection>;
  readonly node: string;
  readonly startedAt: number = Date.now();
  #forgotten: ListenerCounts = noCounts();
  /** Shared by all connections: each empties it before another one runs. */
  readonly encoder: ReplyEncoder = new ReplyEncoder();
  readonly replyCache: ReplyCache;
  readonly scripts: ScriptCache = new ScriptCache();
  readonly interpreter: Interpreter;
  /** Each argument is an object on the heap, which can be smaller than `clientsBytesMax`. */
  readonly heldArgumentsMax: number =
    (processMemory().heapBytes * ARGUMENTS_HEAP_SHARE) / ARGUMENT_BYTES;
  readonly #log: RedisServerOptions["log"];
  readonly #notExclusive = new Set<string>();
  protected readonly fullReply = "-ERR max number of clients reached\r\n";

  constructor(options: RedisServerOptions) {
    super(options);
    this.replyCache = new ReplyCache(options.keyspace);
    this.table = options.table;
    this.node = withoutSecrets(options.node);
    this.interpreter = new Interpreter(options.settings.scriptDeadlineMs);
    this.#log = options.log;
    const { exclusive } = this.keyspace;
    exclusive.serve("redis", (parts) => decide(this, parts, decideCommand));
    exclusive.serve("redis transaction", (parts) => decide(this, parts, decideTransaction));
  }

  /** Whether a further command with this many arguments fits into memory. */
  hasRoomFor(argumentCount: number): boolean {
    if (argumentCount <= FEW_ARGUMENTS_MAX) return true;
    let total = argumentCount;
    for (const connection of this.clients.values()) total += connection.heldArgumentCount;
    return total <= this.heldArgumentsMax;
  }

  /**
   * Looks up a forwarded command. Such commands use only the parts of a connection that a `Caller`
   * has.
   */
  callOf(caller: Caller, args: readonly Buffer[]): Call | Reply {
    const command = this.table.lookUp(args);
    if ("kind" in command) return command;
    return { command, args, run: (given) => command.run(given, caller as Connection) };
  }

  /**
   * Logs the first command of each kind that a client may expect to be exclusive, although it is
   * not.
   */
  noteNotExclusive(what: string, caller: Caller): void {
    if (this.#notExclusive.has(what)) return;
    this.#notExclusive.add(what);
    const line = logLine("SM_NOT_EXCLUSIVE", { what, client: caller.description });
    this.#log?.(`[session-mesh] ${this.node}: ${line}`);
  }

  /** Tells the operator, if a reply is a refusal. */
  noteRefusal(reply: Reply, commandName: string, client: string): void {
    if (reply.kind !== "error" || !reply.refusal) return;
    const { refusal, text } = reply;
    const what =
      refusal === "bound" ? { name: commandName, reason: text } : { name: refusal.unknown };
    this.refused.note({ ...what, client });
  }

  override async close(deadlineMs: number): Promise<void> {
    const endMs = performance.now() + deadlineMs;
    const { mesh, sessions } = this.keyspace;
    // Without a peer, no user can move. The other half of the time is for the last commands.
    if (mesh.health().members.some(({ isAnswering }) => isAnswering))
      await sessions.turns.awaitRequests(deadlineMs / 2);
    await super.close(endMs - performance.now());
    this.interpreter.kill();
    this.interpreter.close();
  }

  /** For INFO: the counts since CONFIG RESETSTAT. Metrics are never reset. */
  recentCounts(): ListenerCounts {
    return difference(this.counts, this.#forgotten);
  }

  forgetCounts(): void {
    this.#forgotten = structuredClone(this.counts);
  }

  protected connect(clientId: number, socket: Socket): Connection {
    return new Connection(clientId, socket, this);
  }
}

function difference(counts: ListenerCounts, earlier: ListenerCounts): ListenerCounts {
  const { closedByBound } = earlier;
  return {
    connectionCount: counts.connectionCount - earlier.connectionCount,
    commandCount: counts.commandCount - earlier.commandCount,
    errorReplyCount: counts.errorReplyCount - earlier.errorReplyCount,
    closedByBound: {
      clientsMax: counts.closedByBound.clientsMax - closedByBound.clientsMax,
      handshakeDeadlineMs:
        counts.closedByBound.handshakeDeadlineMs - closedByBound.handshakeDeadlineMs,
      frameDeadlineMs: counts.closedByBound.frameDeadlineMs - closedByBound.frameDeadlineMs,
      clientsBytesMax: counts.closedByBound.clientsBytesMax - closedByBound.clientsBytesMax,
      frame: counts.closedByBound.frame - closedByBound.frame,
    },
  };
}
