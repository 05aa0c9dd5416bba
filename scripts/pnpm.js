/**
 * Runs the version of pnpm that package.json names, and keeps Turborepo from sending telemetry.
 * npx asks the registry at every call, for over a minute if there is no network. So it only
 * fetches pnpm, and later calls go straight to the folder in which it put the program.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";

const manifest = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
const { version } = manifest.devEngines.packageManager;
const modules = new URL("../node_modules/", import.meta.url);
const note = new URL(`.pnpm-${version}-folder`, modules);
// On Windows, npx and pnpm are batch files.
const shell = process.platform === "win32";
const hasPnpm = (folder) => folder !== "" && existsSync(join(folder, "pnpm"));

function fetchPnpm() {
  const words = ["--yes", `--package=pnpm@${version}`, "--", "node", "-p", "process.env.PATH"];
  const stdio = ["ignore", "pipe", "inherit"];
  const { stdout, error } = spawnSync("npx", words, { stdio, shell, encoding: "utf8" });
  const found = stdout?.trim().split(delimiter).find(hasPnpm);
  if (found) return found;
  console.error(
    error
      ? `Cannot run npx (${error.message}). Install npm, which brings it.`
      : `Cannot fetch pnpm ${version}. The first run needs a connection to npm's registry.`,
  );
  process.exit(1);
}

const noted = existsSync(note) ? readFileSync(note, "utf8") : "";
const folder = hasPnpm(noted) ? noted : fetchPnpm();
process.env.PATH = `${folder}${delimiter}${process.env.PATH}`;
const { status, error } = spawnSync("pnpm", process.argv.slice(2), {
  stdio: "inherit",
  env: { ...process.env, TURBO_TELEMETRY_DISABLED: "1", TURBO_NO_UPDATE_NOTIFIER: "1" },
  shell,
});
if (error) console.error(`Cannot run pnpm (${error.message}). Remove ${folder}, and try again.`);
if (folder !== noted && existsSync(modules)) writeFileSync(note, folder);
process.exitCode = status ?? 1;
