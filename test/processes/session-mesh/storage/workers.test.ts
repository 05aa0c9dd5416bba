/** Workers of node:cluster that are given one directory. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runNode, tempFolder } from "../../../kit/index.js";

const DIST = new URL("../../../../packages/session-mesh/dist/", import.meta.url);

const APP = `
  import cluster from "node:cluster";
  import { once } from "node:events";
  if (cluster.isWorker) {
    const { createLmdbStorage } = await import("${DIST}storage/lmdb.js");
    console.warn = () => process.send("waits");
    await createLmdbStorage({ dataDir: "data" }).open();
    process.send("opened");
  } else {
    const first = cluster.fork();
    console.log("first", (await once(first, "message"))[0]);
    const second = cluster.fork();
    console.log("second", (await once(second, "message"))[0]);
    first.process.kill("SIGKILL");
    console.log("second", (await once(second, "message"))[0]);
    second.process.kill("SIGKILL");
  }
`;

test("the second waits until the first has ended", async () => {
  const cwd = tempFolder();
  writeFileSync(join(cwd, "app.mjs"), APP);
  const app = runNode(["app.mjs"], { cwd, detached: true });
  await app.untilPrinted(/second opened/);
  expect(app.stdout).toBe("first opened\nsecond waits\nsecond opened\n");
});
