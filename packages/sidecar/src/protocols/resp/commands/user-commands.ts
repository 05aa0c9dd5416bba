/**
 * The MESH.* commands that find and end sessions by the names in their field `mesh:user`.
 *
 *   MESH.LOGINTIME name [name ...] [since=unixMs]
 *     → unixMs
 *   MESH.SESSIONS name
 *     → [[key, ...], complete]
 *   MESH.REVOKE name [keptMs]
 *     → [ended, confirmed]
 */
import { array, bulkName, type Deferred, integer, type Reply, SYNTAX_ERROR } from "../../reply.js";
import { inSlices } from "../../../runtime/slices.js";
import { type Command, command, type CommandContext } from "../command.js";
import { parseNatural } from "./numbers.js";

function loginTime(args: readonly Buffer[], { keyspace }: CommandContext): Reply {
  const names = args.slice(1).map(String);
  if (names.includes("")) return SYNTAX_ERROR;
  const { logins } = keyspace.sessions;
  const [, since] = /^since=(\d{1,15})$/.exec(names.at(-1) ?? "") ?? [];
  return integer(
    since ? logins.timeKept(names.slice(0, -1), Number(since)) : logins.timeNow(names),
  );
}

function sessions(args: readonly Buffer[], { db, keyspace }: CommandContext): Reply | Deferred {
  const name = String(args[1]);
  if (name === "") return SYNTAX_ERROR;
  const reply = Promise.resolve(inSlices(keyspace.sessions.logins.list(name, db))).then(
    ({ keys, isComplete }) => array([array(keys.map(bulkName)), integer(Number(isComplete))]),
  );
  return { kind: "deferred", reply };
}

function revoke(args: readonly Buffer[], { keyspace }: CommandContext): Reply | Deferred {
  const name = String(args[1]);
  const keptMs = parseNatural(args[2]);
  if (name === "" || args.length > (keptMs === undefined ? 2 : 3)) return SYNTAX_ERROR;
  const reply = keyspace.sessions.logins
    .revoke(name, keptMs)
    .then(({ ended, isConfirmed }) => array([integer(ended), integer(Number(isConfirmed))]));
  return { kind: "deferred", reply };
}

export const userCommands: readonly Command[] = [
  command("mesh.logintime", -2, { flags: ["readonly", "fast"], run: loginTime }),
  command("mesh.sessions", 2, { flags: ["readonly"], run: sessions }),
  command("mesh.revoke", -2, { flags: ["write"], run: revoke }),
];
