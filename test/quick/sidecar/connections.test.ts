/** How a connection to the Redis port begins and ends, and what it can do without the password. */
import { expect, test, vi } from "vitest";
import { closedLater } from "../../kit/index.js";
import { openListener } from "../../kit/sidecars/redis-listener.js";
import { RespConnection } from "../../kit/sidecars/resp-connection.js";

/** Sends commands one by one. Each reply is its text, an error's code, or a greeting's protocol. */
async function say(client: RespConnection, commands: string): Promise<string> {
  const replies: string[] = [];
  for (const command of commands.split("; ")) {
    const reply = await client.say(command).catch((error: Error) => error.message);
    replies.push(Array.isArray(reply) ? `RESP${reply[5]}` : String(reply).split(" ")[0]!);
  }
  return replies.join("; ");
}

test.each([
  ["GET k; SET k w; MULTI", "NOAUTH; NOAUTH; NOAUTH"],
  ["AUTH new; GET k", "OK; v"],
  ["AUTH old; GET k", "OK; v"],
  ["AUTH default new; GET k", "OK; v"],
  ["AUTH wrong; GET k", "WRONGPASS; NOAUTH"],
  ["AUTH ada new; GET k", "WRONGPASS; NOAUTH"],
  ["AUTH default x new; GET k", "ERR; NOAUTH"],
  ["AUTH new; RESET; GET k", "OK; RESET; NOAUTH"],
  ["HELLO 3; GET k", "NOAUTH; NOAUTH"],
  ["HELLO 3 AUTH default new; GET k", "RESP3; v"],
  ["HELLO 3 AUTH default wrong; GET k", "WRONGPASS; NOAUTH"],
  ["HELLO 3 AUTH new; GET k", "ERR; NOAUTH"],
  ["HELLO 3 LOGIN default new; GET k", "ERR; NOAUTH"],
  ["HELLO x AUTH default new; GET k", "ERR; NOAUTH"],
  ["HELLO 4 AUTH default new; GET k", "NOPROTO; NOAUTH"],
  ["HELLO 3 SETNAME app AUTH default new; HELLO; CLIENT GETNAME", "RESP3; RESP3; app"],
  ["HELLO 2 AUTH default new SETNAME ä; HELLO 2 SETNAME", "ERR; ERR"],
])("P12: with a password, %s is answered with %s", async (commands, replies) => {
  const listener = closedLater(await openListener({ password: "new", otherPasswords: ["old"] }));
  // The repeated reads put the reply into the cache that all clients share.
  await say(await RespConnection.open(listener), "AUTH new; SET k v; GET k; GET k; GET k");
  const note = vi.spyOn(listener.server.refusedClients, "note");
  expect(await say(await RespConnection.open(listener), commands)).toBe(replies);
  expect(note.mock.calls).toEqual(replies.includes("WRONGPASS") ? [["password"]] : []);
});

test.each([
  ["AUTH x; AUTH default x; AUTH ada x", "ERR; OK; WRONGPASS"],
  ["PING; RESET; PING", "PONG; RESET; PONG"],
  ["PING a; PING a b", "a; ERR"],
  ["HELLO 3; HELLO 2", "RESP3; RESP2"],
])("without a password, %s is answered with %s", async (commands, replies) => {
  const listener = closedLater(await openListener());
  expect(await say(await RespConnection.open(listener), commands)).toBe(replies);
});

test.each([
  ["SELECT 1", "OK"],
  ["SELECT x", "not an integer"],
  ["SELECT -1", "DB index is out of range"],
  ["SELECT 2147483647", "DB index is out of range"],
  ["SELECT 2147483648", "value must between"],
  ["SELECT -2147483649", "value must between"],
])("%s is answered with %s", async (command, text) => {
  const listener = closedLater(await openListener());
  const client = await RespConnection.open(listener);
  expect(await client.say(command).catch(String)).toContain(text);
});

test("no command is answered after QUIT", async () => {
  const listener = closedLater(await openListener());
  const client = await RespConnection.open(listener);
  await expect(client.send(Buffer.from("QUIT\r\nPING\r\n"), 2)).rejects.toThrow("closed");
});
