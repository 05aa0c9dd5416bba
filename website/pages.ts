/**
 * The pages of the website: the README, the manual, and each file or folder to which they link. A
 * source file gets a page of its own, so that the website needs no host for the repository.
 */
import { readFileSync } from "node:fs";
import { posix } from "node:path";

/** Code matches first, so that what looks like a link in it stays. */
const CODE_OR_LINK = /```.*?```|`[^`\n]*`|\]\((?!\w+:)([^)#\s]+)(#[^)\s]*)?\)/gs;
const IMAGE = /\.(png|gif|jpg|svg)$/;
/** The dashboard and the alert rules are served as they are. */
export const DOWNLOAD = /\/monitoring\/[\w-]+\.(json|yml)$/;
const UNSEARCHED = "---\nsearch: false\nnext: false\n---\n\n";

const isManual = (path: string): boolean => /^(README|docs\/.*)\.md$/.test(path);

/** Returns the content of each page and image by its path in the website. `files` lie below `root`. */
export function pagesOf(root: string, files: readonly string[]): Map<string, string | Buffer> {
  const pages = new Map<string, string | Buffer>();
  const wanted = new Set(files.filter(isManual));
  const filesIn = (folder: string) => files.filter((file) => file.startsWith(`${folder}/`));

  const withSiteLinks = (path: string, text: string): string =>
    text.replace(CODE_OR_LINK, (all, link?: string, anchor: string = "") => {
      if (link === undefined) return all;
      const named = posix.join(path, "..", link).replace(/\/$/, "");
      const target = files.includes(`${named}/README.md`) ? `${named}/README.md` : named;
      // The check of the built website reports this link, together with all other dead ones.
      if (!files.includes(target) && filesIn(target).length === 0) return all;
      wanted.add(target);
      return `](./${posix.relative(posix.dirname(placeOf(path)), placeOf(target))}${anchor})`;
    });

  const contentOf = (path: string): string | Buffer => {
    if (!files.includes(path))
      return UNSEARCHED + withSiteLinks(path, listing(path, filesIn(path)));
    const bytes = readFileSync(posix.join(root, path));
    if (IMAGE.test(path) || DOWNLOAD.test(path)) return bytes;
    if (!path.endsWith(".md")) return UNSEARCHED + sourcePage(path, bytes);
    return (isManual(path) ? "" : UNSEARCHED) + withSiteLinks(path, bytes.toString());
  };

  // The set grows while the pages are read.
  for (const path of wanted) pages.set(placeOf(path), contentOf(path));
  return pages;
}

/** The path in the website for a path in the repository. */
export function placeOf(path: string): string {
  // VitePress skips names with a leading dot, reads brackets as a route's parameters, and drops .html.
  const plain = path.replace(/(?<=^|\/)\./g, "dot-").replace(/[^\w./-]|\.(?=html$)/g, "-");
  if (IMAGE.test(plain) || DOWNLOAD.test(plain)) return plain;
  return plain.endsWith(".md") ? plain.replace(/(?<=^|\/)README\.md$/, "index.md") : `${plain}.md`;
}

function listing(folder: string, files: readonly string[]): string {
  const items = files.map((file) => {
    const name = posix.relative(folder, file);
    return `- [\`${name}\`](${posix.basename(folder)}/${name})`;
  });
  return `# \`${folder}\`\n\n${items.join("\n")}\n`;
}

function sourcePage(path: string, bytes: Buffer): string {
  const text = bytes.includes(0) ? "This is a binary file." : bytes.toString().trimEnd();
  const longest = Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length));
  const fence = "`".repeat(longest + 1);
  // Highlighting all these files would take longer than building the manual.
  return `# \`${path}\`\n\n${fence}text\n${text}\n${fence}\n`;
}
