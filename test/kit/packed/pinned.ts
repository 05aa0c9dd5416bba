/** Projects outside the workspace, which npm installs from their lock files. */
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { ROOT } from "../sources.js";

const manifestOf = (...folder: string[]) =>
  JSON.parse(readFileSync(join(...folder, "package.json"), "utf8"));

/** Copies a project. With TEST_NEWEST=1, the copy asks for the newest release of each dependency. */
export function copyProject(from: string, to: string): void {
  cpSync(from, to, { recursive: true, filter: (path) => basename(path) !== "node_modules" });
  const manifest = manifestOf(to);
  if (process.env["TEST_NEWEST"] === "1") {
    rmSync(join(to, "package-lock.json"));
    for (const versions of [manifest.dependencies, manifest.devDependencies]) {
      for (const name of Object.keys(versions ?? {})) versions[name] = "latest";
    }
  } else {
    manifest.overrides = { ...manifest.overrides, "session-mesh": libraryVersions() };
    addAddresses(join(to, "package-lock.json"));
  }
  writeFileSync(join(to, "package.json"), JSON.stringify(manifest));
}

/**
 * Our lock files name no registry. Without a package's address, npm reads the list of all its
 * releases to find one, and some lists are very long.
 */
function addAddresses(file: string): void {
  const registry = execFileSync("npm", ["config", "get", "registry"], { encoding: "utf8" });
  const lock = JSON.parse(readFileSync(file, "utf8"));
  for (const [path, entry] of Object.entries<Record<string, string>>(lock.packages)) {
    if (!entry["integrity"]) continue;
    const name = entry["name"] ?? path.replace(/.*node_modules\//, "");
    const archive = `${name}/-/${basename(name)}-${entry["version"]}.tgz`;
    entry["resolved"] ??= `${registry.trim().replace(/\/$/, "")}/${archive}`;
  }
  writeFileSync(file, JSON.stringify(lock));
}

/** A project's lock file omits our package, so its dependencies get the workspace's versions. */
function libraryVersions(): Record<string, string> {
  // Without the range, npm would also give our version of `cookie` to Express, which is a peer.
  return Object.fromEntries(
    Object.entries(manifestOf(ROOT).dependencies).map(([name, range]) => [
      `${name}@${range}`,
      manifestOf(ROOT, "node_modules", name).version,
    ]),
  );
}
