/** `pack-all.ts FOLDER`: writes every package, for the later steps of `.ci/run`. */
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { PACKED_COPY } from "../../../kit/sidecars.js";
import { ROOT } from "../../../kit/sources.js";
import { pack } from "./packing.js";

const [, , folder] = process.argv;
if (!folder) throw new Error("Name the folder for the packages.");
await pack("library", folder);
await pack("sidecar,maven,deb,rpm,tarball", folder);
rmSync(PACKED_COPY, { recursive: true, force: true });
cpSync(join(ROOT, "apps/sidecar/dist/package"), PACKED_COPY, { recursive: true });
