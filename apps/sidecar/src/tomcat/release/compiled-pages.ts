/** Compiled JSPs that would outlive their release, as after a start of Tomcat by root. */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { asUser, canChange, type User } from "../local/rights.js";
import type { Contents } from "./war.js";

const SOURCE = /\.(jsp|tag)[fx]?$/;

/** Whether that user finds a file below this folder that it cannot delete. */
export function hasStuckFile(user: User, folder: string): boolean {
  try {
    const entries = asUser(user, () => readdirSync(folder, { withFileTypes: true }));
    if (entries.some((each) => each.isFile()) && !canChange(user, folder)) return true;
    return entries.some(
      (each) => each.isDirectory() && hasStuckFile(user, join(folder, each.name)),
    );
  } catch {
    // What Tomcat cannot read, it does not serve.
    return false;
  }
}

export const changesPages = (old: Contents, next: Contents): boolean =>
  [...old].some(([name, file]) => SOURCE.test(name) && file?.digest !== next.get(name)?.digest);

/** The folder itself stays, because its parent may belong to another user. */
export function emptyFolder(folder: string): void {
  for (const name of existsSync(folder) ? readdirSync(folder) : [])
    rmSync(join(folder, name), { recursive: true, force: true });
}
