/** Remembers the connected Tomcats, because nothing else finds one that is stopped and has no unit. */
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { hasContent, writeWhole } from "../../host/changes.js";
import { INSTANCES_FOLDER } from "../../host/layout.js";
import { entriesOf } from "../local/overrides.js";
import { digestOfLines } from "./key-copy.js";

/** A record is a line with the CATALINA_BASE, and this line after `--share-logins`. */
const SHARES = "share-logins";

const fileOf = (base: string): string => join(INSTANCES_FOLDER, digestOfLines([base]));
const linesIn = (file: string): string[] =>
  existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];

export const recordedBases = (): string[] =>
  entriesOf(INSTANCES_FOLDER).flatMap((file) => linesIn(file)[0] || []);

export const sharesLogins = (base: string): boolean => linesIn(fileOf(base))[1] === SHARES;

/** A later installation need not repeat `--share-logins`. */
export function recordInstance(base: string, isToldToShare = false): void {
  const text = `${base}\n${isToldToShare || sharesLogins(base) ? `${SHARES}\n` : ""}`;
  if (hasContent(fileOf(base), text)) return;
  mkdirSync(INSTANCES_FOLDER, { recursive: true, mode: 0o700 });
  writeWhole(fileOf(base), text, { uid: 0, gid: 0, mode: 0o600 });
}

export const forgetInstance = (base: string): void => rmSync(fileOf(base), { force: true });
