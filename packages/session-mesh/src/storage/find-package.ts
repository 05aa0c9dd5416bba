/** Storage loads its code from files, which a bundle does not have. */
import { meshError } from "../messages/mesh-error.js";

/** The `require` of the installed library. Throws a MeshError if it cannot find `name`. */
export function requireWith(name: string): NodeJS.Require {
  if (!process.getBuiltinModule) {
    const problem = `needs Node 20.19 to 20.x, or 22.3 or later, and this is Node ${process.versions.node}. Install a newer Node`;
    throw meshError("SM_INVALID_OPTION", { option: "storage", problem });
  }
  try {
    const load = process.getBuiltinModule("node:module").createRequire(import.meta.url);
    load.resolve(name);
    return load;
  } catch (cause) {
    const problem =
      "does not work inside a bundle. Leave the packages session-mesh and lmdb out of the bundle " +
      "(in esbuild: --external:session-mesh), and install both beside it";
    throw meshError("SM_INVALID_OPTION", { option: "storage", problem }, { cause });
  }
}
