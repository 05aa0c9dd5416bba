/** Nodes in the test's own process, on the kit's network and clock. */
import { createMemoryStorage, type Mesh, type SessionStorage } from "session-mesh";
import type { TestCluster } from "../../../../kit/index.js";
import { IDLE_MS, type Machines, type Row } from "../../../../kit/scenarios/steps.js";

/** `serve` puts an app or a Redis port on each node that starts. */
export function memoryMachines(
  cluster: TestCluster,
  row: Row,
  serve: (mesh: Mesh) => Promise<void>,
): Machines {
  const disks = new Map<string, SessionStorage>();
  const meshOf = (name: string) => cluster.nodes.findLast(({ node }) => node === name) as Mesh;
  return {
    async start(node) {
      const storage = disks.get(node) ?? createMemoryStorage();
      disks.set(node, storage);
      const options = { node, idleMs: IDLE_MS };
      await serve(await cluster.add(row.hasStorage ? { ...options, storage } : options));
    },
    stop: async (node) => (await meshOf(node).close()).confirmed,
    async crash(nodes) {
      // No node may pass anything on while the others are going down.
      for (const node of nodes) cluster.stall(meshOf(node));
      for (const node of nodes) await cluster.crash(meshOf(node));
    },
    async partition() {
      for (const mesh of cluster.nodes) await cluster.cut(mesh);
    },
    converge: () => cluster.heal(),
    wait: (ms) => cluster.clock.advance(ms),
  };
}
