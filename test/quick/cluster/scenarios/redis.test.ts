/** The table through the sidecar's Redis port, on nodes in memory. */
import { type TestListener, openListenerOn } from "../../../kit/sidecars/redis-listener.js";
import { closedLater, startCluster, until } from "../../../kit/index.js";
import { connectTo, RespConnection } from "../../../kit/sidecars/resp-connection.js";
import { memoryMachines } from "./drivers/memory.js";
import { redisRequests } from "./drivers/redis.js";
import { playTable } from "../../../kit/scenarios/play.js";

playTable("Redis", async (row) => {
  const listeners = new Map<string, TestListener>();
  const connections = new Map<string, RespConnection>();
  const machines = memoryMachines(await startCluster({ nodes: 0 }), row, async (mesh) => {
    const listener = closedLater(await openListenerOn(mesh));
    listeners.set(mesh.node, listener);
    const connection = await connectTo(listener);
    connections.set(mesh.node, connection);
  });

  /** A keyspace caches the cluster's time and members for a moment of real time. */
  async function noticed(change: unknown): Promise<void> {
    await change;
    for (const { mesh, keyspace } of listeners.values()) {
      const isCurrent = () => mesh.records.nowMs() - keyspace.nowMs() < 100;
      await until(`the keyspace of ${mesh.node} has the cluster's time`, isCurrent);
    }
  }

  return {
    ...machines,
    ...redisRequests(connections),
    partition: () => noticed(machines.partition()),
    converge: () => noticed(machines.converge()),
    wait: (ms) => noticed(machines.wait(ms)),
  };
});
