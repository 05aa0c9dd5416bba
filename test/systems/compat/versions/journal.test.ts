/** P10, P11: the directory of a stop or a crash, in releases without a journal and with one. */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createLmdbStorage } from "session-mesh/lmdb";
import { describe, expect, test, vi } from "vitest";
import { journalOf } from "../../../../packages/session-mesh/src/storage/session-storage.js";
import { startNode, tempFolder, whenOver } from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";
import { startStoredNode, type StoredNode } from "../../../kit/nodes/stored-nodes.js";
import { buildPrevious, buildRelease } from "./build-release.js";

/** Version 0.6 has no journal. A clone without history has no release to build. */
const released = await buildRelease("f83ab2e0");
const previous = await buildPrevious();

function checkpoint(...args: string[]) {
  const bin = join(ROOT, "packages/session-mesh/dist/command/bin.js");
  return spawnSync(process.execPath, [bin, "checkpoint", ...args], { encoding: "utf8" });
}

/** Leaves a directory as a killed node does, with one session of three writes and one logout. */
async function crash(dataDir: string): Promise<{ kept: string; ended: string }> {
  const first = await startNode({ storage: createLmdbStorage({ dataDir }) });
  const [kept, ended] = [first.sessions.create(), first.sessions.create()];
  kept.value["a"] = true;
  await Promise.all([kept.commit(), ended.commit()]);
  await first.close();
  const node = (await startStoredNode({ dataDir, node: "a" })) as StoredNode;
  whenOver(() => node.kill());
  await node.write({ id: kept.id, key: "b" });
  await node.destroy(ended.id);
  await node.write({ id: kept.id, key: "c" });
  await node.kill();
  return { kept: kept.id, ended: ended.id };
}

describe.runIf(released)("release 0.6", () => {
  async function start(dataDir: string) {
    const storage = released!.createLmdbStorage({ dataDir });
    const mesh = await released!.createMesh({ storage, log: () => {} });
    whenOver(() => mesh.close({ drain: false }));
    return mesh;
  }

  test("opens all that this version has stored before an orderly stop", async () => {
    const dataDir = tempFolder();
    const now = await startNode({ storage: createLmdbStorage({ dataDir }) });
    const [kept, ended] = [now.sessions.create(), now.sessions.create()];
    for (const views of [1, 2, 3]) {
      kept.value["views"] = ended.value["views"] = views;
      await Promise.all([kept.commit(), ended.commit()]);
    }
    await ended.destroy();
    expect(existsSync(join(dataDir, "sessions.journal"))).toBe(true);
    await now.close();
    expect(existsSync(join(dataDir, "sessions.journal"))).toBe(false);
    const { sessions } = await start(dataDir);
    expect(sessions.open(kept.id)).toMatchObject({ session: { value: { views: 3 } } });
    expect(sessions.open(ended.id).status).toBe("destroyed");
  });

  test("refuses the directory of a crash, until `session-mesh checkpoint` has run", async () => {
    const dataDir = tempFolder();
    const { kept, ended } = await crash(dataDir);
    const journal = readFileSync(join(dataDir, "sessions.journal"));
    await expect(start(dataDir)).rejects.toThrow(/format 2, not 1/);
    expect(checkpoint(dataDir)).toMatchObject({ status: 0, stderr: "" });
    const old = await start(dataDir);
    expect(old.sessions.open(ended).status).toBe("destroyed");
    const opened = old.sessions.open(kept);
    if (opened.status !== "found") throw new Error(opened.status);
    expect(opened.session.value).toEqual({ a: true, b: true, c: true });
    await opened.session.destroy();
    await old.close();

    // A crash within the command can leave the file. It must not undo what came later.
    writeFileSync(join(dataDir, "sessions.journal"), journal);
    const now = await startNode({ storage: createLmdbStorage({ dataDir }) });
    expect(now.sessions.open(kept).status).toBe("destroyed");
  }, 60_000);
});

