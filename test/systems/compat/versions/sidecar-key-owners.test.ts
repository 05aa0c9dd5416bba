/** P11, P15: sidecars of the previous version and of this one decide each other's commands. */
import { createMemoryNetwork } from "session-mesh";
import { expect, test } from "vitest";
import { untilJoined, whenOver } from "../../../kit/index.js";
import { connectTo, type RespConnection } from "../../../kit/sidecars/resp-connection.js";
import { buildPrevious, type Version } from "./build-previous.js";
import { openRedisPort } from "./two-versions.js";
import * as current from "./version.js";

const KEYS = Array.from({ length: 20 }, (_, n) => `key${n}`);

// Needs the version in the repository's history.
const previous = await buildPrevious();

async function start(versions: readonly Version[], log: (line: string) => void) {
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
    const options = { localKeys: [], exclusive: ["listed:*"], log };
    const { server, port } = await openRedisPort(version, mesh, options);
    whenOver(() => server.close(0).then(() => mesh.close({ drain: false })));
    meshes.push(mesh);
    clients.push(await connectTo({ port }));
  }
  await untilJoined(...meshes);
  return clients as [RespConnection, RespConnection, RespConnection];
}

test.skipIf(!previous)(
  "locks, listed keys and transactions work beside the previous version",
  async () => {
    const lines: string[] = [];
    const clients = await start([current, current, previous!], (line) => lines.push(line));
    const [first, second] = clients;
    for (const key of KEYS) {
      const won = await Promise.all(clients.map((each) => each.call("SETNX", key, "1")));
      expect(won.toSorted()).toEqual([0, 0, 1]);
      const counts = [first, second].map((each) => each.call("INCR", `listed:${key}`));
      expect((await Promise.all(counts)).toSorted()).toEqual([1, 2]);
      for (const line of [`WATCH ${key}`, "MULTI", `INCR ${key}`]) {
        await first.say(line);
      }
      expect(await first.call("EXEC")).toEqual([2]);
      expect(await first.call("DEL", key)).toBe(1);
      for (const each of clients) expect(await each.call("GET", key)).toBeNull();
    }
    expect(lines.filter((line) => line.includes("SM_NOT_EXCLUSIVE"))).toEqual([]);
  },
);
