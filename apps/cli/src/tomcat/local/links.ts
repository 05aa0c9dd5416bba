/** Tomcat's user often owns its directories, and a link there must not steer what root writes. */
import { lstatSync, readlinkSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { setupError } from "../../host/setup-error.js";

/** As many as Linux follows in one path. */
const LINKS_MAX = 40;

/** The real path of a file that need not exist. Throws at a link that does not belong to root. */
export function resolveRootLinks(path: string): string {
  const names = path.split("/");
  let real = "/";
  let linkCount = 0;
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const next = join(real, name);
    const stats = lstatSync(next, { throwIfNoEntry: false });
    if (!stats?.isSymbolicLink()) {
      real = next;
      continue;
    }
    linkCount += 1;
    if (stats.uid !== 0 || linkCount > LINKS_MAX) throw setupError("SM_SETUP_LINK", { link: next });
    const target = readlinkSync(next);
    if (isAbsolute(target)) real = "/";
    names.unshift(...target.split("/"));
  }
  return real;
}
