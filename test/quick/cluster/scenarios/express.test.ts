/** The table through the Express middleware, on nodes in memory. */
import { createServer } from "node:http";
import { listen, startCluster } from "../../../kit/index.js";
import { createApp } from "../../../kit/scenarios/drivers/app.js";
import { httpRequests } from "../../../kit/scenarios/drivers/http.js";
import { memoryMachines } from "./drivers/memory.js";
import { playTable } from "../../../kit/scenarios/play.js";

playTable("Express", async (row) => {
  const origins = new Map<string, string>();
  const machines = memoryMachines(await startCluster({ nodes: 0 }), row, async (mesh) => {
    origins.set(mesh.node, await listen(createServer(createApp(mesh))));
  });
  return { ...machines, ...httpRequests(origins) };
});
