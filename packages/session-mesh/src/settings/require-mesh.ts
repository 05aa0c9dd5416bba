/** Validates a mesh argument. The usual mistake is a missing `await`. */
import type { Mesh } from "../node/mesh.js";
import { meshError } from "../messages/mesh-error.js";

/** Throws a MeshError unless `mesh` is a mesh. `caller` names the function in the message. */
export function requireMesh(mesh: unknown, caller: string): asserts mesh is Mesh {
  if (typeof mesh === "object" && mesh !== null && "sessions" in mesh) return;
  throw meshError("SM_MESH_REQUIRED", { function: caller });
}
