/** The checkout that is measured: this one, or another that has been built. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Library from "session-mesh";
import type * as Admin from "session-mesh/admin";
import type * as Express from "session-mesh/express";
import type * as Lmdb from "session-mesh/lmdb";

/** Node's arguments for its sidecar, as its packages start it on a large machine. */
export function sidecarOf(checkout: string): string[] {
  const launcher = readFileSync(join(checkout, "scripts/launcher.sh"), "utf8");
  const young = launcher.match(/--max-semi-space-size=\d+/) ?? [];
  return [...young, join(checkout, "apps/cli/dist/main.js")];
}

/** The sources of its Tomcat manager. */
export function managerOf(checkout: string): string {
  return join(checkout, "packages/tomcat/src/main/java");
}

/** The types of this version are near enough, since what was released keeps working. */
export async function libraryOf(checkout: string): Promise<typeof Library> {
  return (await import(urlOf(checkout, "index.js"))) as typeof Library;
}

export async function expressOf(checkout: string): Promise<typeof Express> {
  return (await import(urlOf(checkout, "adapters/express.js"))) as typeof Express;
}

export async function adminOf(checkout: string): Promise<typeof Admin> {
  return (await import(urlOf(checkout, "observe/admin.js"))) as typeof Admin;
}

export async function lmdbOf(checkout: string): Promise<typeof Lmdb> {
  return (await import(urlOf(checkout, "storage/lmdb.js"))) as typeof Lmdb;
}

function urlOf(checkout: string, file: string): string {
  return pathToFileURL(join(checkout, "packages/session-mesh/dist", file)).href;
}
