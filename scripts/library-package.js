/**
 * Makes `packages/session-mesh/dist/package/`: the package `session-mesh` as people install it by file.
 * `npm run pack` packs it.
 *
 * `npm pack` at the root packs the same with the scripts of this repository, of which npm would warn
 * on every installation of the file.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { spellOutDeadLinks } from "./packed-manual.js";
import { repositoryFields } from "./repository-fields.js";

process.chdir(fileURLToPath(new URL("..", import.meta.url)));
const OUT = "packages/session-mesh/dist/package";

execFileSync("node", ["scripts/bundle-library.js", "--force"], { stdio: "inherit" });
rmSync(OUT, { recursive: true, force: true });
mkdirSync(OUT, { recursive: true });
for (const name of ["dist", "docs", "deploy", "CHANGELOG.md", "LICENSE"]) {
  cpSync(name, `${OUT}/${name}`, { recursive: true });
}
const readme = readFileSync("packages/session-mesh/README.md", "utf8");
writeFileSync(`${OUT}/README.md`, readme.replaceAll("](../../", "]("));
spellOutDeadLinks(OUT);
const manifest = { ...JSON.parse(readFileSync("package.json", "utf8")), ...repositoryFields() };
for (const name of ["scripts", "devDependencies", "devEngines"]) delete manifest[name];
writeFileSync(`${OUT}/package.json`, `${JSON.stringify(manifest, undefined, 2)}\n`);
