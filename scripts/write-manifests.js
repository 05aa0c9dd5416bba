/** `npm run manifests`: writes the fields of both package.json that entry-points.js derives. */
import { readFileSync, writeFileSync } from "node:fs";
import { withEntryPoints } from "./entry-points.js";

const FILES = {
  published: new URL("../package.json", import.meta.url),
  workspace: new URL("../packages/session-mesh/package.json", import.meta.url),
};

const read = (file) => JSON.parse(readFileSync(file, "utf8"));
const manifests = withEntryPoints({
  published: read(FILES.published),
  workspace: read(FILES.workspace),
});
for (const [name, file] of Object.entries(FILES)) {
  writeFileSync(file, `${JSON.stringify(manifests[name], undefined, 2)}\n`);
}
