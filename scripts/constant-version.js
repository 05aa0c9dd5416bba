/** For bundles: the version as a constant, since the manifest that `runtime/version.ts` reads is not there. */
import { readFileSync } from "node:fs";

/** @returns {import("esbuild").Plugin} */
export function constantVersion() {
  const manifest = readFileSync(new URL("../package.json", import.meta.url), "utf8");
  const contents = `export const VERSION = ${JSON.stringify(JSON.parse(manifest).version)};`;
  return {
    name: "version",
    setup: (build) => build.onLoad({ filter: /runtime[\\/]version\.ts$/ }, () => ({ contents })),
  };
}
