/** Storage in one file, against the suite, and what a process that was killed may leave behind. */
import { appendFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { OpenStorage, SessionId, SessionStorage } from "session-mesh";
import { expect, test } from "vitest";
import { lockDirectory } from "../../../../packages/session-mesh/src/storage/directory-lock.js";
import {
  FileStorage,
  readFileContent,
} from "../../../../packages/session-mesh/src/storage/file-storage.js";
import { closedLater, tempFolder } from "../../../kit/index.js";
import { describeStorage } from "./storage.suite.js";

function storageIn(folder: string): SessionStorage {
  const path = join(folder, "sessions");
  const open = async (): Promise<OpenStorage> => {
    const unlock = await lockDirectory(folder);
    return new FileStorage(path, await readFileContent(path), unlock);
  };
  return { place: path, open };
}

describeStorage("file", storageIn);

/** A file with one record, and what opens it again. */
async function written(): Promise<{ path: string; reopen: () => Promise<OpenStorage> }> {
  const storage = storageIn(tempFolder());
  const first = await storage.open();
  await first.write(put("kept", 1));
  await first.close();
  return { path: storage.place, reopen: async () => closedLater(await storage.open()) };
}

const put = (name: string, ...bytes: number[]) => ({
  puts: [{ session: name as SessionId, bytes: Uint8Array.from(bytes) }],
  removals: [],
});

const namesIn = (open: OpenStorage): string[] =>
  Array.from(open.records(), ({ session }) => session as string);

test("file storage loses only a truncated line, even after further writes", async () => {
  const { path, reopen } = await written();
  await appendFile(path, '["lost","AAA');
  const open = await reopen();
  expect(namesIn(open)).toEqual(["kept"]);
  await open.write(put("next", 2));
  await open.close();
  expect(namesIn(await reopen())).toEqual(["kept", "next"]);
});

test("file storage keeps the old file when a rewrite is interrupted", async () => {
  const { path, reopen } = await written();
  await writeFile(`${path}.new`, "half of");
  expect(namesIn(await reopen())).toEqual(["kept"]);
});

test("file storage keeps the latest records in a file of bounded size", async () => {
  const { path, reopen } = await written();
  const open = await reopen();
  const large = Array.from({ length: 100_000 }, () => 7);
  for (let i = 0; i < 100; i++) await open.write(put(`s${i}`, ...large));
  for (let i = 0; i < 100; i++) await open.write(put("s99", i));
  const names = namesIn(open);
  expect(names.at(-1)).toBe("s99");
  expect(names).not.toContain("kept");
  expect(names.length).toBeGreaterThan(20);
  expect((await stat(path)).size).toBeLessThan(9 * 1_024 * 1_024);
});
