/** Remembers the connected Tomcats, because nothing else finds one that is stopped and has no unit. */
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { hasContent, writeWhole } from "../../host/changes.js";
import { CHANGES_FOLDER, INSTANCES_FOLDER } from "../../host/layout.js";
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

/** The change of a running Tomcat's Managers, from its first effect until it is complete. */
type Change = "connecting" | "leaving";

const changeFileOf = (base: string): string => join(CHANGES_FOLDER, digestOfLines([base]));

export function changeOf(base: string): Change | undefined {
  const [change] = linesIn(changeFileOf(base));
  return change === "connecting" || change === "leaving" ? change : undefined;
}

export function recordChange(base: string, change: Change): void {
  mkdirSync(CHANGES_FOLDER, { recursive: true, mode: 0o700 });
  writeWhole(changeFileOf(base), `${change}\n`, { uid: 0, gid: 0, mode: 0o600 });
}

export const forgetChange = (base: string): void => rmSync(changeFileOf(base), { force: true });
