/** The packages that tests install. `.ci/run` packs them once, and names their folder in TEST_PACKAGES. */
import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { TestProject } from "vitest/node";
import { oneAtATime } from "../runner/one-at-a-time.js";
import { ROOT } from "../sources.js";

declare module "vitest" {
  interface ProvidedContext {
    packages: string;
  }
}

export const PACKAGES: string | undefined = process.env["TEST_PACKAGES"];

/**
 * A Node that can be packed. The one that runs the tests in CI needs conda-forge's libraries.
 * `.ci/run machines` names the newest Node 24 in TEST_RUNTIME.
 */
export const RUNTIME: string =
  process.env["TEST_RUNTIME"] ??
  ["/usr/bin/node", "/usr/local/bin/node"].find(existsSync) ??
  process.execPath;

/** The library's manifest names the clone's origin, and not every clone has one. */
const ORIGIN = {
  GIT_CONFIG_COUNT: "1",
  GIT_CONFIG_KEY_0: "remote.origin.url",
  GIT_CONFIG_VALUE_0: "git@example.org:shop/session-mesh.git",
};

/** Packs before the tests on machines begin, so that they can run beside other tests. */
export default async function setup(project: TestProject): Promise<(() => Promise<void>) | void> {
  if (PACKAGES) return project.provide("packages", PACKAGES);
  const folder = await mkdtemp(join(tmpdir(), "session-mesh-packages-"));
  // A test fails if it needs a package that this machine cannot build.
  await pack("deb,rpm,tarball", folder).catch((error: Error) => console.warn(error.message));
  project.provide("packages", folder);
  return () => rm(folder, { recursive: true });
}

/** The file of an npm package. Outside `.ci/run`, it is packed into `scratch`. */
export async function npmPackage(name: "library" | "sidecar", scratch: string): Promise<string> {
  if (!PACKAGES) await pack(name, scratch);
  const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  return join(
    PACKAGES || scratch,
    `session-mesh-${name === "sidecar" ? "cli-" : ""}${version}.tgz`,
  );
}

/** Packing rewrites folders of the clone, so test files take turns. */
export function inTurnToPack<T>(work: () => T | Promise<T>): Promise<T> {
  return oneAtATime(`pack-${ROOT.slice(-60)}`, work);
}

/** `npm test` has built. */
export async function pack(
  only: string,
  out: string,
  clone = ROOT,
  ...more: string[]
): Promise<void> {
  const options = ["--only", only, "--gzip", "1", "--out", out, "--runtime", RUNTIME];
  const words = ["--import", "tsx", "scripts/pack.ts", ...options, ...more];
  const env = { ...process.env, ...(only === "library" && ORIGIN) };
  const { stderr } = await inTurnToPack(() =>
    promisify(execFile)("node", words, { cwd: clone, env }),
  );
  // A pack goes on without the starter.
  if (stderr.includes("Not built")) console.warn(stderr);
}
