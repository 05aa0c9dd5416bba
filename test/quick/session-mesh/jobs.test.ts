/** A script starts a node, ends a session, and closes the node. */
import type { SessionData } from "express-session";
import type { Mesh } from "session-mesh";
import { MeshStore } from "session-mesh/express-session";
import { expect, test, vi } from "vitest";
import { freePort, PATIENT, startNode, startNodes, until } from "../../kit/index.js";

const OPTIONS = { ...PATIENT, userAttribute: "user" };
const DATA = { cookie: { originalMaxAge: null }, user: "ada" } as unknown as SessionData;

const jobOf = (servers: readonly Mesh[], log = (_line: string): void => {}): Promise<Mesh> =>
  startNode({ ...OPTIONS, seeds: servers.map(({ address }) => address), log });

test.each<[string, (job: Mesh) => Promise<unknown>]>([
  ["sessions.revoke", (job) => job.sessions.revoke({ user: "ada" })],
  ["sessions.destroy", (job) => job.sessions.destroy("one")],
  ["store.destroy", (job) => new MeshStore(job).destroy("one")],
])("P7: close() delivers the %s of a node that had no peer yet", async (_, logOut) => {
  const servers = await startNodes(2, OPTIONS);
  const [first, second] = servers.map((mesh) => new MeshStore(mesh)) as [MeshStore, MeshStore];
  await first.set("one", DATA);
  expect(await second.get("one")).toMatchObject({ user: "ada" });
  const job = await jobOf(servers);
  expect(job.sessions.hasPeers).toBe(false);
  await logOut(job);
  expect(await job.close()).toMatchObject({ confirmed: true });
  await expect.poll(() => Promise.all([first.get("one"), second.get("one")])).toEqual([null, null]);
});

test("P7: close() delivers a logout to the servers that the job's seeds do not list", async () => {
  const servers = await startNodes(3, OPTIONS);
  const stores = servers.map((mesh) => new MeshStore(mesh));
  await stores[0]!.set("one", DATA);
  const job = await jobOf(servers.slice(0, 1));
  await job.sessions.destroy("one");
  expect(await job.close()).toMatchObject({ confirmed: true, peers: 3 });
  expect(await Promise.all(stores.map((store) => store.get("one")))).toEqual([null, null, null]);
});

test("sessions.destroy is degraded until the node has reached a seed", async () => {
  const server = await startNode(OPTIONS);
  const job = await jobOf([server]);
  expect(await job.sessions.destroy("one")).toEqual({ acks: 0, degraded: true });
  await until("the job is ready", () => job.sessions.hasPeers && job.readiness().ready);
  expect(await job.sessions.destroy("two")).toEqual({ acks: 1, degraded: false });
  await server.close();
  expect(await job.sessions.destroy("three")).toEqual({ acks: 0, degraded: false });
});

test("sessions.destroy is not degraded on a node whose only seed is itself", async () => {
  const port = await freePort();
  const mesh = await startNode({ listen: { port }, seeds: [`127.0.0.1:${port}`] });
  expect(await mesh.sessions.destroy("one")).toEqual({ acks: 0, degraded: false });
});

test("a cluster's first node reports a degraded logout to its app, and not to the adapters", async () => {
  const mesh = await startNode({ seeds: [`127.0.0.1:${await freePort()}`] });
  await until("the node is ready", () => mesh.readiness().ready);
  expect(await mesh.sessions.destroy("one")).toMatchObject({ degraded: true });
  expect(await mesh.sessions.exact.destroy("two")).toMatchObject({ degraded: false });
  expect(await mesh.sessions.destroyUnseen("three")).toMatchObject({ degraded: false });
});

test("store.clear warns only on a node that still lacks the others' sessions", async () => {
  const log = vi.fn<(line: string) => void>();
  const warnings = () => log.mock.calls.filter(([line]) => line.includes("SM_STORE_CLEAR_EARLY"));
  const server = await startNode({ ...OPTIONS, log });
  const store = new MeshStore(server);
  await store.clear();
  expect(warnings()).toHaveLength(0);
  await store.set("one", DATA);
  const job = await jobOf([server], log);
  await new MeshStore(job).clear();
  expect(warnings()).toHaveLength(1);
  expect(await store.get("one")).toMatchObject({ user: "ada" });
  await until("the job is ready", () => job.readiness().ready);
  await new MeshStore(job).clear();
  expect(warnings()).toHaveLength(1);
  expect(await store.get("one")).toBe(null);
});
