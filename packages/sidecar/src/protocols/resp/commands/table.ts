/** The table of all commands. */
import { type Command, CommandTable } from "../command.js";
import type { Connection } from "../connection.js";
import { clientCommands } from "./client-commands.js";
import { commandCommands } from "./command-command.js";
import { configCommands } from "./config-command.js";
import { connectionCommands } from "./connection-commands.js";
import { expiryCommands } from "./expiry-commands.js";
import { hashCommands } from "./hash-commands.js";
import { infoCommands } from "./info-command.js";
import { keyCommands } from "./key-commands.js";
import { meshCommands, watchCommand } from "./mesh-commands.js";
import { numberCommands } from "./number-commands.js";
import { reportCommands } from "./report-command.js";
import { scanCommands } from "./scan-commands.js";
import { scriptCommands } from "./script-commands.js";
import { setCommands } from "./set-commands.js";
import { stringCommands } from "./string-commands.js";
import { transactionCommands } from "./transaction-commands.js";
import { turnCommands } from "./turn-commands.js";
import { userCommands } from "./user-commands.js";

export const dataCommands: readonly Command[] = [
  ...stringCommands,
  ...expiryCommands,
  ...hashCommands,
  ...setCommands,
  ...keyCommands,
  ...numberCommands,
  ...scanCommands,
  ...meshCommands,
  ...reportCommands,
  ...userCommands,
];

/** Every command that a Redis client can call. */
export function createCommandTable(): CommandTable<Connection> {
  return new CommandTable<Connection>(
    connectionCommands,
    clientCommands,
    commandCommands,
    configCommands,
    infoCommands,
    dataCommands,
    scriptCommands,
    transactionCommands,
    [watchCommand],
    turnCommands,
  );
}
