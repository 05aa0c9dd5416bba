/** A Redis client without a socket: it runs commands on a keyspace and returns plain values. */
import { type CommandContext, CommandTable } from "../../protocols/resp/command.js";
import { dataCommands } from "../../protocols/resp/commands/table.js";
import type { Outcome, Reply } from "../../protocols/reply.js";

const table = new CommandTable(dataCommands);

/** An error reply. */
export class ErrorReply {
  constructor(readonly text: string) {}
}

/** A client of one sidecar: every connection is one. */
export type Client = (...args: Arguments) => Promise<unknown>;

type Arguments = readonly (string | Buffer | number)[];

export function clientOf(context: CommandContext): Client {
  return async (...args) => replyOf(run(context, args));
}

/** Starts a command. */
export function run(context: CommandContext, args: Arguments): Outcome {
  const bytes = args.map((arg) => (Buffer.isBuffer(arg) ? arg : Buffer.from(String(arg))));
  const found = table.lookUp(bytes);
  return "kind" in found ? found : found.run(bytes, context);
}

async function replyOf(outcome: Outcome): Promise<unknown> {
  const reply = await outcome;
  return plain(reply.kind === "deferred" ? await reply.reply : reply);
}

/** A reply as a test wants to see it; bytes as latin1 text. */
function plain(reply: Reply): unknown {
  switch (reply.kind) {
    case "error":
      return new ErrorReply(reply.text);
    case "name":
    case "simple":
    case "verbatim":
      return reply.text;
    case "null":
    case "null-array":
      return null;
    case "bulk":
      return typeof reply.value === "string"
        ? reply.value
        : Buffer.from(reply.value).toString("latin1");
    case "array":
    case "set":
    case "push":
    case "map":
      return reply.items.map(plain);
    default:
      return "value" in reply ? reply.value : reply;
  }
}
