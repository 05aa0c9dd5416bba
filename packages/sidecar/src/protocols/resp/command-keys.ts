/** Which keys a command can touch. A transaction or a script reserves them before it runs it. */
import { type KeyId, keyIdOf } from "../../keyspace/key.js";
import { type Command, refusalOfName } from "./command.js";
import { parseInteger } from "./commands/numbers.js";
import type { RedisSettings } from "./redis-settings.js";

export type KeyPositions = Pick<Command, "name" | "firstKey" | "lastKey" | "step">;

/** The keys of a command. If one were missing from this list, two transactions could deadlock. */
export function keyIdsOf(
  command: KeyPositions,
  args: readonly Buffer[],
  { db, settings }: { readonly db: number; readonly settings: RedisSettings },
): KeyId[] {
  const names = keyNamesOf(command, args);
  const ids = names.map((name) => keyIdOf(db, name));
  if (command.name !== "move" && command.name !== "copy") return ids;
  for (const option of args.slice(command.lastKey + 1)) {
    const other = databaseOf(option, settings);
    if (other !== undefined) ids.push(keyIdOf(other, names.at(-1) as Buffer));
  }
  return ids;
}

/** The database that an argument names, if it is one. */
export function databaseOf(
  argument: Buffer | undefined,
  { databasesMax }: RedisSettings,
): number | undefined {
  const db = Number(parseInteger(argument));
  return db >= 0 && db < databasesMax ? db : undefined;
}

function keyNamesOf(command: KeyPositions, args: readonly Buffer[]): Buffer[] {
  const { name, firstKey, lastKey, step } = command;
  if (name.startsWith("eval")) {
    const end = 3 + Number(parseInteger(args[2]) ?? 0);
    const names = end > 3 && end <= args.length ? args.slice(3, end) : [];
    return names.filter((each) => !refusalOfName(each));
  }
  if (firstKey === 0) return [];
  const end = lastKey < 0 ? args.length : lastKey + 1;
  return args.slice(firstKey, end).filter((_, at) => at % step === 0);
}
