/** Failures of a storage that the calls in this thread do not show. */
import { renameSync } from "node:fs";
import { join } from "node:path";
import { createMemoryStorage } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { expect, test } from "vitest";
import { closedLater, startNode, stored, tempFolder, until } from "../../../kit/index.js";

test("a write is rejected when lmdb's thread cannot open the file, and a restart works", async () => {
  const dataDir = tempFolder();
  const storage = await createLmdbStorage({ dataDir }).open();
  const file = join(dataDir, "sessions.mdb");
  renameSync(file, `${file}.moved`);
  await expect(storage.setManifest(Uint8Array.of(1))).rejects.toThrow(/no such file/);
  renameSync(`${file}.moved`, file);
  await storage.close();
  const reopened = closedLater(await createLmdbStorage({ dataDir }).open());
  await reopened.setManifest(Uint8Array.of(2));
  expect([...(reopened.manifest() ?? [])]).toEqual([2]);
});

test("a node writes nothing to a disk that comes back with the sessions of another cluster", async () => {
  const theirs = createMemoryStorage();
  await (await startNode({ cluster: "theirs", storage: theirs })).close();
  const recordsOfTheirs = async () => {
    const opened = await theirs.open();
    const records = [...opened.records()];
    await opened.close();
    return records;
  };
  const before = await recordsOfTheirs();
  let attempts = 0;
  const open: typeof theirs.open = async () => {
    if (++attempts > 1) return theirs.open();
    throw Object.assign(new Error("no such device"), { code: "ENXIO" });
  };
  const storage = { place: "a disk", open };
  const mesh = await startNode({ storage, limits: { persistRetryMs: 10 } });
  await stored(mesh, { user: "ada" });
  await until(
    "the node has tried again",
    () => attempts > 3 || mesh.status().storage.waiting === 0,
  );
  await mesh.close({ drain: false });
  expect(await recordsOfTheirs()).toEqual(before);
});
