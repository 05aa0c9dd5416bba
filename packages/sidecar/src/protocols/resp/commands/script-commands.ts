/** EVAL, EVALSHA, their read-only forms, and SCRIPT. */
import { parseScript, type Script } from "../../lua/script-cache.js";
import { type Command, command, type CommandFlag, container, refusalOfName } from "../command.js";
import {
  array,
  bulk,
  error,
  NOT_AN_INTEGER,
  OK,
  ONE,
  type Outcome,
  type Reply,
  ZERO,
} from "../../reply.js";
import { ScriptRun } from "../script-run.js";
import type { Connection } from "../connection.js";
import { parseInteger } from "./numbers.js";

type Args = readonly Buffer[];

/** Finds the script that the first argument of a command gives or names. */
type Find = (argument: Buffer, connection: Connection) => Script | Reply;

const bySha: Find = (sha, { listener }) => listener.scripts.find(sha);

function evaluation(name: string, find: Find): Command<Connection> {
  const isReadOnly = name.endsWith("_ro");
  const run = (args: Args, connection: Connection): Outcome => {
    const count = parseInteger(args[2]);
    if (count === undefined) return NOT_AN_INTEGER;
    if (count > BigInt(args.length - 3)) {
      return error("ERR Number of keys can't be greater than number of args");
    }
    if (count < 0n) return error("ERR Number of keys can't be negative");
    const script = find(args[1] as Buffer, connection);
    if ("kind" in script) return script;
    const end = 3 + Number(count);
    const keys = args.slice(3, end);
    const refusal = keys.map(refusalOfName).find((each) => each !== undefined);
    const input = { keys, args: args.slice(end), isReadOnly: isReadOnly || script.isReadOnly };
    return refusal ?? new ScriptRun(connection, script, input).start();
  };
  return command(name, -3, { flags: [isReadOnly ? "readonly" : "write", "noscript"], run });
}

function load(args: Args, connection: Connection): Outcome {
  const script = parseScript(args[2] as Buffer);
  if ("kind" in script) return script;
  if ("sha" in connection.listener.scripts.find(script.sha)) return bulk(script.sha);
  return new ScriptRun(connection, script).start();
}

function exists(args: Args, connection: Connection): Reply {
  return array(args.slice(2).map((sha) => ("sha" in bySha(sha, connection) ? ONE : ZERO)));
}

function flush(args: Args, { listener }: Connection): Reply {
  const mode = args[2]?.toString("latin1").toUpperCase();
  if (args.length > 3 || (mode !== undefined && mode !== "SYNC" && mode !== "ASYNC")) {
    return error("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
  }
  listener.scripts.clear();
  return OK;
}

function kill(_args: Args, { listener }: Connection): Reply {
  return listener.interpreter.kill() ? OK : error("NOTBUSY No scripts in execution right now.");
}

const flags: readonly CommandFlag[] = ["noscript"];

export const scriptCommands: readonly Command<Connection>[] = [
  evaluation("eval", parseScript),
  evaluation("eval_ro", parseScript),
  evaluation("evalsha", bySha),
  evaluation("evalsha_ro", bySha),
  container("script", [
    command("script|load", 3, { flags, run: load }),
    command("script|exists", -3, { flags, run: exists }),
    command("script|flush", -2, { flags, run: flush }),
    command("script|kill", 2, { flags, run: kill }),
  ]),
  container("function", [
    // Test suites forget all functions before they begin; there are none here.
    command("function|flush", -2, { flags: ["write", "noscript"], run: () => OK }),
  ]),
];
