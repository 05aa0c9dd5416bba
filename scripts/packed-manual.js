/** A package has the manual, but not the sources, tests and examples to which the manual links. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";

/** Code matches first, so that what looks like a link in it stays. */
const CODE_OR_LINK = /```.*?```|`[^`\n]*`|\[([^[\]]+)\]\((?!\w+:)([^)#\s]+)(#[^)\s]+)?\)/gs;

/**
 * Replaces each link that leads nowhere in `folder` with the place of its target in the repository.
 *
 * @param {string} folder
 */
export function spellOutDeadLinks(folder) {
  const docs = readdirSync(join(folder, "docs"), { recursive: true });
  const names = [...readdirSync(folder), ...docs.map((name) => join("docs", name))];
  for (const name of names.filter((each) => each.endsWith(".md"))) {
    const page = join(folder, name);
    const text = readFileSync(page, "utf8").replace(
      CODE_OR_LINK,
      (all, words, path, anchor = "") => {
        if (path === undefined) return all;
        const target = join(dirname(page), path);
        if (existsSync(target) && (anchor === "" || anchorsOf(target).includes(anchor))) return all;
        return `${words} (\`${relative(folder, target)}${anchor}\` in the repository)`;
      },
    );
    writeFileSync(page, text);
  }
}

/** A package's README has other headings than the repository's. */
function anchorsOf(page) {
  const headings =
    readFileSync(page, "utf8")
      .toLowerCase()
      .match(/(?<=^#+ ).+/gm) ?? [];
  return headings.map((heading) => `#${heading.replace(/[^\w -]/g, "").replaceAll(" ", "-")}`);
}
