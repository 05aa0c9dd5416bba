/** P11, P15: sidecars of the previous release and of this one decide each other's commands. */
import { createMemoryNetwork, createMesh } from "session-mesh";
import { expect, onTestFinished, test } from "vitest";
import { Keyspace } from "../../../../packages/sidecar/src/keyspace/keyspace.js";
import { createCommandTable } from "../../../../packages/sidecar/src/protocols/resp/commands/table.js";
import { DEFAULT_REDIS_SETTINGS } from "../../../../packages/sidecar/src/protocols/resp/redis-settings.js";
import { RedisServer } from "../../../../packages/sidecar/src/protocols/resp/server.js";
import { untilJoined } from "../../../kit/index.js";
import { RespConnection } from "../../../kit/sidecars/resp-connection.js";
import { buildPrevious } from "./build-release.js";

const today = { createMesh, Keyspace, RedisServer, createCommandTable };
const KEYS = Array.from({ length: 20 }, (_, n) => `key${n}`);

// Needs the release in the repository's history.
const previous = await buildPrevious();

async function start(versions: readonly (typeof today)[], log: (line: string) => void) {
  const network = createMemoryNetwork();
  const meshes = [];
  const clients = [];
  for (const [at, version] of versions.entries()) {
    const node = `n${at}`;
    const mesh = await version.createMesh({
      node,
      transport: network.transport(node),
      seeds: at === 0 ? [] : ["memory://n0"],
      idKey: "the same deciders in every run of this test",
      ackDeadlineMs: 10_000,
      limits: { suspectFloorMs: 30_000 },
      log,
    });
    const server = new version.RedisServer({
      settings: DEFAULT_REDIS_SETTINGS,
      table: version.createCommandTable(),
      keyspace: new version.Keyspace(mesh, { localKeys: [], exclusive: ["listed:*"] }),
      node,
      log,
      onFailure: (failure) => expect.unreachable(String(failure)),
    });
    const port = await server.listen({ host: "127.0.0.1", port: 0 });
    const client = await RespConnection.open({ port });
    onTestFinished(async () => {
      client.close();
      await server.close(0);
      await mesh.close({ drain: false });
    });
    meshes.push(mesh);
    clients.push(client);
  }
  await untilJoined(...meshes);
  return clients as [RespConnection, RespConnection, RespConnection];
}

test.skipIf(!previous)(
  "locks, listed keys and transactions work beside the previous release",
  async () => {
    const lines: string[] = [];
    const clients = await start([today, today, previous!], (line) => lines.push(line));
    const [first, second] = clients;
    for (const key of KEYS) {
      const won = await Promise.all(clients.map((each) => each.call("SETNX", key, "1")));
      expect(won.toSorted()).toEqual([0, 0, 1]);
      const counts = [first, second].map((each) => each.call("INCR", `listed:${key}`));
      expect((await Promise.all(counts)).toSorted()).toEqual([1, 2]);
      for (const line of [`WATCH ${key}`, "MULTI", `INCR ${key}`]) {
        await first.call(...line.split(" "));
      }
      expect(await first.call("EXEC")).toEqual([2]);
      expect(await first.call("DEL", key)).toBe(1);
      for (const each of clients) expect(await each.call("GET", key)).toBeNull();
    }
    expect(lines.filter((line) => line.includes("SM_NOT_EXCLUSIVE"))).toEqual([]);
  },
);
