/** A Redis client that keeps each session in a hash, with one field of JSON for each attribute. */
import type { JsonObject } from "@session-mesh/core";
import type { RespConnection } from "../../../../kit/sidecars/resp-connection.js";
import { type Edit, IDLE_MS, type Requests } from "../../../../kit/scenarios/steps.js";

export function redisRequests(connections: ReadonlyMap<string, RespConnection>): Requests {
  const at = (node: string) => connections.get(node) as RespConnection;
  let finish: () => Promise<void>;

  async function read(node: string, user: string): Promise<JsonObject> {
    const reply = (await at(node).call("HGETALL", user)) as string[];
    await at(node).call("PEXPIRE", user, `${IDLE_MS}`);
    const names = reply.filter((_, index) => index % 2 === 0);
    return Object.fromEntries(names.map((name, i) => [name, JSON.parse(reply[2 * i + 1] ?? "")]));
  }

  async function edit(node: string, user: string, change: Edit): Promise<void> {
    await at(node).call(...commandOf(user, change));
    await at(node).call("PEXPIRE", user, `${IDLE_MS}`);
  }

  return {
    read,
    edit,
    async beginEdit(node, user, change) {
      await read(node, user);
      finish = () => edit(node, user, change);
    },
    finishEdit: () => finish(),
    logOut: async (node, user) => void (await at(node).call("DEL", user)),
    async regenerate(node, user, successor) {
      await edit(node, successor, { kind: "set", values: await read(node, user) });
      await at(node).call("DEL", user);
    },
  };
}

function commandOf(key: string, edit: Edit): string[] {
  switch (edit.kind) {
    case "set": {
      const fields = Object.entries(edit.values);
      return ["HSET", key, ...fields.flatMap(([name, value]) => [name, JSON.stringify(value)])];
    }
    case "delete":
      return ["HDEL", key, edit.path];
    case "increment":
      return ["HINCRBY", key, edit.path, `${edit.by}`];
    case "push":
      throw new Error("A hash holds no lists. Add Redis to the row's `except`.");
  }
}
