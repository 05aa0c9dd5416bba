/** The .deb of the previous release, built once from the repository's history. */
import { execFile, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { scratchDirectory } from "../../kit/index.js";
import { oneAtATime } from "../../kit/runner/one-at-a-time.js";
import { ROOT } from "../../kit/sources.js";
import { PREVIOUS } from "../compat/versions/build-previous.js";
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

/** Returns the path of a file named `previous.deb`. Two builds differ, so all callers share one. */
export async function previousPackage(): Promise<string> {
  const file = join(homedir(), ".cache/session-mesh", PREVIOUS, "previous.deb");
  await oneAtATime("previous-package", () => (existsSync(file) ? undefined : build(file)));
  return file;
}

async function build(file: string): Promise<void> {
  const { path, remove } = scratchDirectory();
  try {
    await promisify(execFile)("sh", ["-ec", PREPARE, ROOT], { cwd: path });
    await pack("deb", path, path);
    const built = readdirSync(path).find((name) => name.endsWith(".deb"))!;
    mkdirSync(dirname(file), { recursive: true });
    // An interrupted run must not leave half a file.
    copyFileSync(join(path, built), `${file}.new`);
    renameSync(`${file}.new`, file);
  } finally {
    remove();
  }
}
