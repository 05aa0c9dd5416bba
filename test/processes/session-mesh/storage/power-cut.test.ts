/** P10 with real processes, real disks and kill -9. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { tempFolder, whenOver } from "../../../kit/index.js";
import { type StoredNode, startStoredNode } from "../../../kit/nodes/stored-nodes.js";

const NAMES = ["a", "b", "c"];

async function start(options: Parameters<typeof startStoredNode>[0]): Promise<StoredNode> {
  const node = await startStoredNode(options);
  if (typeof node === "string") throw new Error(node);
  whenOver(() => node.kill());
  return node;
}

async function startAll(directory: string): Promise<StoredNode[]> {
  const nodes: StoredNode[] = [];
  for (const name of NAMES) {
    const seeds = nodes.map(({ address }) => address);
    nodes.push(await start({ dataDir: join(directory, name), node: name, seeds }));
  }
  return nodes;
}

/** A user who writes one key after another, here and there, and remembers what was acknowledged. */
async function use(nodes: readonly StoredNode[], acknowledged: Map<string, string[]>) {
  let id: string | undefined;
  for (let i = 0; i < 10_000; i++) {
    const node = nodes[i % nodes.length] as StoredNode;
    const key = `k${i}`;
    const answer = await node.write({ id, key });
    id = answer.id;
    const known = acknowledged.get(id) ?? [];
    const isHeld = answer.status === "committed" && answer.acks > 0 && !answer.degraded;
    acknowledged.set(id, isHeld ? [...known, key] : known);
  }
}

test("P10: three nodes are killed at once while they write; all that was acknowledged is there", async () => {
  const directory = tempFolder();
  const before = await startAll(directory);
  await sleep(500);
  const acknowledged = new Map<string, string[]>();
  for (let user = 0; user < 20; user++) void use(before, acknowledged);
  const isBusy = () => [...acknowledged.values()].flat().length > 50;
  await vi.waitFor(() => expect(isBusy()).toBe(true));
  await Promise.all(before.map((node) => node.kill()));
  const owed = [...acknowledged].map(([id, keys]) => [id, [...keys]] as const);

  const after = await startAll(directory);
  for (const node of after) {
    for (const [id, keys] of owed) {
      expect(await node.read(id)).toEqual(expect.arrayContaining([...keys]));
    }
  }
}, 60_000);

test("P3, P10: a node is killed again and again during checkpoints, and keeps every write and logout", async () => {
  const limits = { journalBytesMax: 20_000, persistBatchBytesMax: 2_000 };
  const options = { dataDir: tempFolder(), node: "a", limits };
  const owed = new Map<string, string[] | "destroyed">();
  let count = 0;
  const visit = async (node: StoredNode, writeCount: number): Promise<void> => {
    const { id } = await node.write({ key: "k", acks: 0 });
    const keys = ["k"];
    owed.set(id, keys);
    while (keys.length < writeCount) {
      const key = `k${(count += 1)}`;
      if (!(await node.write({ id, key, acks: 0 })).degraded) keys.push(key);
    }
    if (writeCount % 2 === 0) {
      owed.delete(id);
      if (!(await node.destroy(id)).degraded) owed.set(id, "destroyed");
    }
    return visit(node, writeCount);
  };
  for (let round = 1; round <= 4; round++) {
    const node = await start(options);
    for (const [id, keys] of owed) {
      expect(await node.read(id)).toEqual(
        keys === "destroyed" ? keys : expect.arrayContaining(keys),
      );
    }
    for (let user = 2; user < 14; user++) void visit(node, user);
    await vi.waitFor(() => expect(count).toBeGreaterThan(round * 300), { timeout: 30_000 });
    await node.kill();
  }
  expect([...owed.values()]).toContain("destroyed");
}, 90_000);

test("P9, P10: the first node to restart asks non-seed members before reporting a session absent", async () => {
  const directory = tempFolder();
  const begin = (node: string, options: Partial<Parameters<typeof start>[0]> = {}) =>
    start({ dataDir: join(directory, node), node, ...options });
  const [a, b] = [await begin("a"), await begin("b")];
  const c = await begin("c", { seeds: [a.address, b.address] });
  // All have met when a write on each is held by both others.
  for (const node of [a, b, c]) {
    await vi.waitFor(async () => expect((await node.write({ key: "met", acks: 2 })).acks).toBe(2));
  }
  await Promise.all([a.kill(), b.kill()]);
  const { id } = await c.write({ key: "mine" });
  await c.kill();

  const after = [await begin("a"), await begin("b")];
  for (const node of after) expect(await node.read(id)).toBe("unknown");
  await begin("c", { listen: { port: Number(new URL(c.address).port) } });
  for (const node of after) {
    await vi.waitFor(async () => expect(await node.read(id)).toEqual(["mine"]));
  }
}, 60_000);

test("a directory that another process uses is refused, and free again when that is killed", async () => {
  const dataDir = tempFolder();
  const first = await start({ dataDir, node: "a" });
  expect(await startStoredNode({ dataDir, node: "b" })).toMatch(/is in use by another node/);
  const { id } = await first.write({ key: "mine" });
  await first.kill();
  const second = await start({ dataDir, node: "b" });
  expect(await second.read(id)).toEqual(["mine"]);
}, 30_000);
