import { execFileSync } from "node:child_process";
import { utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../../../test/kit/index.js";
import { holderOf, tryLock } from "./directory-lock.js";

test("of several workers that find a crashed one's lock, one gets it and keeps it", async () => {
  const directory = tempFolder();
  const crash = "net.createServer().listen(process.argv[1], () => process.reallyExit(0))";
  execFileSync(process.execPath, ["-e", crash, join(directory, "lock")]);
  const locks = await Promise.all([1, 2, 3, 4, 5, 6].map(() => tryLock(directory, "shop")));
  expect(locks.filter(Boolean)).toHaveLength(1);
  expect([await tryLock(directory), await holderOf(directory)]).toEqual([undefined, "shop"]);
  await locks.find(Boolean)?.();
});

test("a process that crashed during its attempt does not block the directory", async () => {
  const directory = tempFolder();
  writeFileSync(join(directory, "locking"), "");
  utimesSync(join(directory, "locking"), 0, 0);
  const unlock = await tryLock(directory);
  expect(unlock).toBeDefined();
  await unlock?.();
});
