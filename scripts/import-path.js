import { posix } from "node:path";

/**
 * What `file` writes to import or require `target`. That has forward slashes on Windows too.
 *
 * @param {string} file
 * @param {string} target
 */
export function importPath(file, target) {
  const folder = posix.dirname(file.replaceAll("\\", "/"));
  return posix.relative(folder, target).replace(/^(?!\.)/, "./");
}
