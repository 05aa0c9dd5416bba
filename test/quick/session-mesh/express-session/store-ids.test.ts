/** `mesh.sessions` takes the id of a session that a MeshStore keeps under the default prefix. */
import { MeshStore } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { startCluster } from "../../../kit/index.js";

const ADA = { user: "ada" } as never;

async function start() {
  const cluster = await startCluster({ nodes: 2, mesh: { userAttribute: "user", acks: 0 } });
  const [a, b] = cluster.nodes;
  return { cluster, a, b, store: new MeshStore(a) };
}

test.each(["foreign", "own"])("every call finds a session with an id that is %s", async (kind) => {
  const { cluster, b, store } = await start();
  const { sessions } = b;
  const id = kind === "own" ? sessions.createId() : "laptop";
  await store.set(id, ADA);
  await cluster.settle();
  expect(sessions.ofUser("ada").map(({ name }) => name)).toEqual([sessions.nameOf(id)]);
  for (const read of [sessions.open(id), await sessions.load(id), await sessions.refresh(id)]) {
    expect(read.status === "found" && read.session.value).toMatchObject(ADA);
  }
  expect(await sessions.destroy(id)).toEqual({ acks: 1, degraded: false });
  expect([await store.get(id), sessions.open(id).status]).toEqual([null, "destroyed"]);
});

test("load and destroy reach a session that has not arrived on this node", async () => {
  const { cluster, b, store } = await start();
  cluster.stall(b);
  const saved = [store.set("read", ADA), store.set("ended", ADA)];
  const calls = [b.sessions.load("read"), b.sessions.destroy("ended")] as const;
  await cluster.heal();
  await Promise.allSettled([...saved, ...calls]);
  expect([(await calls[0]).status, await store.get("ended")]).toEqual(["found", null]);
});

test("destroy ends a session although its bare id was destroyed before", async () => {
  const { a, store } = await start();
  await store.set("laptop", ADA);
  await a.sessions.exact.destroy("laptop");
  await a.sessions.destroy("laptop");
  expect(await store.get("laptop")).toBeNull();
});

test("a session under the bare id comes first, and a store tries no other prefix", async () => {
  const { a, store } = await start();
  await store.set("laptop", ADA);
  const bare = new MeshStore(a, { prefix: "" });
  expect(await bare.get("laptop")).toBeNull();
  await bare.set("laptop", { user: "bob" } as never);
  await a.sessions.destroy("laptop");
  await bare.destroy("laptop");
  expect([await bare.get("laptop"), await store.get("laptop")]).toEqual([null, ADA]);
});

test("an id without a session is absent, and keeps its name on a closed mesh", async () => {
  const { a } = await start();
  const name = a.sessions.nameOf("nobody");
  for (const id of ["nobody", "x".repeat(128), "", undefined as never]) {
    expect(await a.sessions.load(id)).toEqual({ status: "absent" });
    expect(await a.sessions.destroy(id)).toMatchObject({ degraded: false });
  }
  await a.close({ drain: false });
  expect(a.sessions.nameOf("nobody")).toBe(name);
});
