import { spawnSync } from "node:child_process";

/**
 * The `repository` and `homepage` of a package, from the clone's `origin`, so that the package of a fork
 * points to the fork. A local path and the credentials in a URL are left out.
 *
 * @param {string} [origin]
 */
export function repositoryFields(origin = readOrigin()) {
  // git-clone(1), "GIT URLS": user@host:path is short for ssh://user@host/path.
  const url = URL.parse(origin.replace(/^([^/:]{2,}):(?!\/\/)\/?/, "ssh://$1/"));
  if (!url?.hostname || url.protocol === "file:") return {};
  const site = url.protocol.startsWith("http") ? url.origin : `https://${url.hostname}`;
  const page = site + url.pathname.replace(/(\.git)?\/?$/, "");
  return { repository: { type: "git", url: `git+${page}.git` }, homepage: `${page}#readme` };
}

function readOrigin() {
  const { stdout } = spawnSync("git", ["config", "remote.origin.url"], { encoding: "utf8" });
  return stdout?.trim() ?? "";
}
