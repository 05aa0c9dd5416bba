/** What the journal's file holds after each write, and what is flushed before the write returns. */
import fs from "node:fs";
import { basename, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { tempFolder } from "../../../../test/kit/cleanup.js";
import { journalFile } from "./journal-file.js";

/** A real file. The platform and its /proc are imitated, and flushes are only recorded. */
function start(platform = "linux") {
  const real = process.platform;
  const folder = tempFolder();
  const path = join(folder, "journal");
  const [open, calls] = [new Map<number, string>(), [] as string[]];
  const flush = (fd: number) => void calls.push(`flush ${open.get(fd)}`);
  const system = {
    ...fs,
    fsyncSync: flush,
    fdatasyncSync: flush,
    openSync: (name: string, flags: number) => {
      const fd = fs.openSync(name, flags);
      open.set(fd, name === folder ? "folder" : basename(name));
      return fd;
    },
    closeSync: (fd: number) => (open.delete(fd), fs.closeSync(fd)),
    statSync: (name: string, options: object) => (calls.push("stat"), fs.statSync(name, options)),
    readlinkSync: (link: string) =>
      fs.fstatSync(Number(basename(link))).nlink > 0 ? path : `${path} (deleted)`,
  };
  const file = journalFile(system as unknown as typeof fs, path, folder);
  Object.defineProperty(process, "platform", { value: platform });
  onTestFinished(() => {
    Object.defineProperty(process, "platform", { value: real });
    file.close();
  });
  const write = (text: string, at = 0, isNew = false) => file.write(Buffer.from(text), at, isNew);
  const head = () => fs.readFileSync(path, "latin1").slice(0, 6).replaceAll("\0", ".");
  return { file, system, path, open, calls, write, head };
}

test.each([
  { platform: "linux", first: ["flush folder", "flush journal", "flush journal"] },
  { platform: "win32", first: ["flush journal", "flush journal"] },
])("P10: on $platform, a new journal needs $first, and an append one flush", (row) => {
  const { file, open, calls, write, head } = start(row.platform);
  write("ab", 0, true);
  expect(calls.splice(0)).toEqual(row.first);
  write("cd", 2);
  expect([calls, head()]).toEqual([["flush journal"], "abcd.."]);
  file.close();
  expect(open.size).toBe(0);
});

test.each([false, true])("P10: a write erases what follows it (reopened: %s)", (isReopened) => {
  const { file, write, head } = start();
  write("abcde");
  if (isReopened) file.close();
  write("x", 2);
  expect(head()).toBe("abx...");
});

test("P10: a new journal is written to its path after the earlier file was deleted", () => {
  const { path, write, head } = start();
  write("abcde");
  fs.rmSync(path);
  write("x", 0, true);
  expect(head()).toBe("x.....");
});

test.each(["linux", "darwin"])("P10: on %s, a deleted or replaced file is noticed", (platform) => {
  const { file, path, calls, write } = start(platform);
  expect(file.isInPlace()).toBe(true);
  write("ab");
  expect([file.isInPlace(), calls.includes("stat")]).toEqual([true, platform !== "linux"]);
  fs.rmSync(path);
  expect(file.isInPlace()).toBe(false);
  fs.writeFileSync(path, "ab");
  expect(file.isInPlace()).toBe(false);
});

test("a removed journal leaves no file and no descriptor", () => {
  const { file, path, open, write } = start();
  write("ab");
  file.remove();
  expect([fs.existsSync(path), open.size]).toEqual([false, 0]);
});

test("P10: a write fails, and leaves no descriptor, if the folder cannot be flushed", () => {
  const { system, open, write } = start();
  system.fsyncSync = () => {
    throw new Error("EIO");
  };
  expect(() => write("ab")).toThrow("EIO");
  expect(open.size).toBe(0);
});
