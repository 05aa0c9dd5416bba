/** Packs once for all tests on machines, which can then run beside other tests. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import type { TestProject } from "vitest/node";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../../../kit/sources.js";

declare module "vitest" {
  interface ProvidedContext {
    packages: string;
  }
}

export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const folder = await mkdtemp(join(tmpdir(), "session-mesh-packages-"));
  // A test fails if it needs a package that this machine cannot build.
  await pack("deb,rpm,tarball", folder).catch((error: Error) => console.warn(error.message));
  project.provide("packages", folder);
  return () => rm(folder, { recursive: true });
}

/** Writes packages for machines without Node. `npm test` has built. */
export async function pack(
  only: string,
  out: string,
  clone = ROOT,
  ...more: string[]
): Promise<void> {
  // The Node that runs the tests in CI comes from conda-forge, and needs libraries of its own.
  const runtime = ["/usr/bin/node", "/usr/local/bin/node"].find(existsSync) ?? process.execPath;
  const options = ["--only", only, "--gzip", "1", "--out", out, "--runtime", runtime];
  await promisify(execFile)("node", ["--import", "tsx", "scripts/pack.ts", ...options, ...more], {
    cwd: clone,
  });
}
