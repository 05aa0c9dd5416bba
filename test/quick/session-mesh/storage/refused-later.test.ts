/** A node that its seed refuses is ready only if it was serving its cluster's sessions before. */
import { createLmdbStorage } from "session-mesh/lmdb";
import { expect, test } from "vitest";
import { freePort, startNode, tempFolder, until } from "../../../kit/index.js";

const [OLD, NEW] = ["a1b2c3d4".repeat(4), "e5f6a7b8".repeat(4)];

test.each([
  { storage: "of an earlier run", isLate: true, ready: true },
  { storage: "of an earlier run", isLate: false, ready: false },
  { storage: "that is new", isLate: true, ready: false },
])("with storage $storage, refused late: $isLate, ready: $ready", async (row) => {
  const path = tempFolder();
  const port = await freePort();
  const start = () =>
    startNode({
      secret: NEW,
      seeds: [`127.0.0.1:${port}`],
      storage: createLmdbStorage({ dataDir: path }),
    });
  const startOutdated = () => startNode({ secret: OLD, listen: { host: "127.0.0.1", port } });
  if (row.storage === "of an earlier run") await (await start()).close({ drain: false });
  if (!row.isLate) await startOutdated();
  const node = await start();
  if (row.isLate) {
    await until("it is ready alone", () => node.readiness().ready);
    await startOutdated();
  }
  await until("it is refused, and its grace is over", () => {
    const { refusals, filling } = node.health();
    // A load balancer asks all the time.
    node.readiness();
    return refusals.length > 0 && filling.isFilled;
  });
  const { ready, problems = [] } = node.readiness();
  expect(ready).toBe(row.ready);
  const refusal = problems.find(({ id }) => id === "node-refused");
  expect(refusal?.remedy.includes("stop the outdated machine first")).toBe(row.ready);
});
