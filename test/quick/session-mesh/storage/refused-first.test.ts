/** A node that its seed refused at its start, and that turned ready while the seed was away. */
import type { MeshOptions } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { expect, test } from "vitest";
import { freePort, startNode, tempFolder, until, untilJoined } from "../../../kit/index.js";

const [OLD, NEW] = ["a1b2c3d4".repeat(4), "e5f6a7b8".repeat(4)];
const QUICK = { joinGraceMs: 100, limits: { redialDelayMsMax: 200 } };

test.each([
  { names: "no other member", ready: false },
  { names: "a member", ready: true },
  { names: "a vanished member", ready: true },
])("refused again, with storage that names $names, ready: $ready", async ({ names, ready }) => {
  const path = tempFolder();
  const port = await freePort();
  const start = (name: string, options: MeshOptions) =>
    startNode({
      ...QUICK,
      secret: NEW,
      storage: createLmdbStorage({ dataDir: `${path}/${name}` }),
      ...options,
    });
  const startSeed = () => startNode({ secret: OLD, listen: { host: "127.0.0.1", port } });

  const earlier = await start("own", {});
  const peer =
    names === "no other member" ? undefined : await start("peer", { seeds: [earlier.address] });
  if (peer) await untilJoined(earlier, peer);
  if (names === "a vanished member") {
    await peer?.close();
    await until("it has vanished", () => earlier.health().history.vanishedCount === 1);
  }
  await earlier.close({ drain: false });
  await peer?.close({ drain: false });

  const seed = await startSeed();
  // The refusal must come before the node is ready alone, also on a busy machine.
  const node = await start("own", { seeds: [seed.address], joinGraceMs: 3_000 });
  const isRefused = (): boolean => node.health().refusals.length > 0;
  await until("it is refused", isRefused);
  expect(node.readiness().ready).toBe(false);
  await seed.close({ drain: false });
  await until("it is ready alone", () => node.readiness().ready);
  await startSeed();
  await until("it is refused again", isRefused);
  expect(node.readiness().ready).toBe(ready);
});
