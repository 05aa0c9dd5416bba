/** Finds and deletes old compiled JSPs, which root may own if it once started Tomcat. */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { asUser, canChange, type User } from "../local/rights.js";
import type { Contents } from "./war.js";

const SOURCE = /\.(jsp|tag)[fx]?$/;

/** Whether that user finds a file below this folder that it cannot delete. */
export function hasUndeletableFile(user: User, folder: string): boolean {
  try {
    const entries = asUser(user, () => readdirSync(folder, { withFileTypes: true }));
    if (entries.some((each) => each.isFile()) && !canChange(user, folder)) return true;
    return entries.some(
      (each) => each.isDirectory() && hasUndeletableFile(user, join(folder, each.name)),
    );
  } catch {
    // Tomcat cannot serve pages from a folder that it cannot read, so they are harmless.
    return false;
  }
}

export const changesPages = (old: Contents, next: Contents): boolean =>
  [...old].some(([name, file]) => SOURCE.test(name) && file?.digest !== next.get(name)?.digest);

/** Deletes a folder's contents. The folder stays, because another user may own its parent. */
export function emptyFolder(folder: string): void {
  for (const name of existsSync(folder) ? readdirSync(folder) : [])
    rmSync(join(folder, name), { recursive: true, force: true });
}
