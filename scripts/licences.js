/** The licences of the packages that a bundle contains. Most of them ask to be passed on. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** @param {import("esbuild").Metafile} metafile Its paths are relative to the working directory. */
export function licencesOf({ inputs }) {
  const folders = Object.keys(inputs).flatMap(
    (path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? [],
  );
  const notices = [...new Set(folders)].map((folder) => {
    const read = (/** @type {string} */ name) => readFileSync(join(folder, name), "utf8");
    const { name, version, license } = JSON.parse(read("package.json"));
    const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice)/i.test(file));
    return [`${name} ${version} (${license})`, ...files.map(read)].join("\n\n");
  });
  return notices.sort().join(`\n${"-".repeat(72)}\n`);
}
