/** Checks the links of the built website. VitePress itself checks neither anchors nor the sidebar. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const ORIGIN = "http://site.invalid";

/** Returns `page: link` for each link without a file or anchor. `base` is the website's path on its host. */
export function deadLinksIn(folder: string, base: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  const pages = new Map(
    names
      .filter((name) => name.endsWith(".html"))
      .map((name) => [name, readFileSync(join(folder, name), "utf8")]),
  );

  const isDead = ({ origin, pathname, hash }: URL): boolean => {
    if (origin !== ORIGIN) return false;
    if (!pathname.startsWith(base)) return true;
    const file = decodeURIComponent(pathname.slice(base.length)).replace(
      /(?<=^|\/)$/,
      "index.html",
    );
    // VitePress writes its page for 404 in place of a page that it fails to render.
    if (pages.get(file)?.includes('class="NotFound"')) return true;
    if (hash === "") return !existsSync(join(folder, file));
    return !pages.get(file)?.includes(` id="${decodeURIComponent(hash.slice(1))}"`);
  };

  return [...pages].flatMap(([name, html]) =>
    [...new Set(html.match(/(?<=<a [^<>]*?href=")[^"]+/g))]
      .filter((link) => isDead(new URL(link, ORIGIN + base + name)))
      .map((link) => `${name}: ${link}`),
  );
}
