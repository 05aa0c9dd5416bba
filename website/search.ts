/** The website's search: what is indexed, and how a query is matched. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { DefaultTheme } from "vitepress";
import { ROOT } from "../test/kit/sources.js";
import { KEYWORDS } from "./search-keywords.js";

/** The wording of each log line by its id. It is read as text, because the website needs no build. */
function logLines(): Map<string, string> {
  const path = "packages/session-mesh/src/messages/log-lines.ts";
  const entries = readFileSync(join(ROOT, path), "utf8").matchAll(
    /(SM_\w+): \{\s+problem:\s+(["'])(.+?)\2,/g,
  );
  const lines = new Map(
    [...entries].map(([, id = "", , text = ""]) => [id, text.replace(/\{\w+\}/g, "")]),
  );
  if (lines.size === 0) throw new Error(`Found no log lines in ${path}.`);
  return lines;
}

const LOG_LINES = logLines();

/** The messages that a section explains, as the product prints them. */
function messagesOf({ id, text }: { id: string; text: string }): string | undefined {
  // The cells of an error's row are its id, its message and its remedy.
  if (id.includes("/ERRORS.html#SM_"))
    return text
      .trim()
      .split("\n")[1]
      ?.replace(/\{\w+\}/g, "");
  if (!/\/(MONITORING|METRICS-AND-LOGS)\.html/.test(id)) return undefined;
  return text
    .match(/SM_\w+/g)
    ?.map((name) => LOG_LINES.get(name))
    .join(" ");
}

/** The sections that have keywords. Indexing removes each one, so those that remain are gone. */
export const sectionsNotIndexed = new Set(
  Object.entries(KEYWORDS).flatMap(([page, sections]) =>
    Object.keys(sections).map((anchor) => `${page}#${anchor}`),
  ),
);

export const search: DefaultTheme.LocalSearchOptions = {
  _render(source, environment, markdown) {
    const html = markdown.render(source, environment);
    if (environment.frontmatter?.["search"] === false) return "";
    // The index has an entry for each heading.
    return html.replace(/<tr id="(\w+)">/g, '<h6>$1<a href="#$1"></a></h6>');
  },
  // VitePress sends these functions to the browser as text. So only `extractField`, which the browser
  // never calls, may use a name from outside its own body.
  miniSearch: {
    options: {
      // VitePress passes this option on to MiniSearch, but leaves it out of its types.
      ...({ fields: ["title", "titles", "text", "keywords", "messages"] } as object),
      extractField(section, field) {
        if (field === "messages") return messagesOf(section);
        if (field !== "keywords") return section[field];
        const [, page = "index", anchor = ""] =
          /(?:(\w+\/[\w-]+)\.html)?#(.*)/.exec(section.id) ?? [];
        sectionsNotIndexed.delete(`${page}#${anchor}`);
        return KEYWORDS[page]?.[anchor];
      },
      tokenize(text, field) {
        const fillers = `a an and are at be by can do does for has how i if in is it its my of on or
          our s t that the this to we what when where which why with`.split(/\s+/);
        const words = text
          .toLowerCase()
          .replace(/\b(log|roll|time|set)[ -](in|out|back|up)\b/g, "$1$2")
          // The reference lists the metrics without their prefix, and a histogram under one name.
          .replace(/\bsession_mesh_(redis_|memcached_)?|_(bucket|sum|count)\b/g, "")
          // A name such as SM_CLOCK_OFF is one word.
          .split(/[^\p{L}\p{N}_]+/u)
          .filter((word) => word !== "" && !fillers.includes(word))
          // "rotate", "rotates", "rotating" and "rotation" become one word.
          .map((word) =>
            word.replace(/(?<=..[^s])s$/, "").replace(/(?<=....)(ing|ed|e|(?<=t)ion)$/, ""),
          );
        if (field === "text") return words;
        // Pairs of words rank a phrase above the same words apart. The running text has too many.
        return [...words.slice(1).map((word, at) => `${words[at]} ${word}`), ...words];
      },
    },
    // A pasted log line has words that the manual lacks, so a result need not have them all.
    searchOptions: {
      boost: { title: 3, keywords: 3, messages: 1, titles: 1, text: 1 },
      fuzzy: (term) => term.length > 5 && !/[_ ]/.test(term) && 1,
      prefix: (term, at, terms) => term.length > 2 && at === terms.length - 1,
      boostTerm: (term) =>
        term.includes("_")
          ? 10
          : /^(session|mesh|session mesh)$/.test(term)
            ? 0.3
            : term.includes(" ")
              ? 2
              : 1,
      boostDocument: (id) => (/\/internals\/|has-moved/.test(id) ? 0.5 : 1),
    },
  },
};
