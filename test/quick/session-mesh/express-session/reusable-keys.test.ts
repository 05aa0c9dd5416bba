/** Keys of a MeshStore that are not sessions, as OpenID Connect's back-channel logout uses them. */
import express from "express";
import session, { type SessionData } from "express-session";
import { MeshStore, type MeshStoreOptions } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { Browser, SECRET, startCluster } from "../../../kit/index.js";

const KEY = `https://login.example/${"tenant/".repeat(30)}|ada`;
const DAY_MS = 86_400_000;
const mark = (maxAge = 60_000) => ({ cookie: { maxAge } }) as SessionData;

async function start(options: MeshStoreOptions = {}) {
  const cluster = await startCluster({ nodes: 2 });
  const [a, b] = cluster.nodes.map((mesh) => new MeshStore(mesh, options)) as [
    MeshStore,
    MeshStore,
  ];
  return { cluster, a, b };
}

test.each([KEY, "issuer|ada"])("a key is set and destroyed again and again: %s", async (key) => {
  const { a, b } = await start();
  for (let turn = 0; turn < 3; turn += 1) {
    await a.destroy(key);
    expect(await b.get(key)).toBeNull();
    await b.set(key, mark());
    expect(await a.get(key)).toEqual(mark());
  }
});

test("behind a cut a missing key is null, and the later of destroy and set wins", async () => {
  const { cluster, a, b } = await start();
  await cluster.cut(cluster.nodes[0]!);
  expect(await a.get("issuer|ada")).toBeNull();
  await a.destroy("issuer|ada");
  await a.set("issuer|bea", mark());
  await cluster.clock.advance(1_000);
  await b.set("issuer|ada", mark());
  await b.destroy("issuer|bea");
  await cluster.heal();
  await cluster.settle();
  expect([await a.get("issuer|ada"), await a.get("issuer|bea")]).toEqual([mark(), null]);
});

test("a key expires, and can then be set again", async () => {
  const { cluster, a, b } = await start();
  await a.set(KEY, mark());
  await cluster.clock.advance(64_000);
  expect(await b.get(KEY)).toBeNull();
  await b.set(KEY, mark());
  expect(await a.get(KEY)).toEqual(mark());
});

test("a key lives as long as it is told, whenever it was first used", async () => {
  const { cluster, a, b } = await start();
  for (let turn = 0; turn < 4; turn += 1) {
    await a.set(KEY, mark(25 * DAY_MS));
    await cluster.clock.advance(20 * DAY_MS);
    expect(await b.get(KEY)).not.toBeNull();
    await b.destroy(KEY);
    expect(await a.get(KEY)).toBeNull();
  }
});

test("reusableKeys names other keys, and the rest stay destroyed", async () => {
  const { a } = await start({ reusableKeys: /^mark:/g });
  await a.destroy(["mark:1", "issuer|ada"]);
  await a.set("mark:1", mark());
  expect(await a.get("mark:1")).toEqual(mark());
  await expect(a.set("issuer|ada", mark())).rejects.toThrow("SM_STORE_ID_DESTROYED");
});

test("P3: a session whose id contains | stays destroyed", async () => {
  const { cluster, a, b } = await start();
  const genid = (): string => "ada|1";
  const app = express().use(
    session({ store: a, secret: SECRET, genid, resave: false, saveUninitialized: true }),
  );
  await new Browser().get(await cluster.serve(app.use((_, res) => void res.end())));
  const read = await a.get("ada|1");
  await b.destroy("ada|1");
  await a.set("ada|1", Object.assign(read!, { late: true }));
  expect(await b.get("ada|1")).toBeNull();
});
