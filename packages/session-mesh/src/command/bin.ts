#!/usr/bin/env node
/**
 * The library's binary. The sidecar's has the same name, and a package manager links either one, so
 * this one passes on what needs the sidecar.
 */
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import { runCommand, VERBS } from "./run.js";

const args = process.argv.slice(2);
const sidecar = args[0] === "doctor" || !VERBS.has(args[0] ?? "") ? findSidecar() : undefined;
// A reader such as `head` may close the pipe early.
process.stdout.on("error", () => {});
if (sidecar) await import(pathToFileURL(sidecar).href);
else process.exitCode = await runCommand(args);

function findSidecar(): string | undefined {
  try {
    return createRequire(import.meta.url).resolve("@session-mesh/cli/dist/main.js");
  } catch {
    return undefined;
  }
}
