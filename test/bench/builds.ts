/** The checkout that is measured: this one, or another that has been built. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Library from "session-mesh";
import type * as Lmdb from "session-mesh/lmdb";

/** Node's arguments for its sidecar. */
export function sidecarOf(checkout: string): string[] {
  return [join(checkout, "apps/sidecar/dist/main.js")];
}

/** The sources of its Tomcat manager. Version 0.6 has them in another folder. */
export function managerOf(checkout: string): string {
  const sources = join(checkout, "packages/tomcat/src/main/java");
  return existsSync(sources) ? sources : join(checkout, "packages/tomcat/java");
}

/** The types of this version are near enough, since what was released keeps working. */
export async function libraryOf(checkout: string): Promise<typeof Library> {
  return (await import(urlOf(checkout, "index.js"))) as typeof Library;
}

export async function lmdbOf(checkout: string): Promise<typeof Lmdb> {
  return (await import(urlOf(checkout, "storage/lmdb.js"))) as typeof Lmdb;
}

function urlOf(checkout: string, file: string): string {
  return pathToFileURL(join(checkout, "packages/session-mesh/dist", file)).href;
}