test.runIf(previous)(
  "the last release opens a crash among large and small changes",
  async () => {
    const running = tempFolder();
    const now = await startNode({ storage: createLmdbStorage({ dataDir: running }) });
    const session = now.sessions.create();
    // The lengths also give the checksum every number of bytes after its last whole word.
    for (const length of [40_000, 40_001, 40_002, 40_003, 1, 40_004, 2]) {
      session.value[length > 2 ? "large" : "small"] = "x".repeat(length);
      await session.commit({ deadlineMs: 30_000 });
      const dataDir = tempFolder();
      for (const file of ["sessions.mdb", "sessions.journal"]) {
        if (existsSync(join(running, file))) cpSync(join(running, file), join(dataDir, file));
      }
      const storage = previous!.createLmdbStorage({ dataDir });
      const old = await previous!.createMesh({ storage, log: () => {} });
      whenOver(() => old.close({ drain: false }));
      expect(old.sessions.open(session.id)).toMatchObject({ session: { value: session.value } });
    }
  },
  60_000,
);

test.runIf(previous)(
  "the last release opens a crash during each rest of a checkpoint, with a journal past its limit",
  async () => {
    const [running, limits] = [tempFolder(), { journalBytesMax: 200_000 }];
    const storage = createLmdbStorage({ dataDir: running });
    const open = await storage.open();
    const journal = journalOf(open)!;
    const write = journal.write.bind(journal);
    const acknowledged = new Map<string, string>();
    const crashes: { dataDir: string; owed: Map<string, string> }[] = [];
    vi.spyOn(journal, "write").mockImplementation(async (batch, manifest) => {
      const { puts, journal: entry } = batch;
      // A slow slice gets a long rest, and only a rest lets a full journal take a batch without one.
      if (puts.length > 0) await sleep(20);
      else if (typeof entry === "object" && entry.at > limits.journalBytesMax) {
        const dataDir = tempFolder();
        for (const file of ["sessions.mdb", "sessions.journal"]) {
          cpSync(join(running, file), join(dataDir, file));
        }
        crashes.push({ dataDir, owed: new Map(acknowledged) });
      }
      return write(batch, manifest);
    });
    const now = await startNode({ storage: { place: running, open: async () => open }, limits });
    const sessions = Array.from({ length: 40 }, () => now.sessions.create());
    for (let count = 0; crashes.length < 6; count++) {
      expect(count).toBeLessThan(2_000);
      const session = sessions[count % sessions.length]!;
      const text = (session.value["text"] = String(count).padEnd(4_000));
      await session.commit({ deadlineMs: 30_000 });
      acknowledged.set(session.id, text);
    }
    for (const { dataDir, owed } of crashes) {
      const copy = previous!.createLmdbStorage({ dataDir });
      const old = await previous!.createMesh({ storage: copy, limits, log: () => {} });
      whenOver(() => old.close({ drain: false }));
      for (const [id, text] of owed) {
        expect(old.sessions.open(id)).toMatchObject({ session: { value: { text } } });
      }
      await old.close();
      expect(existsSync(join(dataDir, "sessions.journal"))).toBe(false);
    }
  },
  60_000,
);

test("`session-mesh checkpoint` refuses a wrong or busy directory, and reports damage", async () => {
  const dataDir = tempFolder();
  expect(checkpoint(dataDir).stderr).toMatch(/SM_CLI_NO_STORAGE/);
  expect(existsSync(join(dataDir, "sessions.mdb"))).toBe(false);
  const { ended } = await crash(dataDir);
  const journal = readFileSync(join(dataDir, "sessions.journal"));
  journal[journal.findLastIndex((byte) => byte !== 0) - 5]! ^= 1;
  writeFileSync(join(dataDir, "sessions.journal"), journal);
  const damaged = checkpoint(dataDir, "--json");
  expect(damaged.status).toBe(1);
  expect(JSON.parse(damaged.stdout)).toMatchObject({ hadJournal: true, damaged: 1, isTorn: false });

  const now = await startNode({ storage: createLmdbStorage({ dataDir }) });
  expect(now.sessions.open(ended).status).toBe("destroyed");
  expect(checkpoint(dataDir).stderr).toMatch(/SM_STORAGE_IN_USE/);
}, 60_000);
