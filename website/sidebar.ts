/** The website's sidebar, from the manual's index: a group for each heading, with the pages below it. */
import { posix } from "node:path";
import { placeOf } from "./pages.js";

interface Link {
  text: string;
  link: string;
}

export function sidebarOf(index: string): { text: string; items: Link[] }[] {
  const [introduction = "", ...sections] = index.split(/^##+ /m);
  const groups = sections.map((section) => ({
    text: section.split("\n", 1).join(""),
    items: linksIn(section),
  }));
  const listed = groups.flatMap(({ items }) => items.map(({ link }) => link));
  const start = [
    { text: "Overview and quick start", link: "/index.md" },
    { text: "All pages", link: "/docs/index.md" },
    ...linksIn(introduction).filter(({ link }) => !listed.includes(link)),
  ];
  return [{ text: "Start", items: start }, ...groups];
}

/** Links to a heading are cross-references, and are left out. */
function linksIn(markdown: string): Link[] {
  return [...markdown.matchAll(/\[([^\]]+)\]\(([^):]+\.md)\)/g)].map(
    ([, text = "", page = ""]) => ({
      text: text.replaceAll("`", ""),
      link: `/${placeOf(posix.join("docs", page))}`,
    }),
  );
}
