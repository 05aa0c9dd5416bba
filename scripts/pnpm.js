/** Runs the version of pnpm that package.json names, and keeps Turborepo from sending telemetry. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

const manifest = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
const pnpm = `pnpm@${manifest.devEngines.packageManager.version}`;
const { status, error } = spawnSync("npx", ["--yes", pnpm, ...process.argv.slice(2)], {
  stdio: "inherit",
  env: { ...process.env, TURBO_TELEMETRY_DISABLED: "1", TURBO_NO_UPDATE_NOTIFIER: "1" },
  // On Windows, npx is a batch file.
  shell: process.platform === "win32",
});
if (error) console.error(`Cannot run npx (${error.message}). Install npm, which brings it.`);
process.exitCode = status ?? 1;
