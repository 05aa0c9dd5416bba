/** MULTI, EXEC, DISCARD, WATCH and UNWATCH. */
import { type Command, command, type CommandFlag } from "../command.js";
import { error, OK, type Outcome, type Reply } from "../../reply.js";
import type { Connection } from "../connection.js";
import { Transaction } from "../transaction.js";

type Args = readonly Buffer[];

const flags: readonly CommandFlag[] = ["noscript", "loading", "stale", "fast"];

export const transactionCommands: readonly Command<Connection>[] = [
  command("multi", 1, { flags, run: multi }),
  command("exec", 1, { flags: ["noscript", "loading", "stale"], run: exec }),
  command("discard", 1, { flags, run: discard }),
  command("watch", -2, { flags, keys: [1, -1, 1], run: watch }),
  command("unwatch", 1, { flags, run: unwatch }),
];

function multi(_args: Args, connection: Connection): Reply {
  const transaction = (connection.transaction ??= new Transaction(connection));
  if (transaction.isOpen) return error("ERR MULTI calls can not be nested");
  transaction.isOpen = true;
  return OK;
}

function exec(_args: Args, { transaction }: Connection): Outcome {
  return transaction?.isOpen ? transaction.execute() : error("ERR EXEC without MULTI");
}

function discard(_args: Args, { transaction }: Connection): Reply {
  if (!transaction?.isOpen) return error("ERR DISCARD without MULTI");
  transaction.end();
  return OK;
}

function watch(args: Args, connection: Connection): Outcome {
  const transaction = (connection.transaction ??= new Transaction(connection));
  if (transaction.isOpen) return error("ERR WATCH inside MULTI is not allowed");
  return transaction.watch(args.slice(1));
}

function unwatch(_args: Args, { transaction }: Connection): Reply {
  transaction?.end();
  return OK;
}
