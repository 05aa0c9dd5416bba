/**
 * The commands by which Tomcats take turns at a session. They share one connection, and each is
 * answered with +OK at once. The other lines arrive whenever they are due.
 *
 *   MESH.LISTEN group waitMs
 *     later +RECALL number note, +OVERDUE number, and +FORGET
 *   MESH.FREE number, MESH.PASS number, MESH.BUSY number
 *   MESH.ASK key number note
 *     later +GO number overdue version
 */
import { keyIdOf } from "../../../keyspace/key.js";
import type { RecallAnswer } from "../../../keyspace/turns.js";
import { error, OK, type Reply, SYNTAX_ERROR } from "../../reply.js";
import { type Command, command } from "../command.js";
import type { Connection } from "../connection.js";
import { parseNatural } from "./numbers.js";

const NOTE = /^[ -~]{1,1024}$/;
const WAIT_MS_MAX = 2 ** 31 - 1;

function listen(args: readonly Buffer[], connection: Connection): Reply {
  const waitMs = parseNatural(args[2]);
  if (waitMs === undefined || waitMs > WAIT_MS_MAX) return SYNTAX_ERROR;
  connection.keyspace.sessions.turns.listen(connection, String(args[1]), waitMs);
  return OK;
}

function ask(args: readonly Buffer[], connection: Connection): Reply {
  const { sessions } = connection.keyspace;
  const id = keyIdOf(connection.db, args[1] as Buffer);
  const [number, note] = [parseNatural(args[2]), String(args[3])];
  if (number === undefined || !NOTE.test(note)) return SYNTAX_ERROR;
  const asking = sessions.turns.ask(connection.clientId, note);
  asking
    ?.then((isOverdue) => {
      connection.push(`GO ${number} ${Number(isOverdue)} ${sessions.liveVersion(id)}`);
    })
    .catch((failure: unknown) => connection.listener.onFailure(failure, "mesh.ask"));
  return asking ? OK : error("ERR send MESH.LISTEN first");
}

function answer(how?: RecallAnswer): Command<Connection>["run"] {
  return (args, { keyspace, clientId }) => {
    const number = parseNatural(args[1]);
    if (number === undefined) return SYNTAX_ERROR;
    keyspace.sessions.turns.answer(clientId, number, how);
    return OK;
  };
}

export const turnCommands: readonly Command<Connection>[] = [
  command("mesh.listen", 3, { flags: ["fast"], run: listen }),
  command("mesh.ask", 4, { flags: ["fast"], run: ask }),
  command("mesh.free", 2, { flags: ["fast"], run: answer("used") }),
  command("mesh.pass", 2, { flags: ["fast"], run: answer("unused") }),
  command("mesh.busy", 2, { flags: ["fast"], run: answer() }),
];
