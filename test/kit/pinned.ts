/** Projects outside the workspace, which npm installs from their lock files. */
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";

/** Copies a project. With TEST_NEWEST=1, the copy asks for the newest release of each dependency. */
export function copyProject(from: string, to: string): void {
  cpSync(from, to, { recursive: true, filter: (path) => basename(path) !== "node_modules" });
  if (process.env["TEST_NEWEST"] !== "1") return;
  rmSync(join(to, "package-lock.json"));
  const file = join(to, "package.json");
  const manifest = JSON.parse(readFileSync(file, "utf8"));
  for (const versions of [manifest.dependencies, manifest.devDependencies]) {
    for (const name of Object.keys(versions ?? {})) versions[name] = "latest";
  }
  writeFileSync(file, JSON.stringify(manifest));
}
