import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder, whenOver } from "../../../../test/kit/index.js";
import { STORE_NAME } from "./lmdb-writer.js";
import { lockWorkerDirectory } from "./worker-directories.js";

test.each([
  ["ends when it is asked for its name", 2, ""],
  ["runs and gives no name", Infinity, "worker-0"],
])("if the newest store's holder %s, a worker takes the right one", async (_, lastCall, taken) => {
  const root = tempFolder();
  writeFileSync(join(root, STORE_NAME), "");
  let callCount = 0;
  const holder = createServer((socket) => {
    if (++callCount === lastCall) holder.close();
    socket.destroy();
  });
  whenOver(() => void holder.close());
  await once(holder.listen(join(root, "lock")), "listening");
  const { directory, unlock } = await lockWorkerDirectory(root, "shop");
  await unlock();
  expect(directory).toBe(join(root, taken));
});
