import { fstatSync, fsyncSync, mkdtempSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { tempFolder } from "../../../../../test/kit/cleanup.js";
import { write } from "./model-tomcat.suite.js";
import { ExtraFiles } from "./extra-files.js";

vi.mock("node:fs", async (original) => ({ ...(await original<object>()), fsyncSync: vi.fn() }));

test("a save flushes each copied file and the folders that lead to it, or throws", () => {
  const base = tempFolder();
  const flushed: number[] = [];
  vi.mocked(fsyncSync).mockImplementation((file) => void flushed.push(fstatSync(file).ino));
  const backup = mkdtempSync(join(base, "copy-"));
  const own = new ExtraFiles(join(base, "shop"), [new Map([["images", undefined]])], () => backup);
  write(join(base, "shop/images/new/photo"), "photo");
  own.save();
  for (const name of ["images/new/photo", "images/new", "images", ".", ".."])
    expect(flushed, name).toContain(statSync(join(backup, name)).ino);

  write(join(base, "shop/late"), "late");
  vi.mocked(fsyncSync).mockImplementation(() => {
    throw new Error("EIO");
  });
  expect(() => own.save()).toThrow("EIO");
});
