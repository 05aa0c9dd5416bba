/** P11: nodes of this version beside those of a released one, and on what those have stored. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { scenario } from "@session-mesh/sim";
import type { Mesh, MeshOptions } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { afterEach, describe, expect, test } from "vitest";
import { startNode, untilLinked } from "../../../kit/index.js";
import { withReplacedCopy } from "../../../simulation/replaced-copy.js";
import { buildRelease, dialectOf, type Release } from "./build-release.js";
import { Rollout } from "../../../quick/compat/versions/rollout.js";

/** Empty in a clone without history. */
const RELEASES: [string, Release][] = [];
for (const commit of [
  "b2f7650",
  "277d119",
  "c1e896e",
  "6e84db4",
  "3a8ac36",
  "f83ab2e0",
  "abab06c5",
  "3cf16809",
  "aeaf6d4c",
  "516eb6f6",
]) {
  const release = await buildRelease(commit);
  if (release) RELEASES.push([commit, release]);
}

const cleanUps: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

const settings = (node: string, seeds: readonly string[] = []): MeshOptions => ({
  cluster: "shop",
  secret: "a secret of this test that is long enough",
  node,
  seeds,
  listen: { host: "127.0.0.1", port: 0 },
  log: () => {},
});

async function write(mesh: Mesh, value: object): Promise<string> {
  const session = mesh.sessions.create();
  Object.assign(session.value, value);
  await session.commit({ acks: "all" });
  return session.id;
}

async function read(mesh: Mesh, id: string): Promise<unknown> {
  const found = await mesh.sessions.load(id);
  return found.status === "found" ? found.session.value : found.status;
}

describe.each(RELEASES.slice(-1))("P11: the previous release, %s,", (_, released) => {
  const dialect = dialectOf(released);

  test.each([1, 2, 3])(
    "is replaced node by node under load, and back: nothing is lost (%i)",
    (seed) => {
      const limits = { hotSessionsMax: 2, coldDeltasMax: 3 };
      const mesh = scenario({ nodes: 3, seed, limits, version: dialect });
      const rollout = new Rollout(mesh);
      rollout.deployAll(undefined).deployAll(dialect).deployAll(undefined);
      rollout.expectAll();
      for (const drain of rollout.drains)
        expect(drain).toMatchObject({ confirmed: true, peers: 2 });
      const complaints = ["frame-rejected", "update-refused", "peer-refused"];
      expect(mesh.events.filter(({ event }) => complaints.includes(event.type))).toEqual([]);
    },
  );

  test("shares a disk with a replaced copy with this version", () => {
    const mesh = withReplacedCopy({ disks: {}, version: dialect });
    for (const version of [undefined, dialect, undefined]) {
      mesh.run("3s").crash("n1").cluster.install("n1", version);
      mesh.restart("n1").expect("n1", "s", { third: 1 });
    }
    const restored = mesh.events.filter(({ event }) => event.type === "restored");
    expect(restored.map(({ event }) => event)).toMatchObject([
      { damaged: 0, newer: 0 },
      { damaged: 0, newer: 0 },
      { damaged: 0, newer: 0 },
    ]);
    mesh.heal().settle({ within: "60s" }).expectEverywhere("s", { first: 1, second: 1, third: 1 });
  });

  test("shares sessions with a node of this version in both directions", async () => {
    const old = await released.createMesh(settings("old"));
    cleanUps.push(() => old.close());
    const now = await startNode(settings("now", [old.address]));
    cleanUps.push(() => now.close());
    await untilLinked(old, now);
    const [first, second] = [await write(old, { user: "ada" }), await write(now, { user: "bob" })];
    expect([await read(now, first), await read(old, second)]).toEqual([
      { user: "ada" },
      { user: "bob" },
    ]);
  });
});

describe.each(RELEASES)("P11: %s", (_, released) => {
  test("wrote storage that this version opens completely", async () => {
    const dataDir = mkdtempSync(join(tmpdir(), "session-mesh-released-"));
    cleanUps.push(() => rmSync(dataDir, { recursive: true }));
    const storage = released.createLmdbStorage({ dataDir });
    const old = await released.createMesh({ ...settings("a"), storage });
    const values = Array.from({ length: 300 }, (_each, at) => ({
      at,
      cart: ["x".repeat(at * 20)],
    }));
    const ids: string[] = [];
    for (const value of values) ids.push(await write(old, value));
    const gone = await old.sessions.load(ids[7] as string);
    if (gone.status === "found") await gone.session.destroy();
    await old.close();
    const now = await startNode({ ...settings("a"), storage: createLmdbStorage({ dataDir }) });
    cleanUps.push(() => now.close());
    const seen = await Promise.all(ids.map((id) => read(now, id)));
    expect(seen[7]).toBe("destroyed");
    expect(seen.toSpliced(7, 1)).toEqual(values.toSpliced(7, 1));
  });
});
