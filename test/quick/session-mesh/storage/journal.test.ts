/** The journal in a real directory: what a crash leaves, and what the next start makes of it. */
import { cpSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { MeshOptions, OpenStorage, SessionStorage } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { expect, test } from "vitest";
import { PATIENT, startNode, tempFolder, until, valueOn } from "../../../kit/index.js";

const journalIn = (dataDir: string): string => join(dataDir, "sessions.journal");

async function start(dataDir: string, options: MeshOptions = {}) {
  const lines: string[] = [];
  const storage = createLmdbStorage({ dataDir });
  const log = (line: string): void => void lines.push(line);
  const mesh = await startNode({ ...PATIENT, storage, log, ...options });
  return { mesh, lines, valueOf: (id: string) => valueOn(mesh, id) };
}

/** The files of an idle node are what a crash would leave. The last write set `views` to 3. */
async function crashed(): Promise<{ dataDir: string; id: string }> {
  const [running, dataDir] = [tempFolder(), tempFolder()];
  const { mesh } = await start(running);
  const session = mesh.sessions.create();
  for (const views of [1, 2, 3]) {
    await until("an idle disk", () => mesh.status().storage.waiting === 0);
    session.value["views"] = views;
    await session.commit();
  }
  for (const name of ["sessions.mdb", "sessions.journal"]) {
    cpSync(join(running, name), join(dataDir, name));
  }
  return { dataDir, id: session.id };
}

function changeTail(dataDir: string, change: (file: Buffer, end: number) => void): void {
  const file = readFileSync(journalIn(dataDir));
  change(file, file.findLastIndex((byte) => byte !== 0) + 1);
  writeFileSync(journalIn(dataDir), file);
}

test("P10: a start after a crash has every write, and logs nothing about the disk", async () => {
  const { dataDir, id } = await crashed();
  expect(statSync(journalIn(dataDir)).mode & 0o077).toBe(0);
  const { lines, valueOf } = await start(dataDir);
  expect(valueOf(id)).toEqual({ views: 3 });
  expect(lines.join("\n")).not.toMatch(/SM_STORAGE/);
});

test("a torn last write is reported as such, and the writes before it are there", async () => {
  const { dataDir, id } = await crashed();
  changeTail(dataDir, (file, end) => file.fill(0, end - 20));
  const { lines, valueOf } = await start(dataDir);
  expect(valueOf(id)).toEqual({ views: 2 });
  expect(lines.join("\n").match(/SM_STORAGE_\w+/g)).toEqual(["SM_STORAGE_TORN"]);
});

test("a damaged last write is reported as damage", async () => {
  const { dataDir, id } = await crashed();
  changeTail(dataDir, (file, end) => (file[end - 20]! ^= 1));
  const { lines, valueOf } = await start(dataDir);
  expect(valueOf(id)).toEqual({ views: 2 });
  expect(lines.join("\n").match(/SM_STORAGE_\w+/g)).toEqual(["SM_STORAGE_DAMAGED"]);
});

test("a journal that was left out of a copy is reported as damage", async () => {
  const { dataDir } = await crashed();
  rmSync(journalIn(dataDir));
  const { lines } = await start(dataDir);
  expect(lines.join("\n")).toMatch(/SM_STORAGE_DAMAGED/);
});

test("a node whose journal is deleted stores its content as records, without a restart", async () => {
  const dataDir = tempFolder();
  const { mesh, lines } = await start(dataDir, { limits: { persistRetryMs: 20 } });
  const [earlier, later] = [mesh.sessions.create(), mesh.sessions.create()];
  earlier.value["views"] = later.value["views"] = 1;
  await earlier.commit();
  await until("an idle disk", () => mesh.status().storage.waiting === 0);
  rmSync(journalIn(dataDir));
  await later.commit();
  await until("an idle disk", () => mesh.status().storage.waiting === 0);
  expect(lines.join("\n")).toMatch(/its journal was deleted/);
  expect(await mesh.close()).toMatchObject({ isStored: true });
  const { valueOf } = await start(dataDir);
  expect([valueOf(earlier.id), valueOf(later.id)]).toEqual([{ views: 1 }, { views: 1 }]);
});

test("a node notices that another file has taken the place of its journal", async () => {
  const dataDir = tempFolder();
  const { mesh, lines } = await start(dataDir, { limits: { persistRetryMs: 20 } });
  const session = mesh.sessions.create();
  await session.commit();
  await until("an idle disk", () => mesh.status().storage.waiting === 0);
  cpSync(journalIn(dataDir), `${journalIn(dataDir)}.copy`);
  renameSync(`${journalIn(dataDir)}.copy`, journalIn(dataDir));
  let views = 0;
  await until("the node reports it", async () => {
    session.value["views"] = ++views;
    await session.commit();
    return lines.join("\n").includes("its journal was deleted");
  });
  await until("an idle disk", () => mesh.status().storage.waiting === 0);
  await mesh.close();
  expect((await start(dataDir)).valueOf(session.id)).toEqual({ views });
});

test("P10: a node notices a replaced journal at its next write, even if no other follows", async () => {
  const dataDir = tempFolder();
  const { mesh, lines } = await start(dataDir, { limits: { persistRetryMs: 20 } });
  const session = mesh.sessions.create();
  for (const views of [1, 2]) {
    session.value["views"] = views;
    await session.commit();
  }
  cpSync(journalIn(dataDir), `${journalIn(dataDir)}.copy`);
  renameSync(`${journalIn(dataDir)}.copy`, journalIn(dataDir));
  session.value["views"] = 3;
  await session.commit();
  await until("an idle disk", () => mesh.status().storage.waiting === 0);
  expect(lines.join("\n")).toMatch(/its journal was deleted/);
});

test("a node reads the journal of a disk that it cannot write, and goes on when it can", async () => {
  const { dataDir, id } = await crashed();
  const lmdb = createLmdbStorage({ dataDir });
  let isReadOnly = true;
  const refusal = Object.assign(new Error("read-only"), { code: "EROFS" });
  const storage = { ...lmdb, open: () => (isReadOnly ? Promise.reject(refusal) : lmdb.open()) };
  const { mesh, valueOf } = await start(dataDir, { storage, limits: { persistRetryMs: 20 } });
  expect(valueOf(id)).toEqual({ views: 3 });
  const opened = mesh.sessions.open(id);
  if (opened.status !== "found") throw new Error(opened.status);
  opened.session.value["views"] = 4;
  opened.session.write({ acks: 0 });
  isReadOnly = false;
  await until("an idle disk", () => mesh.status().storage.waiting === 0);
  expect(await mesh.close()).toMatchObject({ isStored: true });
  expect((await start(dataDir)).valueOf(id)).toEqual({ views: 4 });
});

/** A user's storage that passes everything on to ours, and sees each batch. */
function wrapped(dataDir: string, batches: object[]): SessionStorage {
  const lmdb = createLmdbStorage({ dataDir });
  const wrap = (open: OpenStorage): OpenStorage =>
    new Proxy(open, {
      get(target, name: keyof OpenStorage) {
        const member = target[name];
        if (typeof member !== "function") return member;
        return (...args: [never]) => {
          if (name === "write") batches.push(args[0]);
          return (member as (...given: [never]) => unknown).apply(target, args);
        };
      },
    });
  return { place: dataDir, open: () => lmdb.open().then(wrap) };
}

test("a user's storage gets whole records, even if it wraps the built-in one", async () => {
  const [dataDir, batches] = [tempFolder(), []];
  const { mesh } = await start(dataDir, { storage: wrapped(dataDir, batches) });
  const session = mesh.sessions.create();
  session.value["text"] = "x".repeat(1_000);
  await session.commit();
  batches.length = 0;
  session.value["views"] = 1;
  await session.commit();
  const record = { session: mesh.sessions.nameOf(session.id), bytes: expect.any(Uint8Array) };
  expect(batches).toContainEqual({ puts: expect.arrayContaining([record]), removals: [] });
});

test("a user's storage is refused on a directory with a journal, which it could not read", async () => {
  const { dataDir } = await crashed();
  await expect(start(dataDir, { storage: wrapped(dataDir, []) })).rejects.toThrow(
    /SM_STORAGE_JOURNAL_LEFT/,
  );
});
