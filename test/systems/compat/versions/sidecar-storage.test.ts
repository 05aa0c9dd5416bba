/** P11: a sidecar's data directory survives an upgrade and its rollback. */
import { expect, test } from "vitest";
import { tempFolder } from "../../../kit/index.js";
import { RespConnection } from "../../../kit/sidecars/resp-connection.js";
import { buildPrevious, type Version } from "./build-previous.js";
import { READS, WRITES } from "../../../kit/compat/content.js";
import { openRedisPort, startNodeOf } from "./two-versions.js";
import * as current from "./version.js";

// Needs the version in the repository's history.
const previous = await buildPrevious();

/** Starts a sidecar of that version on the directory, sends it the lines, and stops it. */
async function run(version: Version, dataDir: string, lines: string[]): Promise<unknown[]> {
  const storage = version.createLmdbStorage({ dataDir });
  const mesh = await startNodeOf(version, { node: "a", storage });
  const { server, port } = await openRedisPort(version, mesh);
  const client = await RespConnection.open({ port });
  const replies: unknown[] = [];
  try {
    for (const line of lines) replies.push(await client.say(line));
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
  await run(current, dataDir, more);
  expect(await run(previous!, dataDir, Object.keys(READS))).toEqual([
    ["again", "3", "3", "1"],
    ["f", "1"],
    [],
    ["user", "ada"],
    0,
  ]);
});
