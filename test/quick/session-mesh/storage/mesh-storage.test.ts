/** A mesh with storage: what it takes back, what it refuses, and what it does when the disk fails. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import {
  createMemoryStorage,
  createMesh,
  type Event,
  type Mesh,
  type SessionStorage,
} from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { describe, expect, test } from "vitest";
import { startNode, tempFolder, valueOn } from "../../../kit/index.js";

async function write(mesh: Mesh, value: Record<string, unknown>) {
  const session = mesh.sessions.create();
  Object.assign(session.value, value);
  const outcome = await session.commit();
  return { id: session.id, ...outcome };
}

/** Storage whose writes fail while `problem` is set. */
function fragile(): { storage: SessionStorage; problem: string | undefined } {
  const inner = createMemoryStorage();
  const fragileOne = {
    problem: undefined as string | undefined,
    storage: {
      place: "a fragile place",
      open: async () => {
        const open = await inner.open();
        return {
          ...open,
          write: async (batch: Parameters<typeof open.write>[0]) => {
            if (fragileOne.problem !== undefined) throw new Error(fragileOne.problem);
            await open.write(batch);
          },
        };
      },
    },
  };
  return fragileOne;
}

describe("P10: a mesh with storage", () => {
  test("a standalone node has its commits immediately after a restart", async () => {
    const storage = createMemoryStorage();
    const first = await startNode({ storage });
    const { id } = await write(first, { user: "ada" });
    await first.close({ drain: false });
    expect(valueOn(await startNode({ storage }), id)).toEqual({ user: "ada" });
  });

  test("durability `memory` stores everything by the time the mesh is closed", async () => {
    const storage = createMemoryStorage();
    const first = await startNode({
      storage,
      durability: "memory",
      limits: { persistDelayMs: 5_000 },
    });
    const { id } = await write(first, { user: "ada" });
    await first.close({ drain: false });
    expect(valueOn(await startNode({ storage }), id)).toEqual({ user: "ada" });
  });

  test("P3, P13: logouts and revocations apply to sessions restored from disk", async () => {
    const storage = createMemoryStorage();
    const options = { storage, userAttribute: "user" };
    const first = await startNode(options);
    const [gone, here] = [await write(first, { user: "ada" }), await write(first, { user: "bob" })];
    await first.sessions.destroy(gone.id);
    await first.close({ drain: false });
    const second = await startNode(options);
    expect(valueOn(second, gone.id)).toBe("destroyed");
    expect(second.sessions.ofUser("bob").length).toBe(1);
    expect(await second.sessions.revoke({ user: "bob" })).toMatchObject({ destroyedCount: 1 });
    await second.close({ drain: false });
    expect(valueOn(await startNode(options), here.id)).toBe("destroyed");
  });
});

describe("a disk that fails", () => {
  test("P1: commits succeed as degraded; failure and recovery are each logged once", async () => {
    const place = fragile();
    const lines: string[] = [];
    const limits = { persistRetryMs: 50, ackDeadlineMs: 1_000 };
    const mesh = await startNode({
      storage: place.storage,
      log: (line) => lines.push(line),
      limits,
      acks: 0,
    });
    expect(await write(mesh, { n: 1 })).toMatchObject({ status: "committed", degraded: false });
    place.problem = "no space left on device";
    const failed = await write(mesh, { n: 2 });
    expect(failed).toMatchObject({ status: "committed", degraded: true });
    expect(valueOn(mesh, failed.id)).toEqual({ n: 2 });
    expect(mesh.readiness()).toMatchObject({ ready: true });
    place.problem = undefined;
    await expect.poll(() => mesh.status().storage.isFailing).toBe(false);
    expect(await write(mesh, { n: 3 })).toMatchObject({ degraded: false });
    expect(lines).toEqual([
      expect.stringMatching(
        /Cannot write to the storage in a fragile place \(no space left on device\)/,
      ),
      expect.stringMatching(/Can write to the storage in a fragile place again/),
    ]);
  });

  test("events report stored and restored sessions", async () => {
    const place = fragile();
    const events: Event[] = [];
    const onEvent = (event: Event): void => void events.push(event);
    const first = await startNode({ storage: place.storage, onEvent });
    await write(first, { n: 1 });
    await first.close({ drain: false });
    await startNode({ storage: place.storage, onEvent });
    const of = (type: Event["type"]): Event[] => events.filter((event) => event.type === type);
    expect(of("persisted").length).toBeGreaterThan(0);
    expect(of("restored")).toEqual([
      expect.objectContaining({ sessions: 1, tombstones: 0, damaged: 0, newer: 0 }),
    ]);
  });
});

describe("storage", () => {
  test.each([
    [{ cluster: "other" }, /belongs to the cluster "default", not "other"/],
    [{ idKey: "another key of ids" }, /was written with another `idKey`/],
  ])("is refused when it was written with %j", async (options, remedy) => {
    const storage = createMemoryStorage();
    const first = await startNode({ storage });
    const { id } = await write(first, { n: 1 });
    await first.close({ drain: false });
    await expect(createMesh({ storage, ...options })).rejects.toThrow(remedy);
    expect(valueOn(await startNode({ storage }), id)).toEqual({ n: 1 });
  });

  test("is refused when it has a later format or belongs to another program", async () => {
    const storage = createMemoryStorage();
    const open = await storage.open();
    const later = { format: 3, cluster: "default", key: "?" };
    await open.setManifest(new TextEncoder().encode(JSON.stringify(later)));
    await open.close();
    await expect(createMesh({ storage })).rejects.toThrow(/format 3, not 2/);
    await (await storage.open()).setManifest(new TextEncoder().encode("{}"));
    await open.close();
    await expect(createMesh({ storage })).rejects.toThrow(/were not written by session-mesh/);
  });

  test("is refused when another node of the process has it open", async () => {
    const dataDir = tempFolder();
    await startNode({ storage: createLmdbStorage({ dataDir }) });
    await expect(createMesh({ storage: createLmdbStorage({ dataDir }) })).rejects.toMatchObject({
      code: "storage",
      message: expect.stringContaining("is in use by another node"),
    });
  });
});

test("a node that fails to start releases its storage", async () => {
  const storage = createMemoryStorage();
  const port = Number(new URL((await startNode({})).address).port);
  await expect(createMesh({ storage, listen: { port } })).rejects.toMatchObject({ code: "listen" });
  await startNode({ storage });
});

test("P12: no raw id reaches the disk", async () => {
  const dataDir = tempFolder();
  const mesh = await startNode({ storage: createLmdbStorage({ dataDir }) });
  const { id } = await write(mesh, { user: "ada" });
  await mesh.close({ drain: false });
  const stored = await readFile(join(dataDir, "sessions.mdb"), "latin1");
  expect(stored).toContain("ada");
  expect(stored).not.toContain(id);
});

test("`durability` without storage is refused", async () => {
  await expect(createMesh({ durability: "disk" })).rejects.toThrow(/requires `storage`/);
});
