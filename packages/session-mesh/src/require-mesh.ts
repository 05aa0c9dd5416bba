/**
 * What is asked of every argument that must be a mesh, since a missing `await` is soon forgotten.
 */
import type { Mesh } from "./mesh.js";
import { meshError } from "./mesh-error.js";

/** Throws a MeshError that names the remedy, unless `mesh` is a mesh; `who` was called with it. */
export function requireMesh(mesh: unknown, who: string): asserts mesh is Mesh {
  if (typeof mesh === "object" && mesh !== null && "sessions" in mesh) return;
  throw meshError("SM_MESH_REQUIRED", { function: who });
}
