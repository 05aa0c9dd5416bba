/** The mesh argument of a function: a mesh, or the promise of one. */
import type { Mesh } from "../node/mesh.js";
import { logLine } from "../messages/log-lines.js";
import { meshError } from "../messages/mesh-error.js";

/** A mesh, or the promise that `createMesh` or `meshFromEnv` returned. */
export type MeshOrPromise = Mesh | PromiseLike<Mesh>;

/** Throws a MeshError unless `mesh` is a mesh. `caller` names the function in the message. */
export function requireMesh(mesh: unknown, caller: string): asserts mesh is Mesh {
  if (typeof mesh === "object" && mesh !== null && "sessions" in mesh) return;
  throw meshError("SM_MESH_REQUIRED", { function: caller });
}

/**
 * Calls `use` with the mesh: at once, or when it has started. Only in the second case does it return
 * a promise. If the start fails, the process ends, because it could not serve any session.
 */
export function whenStarted(
  mesh: MeshOrPromise,
  caller: string,
  use: (mesh: Mesh) => void,
): Promise<void> | undefined {
  const check = (given: unknown): undefined => {
    requireMesh(given, caller);
    use(given);
  };
  if (typeof (mesh as Partial<PromiseLike<Mesh>> | null)?.then !== "function") return check(mesh);
  const started = Promise.resolve(mesh).then(check);
  started.catch(endProcess);
  return started;
}

let isEnding = false;

function endProcess(error: unknown): void {
  if (isEnding) return;
  isEnding = true;
  const reason = error instanceof Error ? error.message : String(error);
  console.error(`[session-mesh] ${logLine("SM_START_FAILED", { reason })}`);
  // The application's own handlers of the rejection run first.
  setImmediate(() => process.exit(1));
}
