/** `npm run release`: sets the version, runs every test and writes every package. It publishes nothing. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { componentsOf } from "./components.js";
import { checkRuntime, endOfLifeWarning } from "./runtime.js";
import { isInstalled, Missing, ROOT, run } from "./tools.js";
import { setVersion } from "./version.js";

const USAGE = `Usage: npm run release -- VERSION [OPTIONS]

  VERSION         three numbers, such as 1.2.0. CHANGELOG.md needs a section with that heading
  --runtime PATH  the Node for the packages; default: the running one
  --untested      leave out \`npm run test:all\`, because it has passed on this commit`;

const PROGRAMS = ["javac", "mvn", "dpkg-deb", "rpmbuild", "micromamba"];

const { version, runtime, isTested } = readCommandLine();
const out = join(ROOT, "release", version);
// Only a complete release gets its name.
const draft = `${out}.draft`;
try {
  checkBeforehand();
  setVersion(version);
  if (isTested) npmRun("test:all");
  rmSync(draft, { recursive: true, force: true });
  npmRun("pack", "--portable", "--gzip", "9", "--runtime", runtime, "--out", draft);
  archiveMavenRepository();
  writeComponents();
  writeChecksums();
  renameSync(draft, out);
  process.stdout.write(`Wrote release/${version}. Commit any change, and tag it v${version}.\n`);
} catch (error) {
  if (!(error instanceof Missing)) throw error;
  process.stderr.write(`No release was made. ${error.message}\n`);
  process.exitCode = 1;
}

/** Refuses before a file has changed, and before hours of tests. */
function checkBeforehand(): void {
  if (existsSync(out)) throw new Missing(`${out} exists. Remove it, or choose another version.`);
  if (!readFileSync(join(ROOT, "CHANGELOG.md"), "utf8").split(/\s*\n/).includes(`## ${version}`)) {
    throw new Missing(`CHANGELOG.md has no section "## ${version}". Write it first.`);
  }
  const ended = endOfLifeWarning(checkRuntime(runtime, undefined).version, new Date());
  if (ended) throw new Missing(ended);
  const missing = PROGRAMS.filter((program) => !isInstalled(program));
  if (missing.length > 0) throw new Missing(`Install these programs: ${missing.join(", ")}.`);
}

function npmRun(script: string, ...words: string[]): void {
  const command = ["run", "--silent", script, "--", ...words];
  const { status } = spawnSync("npm", command, { cwd: ROOT, stdio: "inherit" });
  if (status !== 0) throw new Missing(`\`npm run ${script}\` failed, for the reason above.`);
}

function archiveMavenRepository(): void {
  const name = `session-mesh-${version}-maven`;
  const packed = run("tar", "-czvf", join(draft, `${name}.tar.gz`), "-C", draft, name);
  // A plain pack goes on without the starter.
  if (!packed.includes("starter")) throw new Missing("The starter failed, for the reason above.");
  rmSync(join(draft, name), { recursive: true });
}

function writeComponents(): void {
  const tree = join(draft, `session-mesh-${version}`);
  run("tar", "-xzf", `${tree}-linux-${process.arch}.tar.gz`, "-C", draft);
  writeFileSync(join(draft, "COMPONENTS.tsv"), componentsOf(tree));
  rmSync(tree, { recursive: true });
}

/** In the format that `sha256sum --check` reads. */
function writeChecksums(): void {
  const lines = readdirSync(draft).map((name) => {
    const content = readFileSync(join(draft, name));
    return `${createHash("sha256").update(content).digest("hex")}  ${name}\n`;
  });
  writeFileSync(join(draft, "SHA256SUMS"), lines.join(""));
}

function readCommandLine(): { version: string; runtime: string; isTested: boolean } {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: { runtime: { type: "string" }, untested: { type: "boolean" } },
    });
    const [, version] = /^v?(\d+\.\d+\.\d+)$/.exec(positionals.join(" ")) ?? [];
    if (version === undefined) throw new Error("Name one version.");
    const runtime = resolve(process.env["INIT_CWD"] ?? "", values.runtime ?? process.execPath);
    return { version, runtime, isTested: values.untested !== true };
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${USAGE}\n`);
    process.exit(2);
  }
}
