/** Compiles lmdb's native part for the glibc of RHEL 8. The binary from npm needs a newer one. */
import { cpSync, existsSync, realpathSync, symlinkSync } from "node:fs";
import { homedir, machine } from "node:os";
import { dirname, join } from "node:path";
import type { Runtime } from "./runtime.js";
import { glibcFor } from "./standalone.js";
import { Missing, ROOT, run, isInstalled } from "./tools.js";

/** The minor version of glibc 2 that the builds from nodejs.org need too. */
const PORTABLE_GLIBC = 28;

const PLATFORM = process.arch === "x64" ? "linux-64" : `linux-${machine()}`;
const TARGET = `${machine()}-conda-linux-gnu`;
const TOOLCHAIN = join(homedir(), `.cache/session-mesh/toolchain-glibc-2.${PORTABLE_GLIBC}`);

/** The root of a system with that glibc, once `buildPortableLmdb` has run. */
export const SYSROOT = join(TOOLCHAIN, TARGET, "sysroot");

/** Works in the empty folder `stage`, and returns the file. Throws Missing if a tool is. */
export function buildPortableLmdb(runtime: Runtime, stage: string): string {
  const nodeHome = dirname(dirname(runtime.path));
  if (!existsSync(join(nodeHome, "include/node/node_api.h"))) {
    throw new Missing(
      `${nodeHome} lacks Node's headers. Pass a whole Node from nodejs.org with --runtime.`,
    );
  }
  installToolchain();
  const source = realpathSync(join(ROOT, "apps/cli/node_modules/lmdb"));
  const copy = join(stage, "lmdb");
  cpSync(source, copy, { recursive: true });
  // pnpm keeps the dependencies of a package beside it.
  symlinkSync(dirname(source), join(stage, "node_modules"));
  const variables = [
    `PATH=${join(TOOLCHAIN, "bin")}:${process.env["PATH"]}`,
    `CC=${TARGET}-gcc`,
    `CXX=${TARGET}-g++`,
    "LDFLAGS=-static-libstdc++ -static-libgcc -Wl,--exclude-libs,ALL -s",
    // Only Node-API, as in lmdb's own builds for all versions of Node.
    "ENABLE_V8_FUNCTIONS=false",
  ];
  const options = [`--directory=${copy}`, `--nodedir=${nodeHome}`, "--jobs=max"];
  run("env", ...variables, "npx", "--yes", "node-gyp@11.5.0", "rebuild", ...options);
  const built = join(copy, "build/Release/lmdb.node");
  // This compiler adds its own folder to the search path for libraries.
  run(join(TOOLCHAIN, "bin/patchelf"), "--remove-rpath", built);
  const needed = glibcFor([built, runtime.path]);
  if (needed <= PORTABLE_GLIBC) return built;
  throw new Missing(`It would need glibc 2.${needed}. Pass a Node from nodejs.org with --runtime.`);
}

function installToolchain(): void {
  if (!isInstalled("micromamba")) {
    throw new Missing("`micromamba` is missing. Install it: https://mamba.readthedocs.io");
  }
  const compiler = [`gxx_${PLATFORM}=13`, `sysroot_${PLATFORM}=2.${PORTABLE_GLIBC}`];
  const options = ["--yes", "--quiet", "--prefix", TOOLCHAIN, "--channel", "conda-forge"];
  const verb = existsSync(join(TOOLCHAIN, "conda-meta")) ? "install" : "create";
  run("micromamba", verb, ...options, ...compiler, "make", "patchelf", "python");
}
