/** Another node of the mesh, in a process of its own: `peer-node OPTIONS`. */
import { createMesh, type MeshOptions } from "session-mesh";

const options = JSON.parse(process.argv[2] ?? "") as MeshOptions;
const mesh = await createMesh({ ...options, node: `peer-${process.pid}`, log: () => {} });
process.on("disconnect", () => void mesh.close().finally(() => process.exit(0)));
process.send?.("ready");
