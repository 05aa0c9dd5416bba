/** Ending sessions that `all` or `ids` has listed. */
import { promisify } from "node:util";
import session from "express-session";
import { MeshStore, type MeshStoreOptions } from "session-mesh/express-session";
import { expect, test, vi } from "vitest";
import { startCluster } from "../../../kit/index.js";

const ADA = { user: "ada", id: 7 } as never;
const WITHOUT_LIST = Object.assign(new session.MemoryStore(), { all: undefined as unknown });

async function start(options?: MeshStoreOptions) {
  const { nodes } = await startCluster({ nodes: 2 });
  const [here, there] = [new MeshStore(nodes[0], options), new MeshStore(nodes[1], options)];
  await Promise.all([here.set("laptop", ADA), there.set("phone", ADA)]);
  return { mesh: nodes[0], here, there, warn: vi.spyOn(nodes[0], "warn") };
}

test.each<[string, MeshStoreOptions, number]>([
  ["the mesh", {}, 0],
  ["a migration", { migration: { store: new session.MemoryStore(), decides: "old" } }, 0],
  ["a migration that cannot list", { migration: { store: WITHOUT_LIST, decides: "old" } }, 1],
])("all and destroy end another server's session in %s", async (_name, options, warnings) => {
  const { here, there, warn } = await start(options);
  const own = await here.handleOf("laptop");
  for (const { id } of await here.all()) if (id !== own) await here.destroy(id);
  expect([await there.get("phone"), await there.get("laptop")]).toEqual([null, ADA]);
  expect(warn).toHaveBeenCalledTimes(warnings);
});

test.each([{ decides: "old" }, { decides: "mesh", adoptUntil: "2999-01-01" }] as const)(
  "all and destroy end a session that has not moved yet, in both stores ($decides decides)",
  async (step) => {
    const store = new session.MemoryStore();
    store.set("tablet", ADA);
    const { here, there } = await start({ migration: { store, ...step } });
    const all = await here.all();
    expect(all).toHaveLength(3);
    for (const { id } of all) await there.destroy(id);
    expect(await promisify(store.length.bind(store))()).toBe(0);
    expect([await here.get("tablet"), await here.all()]).toEqual([null, []]);
  },
);

test("a handle opens no session, and ends none of another store", async () => {
  const { mesh, here } = await start();
  const handle = await here.handleOf("laptop");
  expect(await here.get(handle)).toBeNull();
  await expect(here.set(handle, ADA)).rejects.toThrow("SM_STORE_HANDLE");
  await new MeshStore(mesh, { prefix: "other:" }).destroy(handle);
  expect(await here.get("laptop")).toEqual(ADA);
});

test("ids, and destroy without an id, each warn once", async () => {
  const { here, warn } = await start();
  for (const id of [undefined, ""]) await Promise.all([here.ids(), here.destroy(id as string)]);
  expect(warn.mock.calls).toEqual([
    [expect.stringMatching(/store\.ids.*revoke/)],
    [expect.stringMatching(/store\.destroy.*revoke/)],
  ]);
});
