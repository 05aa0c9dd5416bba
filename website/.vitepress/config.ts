/** The manual as a website, for `npm run docs` and `npm run docs:build`. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { slug } from "github-slugger";
import { defineConfig, type MarkdownRenderer, type Plugin } from "vitepress";
import { pathsByGit, pathsByWalk, ROOT } from "../../test/kit/sources.js";
import { deadLinksIn } from "../dead-links.js";
import { DOWNLOAD, pagesOf } from "../pages.js";
import { search, sectionsNotIndexed } from "../search.js";
import { sidebarOf } from "../sidebar.js";

const PAGES = join(ROOT, "website/generated/pages");
/** The step `docs` of scripts/steps.js builds the visualizer into this folder. */
const PUBLIC = join(ROOT, "website/generated/public");

/** Writes only what has changed, so that the server reloads only that. */
function writePages(): void {
  for (const [path, content] of pagesOf(ROOT, pathsByGit() ?? pathsByWalk())) {
    const file = join(DOWNLOAD.test(path) ? PUBLIC : PAGES, path);
    if (existsSync(file) && readFileSync(file).equals(Buffer.from(content))) continue;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
}

const whileServing: Plugin = {
  name: "manual",
  configureServer({ watcher, middlewares }) {
    watcher.add([join(ROOT, "docs"), join(ROOT, "README.md")]).on("change", (file) => {
      if (!file.startsWith(PAGES)) writePages();
    });
    // Vite does not look for the index of a public folder.
    middlewares.use((request, _response, next) => {
      request.url &&= request.url.replace(/\/visualizer\/(?=\?|$)/, "$&index.html");
      next();
    });
  },
};

/** The manual is GitHub's Markdown, in which `{{ name }}` and `:100:` are text. */
function keepTextAsText(markdown: MarkdownRenderer): void {
  markdown.disable("emoji");
  const render = markdown.renderer.renderInline.bind(markdown.renderer);
  markdown.renderer.renderInline = (...all) => render(...all).replaceAll("{{", "{&#123;");
}

/** Gives the row of each error and log line an anchor, so that a search leads to the row itself. */
function anchorMessageRows(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("message-rows", ({ tokens }) => {
    for (const [at, token] of tokens.entries()) {
      const id = /^`(SM_\w+)`$/.exec(tokens[at + 2]?.content ?? "")?.[1];
      if (token.type === "tr_open" && id) token.attrSet("id", id);
    }
  });
}

/** A link to a file that users import elsewhere saves that file. */
function markDownloads(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("downloads", ({ tokens }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      if (DOWNLOAD.test(token.attrGet("href") ?? "")) token.attrSet("download", "");
    }
  });
}

rmSync(PAGES, { recursive: true, force: true });
writePages();

export default defineConfig({
  title: "session-mesh",
  description: "HTTP sessions that app servers share, without a session server",
  head: [["link", { rel: "icon", href: "data:," }]],
  srcDir: PAGES,
  outDir: "dist",
  cacheDir: "generated/cache",
  // Otherwise each page carries the list of all pages and the sidebar.
  metaChunk: true,
  // This turns off only VitePress' own check, which misses anchors. `buildEnd` checks every link.
  ignoreDeadLinks: true,
  markdown: {
    anchor: { slugify: (heading) => slug(heading) },
    attrs: { disable: true },
    // There is no grammar for HAProxy. This one finds its comments.
    languageAlias: { haproxy: "ini" },
    config: (markdown) =>
      void markdown.use(keepTextAsText).use(anchorMessageRows).use(markDownloads),
  },
  themeConfig: {
    nav: [
      { text: "Manual", link: "/docs/" },
      // With a target, the website's router leaves the link to the browser.
      { text: "Visualizer", link: "/visualizer/", target: "_self" },
      { text: "Changelog", link: "/CHANGELOG.md" },
    ],
    sidebar: sidebarOf(readFileSync(join(ROOT, "docs/README.md"), "utf8")),
    outline: [2, 3],
    search: { provider: "local", options: search },
  },
  vite: {
    publicDir: PUBLIC,
    plugins: [whileServing],
    // The search index is one large file, which loads at the first search.
    build: { chunkSizeWarningLimit: 2_000 },
  },
  buildEnd({ outDir, site }) {
    const dead = [
      ...deadLinksIn(outDir, site.base),
      ...[...sectionsNotIndexed].map((section) => `website/search-keywords.ts: ${section}`),
    ];
    if (dead.length > 0) throw new Error(`Correct these dead links:\n${dead.join("\n")}`);
    console.log(`The website is in ${outDir}.`);
  },
});
