/** P11: a sidecar's data directory survives an upgrade and its rollback. */
import { createMesh } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { expect, test } from "vitest";
import { Keyspace } from "../../../../packages/sidecar/src/keyspace/keyspace.js";
import { createCommandTable } from "../../../../packages/sidecar/src/protocols/resp/commands/table.js";
import { DEFAULT_REDIS_SETTINGS } from "../../../../packages/sidecar/src/protocols/resp/redis-settings.js";
import { RedisServer } from "../../../../packages/sidecar/src/protocols/resp/server.js";
import { tempFolder } from "../../../kit/index.js";
import { RespConnection } from "../../../kit/sidecars/resp-connection.js";
import { buildPrevious } from "./build-release.js";
import { READS, WRITES } from "../../../kit/compat/content.js";

const today = { createMesh, createLmdbStorage, Keyspace, RedisServer, createCommandTable };

// Needs the release in the repository's history.
const previous = await buildPrevious();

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

test.runIf(previous)("keys that were deleted and set again survive a rollback", async () => {
  const dataDir = tempFolder();
  await run(previous!, dataDir, WRITES.flat());
  const more = ["DEL reused", "SET reused again", "INCR counter", "SET deleted 3", "DEL hash"];
  await run(today, dataDir, more);
  expect(await run(previous!, dataDir, Object.keys(READS))).toEqual([
    ["again", "3", "3", "1"],
    ["f", "1"],
    [],
    ["user", "ada"],
    0,
  ]);
});
