/** Runs seeds on two builds of core at once, to prove that a change keeps the behaviour. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Plugin } from "esbuild";
import { UsageError } from "../arguments.js";
import { bundleSimulation } from "../bundle.js";
import type { Defect } from "../canaries/patch.js";
import { Pool } from "../pool.js";

const CORE = fileURLToPath(new URL("../../../packages/core", import.meta.url));

/** What to compare the working tree with. */
export interface Comparison {
  /** Undefined for the working tree itself. */
  readonly commit: string | undefined;
  readonly from: number;
  readonly seeds: number;
  /** A defect to build into the new side. */
  readonly defect?: Defect;
}

/** Returns the first difference or broken promise, if there is one. */
export async function compareBuilds(comparison: Comparison): Promise<string | undefined> {
  const { commit, from, seeds, defect } = comparison;
  const folder = mkdtempSync(join(tmpdir(), "session-mesh-core-"));
  try {
    copyCore(commit, folder);
    using bundle = await bundleSimulation({ canary: defect, plugin: twinPlugin(folder) });
    await using pool = new Pool(bundle);
    let problem: string | undefined;
    const tasks = Array.from({ length: seeds }, (_, i) => ({ seed: from + i }));
    await pool.runAll(tasks, ({ seed, failure }) => {
      if (failure) problem ??= `seed ${seed}: ${failure.checker}: ${failure.detail}`;
      return problem === undefined;
    });
    return problem;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function copyCore(commit: string | undefined, folder: string): void {
  symlinkSync(join(CORE, "node_modules"), join(folder, "node_modules"));
  if (commit === undefined)
    return cpSync(join(CORE, "src"), join(folder, "src"), { recursive: true });
  const archive = join(folder, "core.tar");
  try {
    execFileSync("git", ["archive", "-o", archive, "--end-of-options", commit, "src"], {
      cwd: CORE,
    });
  } catch {
    throw new UsageError(`--compare takes a commit, such as HEAD or main, not "${commit}"`);
  }
  execFileSync("tar", ["-xf", archive, "-C", folder]);
}

/** Gives the simulator a core whose `Replica` is the twin. */
function twinPlugin(folder: string): Plugin {
  const [before, after] = [folder, CORE].map((root) => JSON.stringify(join(root, "src/index.ts")));
  const contents = `
    import * as before from ${before};
    import * as after from ${after};
    import { twinOf } from "./twin.ts";
    export * from ${after};
    export const Replica = twinOf(before, after);`;
  const resolveDir = fileURLToPath(new URL(".", import.meta.url));
  return {
    name: "twin",
    setup: ({ onResolve, onLoad }) => {
      onResolve({ filter: /^@session-mesh\/core$/ }, () => ({ path: "core", namespace: "twin" }));
      onLoad({ filter: /^core$/, namespace: "twin" }, () => ({ contents, resolveDir }));
    },
  };
}
