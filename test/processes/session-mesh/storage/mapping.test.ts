/** LMDB's mapping counts as resident memory, so the store is closed once, after the start. */
import { existsSync, readFileSync, realpathSync, rmSync, truncateSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { SessionId } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { describe, expect, test } from "vitest";
import { closedLater, runNode, startNode, tempFolder, until } from "../../../kit/index.js";

const storeIn = (dataDir: string) => join(realpathSync(dataDir), "sessions.mdb");

const isMapped = (dataDir: string) =>
  readFileSync("/proc/self/maps", "utf8").includes(`${storeIn(dataDir)}\n`);

function batchOf(count: number, byte: number) {
  const session = (i: number) => `session-${i}` as SessionId;
  const bytes = new Uint8Array(4_200).fill(byte);
  const puts = Array.from({ length: count }, (_, i) => ({ session: session(i), bytes }));
  return { puts, removals: [] };
}

/** Storage whose records a node has loaded. It is closed until the next transaction. */
async function loaded() {
  const dataDir = tempFolder();
  const open = closedLater(await createLmdbStorage({ dataDir }).open());
  await open.write(batchOf(1, 0));
  open.journal?.loaded();
  await until("the store is unmapped", () => !isMapped(dataDir));
  return { dataDir, open };
}

/**
 * The last process that closes a store destroys its mutexes, and a process that opens the store at
 * that moment gets them so. This program keeps the store in that state until it is killed.
 */
const CLOSING_READER = `
  const [, lmdb, path] = process.argv;
  const fs = require("node:fs");
  globalThis.root = require(lmdb).open({ path, readOnly: true });
  const writeMutexAt = 64;
  fs.writeSync(fs.openSync(path + "-lock", "r+"), Buffer.alloc(40, 0xff), 0, 40, writeMutexAt);
  console.log("closing");
  process.stdin.resume();
`;

/**
 * A process that opens a store reads the number of its last transaction, and then writes it to the
 * lock file. This program does what happens if a commit comes in between.
 */
const OVERTAKEN_READER = `
  const fs = require("node:fs");
  const [lock, number, numberAt] = [fs.openSync(process.argv[1] + "-lock", "r+"), Buffer.alloc(8), 8];
  fs.readSync(lock, number, 0, 8, numberAt);
  number.writeBigUInt64LE(number.readBigUInt64LE() - 1n);
  fs.writeSync(lock, number, 0, 8, numberAt);
  console.log("opened");
`;

// Only Linux lists a process's mappings in a file.
describe.runIf(process.platform === "linux")("the store", () => {
  test("keeps no page resident that a node has read at its start", async () => {
    const dataDir = tempFolder();
    const first = await startNode({ storage: createLmdbStorage({ dataDir }) });
    const sessions = Array.from({ length: 500 }, () => first.sessions.create());
    for (const session of sessions) Object.assign(session.value, { text: "x".repeat(4_000) });
    await Promise.all(sessions.map((session) => session.commit()));
    await first.close();

    const mesh = await startNode({ storage: createLmdbStorage({ dataDir }) });
    const residentKiB = () => {
      const [, own = ""] = readFileSync("/proc/self/smaps", "utf8").split(`${storeIn(dataDir)}\n`);
      return Number(/^Rss: +(\d+)/m.exec(own)?.[1] ?? 0);
    };
    await until("less than half of the records is resident", () => residentKiB() < 1_000);
    expect(mesh.sessions.open(sessions[0]!.id).status).toBe("found");
  });

  test("P10: stays open after that, because each opening can collide with doctor", async () => {
    const { dataDir, open } = await loaded();
    await open.write(batchOf(300, 1));
    await open.write({ puts: [], removals: [] });
    expect(isMapped(dataDir)).toBe(true);
  });

  test("P10: takes writes again after it was opened while doctor was closing it", async () => {
    const { dataDir, open } = await loaded();
    const lmdb = createRequire(import.meta.url).resolve("lmdb");
    const reader = runNode(["-e", CLOSING_READER, lmdb, storeIn(dataDir)]);
    await reader.untilPrinted(/closing/);
    await expect(open.write(batchOf(1, 2))).rejects.toThrow(/Invalid argument/);
    await reader.stop();

    await open.write(batchOf(300, 3));
    expect(Array.from(open.records(), ({ bytes }) => bytes[0])).toEqual(Array(300).fill(3));
  });

  test("P10: keeps a write that was committed while doctor was opening it", async () => {
    const { dataDir, open } = await loaded();
    await open.write(batchOf(3, 1));
    await runNode(["-e", OVERTAKEN_READER, storeIn(dataDir)]).untilPrinted(/opened/);
    await open.write(batchOf(1, 2));
    expect(Array.from(open.records(), ({ bytes }) => bytes[0])).toEqual([2, 1, 1]);
  });

  test("P10: refuses writes after such a commit until the node has loaded its records", async () => {
    const dataDir = tempFolder();
    const open = closedLater(await createLmdbStorage({ dataDir }).open());
    await open.write(batchOf(3, 1));
    await runNode(["-e", OVERTAKEN_READER, storeIn(dataDir)]).untilPrinted(/opened/);
    await expect(open.write(batchOf(1, 2))).rejects.toThrow(/another process opened it/);
    open.journal?.loaded();
    await open.write(batchOf(1, 2));
    expect(Array.from(open.records(), ({ bytes }) => bytes[0])).toEqual([2, 1, 1]);
  });

  test.each([
    { fault: "deleted", cause: rmSync },
    { fault: "emptied", cause: truncateSync },
  ])("P10: is not created anew if it is $fault while it is closed", async ({ cause }) => {
    const { dataDir, open } = await loaded();
    const file = storeIn(dataDir);
    cause(file);
    await expect(open.write(batchOf(1, 2))).rejects.toThrow(/was deleted or unmounted; restart/);
    expect(existsSync(file) ? readFileSync(file).length : 0).toBe(0);
  });
});
