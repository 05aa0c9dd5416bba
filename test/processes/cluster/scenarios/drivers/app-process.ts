/** The table's app as a program. A message from its parent sets the date ahead. */
import { createServer } from "node:http";
import { listenOnLoopback } from "@session-mesh/rig";
import { createMesh, drainOnSignal, type MeshOptions } from "session-mesh";
import { createApp } from "../../../../kit/scenarios/drivers/app.js";

export interface Settings {
  readonly mesh: MeshOptions;
  readonly dataDir: string | undefined;
  aheadMs: number;
}

const settings = JSON.parse(process.argv[2] ?? "") as Settings;
const realNow = Date.now;
Date.now = () => realNow() + settings.aheadMs;
process.on("disconnect", () => process.exit(1));

const { dataDir } = settings;
const storage = dataDir && (await import("session-mesh/lmdb")).createLmdbStorage({ dataDir });
const forPeers = createServer();
const meshPort = await listenOnLoopback(forPeers);
const options = { ...settings.mesh, listen: { server: forPeers }, log: () => {} };
const mesh = await createMesh(storage ? { ...options, storage } : options);
const server = createServer({ keepAliveTimeout: 120_000 }, createApp(mesh));
drainOnSignal(mesh, server, { readinessDelayMs: 0 });
process.on("message", (aheadMs: number) => {
  settings.aheadMs = aheadMs;
  // `status` shows the clock of the node's last input, so give it one.
  mesh.sessions.open(mesh.sessions.create().id);
  process.send?.("moved");
});
process.send?.([meshPort, await listenOnLoopback(server)]);
