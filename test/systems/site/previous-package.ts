/** The .deb of the previous release, built once from the repository's history. */
import { execFile, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { scratchDirectory } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";
import { PREVIOUS } from "../compat/versions/build-release.js";
import { pack } from "../../kit/packed/packing.js";

/** No test needs that release's live page or starter. */
const PREPARE = `
  git -C "$0" archive ${PREVIOUS} | tar -x
  cp "$0/scripts/pnpm.js" scripts
  node scripts/pnpm.js install --frozen-lockfile --prefer-offline --loglevel=error
  node_modules/.bin/tsc -b apps/cli
  mkdir apps/visualizer/dist; rm -r packages/spring-boot-starter`;

export const hasHistory: boolean =
  spawnSync("git", ["cat-file", "-e", PREVIOUS], { cwd: ROOT }).status === 0;

/** Returns the path of a file named `previous.deb`. */
export async function previousPackage(): Promise<string> {
  const file = join(homedir(), ".cache/session-mesh", PREVIOUS, "previous.deb");
  if (existsSync(file)) return file;
  const { path, remove } = scratchDirectory();
  try {
    await promisify(execFile)("sh", ["-ec", PREPARE, ROOT], { cwd: path });
    await pack("deb", path, path);
    const built = readdirSync(path).find((name) => name.endsWith(".deb"))!;
    mkdirSync(dirname(file), { recursive: true });
    // Another test may be building it too.
    copyFileSync(join(path, built), `${file}.${process.pid}`);
    renameSync(`${file}.${process.pid}`, file);
    return file;
  } finally {
    remove();
  }
}
