/** P5 without version cookies, while two nodes are cut off from each other but not from a third. */
import { promisify } from "node:util";
import type { Mesh } from "session-mesh";
import { MeshStore } from "session-mesh/express-session";
import { expect, test, vi } from "vitest";
import { CuttableNetwork } from "../../../packages/session-mesh/src/testing/cuttable-network.js";
import { startCluster, until, whenOver } from "../../kit/index.js";
import { openListenerOn } from "../../kit/sidecars/redis-listener.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";

const CLIENTS = {
  MeshStore: async (mesh: Mesh) => {
    const store = new MeshStore(mesh);
    const get = promisify<string, unknown>((sid, done) => void store.get(sid, done));
    return {
      write: (orders: string) =>
        store.set("ada", { cookie: { originalMaxAge: null }, orders } as never),
      read: async () => ((await get("ada")) as { orders: string }).orders,
    };
  },
  Redis: async (mesh: Mesh) => {
    const listener = await openListenerOn(mesh);
    whenOver(() => listener.server.close(0));
    const client = await connectTo(listener);
    return {
      write: (orders: string) => client.call("SET", "ada", orders),
      read: async () => String(await client.call("GET", "ada")),
    };
  },
};

test.each(["MeshStore", "Redis"] as const)("%s reads each write on the far node", async (name) => {
  const mesh = { limits: { pullDeadlineMs: 60_000 } };
  const cluster = await startCluster({ nodes: 3, mesh });
  const near = await CLIENTS[name](cluster.nodes[0]!);
  const middle = await CLIENTS[name](cluster.nodes[1]!);
  const far = await CLIENTS[name](cluster.nodes[2]!);
  await near.write("none");
  await cluster.settle();

  vi.spyOn(CuttableNetwork.prototype, "reaches").mockImplementation(
    (...ends) => ends.toSorted().join() !== "memory://n1,memory://n3",
  );
  await cluster.clock.advance(12_000);
  for (const orders of ["lamp", "desk", "chair"]) {
    await near.write(orders);
    await until("the middle node has the write", async () => (await middle.read()) === orders);
    expect(await far.read()).toBe(orders);
  }
});
