/** `pack-all.ts FOLDER`: writes every package, for the later steps of `.ci/run`. */
import { pack } from "./packing.js";

const [, , folder] = process.argv;
if (!folder) throw new Error("Name the folder for the packages.");
await pack("library", folder);
await pack("sidecar,maven,deb,rpm,tarball", folder);
