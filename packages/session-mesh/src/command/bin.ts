#!/usr/bin/env node
/**
 * The library's binary. The sidecar's has the same name, and a package manager links either one, so
 * this one passes on what needs the sidecar.
 */
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import { refusesOldNode } from "./node-version.js";

// A reader such as `head` may close the pipe early.
process.stdout.on("error", () => {});
if (!refusesOldNode()) void main(process.argv.slice(2));

async function main(args: readonly string[]): Promise<void> {
  const { prefersSidecar, runCommand } = await import("./run.js");
  const sidecar = prefersSidecar(args) ? findSidecar() : undefined;
  if (sidecar) await import(pathToFileURL(sidecar).href);
  else process.exitCode = await runCommand(args);
}

function findSidecar(): string | undefined {
  try {
    return createRequire(import.meta.url).resolve("@session-mesh/cli/dist/main.js");
  } catch {
    return undefined;
  }
}
