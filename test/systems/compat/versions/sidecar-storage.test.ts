/** P11: a data directory of an earlier release's sidecar opens whole, and stays usable. */
import { createMesh } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { expect, test } from "vitest";
import { Keyspace } from "../../../../apps/sidecar/src/keyspace/keyspace.js";
import { createCommandTable } from "../../../../apps/sidecar/src/protocols/resp/commands/table.js";
import { DEFAULT_REDIS_SETTINGS } from "../../../../apps/sidecar/src/protocols/resp/redis-settings.js";
import { RedisServer } from "../../../../apps/sidecar/src/protocols/resp/server.js";
import { tempFolder } from "../../../kit/index.js";
import { RespConnection } from "../../../kit/resp-connection.js";
import { buildPrevious, RELEASE_0_5, RELEASE_0_6, RELEASE_0_8 } from "./build-release.js";

const today = { createMesh, createLmdbStorage, Keyspace, RedisServer, createCommandTable };

// Needs the release in the repository's history.
const previous = await buildPrevious();
const writers = [
  ["0.5", await buildPrevious(RELEASE_0_5)],
  ["0.6", await buildPrevious(RELEASE_0_6)],
  ["0.8", await buildPrevious(RELEASE_0_8)],
  ["0.9", previous],
] as const;

/** Starts a sidecar of that version on the directory, sends it the lines, and stops it. */
async function run(version: typeof today, dataDir: string, lines: string[]): Promise<unknown[]> {
  const mesh = await version.createMesh({
    node: "a",
    secret: "a secret of this test that is long enough",
    listen: { host: "127.0.0.1", port: 0 },
    storage: version.createLmdbStorage({ dataDir }),
    log: () => {},
  });
  const server = new version.RedisServer({
    settings: DEFAULT_REDIS_SETTINGS,
    table: version.createCommandTable(),
    keyspace: new version.Keyspace(mesh),
    node: mesh.node,
    onFailure: (failure) => expect.unreachable(String(failure)),
  });
  const port = await server.listen({ host: "127.0.0.1", port: 0 });
  const client = await RespConnection.open({ port });
  const replies: unknown[] = [];
  try {
    for (const line of lines) replies.push(await client.call(...line.split(" ")));
  } finally {
    client.close();
    await server.close(0);
    await mesh.close();
  }
  return replies;
}

const WRITES = [
  ...Array.from({ length: 20 }, (_, n) => [`SET reused ${n}`, "DEL reused"]).flat(),
  "SET reused last",
  ...["SET once 1", "DEL once", "HSET once f 1", "PEXPIREAT once 99999999999999"],
  ...["HSET hash old 1", "DEL hash", "HSET hash new 2"],
  ...["INCRBY counter 5", "DEL counter", "INCRBY counter 2"],
  ...["SET deleted 1", "DEL deleted", "SET deleted 2", "DEL deleted"],
  ...["MESH.SAVE in 1800000 create SET 1 user ada", "MESH.SAVE out 1800000 create SET 1 user bob"],
  "MESH.DESTROY out",
];

const READS = [
  ...["MGET reused counter deleted", "HGETALL once", "HGETALL hash", "HGETALL in", "EXISTS out"],
  "DBSIZE",
];

test.skipIf(!previous).each(writers)(
  "keys that %s deleted and set again survive the upgrade",
  async (_, writer) => {
    const dataDir = tempFolder();
    await run(writer!, dataDir, WRITES);
    const stored = [["last", "2", null], ["f", "1"], ["new", "2"], ["user", "ada"], 0, 5];
    expect(await run(today, dataDir, READS)).toEqual(stored);

    const more = ["DEL reused", "SET reused again", "INCR counter", "SET deleted 3", "DEL hash"];
    await run(today, dataDir, more);
    const changed = [["again", "3", "3"], ["f", "1"], [], ["user", "ada"], 0, 5];
    expect(await run(today, dataDir, READS)).toEqual(changed);
    expect(await run(previous!, dataDir, READS), "after a rollback").toEqual(changed);
  },
);
