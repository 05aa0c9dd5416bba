/** The one node of a process, configured by environment variables. */
import { networkInterfaces } from "node:os";
import { inspect } from "node:util";
import { logLine } from "../messages/log-lines.js";
import { meshError } from "../messages/mesh-error.js";
import { mendVariables } from "../settings/env-files.js";
import { optionsFrom } from "../settings/environment.js";
import type { MeshOptions } from "../settings/options.js";
import { requireWith } from "../storage/find-package.js";
import { createMesh } from "./create-mesh.js";
import type { Mesh } from "./mesh.js";
import { appOf, isWorker } from "./worker-port.js";

/** A dev server evaluates a module again when it is saved, and a bundler may copy it. */
const NODE = Symbol.for("session-mesh.node-of-process");

const shared = globalThis as { [NODE]?: { mesh: Promise<Mesh>; options: string } | undefined };

/**
 * Starts this process's node from the `SESSION_MESH_…` variables, which override `defaults`. Later
 * calls return the same node. Without variables it runs alone, on loopback. Rejects like
 * `createMesh`.
 */
export function meshFromEnv(defaults?: MeshOptions): Promise<Mesh> {
  const options = inspect(defaults ?? {});
  const running = shared[NODE];
  if (running) {
    if (defaults && options !== running.options) warn(defaults, logLine("SM_OPTIONS_IGNORED", {}));
    return running.mesh;
  }
  const mesh = start(defaults ?? {}).catch((error: unknown) => {
    shared[NODE] = undefined;
    throw error;
  });
  shared[NODE] = { mesh, options };
  return mesh;
}

async function start(defaults: MeshOptions): Promise<Mesh> {
  return createMesh(optionsOfProcess(defaults));
}

/** Lays the variables over `defaults`, and warns of those that seem wrong. */
export function optionsOfProcess(defaults: MeshOptions): MeshOptions {
  for (const line of mendVariables(process)) warn(defaults, line);
  const app = process.env["pm_id"] === undefined ? undefined : appOf("");
  const machine = { variables: process.env, devices: networkInterfaces, isWorker: isWorker(), app };
  const { options, unread, warnings } = optionsFrom({ ...machine, storageIn }, defaults);
  for (const line of warnings) warn(defaults, line);
  for (const variable of unread) warn(defaults, logLine("SM_VARIABLE_NOT_READ", { variable }));
  // A deployment that lacks its variables would otherwise split its users without a word.
  const isPlaced = options.seeds?.length || options.transport || machine.isWorker;
  if (!isPlaced && process.env["NODE_ENV"] === "production") {
    warn(defaults, logLine("SM_NO_SEEDS", {}));
  }
  return options;
}

/** A bundler must not see this import, or it would fail in every app that lacks `lmdb`. */
function storageIn(dataDir: string): MeshOptions["storage"] {
  const load = requireWith("session-mesh/lmdb");
  try {
    load.resolve("lmdb");
  } catch {
    const problem = "needs the package lmdb. Run `npm install lmdb`";
    throw meshError("SM_INVALID_OPTION", { option: "SESSION_MESH_STORAGE_DATA_DIR", problem });
  }
  const { createLmdbStorage } = load("session-mesh/lmdb") as typeof import("../storage/lmdb.js");
  return createLmdbStorage({ dataDir });
}

function warn({ log = console.warn }: MeshOptions, line: string): void {
  log(`[session-mesh] ${line}`);
}
