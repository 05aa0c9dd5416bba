/** Which versions of Node are refused. Node only claims the version; `.ci/run node` has real ones. */
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { runNode, tempFolder } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";

const VERSIONS = Array.from(
  { length: 15 * 30 },
  (_, n) => [16 + Math.floor(n / 30), n % 30] as const,
);
type Version = (typeof VERSIONS)[number];

function canBuild([major, minor]: Version): boolean {
  const process = {
    versions: { node: `${major}.${minor}.0` },
    stderr: { write() {} },
    exitCode: 0,
  };
  runInNewContext(readFileSync(join(ROOT, "scripts/check-node.js"), "utf8"), { process });
  return process.exitCode === 0;
}

/** Reads the `engines` of an installed package, as far as they have the forms ^X.Y.0 and >=X.Y.0. */
function admittedBy(folder: string): (version: Version) => boolean {
  const { engines } = JSON.parse(readFileSync(join(ROOT, folder, "package.json"), "utf8"));
  const ranges = (engines.node as string).split(" || ").map((range) => {
    const [, operator, major, minor] = /^(\^|>=)(\d+)\.(\d+)\.0$/.exec(range)!;
    return { isOpen: operator === ">=", major: Number(major), minor: Number(minor) };
  });
  return ([major, minor]) =>
    ranges.some((from) =>
      major === from.major ? minor >= from.minor : from.isOpen && major > from.major,
    );
}

test("a build admits exactly the versions that Vite does", () => {
  const vite = admittedBy("apps/visualizer/node_modules/vite");
  expect(VERSIONS.filter(canBuild)).toEqual(VERSIONS.filter(vite));
});

test("Vitest admits those versions too, except for Node 23", () => {
  const vitest = admittedBy("node_modules/vitest");
  const beyond = VERSIONS.filter((version) => canBuild(version) && !vitest(version));
  // Vitest leaves out that release because its life has ended. It has no native part that pnpm would skip.
  expect(new Set(beyond.map(([major]) => major))).toEqual(new Set([23]));
});

async function runAs(version: string, words: string[], cwd = ROOT): Promise<string> {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  const claim = `Object.defineProperty(process.versions, "node", { value: "${version}" });
    if (${major === 21 || (major === 22 && minor < 3)}) delete process.getBuiltinModule;`;
  const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(claim)}`;
  const program = runNode(words, { cwd, env: { ...process.env, NODE_OPTIONS } });
  return `${await program.exited} ${program.output}`;
}

test.each(["setup", "build", "demo"])(
  "on Node 22.11, %s says one line and installs nothing",
  async (step) => {
    const cwd = tempFolder();
    for (const name of ["package.json", "scripts"]) {
      cpSync(join(ROOT, name), join(cwd, name), { recursive: true });
    }
    expect(await runAs("22.11.0", ["scripts/steps.js", step], cwd)).toMatch(
      /^1 Building session-mesh needs Node .*22\.12.*Node 22\.11\.0.*\n$/,
    );
    expect(readdirSync(cwd).sort()).toEqual(["package.json", "scripts"]);
  },
);

const SIDECAR = "apps/cli/dist/main.js";
const COMMAND = "packages/session-mesh/dist/command/bin.js";

test.each(["20.18.0", "21.7.3", "22.1.0"])(
  "on Node %s, the sidecar names its range",
  async (version) => {
    expect(await runAs(version, [SIDECAR, "--version"])).toMatch(
      /^1 .*needs Node .*22\.3 or later.*\n$/,
    );
  },
);

test.each(["20.19.0", "22.2.0"])("on Node %s, the sidecar is not refused", async (version) => {
  expect(await runAs(version, [SIDECAR, "--version"])).toMatch(/^0 /);
});

test.each(["21.7.3", "22.1.0"])(
  "on Node %s, the library's command is not refused",
  async (version) => {
    const said = await runAs(version, [COMMAND, "status", "--help"]);
    expect(said).toMatch(/^0 /);
  },
);

test("on Node 22.1, a node runs, and storage names its range instead of a bundle", async () => {
  const code = `import { createMesh, meshFromEnv } from "session-mesh";
    await (await createMesh()).close();
    process.env.SESSION_MESH_STORAGE_DATA_DIR = ${JSON.stringify(tempFolder())};
    await meshFromEnv().catch((error) => console.log(error.message));`;
  const said = await runAs("22.1.0", ["--input-type=module", "--eval", code], join(ROOT, "test"));
  expect(said).toMatch(/^0 .*storage.* needs Node .*22\.3 or later, and this is Node 22\.1\.0/s);
  expect(said).not.toContain("bundle");
});
