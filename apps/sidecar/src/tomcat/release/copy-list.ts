/**
 * `.shop.copies`, beside an unpacked folder, lists the copies of a deploy that has not ended, so that
 * the next one finds them. Use it only with the rights of Tomcat's user, who can write it too.
 */
import { existsSync, lstatSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { flush } from "./own-files.js";

const listOf = (folder: string): string => join(dirname(folder), `.${basename(folder)}.copies`);

/** Those that still exist. Where two have the same file, the first one's counts. */
export function readCopyList(folder: string): string[] {
  const list = listOf(folder);
  if (!existsSync(list) || !lstatSync(list).isFile()) return [];
  return readFileSync(list, "utf8")
    .split("\n")
    .filter((copy) => !/\p{Cc}/u.test(copy) && existsSync(copy));
}

/** An empty list has no file. */
export function writeCopyList(folder: string, copies: readonly string[]): void {
  const list = listOf(folder);
  if (copies.length === 0) return existsSync(list) ? rmSync(list) : undefined;
  const staged = `${list}.new`;
  rmSync(staged, { force: true });
  writeFileSync(staged, `${copies.join("\n")}\n`, { flag: "wx", flush: true });
  renameSync(staged, list);
  flush(dirname(list));
}
