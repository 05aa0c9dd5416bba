/** Storage in a directory, against the suite, and what is true of directories alone. */
import { chmod, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { createLmdbStorage } from "session-mesh/lmdb";
import { expect, test } from "vitest";
import { tempFolder } from "../../../kit/index.js";
import { describeStorage } from "./storage.suite.js";

describeStorage("lmdb", (dataDir) => createLmdbStorage({ dataDir }));

test("P12: LMDB storage creates a directory that only its owner can read", async () => {
  const dataDir = join(tempFolder(), "a", "b.c");
  const open = await createLmdbStorage({ dataDir }).open();
  expect((await stat(dataDir)).mode & 0o777).toBe(0o700);
  await open.close();
});

test("P12: LMDB files are readable only by their owner, even in a shared directory", async () => {
  const dataDir = tempFolder();
  await chmod(dataDir, 0o755);
  const open = await createLmdbStorage({ dataDir }).open();
  const files = (await readdir(dataDir)).filter((file) => file.startsWith("sessions"));
  expect(files).toContain("sessions.mdb");
  for (const file of files) {
    expect((await stat(join(dataDir, file))).mode & 0o077, file).toBe(0);
  }
  await open.close();
});

test("a directory that cannot be made is refused with its name", async () => {
  const dataDir = join("/dev/null", "mesh");
  await expect(createLmdbStorage({ dataDir }).open()).rejects.toThrow(
    /Cannot open the storage in \/dev\/null\/mesh/,
  );
});

test("a path too long for the lock is refused with the maximum length", async () => {
  const dataDir = join(tempFolder(), "a".repeat(120));
  await expect(createLmdbStorage({ dataDir }).open()).rejects.toThrow(/longer than 98 bytes/);
});

test("an empty path is refused at once", () => {
  expect(() => createLmdbStorage({ dataDir: "" })).toThrow(/`dataDir` must be the path/);
});
