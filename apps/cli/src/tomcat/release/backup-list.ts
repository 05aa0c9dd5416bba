/**
 * `.shop.copies`, beside an unpacked folder, lists the backups made by an unfinished deploy, so
 * that the next deploy finds them. Access it only as Tomcat's user, who can also write to it.
 */
import { existsSync, lstatSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { flush } from "./extra-files.js";

const listOf = (folder: string): string => join(dirname(folder), `.${basename(folder)}.copies`);

/**
 * The listed backups that still exist. If two contain the same file, the first takes precedence.
 */
export function readBackupList(folder: string): string[] {
  const list = listOf(folder);
  if (!existsSync(list) || !lstatSync(list).isFile()) return [];
  return readFileSync(list, "utf8")
    .split("\n")
    .filter((backup) => !/\p{Cc}/u.test(backup) && existsSync(backup));
}

/** Replaces the list atomically, or deletes its file if the list is empty. */
export function writeBackupList(folder: string, backups: readonly string[]): void {
  const list = listOf(folder);
  if (backups.length === 0) return existsSync(list) ? rmSync(list) : undefined;
  const staged = `${list}.new`;
  rmSync(staged, { force: true });
  writeFileSync(staged, `${backups.join("\n")}\n`, { flag: "wx", flush: true });
  renameSync(staged, list);
  flush(dirname(list));
}
