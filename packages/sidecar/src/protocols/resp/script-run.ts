/**
 * One run of a script: reserves its keys, runs its commands in isolation, and lets its reply wait
 * for the acknowledgements of its writes.
 */
import { keyIdOf } from "../../keyspace/key.js";
import type { LuaInput } from "../lua/interpreter.js";
import { MESSAGE_BYTES_MAX } from "../lua/mailbox.js";
import { isSyntaxError, type Script } from "../lua/script-cache.js";
import { inSlices, type Steps, takeOver } from "../../runtime/slices.js";
import { type Command, type CommandContext, refusalOf } from "./command.js";
import { keyIdsOf } from "./command-keys.js";
import { type Deferred, error, type Outcome, refusal, type Reply } from "../reply.js";
import type { Connection } from "./connection.js";

const NO_COMMAND = error("ERR Please specify at least one argument for this redis lib call");
const UNKNOWN = error("ERR Unknown Redis command called from script");
const WRONG_ARITY = error("ERR Wrong number of args calling Redis command from script");
const NOT_ALLOWED = error("ERR This Redis command is not allowed from script");
const READ_ONLY = error("ERR Write commands are not allowed from read-only scripts.");

/** The keys that a script uses stay reserved until it ends. Each takes its name and `KEY_BYTES`. */
const RESERVED_BYTES_MAX = 64 * 1024 * 1024;
const KEY_BYTES = 128;
const TOO_MANY_KEYS = refusal(
  "ERR the keys that the script has used take more than 64 MiB; use fewer keys in one script",
);

/** The parts of a connection that a script's commands use. A forwarded command has only these. */
type ScriptCaller = CommandContext & Pick<Connection, "listener" | "noteRefusal">;

export interface ScriptInput extends LuaInput {
  readonly isReadOnly: boolean;
}

export class ScriptRun {
  readonly #connection: ScriptCaller;
  readonly #script: Script;
  readonly #input: ScriptInput | undefined;
  /** Acknowledgements are cumulative, so the last write stands for all. */
  #lastWrite: Deferred | undefined;
  #reservedBytes = 0;

  /** Without `input`, the script is only compiled. */
  constructor(connection: ScriptCaller, script: Script, input?: ScriptInput) {
    this.#connection = connection;
    this.#script = script;
    this.#input = input;
  }

  start(): Outcome {
    return inSlices(this.#isolated());
  }

  *#isolated(): Steps<Reply | Deferred> {
    const connection = this.#connection;
    // Start the interpreter first, because time stands still while a script runs.
    yield* connection.listener.interpreter.started();
    const ids = this.#input?.keys.map((name) => keyIdOf(connection.db, name)) ?? [];
    return yield* takeOver(connection.keyspace.atomically(connection, ids, this.#run(), "open"));
  }

  *#run(): Steps<Reply | Deferred> {
    const connection = this.#connection;
    const { db, listener } = connection;
    let reply: Reply;
    connection.replyBytesMax = MESSAGE_BYTES_MAX;
    try {
      reply = yield* listener.interpreter.run(this.#script, this.#input, (args) =>
        this.#call(args),
      );
    } finally {
      // A SELECT lasts until the end of the script.
      connection.db = db;
      connection.replyBytesMax = undefined;
    }
    if (!isSyntaxError(reply)) listener.scripts.keep(this.#script);
    if (!this.#lastWrite) return reply;
    const confirmed = this.#lastWrite.reply.then((last) => (last.kind === "error" ? last : reply));
    return { kind: "deferred", reply: confirmed };
  }

  *#call(args: Buffer[]): Steps<Reply> {
    const connection = this.#connection;
    const { listener, keyspace } = connection;
    const found = this.#commandOf(args);
    if ("kind" in found) return found;
    const ids = keyIdsOf(found, args, { db: connection.db, settings: listener.settings });
    if (ids.length > 0 && this.#reservedBytes > RESERVED_BYTES_MAX) {
      connection.noteRefusal(TOO_MANY_KEYS, "eval");
      return TOO_MANY_KEYS;
    }
    const added = yield* keyspace.alsoReserve(connection, ids);
    for (const id of added) this.#reservedBytes += id.length + KEY_BYTES;
    listener.counts.commandCount++;
    const result = yield* takeOver(found.run(args, connection as Connection));
    if (result.kind !== "deferred") {
      connection.noteRefusal(result, found.name);
      return result;
    }
    // A failure is reported with the script's reply.
    result.reply.catch(() => {});
    this.#lastWrite = result;
    return result.unconfirmed ?? (yield* takeOver(result.reply));
  }

  #commandOf(args: Buffer[]): Command<Connection> | Reply {
    const { table, settings } = this.#connection.listener;
    if (args.length === 0) return NO_COMMAND;
    const found = table.lookUp(args);
    if ("kind" in found) {
      this.#connection.noteRefusal(found, "");
      return found.kind === "error" && found.text.startsWith("ERR wrong number")
        ? WRONG_ARITY
        : UNKNOWN;
    }
    if (found.flags.includes("noscript") || found.name.startsWith("mesh.")) return NOT_ALLOWED;
    if (this.#input?.isReadOnly && found.flags.includes("write")) return READ_ONLY;
    const refused = refusalOf(found, { args, argumentCount: args.length }, settings);
    if (refused) this.#connection.noteRefusal(refused, found.name);
    return refused ?? found;
  }
}
